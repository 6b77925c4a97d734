// Figures and tables as people read them.
//
//     FormatCount(63666)   "63,666"          FormatBytes(50164600)  "50.2 MB"
//     FormatDuration(1500us) "1.5 ms"        Quoted("a\nb")         "a\nb" on one line, escaped
//     Table({"name", "state"}).Add({"us-east-1", "up"}).Print();
//
// Units are decimal, as links and disks are sold.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/count_text.h"
#include "base/size_text.h"
#include "base/time.h"
#include "cli/color.h"

namespace meridian::cli {

std::string FormatDuration(Duration duration);
// With so many digits after the point.
std::string FormatNumber(double number, int digits);

// Bytes on one line: what is not printable text is written as \n, \t, \\ or \xNN. UTF-8 stays.
std::string Escaped(ByteView bytes);
// An argument that a shell reads back as it is. Control characters need the form $'...'.
std::string ShellQuoted(const std::string& argument);

// Prints to standard error: "meridian: message". For what went wrong. Control characters are
// escaped, and further lines are indented so that none can pass for a message of its own.
void Complain(const std::string& message);

// How a command ends that was to end with `code`: otherwise if it was to be kExitOk and the
// standard output has not taken all that was printed. A full disk is told; a reader that is gone is
// not, for it has had what it wanted.
int ExitCodeOncePrinted(int code);

// Columns as wide as their widest cell; cells that look like numbers stand to the right. Cells may
// be coloured (cli/color.h); other control characters are escaped.
class Table {
 public:
  explicit Table(std::vector<std::string> heading);
  // Requires as many cells as the heading has.
  Table& Add(std::vector<std::string> cells);
  std::string Text() const;
  void Print(Color color = Color::kNever) const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace meridian::cli

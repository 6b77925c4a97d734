#include "cli/text.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "base/check.h"
#include "base/printable.h"
#include "cli/color.h"
#include "cli/exit_codes.h"
#include "cli/secret_masking.h"
#include "io/process/output_filter.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

bool LooksLikeNumber(const std::string& cell) {
  return cell == "-" ||
         (!cell.empty() && cell[0] >= '0' && cell[0] <= '9' &&
          cell.find("..") == std::string::npos && cell.find(':') == std::string::npos);
}

std::string ReplaceEach(ByteView text, char symbol, ByteView replacement) {
  std::string replaced;
  for (const char& c : text) replaced += c == symbol ? replacement : ByteView(&c, 1);
  return replaced;
}

}  // namespace

std::string FormatNumber(double number, int digits) {
  char text[64];
  std::snprintf(text, sizeof text, "%.*f", digits, number);
  return text;
}

std::string FormatDuration(Duration duration) {
  const auto microseconds = static_cast<double>(duration.count());
  if (microseconds < 1000) return FormatNumber(microseconds, 0) + " us";
  if (microseconds < 1e6)
    return FormatNumber(microseconds / 1e3, microseconds < 1e5 ? 1 : 0) + " ms";
  return FormatNumber(microseconds / 1e6, 1) + " s";
}

std::string Escaped(ByteView bytes) {
  return Printable(ReplaceEach(bytes, '\\', "\\\\"));
}

std::string ShellQuoted(const std::string& argument) {
  constexpr const char* kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=.,/:@%";
  if (!argument.empty() && argument.find_first_not_of(kPlain) == std::string::npos) return argument;
  if (Printable(argument) == argument) return '\'' + ReplaceEach(argument, '\'', "'\\''") + '\'';
  return "$'" + ReplaceEach(Escaped(argument), '\'', "\\'") + '\'';
}

void Complain(const std::string& message) {
  std::string text = "meridian: ";
  ByteView rest = ByteView(message).substr(0, message.find_last_not_of('\n') + 1);
  for (auto end = rest.find('\n'); end != ByteView::npos; end = rest.find('\n')) {
    text += Printable(rest.substr(0, end)) + "\n  ";
    rest.remove_prefix(end + 1);
  }
  std::fputs(MaskSecrets(text + Printable(rest) + '\n', " \n").c_str(), stderr);
}

int ExitCodeOncePrinted(int code) {
  const bool printed = std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
  if (printed || code != kExitOk) return code;
  if (io::IsReaderGone()) return kExitReaderGone;
  Complain("cannot write to standard output: the output is incomplete");
  return kExitNo;
}

Table::Table(std::vector<std::string> heading) {
  for (std::string& cell : heading) cell = Printable(cell);
  rows_.push_back(std::move(heading));
}

Table& Table::Add(std::vector<std::string> cells) {
  MERIDIAN_CHECK(cells.size() == rows_[0].size());
  for (std::string& cell : cells) cell = PrintableWithColor(cell, TextLayout::kOneLine);
  rows_.push_back(std::move(cells));
  return *this;
}

std::string Table::Text() const {
  const std::size_t columns = rows_[0].size();
  std::vector<std::size_t> widths(columns);
  std::vector<bool> right(columns, rows_.size() > 1);
  for (std::size_t r = 0; r < rows_.size(); ++r) {
    for (std::size_t c = 0; c < columns; ++c) {
      widths[c] = std::max(widths[c], WidthOf(rows_[r][c]));
      if (r > 0 && !LooksLikeNumber(Plain(rows_[r][c]))) right[c] = false;
    }
  }
  std::string text;
  for (const auto& row : rows_) {
    std::string line;
    for (std::size_t c = 0; c < columns; ++c) {
      const std::string padding(widths[c] - WidthOf(row[c]), ' ');
      if (c > 0) line += "  ";
      line += right[c] ? padding + row[c] : row[c] + padding;
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + '\n';
  }
  return text;
}

void Table::Print(Color color) const {
  io::WriteUnfiltered(stdout, IsColored(color) ? Text() : Plain(Text()));
}

}  // namespace meridian::cli

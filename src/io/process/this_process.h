// What a tool asks about its own process and machine.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"

namespace meridian::io {

// The file this process runs from; empty if the kernel does not tell.
std::string ExecutablePath();
std::optional<std::string> EnvironmentVariable(const std::string& name);
// For this process and all that it starts.
void SetEnvironmentVariable(const std::string& name, const std::string& value);
// Whether people watch the standard error, and how wide it is.
bool IsTerminal();
std::size_t TerminalColumns();
bool CanAskPerson();
// What a person at a terminal types after the question; nothing when there is nobody to ask.
std::optional<std::string> AskPerson(const std::string& question);
struct TerminalSize {
  std::size_t columns = 80;
  std::size_t rows = 24;
};
// Where people read the standard output; nothing if it is no terminal.
std::optional<TerminalSize> OutputTerminal();
// Whether nobody can read the standard output any more, as behind `| head -1`.
bool IsReaderGone();
void SleepFor(Duration duration);
// Good enough for secrets.
Result<Bytes> SecretRandomBytes(std::size_t size);

// How long this disk takes to append 128 bytes to a file in `directory` and to sync them, `count`
// times, ascending. The file is removed.
Result<std::vector<Duration>> MeasureSyncs(const std::string& directory, std::size_t count);

}  // namespace meridian::io

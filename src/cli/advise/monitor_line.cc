#include "cli/advise/monitor_line.h"

#include <utility>

#include "io/redis/command_facts.h"
#include "types/string.h"

namespace meridian::cli {

std::optional<MonitorLine> ParseMonitorLine(ByteView line) {
  const std::size_t open = line.find(" [");
  const std::size_t close = line.find("] \"");
  if (close == ByteView::npos || open > close) return std::nullopt;
  const ByteView sender = line.substr(open + 2, close - open - 2);
  const std::size_t blank = sender.find(' ');
  const std::optional<std::int64_t> database = types::IntegerIn(sender.substr(0, blank));
  std::optional<std::vector<Bytes>> words = io::redis::SplitWords(line.substr(close + 2));
  if (blank == ByteView::npos || !database || !std::in_range<std::uint32_t>(*database) || !words)
    return std::nullopt;
  const bool lacks_words = words->size() > 1 && words->back().starts_with("... (") &&
                           words->back().ends_with(" more arguments)");
  if (lacks_words) words->pop_back();
  return MonitorLine{static_cast<std::uint32_t>(*database), Bytes(sender.substr(blank + 1)),
                     std::move(*words), lacks_words};
}

bool IsAbridged(ByteView word) {
  return word.ends_with(" more bytes)");
}

}  // namespace meridian::cli

#include "cli/admin/utc_text.h"

#include <ctime>

namespace meridian::cli {

std::string UtcText(std::uint64_t epoch_ms) {
  const auto seconds = static_cast<std::time_t>(epoch_ms / 1000);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  const std::size_t size = std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &parts);
  const std::string millis = std::to_string(1000 + epoch_ms % 1000).substr(1);
  return std::string(text, size) + '.' + millis + " UTC";
}

}  // namespace meridian::cli

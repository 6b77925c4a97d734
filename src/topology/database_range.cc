#include "topology/database_range.h"

#include <charconv>
#include <string>

#include "topology/databases.h"

namespace meridian::topology {
namespace {

std::optional<std::uint16_t> ParseDatabaseNumber(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  std::uint16_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc() || stop != end || number > kDatabaseMax) return std::nullopt;
  return number;
}

}  // namespace

std::optional<DatabaseRange> ParseDatabaseRange(std::string_view text) {
  const std::size_t dash = text.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const auto first = ParseDatabaseNumber(text.substr(0, dash));
  const auto last = ParseDatabaseNumber(text.substr(dash + 1));
  if (!first || !last || *first > *last) return std::nullopt;
  return DatabaseRange{*first, *last};
}

Namespace NamespaceOfDatabase(Namespace entry, std::uint16_t number) {
  entry.name += std::to_string(number);
  entry.id.value = static_cast<std::uint16_t>(entry.id.value + number);
  entry.database = number;
  return entry;
}

}  // namespace meridian::topology

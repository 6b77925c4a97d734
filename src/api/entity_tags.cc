#include "api/entity_tags.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace meridian::api {

std::string MakeEntityTag(std::string_view context, std::uint64_t digest) {
  std::array<char, 17> suffix{'.'};
  char* const end = std::to_chars(&suffix[1], suffix.data() + suffix.size(), digest, 16).ptr;
  return std::string(context).append(suffix.data(), end);
}

std::optional<std::vector<EntityTag>> ParseEntityTags(std::string_view list) {
  const auto skip = [&](std::string_view characters) {
    list.remove_prefix(std::min(list.size(), list.find_first_not_of(characters)));
  };
  std::vector<EntityTag> tags;
  for (skip(", \t"); !list.empty(); skip(", \t")) {
    EntityTag& tag = tags.emplace_back();
    tag.is_weak = list.starts_with("W/\"");
    if (tag.is_weak) list.remove_prefix(2);
    if (list.starts_with('"')) {
      const std::size_t end = list.find('"', 1);
      if (end == std::string_view::npos) return std::nullopt;
      tag.opaque = list.substr(1, end - 1);
      list.remove_prefix(end + 1);
    } else {
      tag.opaque = list.substr(0, list.find_first_of(", \t\"*"));
      list.remove_prefix(tag.opaque.size());
    }
    skip(" \t");
    if (!list.empty() && !list.starts_with(',')) return std::nullopt;
  }
  return tags;
}

bool IsBareContext(std::string_view text) {
  return text.find_first_of("\",.") == std::string_view::npos;
}

}  // namespace meridian::api

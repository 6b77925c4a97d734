// Entity tags (RFC 9110, 8.8.3) and the lists of them in If-Match and If-None-Match.
//
//     "AbX.9f3c"      a context, a dot, and a digest of the representation
//
// A context alone is no validator: it stays the same while a TTL counts down, and JSON and raw
// responses share it. Reads compare whole tags. Writes compare only the context, and
// WriteIf::context carries their list as the client sent it.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace meridian::api {

struct EntityTag {
  std::string_view opaque;  // The tag without its quotes.
  bool is_weak = false;

  std::string_view context() const { return opaque.substr(0, opaque.find('.')); }
  bool has_digest() const { return context().size() != opaque.size(); }
};

// Returns the tag without quotes.
std::string MakeEntityTag(std::string_view context, std::uint64_t digest);

// The tags point into `list`. Quotes are optional. Returns nothing if the list is malformed.
std::optional<std::vector<EntityTag>> ParseEntityTags(std::string_view list);

// Whether the text is one unquoted context, as opposed to entity tags.
bool IsBareContext(std::string_view text);

}  // namespace meridian::api

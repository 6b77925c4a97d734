// Which namespace serves each key of a Redis database that has several, or whose keys are moving.
//
//     ""  -> app      "sess:" -> sessions      "sess:admin:" -> app
//     routing.ServerOf("sess:7")               sessions, by the longest prefix
//
// During a move the keys have copies in a second namespace, which no client sees. While the move
// holds them, no namespace serves them (docs/adr/0087-prefixes.md).

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"

namespace meridian {

class PrefixMap {
 public:
  // Requires the empty prefix.
  explicit PrefixMap(const std::map<Bytes, NamespaceId>& owners);

  // Returns the namespace of the key's longest prefix.
  NamespaceId Find(ByteView key) const;
  // Whether the namespace has any of the keys that begin so.
  bool HasAnyOf(NamespaceId space, ByteView beginning) const;

 private:
  struct Owned {
    Bytes prefix;
    NamespaceId space;
    std::size_t parent = 0;  // This is the place of its own longest prefix.
  };

  std::vector<Owned> prefixes_;  // They ascend.
};

struct DatabaseRouting {
  NamespaceId ServerOf(ByteView key) const { return serving.Find(key); }
  // Whether the key is yet to be served by another namespace.
  bool IsMoving(ByteView key) const { return coming && coming->Find(key) != serving.Find(key); }
  // Whether a command on all keys of that namespace covers the database, and nothing else.
  bool IsWhole(NamespaceId space) const {
    return servers.size() == 1 && servers[0] == space && coming && !is_held;
  }
  // Returns why clients cannot use the key in that namespace now, or an empty string.
  std::string WhyNotIn(NamespaceId space, ByteView key) const;

  std::uint16_t number = 0;
  PrefixMap serving;
  std::optional<PrefixMap> coming{};  // It serves once the move is committed.
  bool is_held = false;
  bool has_copies = false;             // Its namespaces may store keys that they do not serve.
  std::vector<NamespaceId> servers{};  // These serve keys, in ascending order.
  std::map<NamespaceId, std::string> names{};  // These serve keys or store copies.
};

// Why a namespace has refused a key, and done nothing.
enum class Misrouting : std::uint8_t { kNone, kHeld, kElsewhere };

inline constexpr ByteView kHeldForMove =
    "held for a move: the keys are changing their namespace; try again";

Misrouting MisroutingIn(ByteView refusal);
// Returns the beginning of the key in quotes, for an error.
std::string QuotedKey(ByteView key);

}  // namespace meridian

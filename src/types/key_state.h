// Which type a key has for Redis, where a key has only one.
//
//     string   a register and a counter (types/string.h)
//     hash     a map
//     set      a set
//     zset     a sorted set
//
// Regions can create different types under one key at the same time. Each command then sees its own
// type, and TYPE and TTL report the one that was written last.

#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "crdt/kind_traits.h"

namespace meridian::types {

using crdt::Shape;

constexpr Shape ShapeOf(crdt::Kind kind) {
  return crdt::TraitsOf(kind).shape;
}
// That of a string is its register.
constexpr crdt::Kind KindOf(Shape shape) {
  return crdt::TraitsOf(shape).kind;
}
// Returns the name that TYPE replies with.
constexpr ByteView NameOf(Shape shape) {
  return crdt::TraitsOf(shape).redis_name;
}

// The entries of this kind have scores, and an index that ranks them.
inline constexpr crdt::Kind kRankedKind =
    std::ranges::find(crdt::kKindTraits, crdt::Entries::kScores, &crdt::KindTraits::entries)->kind;

// A kind of which the key shows something.
struct VisibleKind {
  crdt::Kind kind = crdt::Kind::kRegister;
  std::uint64_t ttl_ms = 0;
  std::uint64_t written_ms = 0;
};

struct KeyState {
  bool Exists() const { return !kinds.empty(); }

  std::vector<crdt::Kind> kinds{};
  Shape shown = Shape::kString;
  std::uint64_t expires_in_ms = 0;  // This is the TTL of the type that is shown.
};

// A string has the longer TTL of its two kinds. Within one millisecond, the first type decides.
KeyState StateOf(std::span<const VisibleKind> visible);

}  // namespace meridian::types

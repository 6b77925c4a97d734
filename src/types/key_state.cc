#include "types/key_state.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::types {

Shape ShapeOf(crdt::Kind kind) {
  switch (kind) {
    case crdt::Kind::kRegister:
    case crdt::Kind::kCounter: break;
    case crdt::Kind::kMap: return Shape::kHash;
    case crdt::Kind::kSet: return Shape::kSet;
    case crdt::Kind::kSortedSet: return Shape::kSortedSet;
  }
  return Shape::kString;
}

crdt::Kind KindOf(Shape shape) {
  const auto* const kind = std::ranges::find(crdt::kCollections, shape, ShapeOf);
  MERIDIAN_CHECK(kind != std::end(crdt::kCollections));
  return *kind;
}

ByteView NameOf(Shape shape) {
  static constexpr ByteView kNames[] = {"string", "hash", "set", "zset"};
  return kNames[static_cast<std::size_t>(shape)];
}

KeyState StateOf(std::span<const VisibleKind> visible) {
  KeyState state;
  std::uint64_t last_ms = 0;
  for (const VisibleKind& one : visible) {
    if (state.kinds.empty() || (one.written_ms > last_ms && ShapeOf(one.kind) != state.shown)) {
      state.shown = ShapeOf(one.kind);
      state.expires_in_ms = one.ttl_ms;
    } else if (ShapeOf(one.kind) == state.shown && state.expires_in_ms != 0) {
      state.expires_in_ms = one.ttl_ms == 0 ? 0 : std::max(state.expires_in_ms, one.ttl_ms);
    }
    last_ms = std::max(last_ms, one.written_ms);
    state.kinds.push_back(one.kind);
  }
  return state;
}

}  // namespace meridian::types

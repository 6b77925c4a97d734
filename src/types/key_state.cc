#include "types/key_state.h"

#include <algorithm>

namespace meridian::types {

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

// What the blocking commands of lists and sorted sets have in common.

#pragma once

#include <cstdint>
#include <optional>

#include "redis/handler.h"

namespace meridian::redis {

// Reads seconds, and returns milliseconds. Returns nothing after it has replied with an error.
std::optional<std::uint64_t> TimeoutIn(ByteView word, const Slot& slot, Reply& reply);

// Whether a key of another type counts as empty. It does for a command that has waited.
bool SkipsOtherTypes(Slot& slot);
// Replies with a null array, and waits for one of the keys unless the command may not block.
void BlockOn(Words keys, std::uint64_t timeout_ms, Slot& slot, Reply& reply);

// The words of LMPOP and ZMPOP, from the number of keys on.
struct PopFromAny {
  Words keys{};
  bool is_second_end = false;
  std::uint64_t count = 1;
};
// Returns nothing after it has replied with an error.
std::optional<PopFromAny> PopFromAnyIn(Words words, ByteView first_end, ByteView second_end,
                                       Reply& reply);

}  // namespace meridian::redis

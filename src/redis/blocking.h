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

// How the elements of one type are popped.
struct Popping {
  ByteView first_end;
  ByteView second_end;
  // Returns false, without a reply, if the key counts as empty.
  bool (*pop)(const Bytes& key, bool is_second_end, std::optional<std::uint64_t> count, Slot& slot,
              Reply& reply);
};

// Runs BLPOP, BZPOPMIN and their counterparts for the other end.
void AwaitOneElement(const Popping& popping, bool is_second_end, Words words, Slot& slot,
                     Reply& reply);
// Runs LMPOP and ZMPOP, or their blocking forms.
void PopFromAny(const Popping& popping, bool waits, Words words, Slot& slot, Reply& reply);

}  // namespace meridian::redis

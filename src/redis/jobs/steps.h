// How a client's node sends commands to the sequencer of their slot, as one step (redis/program.h).

#pragma once

#include "redis/call.h"
#include "redis/program.h"

namespace meridian::redis {

inline constexpr ByteView kCrossSlot =
    "CROSSSLOT Keys in request don't hash to the same slot; give them one {tag}, or use a database "
    "with a home";

bool IsOneSlot(const std::vector<ByteView>& keys);
// Whether one copy may answer the call, outside the order of its keys.
bool MayReadNearest(const Call& call);
// Gives the program the call's protocol and rights, and makes an empty step that of the unit at
// that place. Requires commands to which nothing is objected.
void FillStep(api::Transact& step, const Call& call, std::shared_ptr<Program> program,
              std::size_t place);
api::Transact TransactOf(const Call& call, Unit unit);

// Whether its token may write to all namespaces.
bool MayUseAllSpaces(const Client& client);
bool MayPublish(const Call& call);
// Returns the broadcast of an encoded Question, in the call's database and with its rights.
api::Broadcast BroadcastOf(const Call& call, Bytes question);

// Whether a write that one step cannot do may still be done in several. If so, that is counted.
bool MaySpanSlots(const Call& call);

// Runs the call alone in a step, and publishes what its script has to say.
void RunAsOneStep(Call& call);
// Publishes the messages of a result in order, and then goes on. Like any others, they can be lost.
void PublishAll(Call& call, std::vector<Bytes> messages, Call::Then then);

}  // namespace meridian::redis

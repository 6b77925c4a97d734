// Commands of Redis as one ordered step: sent to the node that proposes for their slot, and run
// there by the same code that runs them one by one (api/transaction.h).
//
//     void Append(Call& call) {
//       if (SendInOrder(call)) return;        at the client's node
//       ReadString(call, ...)                 at the proposer: nothing ordered comes in between
//     }
//
// MULTI, scripts and all that reads and writes at once go this way.

#pragma once

#include "base/codec.h"
#include "redis/call.h"

namespace meridian::redis {

inline constexpr ByteView kCrossSlot = "CROSSSLOT Keys in request don't hash to the same slot";

struct Program {
  std::string space;
  bool is_resp3 = false;
  std::vector<Bytes> watched;
  std::vector<std::uint64_t> digests;  // that these have to have; else no command is run
  std::vector<std::vector<Bytes>> commands;
  bool may_publish = false;  // Only from format 3 on.

  // The two flags share a byte, so that format 2 keeps its bytes.
  template <class Archive>
  void serialize(Archive& archive) {
    auto flags = static_cast<std::uint8_t>((is_resp3 ? 1U : 0U) | (may_publish ? 2U : 0U));
    archive(space, flags, watched, digests, commands);
    codec::Require(flags < 4, "unknown flags");
    is_resp3 = (flags & 1U) != 0;
    may_publish = (flags & 2U) != 0;
  }
};

struct ProgramResult {
  std::vector<std::uint64_t> digests;  // of the watched keys
  std::vector<Bytes> replies;
  // What its scripts have published. These travel behind the replies, each after a '>'.
  std::vector<Bytes> messages{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(digests, replies);
  }
};

// What a node runs programs with.
api::Interpreter ProgramInterpreter(CpuClock clock);
bool MayRunInside(const RedisCommand& command);
// A script is none: it writes only through the commands that it calls.
bool IsWriteCommand(const RedisCommand& command);
// Runs a command in the transaction of `outer`, and returns its reply.
Bytes RunInside(const Call& outer, std::vector<Bytes> words, Resp resp);

// Requires commands to which nothing is objected. Space and protocol are those of the call.
api::Transact TransactOf(const Call& call, Program program);
// The same for a caller that is no Redis client. The replies are in RESP2.
api::Transact TransactOf(const std::string& space, Program program);
ProgramResult ResultIn(const api::ClientAnswer& answer);
// Publishes the messages of a result in order, and then goes on. Like any others, they can be lost.
void PublishAll(Call& call, std::vector<Bytes> messages, Call::Then then);
// The failure to report when that result is not what the program must have returned.
api::ClientAnswer DamagedResult();
bool IsOneSlot(const std::vector<ByteView>& keys);

// False when the call runs in a transaction already. Else it is run again in one, or refused for
// keys of several slots, and the caller has nothing more to do.
bool SendInOrder(Call& call);
// The same, but false for keys of several slots: the caller then goes step by step.
bool SendInOrderIfOneSlot(Call& call);

}  // namespace meridian::redis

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

#include "redis/call.h"

namespace meridian::redis {

inline constexpr ByteView kCrossSlot = "CROSSSLOT Keys in request don't hash to the same slot";

struct Program {
  std::string space;
  bool is_resp3 = false;
  std::vector<Bytes> watched;
  std::vector<std::uint64_t> digests;  // that these have to have; else no command is run
  std::vector<std::vector<Bytes>> commands;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, is_resp3, watched, digests, commands);
  }
};

struct ProgramResult {
  std::vector<std::uint64_t> digests;  // of the watched keys
  std::vector<Bytes> replies;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(digests, replies);
  }
};

// What a node runs programs with.
api::Interpreter ProgramInterpreter(CpuClock clock);
// Runs a command in the transaction of `outer`, and returns its reply.
Bytes RunInside(const Call& outer, std::vector<Bytes> words, Resp resp);

// Requires commands to which nothing is objected. Space and protocol are those of the call.
api::Transact TransactOf(const Call& call, Program program);
ProgramResult ResultIn(const api::ClientAnswer& answer);
// The failure to report when that result is not what the program must have returned.
api::ClientAnswer DamagedResult();
bool IsOneSlot(const std::vector<ByteView>& keys);

// False when the call runs in a transaction already. Else it is run again in one, or refused for
// keys of several slots, and the caller has nothing more to do.
bool SendInOrder(Call& call);
// The same, but false for keys of several slots: the caller then goes step by step.
bool SendInOrderIfOneSlot(Call& call);

}  // namespace meridian::redis

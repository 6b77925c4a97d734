// PFADD, PFCOUNT and PFMERGE.

#include "redis/command_table.h"
#include "redis/keyspace_events.h"
#include "types/keys/hyperloglog_key.h"

namespace meridian::redis {
namespace {

using types::HyperLogLog;

void ReplyWithFailure(Reply& reply, HyperLogLog::Failure failure) {
  switch (failure) {
    case HyperLogLog::Failure::kWrongType: return reply.Error(kWrongType);
    case HyperLogLog::Failure::kOtherString:
      return reply.Error("WRONGTYPE Key is not a valid HyperLogLog string value.");
    case HyperLogLog::Failure::kCorrupt:
      return reply.Error("INVALIDOBJ Corrupted HLL object detected");
  }
}

void AddToSketch(Words words, Slot& slot, Reply& reply) {
  const auto added = HyperLogLog::Add(slot, words[1], words.subspan(2));
  const auto* const has_changed = std::get_if<bool>(&added);
  has_changed != nullptr ? reply.Flag(*has_changed) : ReplyWithFailure(reply, std::get<1>(added));
}

void CountSketches(Words words, Slot& slot, Reply& reply) {
  const auto counted = HyperLogLog::Count(slot, words.subspan(1));
  const auto* const count = std::get_if<std::int64_t>(&counted);
  count != nullptr ? reply.Integer(*count) : ReplyWithFailure(reply, std::get<1>(counted));
}

void MergeSketches(Words words, Slot& slot, Reply& reply) {
  const auto failure = HyperLogLog::Merge(slot, words.subspan(1));
  if (failure) return ReplyWithFailure(reply, *failure);
  NoteEventEvenIfUnchanged(slot, words[1], "pfadd");
  reply.Ok();
}

constexpr ByteView kUnionOfRegions = "see HyperLogLogs";

constexpr RedisCommand kHyperLogLogCommands[] = {
    {"pfadd", -2, Use::kWrites, 1, 1, 1, AddToSketch, "hyperloglog",
     "Adds elements to a HyperLogLog.", kUnionOfRegions},
    {"pfcount", -2, Use::kReads, 1, -1, 1, CountSketches, "hyperloglog",
     "Estimates the number of distinct elements.", "it never writes", kMayFallBack},
    {"pfmerge", -2, Use::kWrites, 1, -1, 1, MergeSketches, "hyperloglog",
     "Merges HyperLogLogs into the first.", kKeysOfOneSlot},
};

}  // namespace

std::span<const RedisCommand> HyperLogLogCommands() {
  return kHyperLogLogCommands;
}

}  // namespace meridian::redis

#include "redis/jobs/global_wait.h"

#include <map>
#include <string>
#include <utility>

#include "base/cluster_slot.h"
#include "redis/command_table.h"
#include "redis/jobs/in_parts.h"
#include "redis/program.h"

namespace meridian::redis {
namespace {

using KeyOfPartition = std::map<unsigned, Bytes>;

void NotePartitionOf(ByteView key, const Database& database, KeyOfPartition& keys) {
  keys.try_emplace(unsigned{SlotOf(key)} >> (kSlotBits - database.partition_bits), key);
}

std::vector<api::Command> EmptyStepsFor(const Database& database, const KeyOfPartition& keys) {
  std::vector<api::Command> steps;
  steps.reserve(keys.size());
  for (const auto& [partition, key] : keys) {
    api::Transact step = TransactOf(database.space, {});
    step.key = key;
    step.writes = true;
    steps.emplace_back(std::move(step));
  }
  return steps;
}

}  // namespace

void AwaitMajorityAtEnd(Call& call) {
  if (!call.database.is_global || !call.then) return;  // A refusal of its words relies on nothing.
  KeyOfPartition partitions;
  for (const ByteView key : KeysOf(*call.command, call.words)) {
    NotePartitionOf(key, call.database, partitions);
  }
  RunAtEnd(call, [steps = EmptyStepsFor(call.database, partitions)](Call& ended) {
    if (ended.has_server_error) return;  // A command that has failed asks nothing more.
    ended.takes_failures = false;
    ended.Ask(steps, [](Call&) {});
  });
}

std::vector<api::Command> MajorityWaitsOf(const Database& database) {
  if (!database.is_global) return {};
  KeyOfPartition partitions;
  for (unsigned number = 0; partitions.size() >> database.partition_bits == 0; ++number) {
    NotePartitionOf(std::to_string(number), database, partitions);
  }
  return EmptyStepsFor(database, partitions);
}

}  // namespace meridian::redis

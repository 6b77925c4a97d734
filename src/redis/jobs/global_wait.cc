#include "redis/jobs/global_wait.h"

#include <map>
#include <string>
#include <utility>

#include "base/cluster_slot.h"
#include "redis/command_table.h"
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

// A command that has failed asks nothing more.
void AskAtEnd(Call& call, std::vector<api::Command> steps) {
  if (call.then) {
    call.then = [then = std::move(call.then), steps = std::move(steps)](Call& resumed) mutable {
      then(resumed);
      AskAtEnd(resumed, std::move(steps));
    };
  } else if (!call.has_server_error) {
    call.takes_failures = false;
    call.Ask(std::move(steps), [](Call&) {});
  }
}

}  // namespace

void AwaitMajorityAtEnd(Call& call) {
  if (!call.database.is_global || !call.then) return;  // A refusal of its words relies on nothing.
  KeyOfPartition partitions;
  for (const ByteView key : KeysOf(*call.command, call.words)) {
    NotePartitionOf(key, call.database, partitions);
  }
  AskAtEnd(call, EmptyStepsFor(call.database, partitions));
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

#include "sim/checkers/dot_checker.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "base/hash.h"
#include "local/messages/ring_message.h"
#include "local/replica/log_keys.h"
#include "sim/checkers/collection_checker.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

std::uint64_t DigestOf(const crdt::RowKey& key, const crdt::Version& version) {
  Bytes bytes = Encode(key);
  EncodeTo(bytes, version.stamp);
  EncodeTo(bytes, version.value);
  return HashOf(bytes);
}

}  // namespace

void DotChecker::See(const crdt::RowKey& key, const crdt::Row& row, ProcessId where) {
  const crdt::PartitionKey partition{key.placement, PartitionOf(key.token(), partition_bits_)};
  for (const crdt::Version& version : row.versions) {
    const Named named{partition, version.dot};
    const std::uint64_t digest = DigestOf(key, version);
    const auto [known, is_new] = versions_.emplace(named, digest);
    if (!is_new && known->second != digest) {
      violations_.Add("dot " + ToString(version.dot) + " of partition " +
                      std::to_string(partition.partition.value) +
                      " names two versions; the second is of key " + key.key + ", seen at " +
                      ToString(where));
    }
    if (is_new) ranks_.try_emplace(named, ranks_.size());
    if (is_new && version.value) dots_of_value_[*version.value].insert(named);
  }
}

void DotChecker::SeeAll(const std::vector<crdt::RowUpdate>& rows, ProcessId where) {
  for (const crdt::RowUpdate& update : rows) See(update.key, update.row, where);
}

void DotChecker::SeeAll(const crdt::EncodedRows& rows, ProcessId where) {
  SeeAll(rows.Decode(), where);
}

void DotChecker::OnSent(const Message& message) {
  if (auto ring = local::UnpackRingMessage(message.body)) {
    ring->Visit([&](const auto& body) {
      if constexpr (requires { SeeAll(body.rows, message.from); }) {
        SeeAll(body.rows, message.from);
      }
    });
    if (const auto* restore = ring->If<local::AuditRestore>()) {
      for (const local::Restored& one : restore->rows) {
        See(one.update.key, one.update.row, message.from);
      }
    }
  } else if (auto wan = wan::UnpackWanMessage(message.body)) {
    if (const auto* batch = wan->If<wan::Batch>()) SeeAll(batch->rows, message.from);
  } else {
    violations_.Add("a message of " + ToString(message.from) + " to " + ToString(message.to) +
                    " cannot be decoded");
  }
}

void DotChecker::OnApplied(ProcessId process, const WriteBatch& batch) {
  for (const Write& write : batch.writes) {
    if (write.column == Column::kLog && write.value) {
      ranks_.try_emplace({PartitionOfLogKey(write.key), local::DotOfLogKey(write.key)},
                         ranks_.size());
    }
    if (write.column != Column::kData || !write.value) continue;
    See(OrStop(crdt::ParseStorageKey(write.key)), OrStop(crdt::DecodeRow(*write.value)), process);
  }
}

std::vector<crdt::Dot> DotChecker::NamesOf(const Bytes& value) const {
  std::vector<crdt::Dot> dots;
  const auto at = dots_of_value_.find(value);
  if (at == dots_of_value_.end()) return dots;
  for (const auto& [partition, dot] : at->second) dots.push_back(dot);
  return dots;
}

bool DotChecker::WasWrittenAfter(const Bytes& value, std::size_t known) const {
  const auto at = dots_of_value_.find(value);
  return at != dots_of_value_.end() &&
         std::ranges::any_of(at->second, [&](const Named& dot) { return ranks_.at(dot) >= known; });
}

std::size_t DotChecker::DotsOf(const Bytes& value) const {
  const auto at = dots_of_value_.find(value);
  return at == dots_of_value_.end() ? 0 : at->second.size();
}

}  // namespace meridian::sim

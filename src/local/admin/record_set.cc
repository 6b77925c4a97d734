#include "local/admin/record_set.h"

#include <array>

#include "base/fail_stop.h"
#include "base/hash.h"

namespace meridian::local {

// Adds the record to the digests, or takes it out again.
void RecordSet::Toggle(const Records::value_type& record) {
  const std::uint64_t of_key = HashOf(record.first);
  const std::uint64_t hash = HashOf(record.second, of_key);
  buckets_[of_key % kBuckets].value ^= hash;
  digest_.value ^= hash;
}

bool RecordSet::Merge(const Bytes& key, const Bytes& value) {
  if (records_.size() >= capacity_ && key < records_.begin()->first) return false;
  const auto [record, is_new] = records_.try_emplace(key, value);
  if (!is_new) {
    if (value <= record->second) return false;
    Toggle(*record);
    record->second = value;
  }
  Toggle(*record);
  unsaved_.try_emplace(key, !is_new);
  if (records_.size() > capacity_) DropLeast();
  return true;
}

void RecordSet::DropLeast() {
  const auto least = records_.begin();
  Toggle(*least);
  const auto change = unsaved_.try_emplace(least->first, true).first;
  if (!change->second) unsaved_.erase(change);
  records_.erase(least);
}

std::vector<AdminRecord> RecordSet::Differing(const std::vector<Fixed64>& theirs, std::size_t first,
                                              std::size_t budget) const {
  std::array<std::vector<const Records::value_type*>, kBuckets> members;
  for (const auto& record : records_) {
    const std::size_t bucket = HashOf(record.first) % kBuckets;
    const Fixed64 other = bucket < theirs.size() ? theirs[bucket] : Fixed64{};
    if (buckets_[bucket] != other) members[bucket].push_back(&record);
  }
  std::vector<AdminRecord> differing;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < kBuckets && bytes < budget; ++i) {
    for (const auto* const record : members[(first + i) % kBuckets]) {
      differing.emplace_back(*record);
      bytes += record->first.size() + record->second.size();
    }
  }
  return differing;
}

void RecordSet::Load(const Storage& disk) {
  OrStop(disk.Scan(Column::kMeta, prefix_, prefix_ + '\xff', [this](const Entry& row) {
    Merge(Bytes(row.key.substr(prefix_.size())), Bytes(row.value));
    return true;
  }));
  unsaved_.clear();
}

void RecordSet::Save(Turn& turn) {
  for (const auto& [key, is_stored] : unsaved_) {
    const auto record = records_.find(key);
    if (record == records_.end()) {
      turn.Erase(Column::kMeta, prefix_ + key);
    } else {
      turn.Put(Column::kMeta, prefix_ + key, record->second);
    }
  }
  unsaved_.clear();
}

}  // namespace meridian::local

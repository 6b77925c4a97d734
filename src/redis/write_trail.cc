#include "redis/write_trail.h"

#include <algorithm>
#include <utility>

namespace meridian::redis {
namespace {

constexpr unsigned kPartitionIdBits = 16;

void InsertSorted(std::vector<std::uint32_t>& sorted, std::uint32_t value) {
  const auto place = std::ranges::lower_bound(sorted, value);
  if (place == sorted.end() || *place != value) sorted.insert(place, value);
}

}  // namespace

void WriteTrail::Note(const std::string& space, PartitionId partition) {
  const auto place =
      static_cast<std::uint32_t>(std::ranges::find(spaces_, space) - spaces_.begin());
  if (place == spaces_.size()) spaces_.push_back(space);
  const std::uint32_t written = place << kPartitionIdBits | partition.value;
  InsertSorted(all_, written);
  for (auto& [name, destination] : destinations_) InsertSorted(destination.fresh, written);
}

std::vector<api::WrittenPartitions> WriteTrail::Name(const std::string& destination,
                                                     std::uint64_t call) {
  const auto [at, is_new] = destinations_.try_emplace(destination);
  Destination& known = at->second;
  if (is_new) known.fresh = all_;
  for (const std::uint32_t one : std::exchange(known.fresh, {})) InsertSorted(known.named, one);
  known.named_by = call;
  std::vector<api::WrittenPartitions> written;
  written.reserve(spaces_.size());
  for (const std::string& space : spaces_) written.push_back({space, {}});
  for (const std::uint32_t one : known.named)
    written[one >> kPartitionIdBits].partitions.push_back({static_cast<std::uint16_t>(one)});
  return written;
}

void WriteTrail::OnAnswer(std::uint64_t call, bool was_taken) {
  for (auto& [name, destination] : destinations_) {
    if (destination.named_by != call) continue;
    destination.named_by = UINT64_MAX;
    if (was_taken) destination.named.clear();
  }
}

}  // namespace meridian::redis

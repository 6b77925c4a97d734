#include "wan/trimmed_dots.h"

#include <algorithm>

namespace meridian::wan {
namespace {

// A row that cannot be shipped does not keep the region from hearing of the rest.
constexpr Duration kTrimmedToldWithin = std::chrono::seconds(60);
constexpr Duration kTrimmedKeptFor = std::chrono::seconds(3);

}  // namespace

void TrimmedDots::Note(Instant now, NodeId source, const crdt::PartitionSeen& trimmed) {
  if (trimmed.seen.empty()) return;
  const auto [at, is_new] = noted_.try_emplace(trimmed.key);
  Noted& noted = at->second;
  noted.dots.Merge(trimmed.seen);
  if (!is_new) return;
  const auto& [actor, sequences] = trimmed.seen.entries().back();
  noted.source = source;
  noted.sample.Add({actor, sequences.Max()});
  noted.until = now + kTrimmedToldWithin;
}

crdt::SeenVector TrimmedDots::Logged(crdt::PartitionKey key, crdt::SeenVector dots) const {
  const auto noted = noted_.find(key);
  if (noted == noted_.end()) return dots;
  return dots.Without(noted->second.dots);
}

std::vector<RegionTrimmed> TrimmedDots::TakeDue(
    Instant now, const std::function<bool(crdt::PartitionKey)>& is_shipped) {
  std::erase_if(noted_,
                [&](const auto& one) { return one.second.is_told && now >= one.second.until; });
  std::vector<RegionTrimmed> due;
  for (auto& [key, noted] : noted_) {
    if (noted.is_told || (now < noted.until && !is_shipped(key))) continue;
    noted.is_told = true;
    noted.until = now + kTrimmedKeptFor;
    due.push_back({{{key, noted.sample}}, noted.source});
  }
  return due;
}

bool TrimmedDots::WasTold() const {
  return std::ranges::any_of(noted_, [](const auto& one) { return one.second.is_told; });
}

}  // namespace meridian::wan

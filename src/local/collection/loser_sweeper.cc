#include "local/collection/loser_sweeper.h"

#include <algorithm>
#include <variant>

#include "base/fail_stop.h"
#include "crdt/types/header.h"
#include "crdt/types/types.h"
#include "types/sorted_set.h"

namespace meridian::local {

bool IsLww(const topology::Topology& topology, const Bytes& storage_key) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const topology::Namespace* const space = topology.FindNamespace(key.space);
  return space != nullptr &&
         std::holds_alternative<crdt::LwwRegister>(crdt::TypeOf(space->policy, key.element));
}

const crdt::Version* WinnerOverOthers(const topology::Topology& topology, const Bytes& storage_key,
                                      const crdt::Row& row) {
  if (std::ranges::count_if(row.versions, &crdt::Version::HasClientValue) < 2) return nullptr;
  const bool is_score = crdt::HasScores(crdt::KindOf(crdt::ElementOf(storage_key)));
  if (is_score && types::HasScoreRules(row)) return nullptr;  // An earlier score may be the best.
  return IsLww(topology, storage_key) ? crdt::LwwRegister::WinnerOf(row) : nullptr;
}

bool IsSweeper(const topology::Ring& ring, crdt::PartitionKey key) {
  const topology::Topology& topology = ring.topology();
  if (topology.FindPlacement(key.placement) == nullptr) return false;
  const auto serves = [&](const auto& replicas) {
    return topology::Topology::Serves(*topology.FindRegion(replicas.first)) &&
           !topology.IsAway(replicas.first) &&
           topology.FindPlacement(key.placement)->IsServedIn(replicas.first);
  };
  const auto& regions = topology.FindPlacement(key.placement)->replicas;
  const auto first = std::ranges::find_if(regions, serves);
  if (first == regions.end() || first->first != ring.self().region) return false;
  const topology::PreferenceList* const list = ring.ListOf(key);
  return list != nullptr && list->primaries != 0 && list->nodes[0].value == ring.self().number;
}

void LoserSweeper::OnRow(const Bytes& storage_key, const crdt::Row& row) {
  if (noted_.size() >= options_.noted_most) return;
  if (WinnerOverOthers(ring_.topology(), storage_key, row) == nullptr) return;
  noted_.push_back(storage_key);
  next_ = Instant{};
}

void LoserSweeper::Tick(Moment now) {
  if (!gate_.TakeWake(replica_.turn()) && now.monotonic < next_) return;
  std::vector<Bytes> cold;
  for (std::size_t i = 0; i < options_.deleted_at_once && !noted_.empty(); ++i) {
    Bytes storage_key = std::move(noted_.front());
    noted_.pop_front();
    const auto read = [&] { replica_.RehearseRead(OrStop(crdt::ParseStorageKey(storage_key))); };
    if (gate_.Try(replica_.turn(), read)) {
      Sweep(now, storage_key);
    } else {
      cold.push_back(std::move(storage_key));
    }
  }
  noted_.insert(noted_.begin(), cold.begin(), cold.end());
  next_ = noted_.empty() ? kNever : now.monotonic + options_.interval;
}

void LoserSweeper::Sweep(Moment now, const Bytes& storage_key) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const crdt::PartitionKey partition = ring_.PartitionOfToken(key.placement, key.token());
  if (!ring_.IsMine(partition) || replica_.Lacks(partition) || !coordinator_.MayRun(key)) return;
  const std::optional<crdt::Row> row = replica_.TryRead(key, key.token());
  if (!row) return;
  const crdt::Version* const winner = WinnerOverOthers(ring_.topology(), storage_key, *row);
  if (winner == nullptr) return;
  const auto now_ms = EpochMilliseconds(now.wall);
  const bool is_old = winner->stamp.wall() + options_.kept < now.wall;
  const bool is_due =
      HasExpired(*row, *winner, replica_.log().PassedMs(partition)) ||
      (IsSweeper(ring_, partition) && (is_old || HasExpired(*row, *winner, now_ms)));
  if (!is_due) return;
  PutOrder order;
  order.key = key;
  for (const crdt::Version& version : row->versions) {
    if (version.HasClientValue() && version.dot != winner->dot) order.only.push_back(version.dot);
  }
  order.w = ring_.ListOf(partition)->primaries / 2 + 1;
  order.timeout = std::chrono::seconds(5);
  order.sloppy = false;
  swept_ += order.only.size();
  coordinator_.Put(now, std::move(order));
}

void LoserSweeper::Describe(Moment, api::Report& report) const {
  report.Show({"conflicts", "swept"}, swept_);
  report.Counter("conflicts_swept_total", "Last-writer-wins losers that were deleted after a day.",
                 swept_);
}

}  // namespace meridian::local

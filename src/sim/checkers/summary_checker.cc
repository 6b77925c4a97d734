#include "sim/checkers/summary_checker.h"

#include <set>

#include "base/fail_stop.h"
#include "sim/world/sim_cluster.h"
#include "types/counter.h"
#include "types/counter_tally.h"

namespace meridian::sim {
namespace {

constexpr std::size_t kSummaryKeyPrefix = 8;  // "size", the placement and the partition

// Returns how the summary differs from the rows, or nothing.
std::string SummaryDifference(const Storage& disk, crdt::Policy policy, const crdt::RowKey& first,
                              const types::Summary& summary) {
  const crdt::Kind kind = crdt::KindOf(first.element);
  types::KeyView view(policy, summary.as_of_ms);
  const auto life =
      OrStop(disk.Get(Column::kData, StorageKey(first.With(crdt::LifeElement(kind)))));
  if (life) view.SetHeader(kind, OrStop(crdt::DecodeRow(*life)));
  std::set<Bytes> names;
  std::uint64_t rows = 0;
  std::uint64_t longest_ms = 0;
  bool is_within_eras = true;
  const types::Extent extent = summary.ExtentOf();
  const Bytes end = StorageKey(first.With(crdt::EndOf(kind)));
  OrStop(disk.Scan(Column::kData, StorageKey(first), end, [&](const Entry& entry) {
    ++rows;
    const ByteView element = crdt::ElementOf(entry.key);
    if (!view.Add(element, OrStop(crdt::DecodeRow(entry.value)))) return true;
    names.insert(crdt::ParseElement(element).value().name);
    for (const types::Content& content : view.contents()) {
      if (content.deadline_ms <= view.now_ms()) continue;
      longest_ms = std::max(longest_ms, content.deadline_ms);
      is_within_eras = is_within_eras && extent.lowest_era <= content.lineage.era &&
                       content.lineage.era <= extent.highest_era;
    }
    return true;
  }));
  if (names.size() != summary.count || rows != summary.rows) {
    return std::to_string(summary.count) + " entries in " + std::to_string(summary.rows) +
           " rows, and there are " + std::to_string(names.size()) + " in " + std::to_string(rows);
  }
  if (longest_ms != extent.deadline_ms) return "another deadline than its rows";
  return is_within_eras ? "" : "other eras than its rows";
}

// Whether the sum and its deadline are what adding up the stored cells gives.
bool IsSumOfItsCells(const Storage& disk, const Bytes& counter, const types::CounterTally& sum) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(counter));
  const crdt::Kind kind = crdt::KindOf(key.element);
  types::KeyView view(crdt::Policy::kLww, sum.view().now_ms());
  const auto life = OrStop(disk.Get(Column::kData, StorageKey(key.With(crdt::LifeElement(kind)))));
  if (life) view.SetHeader(kind, OrStop(crdt::DecodeRow(*life)));
  types::CounterValue value;
  const types::ElementRange cells = types::CellsOf(key.element);
  OrStop(disk.Scan(Column::kData, StorageKey(key.With(cells.from)), StorageKey(key.With(cells.to)),
                   [&](const Entry& entry) {
                     const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
                     value.Add(view, crdt::ElementOf(entry.key), row);
                     view.Add(crdt::ElementOf(entry.key), row);
                     return true;
                   }));
  return value.Value() == sum.Value() &&
         (!sum.Value() || view.TtlMsOf(kind) == view.TtlMsUntil(sum.ExtentOf().deadline_ms));
}

// A cell that a reader would find content in, visible or expired, must be in the list.
bool ListsEveryLiveCell(const Storage& disk, const Bytes& counter, const local::LiveCells& live) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(counter + Bytes(crdt::kFoldOwner)));
  const crdt::Kind kind = crdt::KindOf(key.element);
  types::KeyView view(crdt::Policy::kLww, 0);
  const auto life = OrStop(disk.Get(Column::kData, StorageKey(key.With(crdt::LifeElement(kind)))));
  if (life) view.SetHeader(kind, OrStop(crdt::DecodeRow(*life)));
  const types::ElementRange cells = types::CellsOf(types::EntryOf(key.element));
  bool lists_all = true;
  OrStop(disk.Scan(Column::kData, StorageKey(key.With(cells.from)), StorageKey(key.With(cells.to)),
                   [&](const Entry& entry) {
                     const ByteView element = crdt::ElementOf(entry.key);
                     view.Add(element, OrStop(crdt::DecodeRow(entry.value)));
                     return lists_all = view.contents().empty() || live.Next(element) == element;
                   }));
  return lists_all;
}

}  // namespace

std::size_t CheckSummaries(const SimCluster& cluster, Violations& violations) {
  std::size_t judged = 0;
  for (const ProcessId node : cluster.nodes()) {
    if (!cluster.at(node).up()) continue;
    const Storage& disk = cluster.at(node).disk();
    OrStop(disk.Scan(Column::kTree, "size", "sizf", [&](const Entry& entry) {
      const crdt::RowKey first = OrStop(crdt::ParseStorageKey(entry.key.substr(kSummaryKeyPrefix)));
      const std::string difference =
          SummaryDifference(disk, cluster.topology().FindNamespace(first.space)->policy, first,
                            OrStop(DecodeVersioned<types::Summary>(1, entry.value)));
      if (!difference.empty()) {
        violations.Add("missized: at " + ToString(node) + " the summary of " + first.key + " has " +
                       difference);
      }
      ++judged;
      return true;
    }));
    const auto judge = [&](const Bytes& counter, const types::CounterTally& sum) {
      ++judged;
      if (IsSumOfItsCells(disk, counter, sum)) return;
      violations.Add("missummed: at " + ToString(node) +
                     " a counter's sum is not that of its cells");
    };
    const local::CounterSums& sums = cluster.ring_node(node).replica().sums();
    sums.VisitAll(judge);
    sums.VisitLists([&](const Bytes& counter, const local::LiveCells& live) {
      ++judged;
      if (ListsEveryLiveCell(disk, counter, live)) return;
      violations.Add("unlisted: at " + ToString(node) + " a delete would step over a live cell");
    });
  }
  return judged;
}

}  // namespace meridian::sim

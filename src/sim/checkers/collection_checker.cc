#include "sim/checkers/collection_checker.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/row.h"
#include "local/replica/log_keys.h"
#include "sim/world/sim_cluster.h"
#include "types/key_view.h"

namespace meridian::sim {
namespace {

constexpr ByteView kLeavingNote = "leaving";
// Redis clients give sets TTLs of years, and no run waits for those.
constexpr Duration kBeyondAnyRun = std::chrono::days(365);

crdt::Row StoredRow(const Storage& disk, const Bytes& key) {
  const auto stored = OrStop(disk.Get(Column::kData, key));
  const Result<crdt::Row> row = crdt::DecodeRow(stored.value_or(Bytes()));
  return row ? *row : crdt::Row{};
}

bool HidesDot(const crdt::Row& row, const crdt::Dot& dot) {
  return row.context.Covers(dot) && !row.Has(dot);
}

// Replicas erase an expired value at different moments. The twin checker judges what it hid.
bool ShowsLive(const crdt::Row& row, const crdt::Dot& dot, std::uint64_t now_ms) {
  const crdt::Version* const version = row.Find(dot);
  return version != nullptr && version->value && !version->HasExpired(now_ms);
}

// Whether a row that shows nothing live is made of mutations without a hole. Where an actor died
// between two of its own, the later one is never known to be the next.
bool CanBeCollected(const crdt::Row& row, const crdt::SeenVector& seen) {
  if (std::ranges::any_of(row.versions, [](const auto& version) { return !!version.value; })) {
    return false;
  }
  return std::ranges::all_of(row.context.entries(), [&](const crdt::Dot& last) {
    if (crdt::IsClosing(last)) return true;
    const crdt::IntervalSet* const sequences = seen.SequencesOf(last.actor);
    return sequences != nullptr && sequences->Covers(crdt::IntervalSet({1, last.sequence}));
  });
}

// `view` has the key's rows up to this one. Cells are left out, because those of ids stay for an
// hour.
bool IsToBeSwept(const types::KeyView& view, ByteView element, const crdt::Row& row) {
  if (element.empty()) return crdt::HasTimers(row) && local::EndOfTimedRow(row) < view.now_ms();
  if (crdt::KindOfLife(element) == crdt::Kind::kSet) {
    const std::uint64_t ends_ms = crdt::LifeOf(row).ends_ms;
    return ends_ms != 0 && ends_ms < view.now_ms();
  }
  const auto is_hidden = [&](const crdt::Version& version) {
    return version.value && view.Hides(crdt::KindOf(element), version);
  };
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  return name && !name->IsCell() && std::ranges::any_of(row.versions, is_hidden);
}

// Who must have what overwrote it, as far as the region that trimmed knows: one that was removed
// may lack it.
std::vector<ProcessId> JudgedHolders(const SimCluster& cluster, RegionId trimmed_in,
                                     crdt::PartitionKey key) {
  std::vector<ProcessId> holders;
  const topology::Topology& topology = cluster.ring(trimmed_in).topology();
  for (const topology::Region& region : cluster.topology().regions) {
    if (!topology.FindPlacement(key.placement)->replicas.contains(region.id)) continue;
    const topology::Ring& ring = cluster.ring(region.id);
    const topology::PreferenceList* const list = ring.ListOf(key);
    if (list == nullptr || ring.IsJoining(key.placement)) continue;
    for (const NodeId node : list->Primaries()) {
      const ProcessId process = NodeProcess(region.id, node);
      if (cluster.WasReplaced(process)) continue;
      const Storage& disk = cluster.at(process).disk();
      if (OrStop(disk.Get(Column::kMeta, local::IncompleteKey(key)))) continue;
      holders.push_back(process);
    }
  }
  return holders;
}

// Whether `row` has lost what replaced a dot that `stale` still shows. A tombstone is collected
// with its whole row, or from beside siblings, and that can precede the trimming of the dot's log
// row.
bool LacksReplacement(const crdt::Row& row, const crdt::Row& stale, const crdt::Dot& dot) {
  const auto is_known = [&](const crdt::Version& one) { return stale.context.Covers(one.dot); };
  return row.context.empty() || (HidesDot(row, dot) && std::ranges::all_of(row.versions, is_known));
}

}  // namespace

crdt::PartitionKey PartitionOfLogKey(ByteView key) {
  return {{ReadBigEndian<std::uint16_t>(key)}, {ReadBigEndian<std::uint16_t>(key.substr(2))}};
}

void CollectionChecker::OnApplied(ProcessId process, const WriteBatch& batch) {
  for (const Write& write : batch.writes) {
    if (write.column == Column::kMeta && write.key.starts_with(kLeavingNote)) {
      const std::pair<ProcessId, Bytes> place(process, write.key.substr(kLeavingNote.size()));
      write.value ? void(leaving_.insert(place)) : void(leaving_.erase(place));
    }
    if (write.column != Column::kLog) continue;
    if (!write.value && leaving_.contains({process, write.key.substr(0, 4)})) continue;
    const crdt::PartitionKey partition = PartitionOfLogKey(write.key);
    if (write.value) {
      rows_[write.key] = OrStop(local::StorageKeyOfLog(partition, *write.value));
    } else {
      erased_.push_back({process, partition, local::DotOfLogKey(write.key), rows_[write.key]});
    }
  }
}

void CollectionChecker::OnRestart(ProcessId process, const Storage& disk) {
  const Bytes from(kLeavingNote);
  OrStop(disk.Scan(Column::kMeta, from, from + "\xff\xff\xff\xff\xff", [&](const Entry& entry) {
    leaving_.emplace(process, entry.key.substr(kLeavingNote.size()));
    return true;
  }));
}

void CollectionChecker::Look(const SimCluster& cluster, Violations& violations) {
  for (const topology::Region& judge : cluster.topology().regions) {
    for (const topology::Region& region : cluster.ring(judge.id).topology().regions) {
      if (region.away) were_away_.insert(region.id);
    }
    for (const NodeId node : cluster.ring(judge.id).Nodes()) {
      if (cluster.ring(judge.id).IsLeftOut(node))
        were_left_out_.insert(NodeProcess(judge.id, node));
    }
  }
  for (const ProcessId node : cluster.nodes()) {
    passed_ms_ = std::max(passed_ms_, EpochMilliseconds(cluster.at(node).Now().wall));
  }
  std::ranges::stable_partition(
      erased_, [&](const Erased& one) { return !were_away_.contains(one.node.region); });
  for (const Erased& erased : std::exchange(erased_, {})) {
    const crdt::Row own = StoredRow(cluster.at(erased.node).disk(), erased.row);
    if (!own.context.empty() && !HidesDot(own, erased.dot)) continue;
    ++trimmed_;
    const auto log_key = local::LogKey(erased.partition, erased.dot);
    if (!were_away_.contains(erased.node.region)) trimmed_by_present_.insert(log_key);
    // The nodes of a returning region learn one by one what the others have collected.
    const auto is_inherited = [&](const crdt::Row& stale) {
      const auto has_collected = [&](ProcessId node) {
        const Storage& disk = cluster.at(node).disk();
        return !were_away_.contains(node.region) && OrStop(disk.Get(Column::kLog, log_key)) &&
               LacksReplacement(StoredRow(disk, erased.row), stale, erased.dot);
      };
      return trimmed_by_present_.contains(log_key) ||
             std::ranges::any_of(cluster.nodes(), has_collected);
    };
    for (const ProcessId other : JudgedHolders(cluster, erased.node.region, erased.partition)) {
      if (were_left_out_.contains(other)) continue;
      const crdt::Row row = StoredRow(cluster.at(other).disk(), erased.row);
      if (!ShowsLive(row, erased.dot, passed_ms_)) continue;
      if (were_away_.contains(other.region) &&
          (other.region != erased.node.region || is_inherited(row))) {
        continue;
      }
      violations.Add("trimmed: " + ToString(erased.node) + " has no log row of " +
                     ToString(erased.dot) + " any more, and " + ToString(other) + " shows it");
    }
  }
}

std::optional<std::string> ComplaintOfLogs(const SimCluster& cluster) {
  std::optional<std::string> complaint;
  for (const ProcessId process : cluster.nodes()) {
    const Storage& disk = cluster.at(process).disk();
    OrStop(disk.Scan(Column::kLog, {}, {}, [&](const Entry& entry) {
      const crdt::PartitionKey partition = PartitionOfLogKey(entry.key);
      const Bytes row = OrStop(local::StorageKeyOfLog(partition, entry.value));
      const crdt::Dot dot = local::DotOfLogKey(entry.key);
      const crdt::Row stored = StoredRow(disk, row);
      if (!HidesDot(stored, dot)) return true;
      // An empty row that a hole keeps needs its log row, by which the collector finds it again.
      const local::PartitionLog& log = cluster.ring_node(process).replica().log();
      if (stored.versions.empty() && log.Holds(partition) &&
          !CanBeCollected(stored, log.Seen(partition))) {
        return true;
      }
      complaint = "node " + ToString(process) + " has a log row of " + ToString(dot) +
                  ", which was overwritten";
      return false;
    }));
    if (complaint) break;
  }
  return complaint;
}

std::optional<std::string> ComplaintOfDeleted(const SimCluster& cluster) {
  std::optional<std::string> complaint;
  for (const ProcessId process : cluster.nodes()) {
    const local::PartitionLog& log = cluster.ring_node(process).replica().log();
    OrStop(cluster.at(process).disk().Scan(Column::kData, {}, {}, [&](const Entry& entry) {
      const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
      const crdt::PartitionKey partition{
          key.placement, PartitionOf(key.token(), cluster.topology().partition_bits)};
      const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
      if (!log.Holds(partition) || !CanBeCollected(row, log.Seen(partition))) return true;
      complaint = "node " + ToString(process) + " still has a row of the deleted key " + key.key +
                  ", made of " + row.context.ToString();
      return false;
    }));
    if (complaint) break;
  }
  return complaint;
}

std::optional<std::string> ComplaintOfSweeps(const SimCluster& cluster, bool clocks_agree) {
  for (const ProcessId process : cluster.nodes()) {
    const node::RingNode& node = cluster.ring_node(process);
    const std::uint64_t far_ms = EpochMilliseconds(cluster.at(process).Now().wall + kBeyondAnyRun);
    std::optional<Bytes> left;
    if (node.type_sweeper().waiting() + node.timer_sweeper().waiting() != 0) left = "some key";
    Bytes start;
    types::KeyView view;
    OrStop(cluster.at(process).disk().Scan(Column::kData, {}, {}, [&](const Entry& entry) {
      const ByteView element = crdt::ElementOf(entry.key);
      const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
      if (start.empty() || !entry.key.starts_with(start)) view = {{}, far_ms};
      start = entry.key.substr(0, entry.key.size() - element.size());
      view.Add(element, row);
      if (clocks_agree && IsToBeSwept(view, element, row))
        left = OrStop(crdt::ParseStorageKey(entry.key)).key;
      return !left;
    }));
    if (left)
      return "node " + ToString(process) + " has something of " + *left + " left to be swept";
  }
  return std::nullopt;
}

}  // namespace meridian::sim

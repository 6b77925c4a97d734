#include "sim/checkers/twin_checker.h"

#include <algorithm>
#include <tuple>

#include "base/fail_stop.h"
#include "crdt/types/lww_register.h"
#include "local/collection/loser_sweeper.h"
#include "local/messages/feed_messages.h"
#include "local/messages/hint_messages.h"
#include "local/messages/replica_messages.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {
namespace {

// What the node has seen of the partition; null while its disk does not have to agree with that.
const crdt::SeenVector* SeenOnDisk(const SimCluster& cluster, ProcessId node,
                                   crdt::PartitionKey key) {
  if (!cluster.at(node).up()) return nullptr;
  const local::PartitionLog& log = cluster.ring_node(node).replica().log();
  return log.Holds(key) && !log.IsIncomplete(key) ? &log.Seen(key) : nullptr;
}

}  // namespace

bool TwinChecker::Mutation::Replaces(const crdt::Dot& dot) const {
  return context.Covers(dot) && std::ranges::find(kept, dot) == kept.end();
}

bool TwinChecker::RowHistory::IsReplaced(const crdt::Dot& dot,
                                         const crdt::SeenVector* by_one_of) const {
  return std::ranges::any_of(mutations, [&](const auto& one) {
    return one.second.Replaces(dot) && (by_one_of == nullptr || by_one_of->Contains(one.first));
  });
}

std::string TwinChecker::RowHistory::Difference(const crdt::Row& row,
                                                const crdt::SeenVector& seen) const {
  for (const crdt::Version& version : row.versions) {
    if (!version.value || lasting.contains(version.dot)) continue;
    if (IsReplaced(version.dot, &seen)) return "resurrected: " + ToString(version.dot);
  }
  for (const crdt::Dot& dot : lasting) {
    if (!row.Has(dot) && seen.Contains(dot)) return "vanished: " + ToString(dot);
  }
  return {};
}

std::string TwinChecker::RowHistory::UncoveredLoser(const crdt::Row& row,
                                                    const crdt::SeenVector& seen) const {
  const crdt::Version* const shown = crdt::LwwRegister::WinnerOf(row);
  if (shown == nullptr) return {};
  for (const auto& [dot, mutation] : mutations) {
    const bool wins = std::tie(mutation.stamp, dot) > std::tie(shown->stamp, shown->dot);
    if (!mutation.has_value || !wins || !seen.Contains(dot) || IsReplaced(dot, nullptr)) continue;
    return "uncovered: " + ToString(shown->dot) + ", which lost against " + ToString(dot) + ",";
  }
  return {};
}

void TwinChecker::See(const Bytes& storage_key, const crdt::Row& row) {
  RowHistory& history = rows_[storage_key];
  for (const crdt::Version& version : row.versions) {
    const auto [known, is_new] = history.mutations.try_emplace(version.dot);
    Mutation& mutation = known->second;
    // A batch has a row as it was at the end of its turn; a message has it as it was minted.
    const bool is_earlier = mutation.context != row.context && mutation.context.Covers(row.context);
    if (!is_new && !is_earlier) continue;
    mutation = {row.context, {}, version.stamp, version.HasClientValue()};
    for (const crdt::Version& kept : row.versions) mutation.kept.push_back(kept.dot);
    std::erase_if(history.lasting, [&](const crdt::Dot& dot) { return mutation.Replaces(dot); });
    const bool lasts = version.value && version.expires_ms == 0;
    if (lasts && !history.IsReplaced(version.dot, nullptr)) history.lasting.insert(version.dot);
  }
}

void TwinChecker::OnSent(const Message& message) {
  // A node can erase an expired value in the turn in which it has minted a version beside it.
  const auto note_kept = [&](const crdt::RowUpdate& one, RowHistory& history) {
    for (const crdt::Version& minted : one.row.versions) {
      Mutation& mutation = history.mutations.at(minted.dot);
      const ProcessId minter = NodeProcess(minted.dot.actor.region(), minted.dot.actor.node());
      if (minter != message.from || mutation.context != one.row.context) continue;
      for (const crdt::Version& beside : one.row.versions) {
        if (beside.expires_ms != 0 && mutation.Replaces(beside.dot))
          mutation.kept.push_back(beside.dot);
      }
    }
  };
  const auto see_all = [&](const std::vector<crdt::RowUpdate>& rows) {
    for (const crdt::RowUpdate& one : rows) {
      const Bytes storage_key = crdt::StorageKey(one.key);
      See(storage_key, one.row);
      note_kept(one, rows_[storage_key]);
    }
  };
  if (const auto sent = UnpackIf<local::Replicate>(message.body)) see_all(sent->rows.Decode());
  if (const auto sent = UnpackIf<local::KeepHint>(message.body)) see_all(sent->rows);
  if (const auto sent = UnpackIf<local::FeedRows>(message.body)) see_all(sent->rows.Decode());
}

void TwinChecker::OnApplied(const WriteBatch& batch) {
  for (const Write& write : batch.writes) {
    if (write.column != Column::kData || !write.value) continue;
    See(write.key, OrStop(crdt::DecodeRow(*write.value)));
  }
}

void TwinChecker::Look(const SimCluster& cluster, Violations& violations) const {
  for (const auto& [storage_key, history] : rows_) {
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
    const crdt::PartitionKey partition{
        key.placement, meridian::PartitionOf(key.token(), cluster.topology().partition_bits)};
    const bool has_winner = !allows_late_losers_ && local::IsLww(cluster.topology(), storage_key);
    for (const ProcessId node : cluster.nodes()) {
      const crdt::SeenVector* const seen = SeenOnDisk(cluster, node, partition);
      if (seen == nullptr) continue;
      const auto stored = OrStop(cluster.at(node).disk().Get(Column::kData, storage_key));
      const crdt::Row row = stored ? OrStop(crdt::DecodeRow(*stored)) : crdt::Row{};
      std::string difference = history.Difference(row, *seen);
      if (difference.empty() && has_winner) difference = history.UncoveredLoser(row, *seen);
      if (difference.empty()) continue;
      violations.Add(difference + " of key " + key.key + " at " + ToString(node) +
                     ", unlike at its twin that never collects");
    }
  }
}

}  // namespace meridian::sim

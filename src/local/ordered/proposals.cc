#include "local/ordered/proposals.h"

#include <algorithm>

#include "base/check.h"
#include "base/command_limits.h"
#include "crdt/sole_value.h"
#include "crdt/types/types.h"
#include "local/hints/stand_ins.h"

namespace meridian::local {
namespace {

constexpr Duration kPauseLeast = std::chrono::milliseconds(5);
// It doubles with each round, up to four times.
constexpr Duration kPauseSpread = std::chrono::milliseconds(20);
constexpr Duration kOrphansApart = std::chrono::milliseconds(400);
constexpr std::size_t kRowsOfAUsualBatchMax = 25'000;
constexpr Duration kTimeOfARowInALargeBatch = std::chrono::microseconds(200);

}  // namespace

bool MayPropose(const Replica& replica, crdt::PartitionKey partition) {
  const topology::Ring& ring = replica.ring();
  return replica.HasStarted() && ring.Serves(partition.placement) && ring.IsMine(partition) &&
         !replica.Lacks(partition);
}

bool RefuseForTooFew(const topology::Ring& ring, const Liveness& liveness,
                     crdt::PartitionKey partition, const Majorities& writers,
                     PendingOrder& pending) {
  const NodeId self{ring.self().number};
  const auto is_up = [&](NodeId node) { return node == self || liveness.IsUp(node); };
  if (writers.CanBeMet(is_up)) return false;
  const topology::PreferenceList& list = *ring.ListOf(partition);
  BatchOutcome& outcome = pending.BeginOutcome(BatchStatus::kTooFewUp);
  outcome.reached = CountHealthy(list, liveness, self, false);
  outcome.needed = list.primaries / 2 + 1;
  return true;
}

MintedRow MintRow(Moment now, Replica& replica, crdt::HybridClock& clock,
                  crdt::PartitionKey partition, const crdt::RowKey& key, const crdt::Row& held,
                  BatchWrite write, std::optional<crdt::Dot> dot) {
  const topology::Ring& ring = replica.ring();
  // A home's log has rows of no namespace, and brings some of those that this region lacks.
  const topology::Namespace* const space = ring.topology().FindNamespace(key.space);
  const crdt::Policy policy = space != nullptr ? space->policy : crdt::Policy::kLww;
  std::optional<crdt::Change> change = crdt::ChangeOf(crdt::TypeOf(policy, key.element), held,
                                                      {std::move(write.value),
                                                       TokenOfRow(held),
                                                       write.expires_ms,
                                                       {},
                                                       {},
                                                       write.lineage,
                                                       write.is_header},
                                                      {});
  MERIDIAN_CHECK(change.has_value());  // It leaves nothing beside itself.
  change->replaces_all |= write.replaces_values;
  change->dot = dot ? *dot : replica.minter().MintOrdered(partition);
  change->stamp = write.stamp ? *write.stamp : clock.Next(now.wall, held.MaxStamp());
  // A write without a stamp of its own outranks all that the row has (rule 7).
  MERIDIAN_CHECK(write.stamp || change->stamp > held.MaxStamp() ||
                 change->stamp.packed == UINT64_MAX);
  MintedRow minted{change->dot, {}};
  minted.row = crdt::Updated(held, *std::move(change));
  replica.minter().ShortenContext(now.wall, partition, minted.row);
  MERIDIAN_CHECK(minted.row.context.Covers(held.context));  // Only whole rows travel (rule 1).
  return minted;
}

Duration PauseOf(const OrderBallot& ballot, unsigned rounds) {
  const Duration spread = kPauseSpread * (1U << std::min(rounds, 4U));
  const std::uint64_t mixed =
      (ballot.round * 2654435761U + std::uint32_t{ballot.proposer.node().value * 40503U}) >> 4;
  return kPauseLeast +
         Duration(static_cast<Duration::rep>(mixed % static_cast<std::uint64_t>(spread.count())));
}

Duration ExtraTimeForBatch(std::size_t rows, std::size_t bytes) {
  const std::size_t counted = rows > kRowsOfAUsualBatchMax ? rows : 0;
  return std::max(ExtraTimeFor(bytes),
                  kTimeOfARowInALargeBatch * static_cast<Duration::rep>(counted));
}

Duration OrphanPatience(const topology::Ring& ring, Duration least) {
  const auto& nodes = ring.Nodes();
  const auto rank = std::ranges::find(nodes, NodeId{ring.self().number}) - nodes.begin();
  return least + kOrphansApart * (rank % 5);
}

}  // namespace meridian::local

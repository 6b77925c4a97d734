#include "node/standbys/disk_suspicion.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/ordered/proposals.h"
#include "node/standbys/copy_rows.h"

namespace meridian::node {
namespace {

constexpr ByteView kSuspicionKey = "suspect";
constexpr Duration kBetweenSuspicionCalls = std::chrono::milliseconds(200);

}  // namespace

void DiskSuspicion::Begin(bool is_suspect) {
  is_stored_ = OrStop(turn_.Get(Column::kMeta, kSuspicionKey)).has_value();
  is_suspect_ = is_suspect_ || is_suspect || is_stored_;
  ++nonce_;
  judged_.clear();
  sound_.clear();
  fellows_.clear();
  Store();
}

void DiskSuspicion::Store() {
  const bool matters =
      is_suspect_ && std::ranges::any_of(ring_.topology().placements, &topology::Placement::HasLog);
  if (matters == is_stored_ || replica_.IsReadOnly()) return;
  is_stored_ = matters;
  matters ? turn_.Put(Column::kMeta, Bytes(kSuspicionKey), Bytes(1, '\1'))
          : turn_.Erase(Column::kMeta, Bytes(kSuspicionKey));
}

bool DiskSuspicion::Abstains(PlacementId placement) const {
  if (!is_suspect_ || judged_.contains(placement)) return false;
  const topology::Placement* const home = ring_.topology().FindPlacement(placement);
  return home != nullptr && home->HasLog();
}

// A fellow is never told that this node is sound, so both come to the same verdict.
void DiskSuspicion::OnCall(ProcessId from, const local::SuspicionCall& call) {
  const NodeId node{from.number};
  if (!call.is_answer) {
    if (is_suspect_) fellows_[node] = call.nonce;
    const auto fellow = fellows_.find(node);
    const bool is_sound = fellow == fellows_.end() || fellow->second != call.nonce;
    return turn_.Send(from, Pack(local::SuspicionCall{call.nonce, true, is_sound}));
  }
  if (!is_suspect_ || call.nonce != nonce_) return;
  call.is_sound ? void(sound_.insert(node)) : void(fellows_.try_emplace(node, 0));
}

void DiskSuspicion::Tick(Moment now, bool is_in_doubt) {
  if ((!is_suspect_ && !is_stored_) || now.monotonic < asks_at_) return;
  asks_at_ = now.monotonic + kBetweenSuspicionCalls;
  if (is_suspect_ && replica_.HasStarted() && ring_.IsKnown()) {
    bool is_settled = !is_in_doubt;
    for (const topology::Placement& home : ring_.topology().placements) {
      if (!home.HasLog() || judged_.contains(home.id)) continue;
      Judge(now, home) ? void(judged_.insert(home.id)) : void(is_settled = false);
    }
    is_suspect_ = !is_settled;
  }
  Store();
}

// A peer that is sound may still lose its disk before this node has pulled from it.
bool DiskSuspicion::Judge(Moment now, const topology::Placement& home) {
  const crdt::PartitionKey partition{home.id, ring_.topology().PartitionOfHome(home.id)};
  if (!ring_.IsMine(partition)) return true;
  if (replica_.Lacks(partition)) sound_.clear();
  std::size_t sound = 0;
  std::size_t open = 0;
  const std::vector<NodeId> replicas = ring_.ListOf(partition)->Primaries();
  for (const NodeId node : replicas) {
    if (ring_.Process(node) == ring_.self()) continue;
    if (!sound_.contains(node)) turn_.Send(ring_.Process(node), Pack(local::SuspicionCall{nonce_}));
    if (!fellows_.contains(node)) ++(sound_.contains(node) ? sound : open);
  }
  const std::size_t needed = (replicas.size() + 1) / 2;
  if (replica_.Lacks(partition)) return false;
  return sound >= needed || (sound + open < needed && WriteDoubt(now, home, partition));
}

bool DiskSuspicion::WriteDoubt(Moment now, const topology::Placement& home,
                               crdt::PartitionKey partition) {
  local::Minter& minter = replica_.minter();
  if (replica_.IsReadOnly()) return false;
  minter.Ensure(partition, local::TermKind::kPrimary);
  if (!minter.MayMint(partition)) return false;
  turn_.prefetches().AllowBlocking();
  const crdt::RowKey key = KeyOfHomeRow(ring_.topology(), home.id, homelog::DoubtRow());
  const std::optional<crdt::Row> held = replica_.TryRead(key, key.token());
  if (!held) return false;
  crdt::HybridClock clock(local::OrderingOptions().clock_drift_max);
  const local::BatchWrite write{.value = Bytes(1, '\1')};
  replica_.Apply(
      {key, MintRow(now, replica_, clock, key, *held, write, minter.Mint(partition)).row});
  log_.Write(Severity::kWarning, "most replicas of home " + home.name +
                                     " in this region have started on empty or restored disks");
  return true;
}

}  // namespace meridian::node

#include "local/collection/clearance.h"

#include <algorithm>

#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kClearedKey = "cleared";
constexpr std::uint8_t kClearedVersion = 1;
constexpr Duration kClearanceInterval = std::chrono::seconds(1);

}  // namespace

void Clearance::Load() {
  const auto stored = OrStop(turn_.Get(Column::kMeta, kClearedKey));
  if (stored) holders_.Merge(OrStop(DecodeVersioned<ClearedNodes>(kClearedVersion, *stored)));
}

void Clearance::Learn(const ClearedNodes& told) {
  if (!holders_.Merge(told)) return;
  turn_.Put(Column::kMeta, Bytes(kClearedKey),
            EncodeVersioned(kClearedVersion, holders_.Cleared()));
}

// Whatever names this node waits for the disk: after a crash its hints must not be back.
void Clearance::OnCleared(ProcessId from, const ClearedNodes& told) {
  Learn(told);
  const ClearedNodes known = holders_.Cleared();
  if (known.lists_since != told.lists_since || known.nodes.size() <= told.nodes.size()) return;
  turn_.Send(from, Pack(known), turn_.Barrier());
}

// The log has forgotten a partition that is being erased, although its rows are still here.
bool Clearance::HoldsOnlyListed() const {
  const auto is_mine = [this](crdt::PartitionKey key) { return ring_.IsMine(key); };
  const auto is_listed = [this](const auto& hinted) {
    const topology::PreferenceList* const list = ring_.ListOf(hinted.first);
    return list != nullptr && list->Contains({ring_.self().number});
  };
  return handoff_.IsDone() && std::ranges::all_of(replica_.log().partitions(), is_mine) &&
         std::ranges::all_of(hints_.partitions(), is_listed);
}

void Clearance::Tick(Moment now) {
  if (now.monotonic < next_) return;
  next_ = holders_.AwaitsAny() ? now.monotonic + kClearanceInterval : kNever;
  if (next_ == kNever || !replica_.HasStarted() || replica_.IsReadOnly()) return;
  const NodeId self{ring_.self().number};
  if (HoldsOnlyListed()) Learn({ring_.lists_since(), {self}});
  std::vector<NodeId> peers = ring_.Nodes();
  std::erase(peers, self);
  turn_.Send(ring_.Process(random_.Pick(peers)), Pack(holders_.Cleared()), turn_.Barrier());
}

void Clearance::Describe(Moment /*now*/, api::Report& report) const {
  report.Gauge("stable_cut_stray_nodes",
               "Nodes that garbage collection waits for in all partitions, because they have not "
               "confirmed the last change of the preference lists.",
               holders_.AreBounded() ? holders_.Strays().size() : 0);
}

}  // namespace meridian::local

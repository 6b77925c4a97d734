#include "node/moves/change_tracker.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "topology/key_moves.h"

namespace meridian::node {
namespace {

constexpr std::size_t kBytesOfAKeyNote = 96;  // This comes on top of the name.
constexpr std::size_t kHandedBytesMax = std::size_t{512} << 10;

}  // namespace

// The mover reads merged data in its own region, where the rows of all regions arrive.
bool ChangeTracker::FollowView() {
  const topology::Topology& topology = ring_.topology();
  const topology::KeyMove none;
  const topology::KeyMove& move = topology.key_move ? *topology.key_move : none;
  if (move.term == term_) return false;
  term_ = move.term;
  homes_.clear();
  bool is_needed = topology.DecidingRegion() == &ring_.region();
  const std::vector<topology::MovedKeys> pending = PendingKeysOf(topology);
  for (const topology::MovedKeys& keys : pending) {
    for (const NamespaceId space : {keys.from, keys.to}) {
      const topology::Placement* const home = topology.HomeOf(*topology.FindNamespace(space));
      if (home == nullptr) continue;
      homes_.insert(home->id);
      is_needed = is_needed || home->replicas.contains(ring_.self().region);
    }
  }
  const bool tracks = is_needed && !pending.empty() && move.mover != 0;
  if (std::exchange(mover_, move.mover) != move.mover || tracks != (tracking_ != 0)) {
    BeginAnew();
    if (!tracks) tracking_ = 0;
    replica_.WatchForMove(nullptr);
    if (tracks) replica_.WatchForMove(std::bind_front(&ChangeTracker::NoteRow, this));
  }
  return true;
}

void ChangeTracker::BeginAnew() {
  batch_ = tracking_ = chance_.Next() | 1U;
  noted_.clear();
  handed_.clear();
  bytes_ = 0;
}

void ChangeTracker::NoteRow(const Bytes& storage_key) {
  const Result<crdt::RowKey> row = crdt::ParseStorageKey(storage_key);
  const topology::Placement* const placement =
      row ? ring_.topology().FindPlacement(row->placement) : nullptr;
  if (placement != nullptr && !placement->IsHome()) Note(row->space, row->key);
}

void ChangeTracker::Note(NamespaceId space, std::optional<ByteView> key) {
  const DatabaseRouting* const routing = ring_.routing().Of(space);
  if (tracking_ == 0 || routing == nullptr || !routing->coming) return;
  if (!key) return BeginAnew();
  if (routing->ServerOf(*key) != space || !routing->IsMoving(*key)) return;
  if (noted_.insert({routing->number, Bytes(*key)}).second)
    bytes_ += key->size() + kBytesOfAKeyNote;
  if (bytes_ > kBytesMax) BeginAnew();
}

void ChangeTracker::OnOtherRows(PlacementId home) {
  if (tracking_ != 0 && (home == PlacementId{} || homes_.contains(home))) BeginAnew();
}

void ChangeTracker::HandOver(const local::KeyMoveCall& call, local::KeyMoveReport& report) {
  if (handed_.empty() || call.batch == batch_) {
    handed_.clear();
    if (!noted_.empty()) ++batch_;
    for (std::size_t bytes = 0; !noted_.empty() && bytes < kHandedBytesMax;) {
      handed_.push_back(std::move(noted_.extract(noted_.begin()).value()));
      const std::size_t size = handed_.back().key.size() + kBytesOfAKeyNote;
      bytes += size;
      bytes_ -= size;
    }
  }
  report.tracking = tracking_;
  report.batch = batch_;
  report.changed = handed_;
  report.has_more = !noted_.empty();
}

}  // namespace meridian::node

#include "node/lost_homes.h"

#include <algorithm>
#include <string>

#include "base/fail_stop.h"

namespace meridian::node {
namespace {

constexpr ByteView kLostHomesKey = "lost_homes";
constexpr std::uint8_t kLostHomesVersion = 1;

}  // namespace

void LostHomes::Start(bool is_empty) {
  if (const auto stored = OrStop(turn_.Get(Column::kMeta, kLostHomesKey)))
    record_ = stored_ = OrStop(DecodeVersioned<Record>(kLostHomesVersion, *stored));
  record_.is_blank = record_.is_blank || is_empty;
  has_begun_before_ = !record_.first.empty();
  Store();
}

// The record of a node that has loaded and lost nothing is erased.
void LostHomes::Store() {
  if (std::exchange(stored_, record_) == record_) return;
  if (!record_.is_blank && record_.databases.empty())
    return turn_.Erase(Column::kMeta, Bytes(kLostHomesKey));
  turn_.Put(Column::kMeta, Bytes(kLostHomesKey), EncodeVersioned(kLostHomesVersion, record_));
}

void LostHomes::OnEarlierLife() {
  if (record_.is_blank && !std::exchange(record_.has_predecessor, true)) has_news_ = true;
}

void LostHomes::OnBegun(std::uint32_t incarnation) {
  if (record_.is_blank && record_.first.empty()) record_.first = {incarnation};
}

// A crash loses a write that peers have synced sooner, which says nothing of an earlier disk.
void LostHomes::OnEarlierWrite(std::uint32_t incarnation, std::uint32_t latest) {
  const bool is_of_this_disk =
      has_begun_before_ && incarnation >= record_.first.incarnation && incarnation <= latest;
  has_earlier_write_ = has_earlier_write_ || !is_of_this_disk;
}

bool LostHomes::Add(NamespaceId database) {
  if (std::ranges::count(record_.databases, database) != 0) return false;
  record_.databases.push_back(database);
  return true;
}

void LostHomes::Take(NodeId peer, const local::LoadingDetails& details) {
  details.has_disk ? void(with_disks_.insert(peer)) : void(with_disks_.erase(peer));
  if (details.has_predecessor && record_.is_blank) record_.has_predecessor = true;
  for (const NamespaceId database : details.lost) Add(database);
}

void LostHomes::AddTo(local::LoadingDetails& details) const {
  details.has_disk = !record_.is_blank;
  details.has_predecessor = record_.has_predecessor;
  details.lost = record_.databases;
}

bool LostHomes::Holds(const topology::Placement& home) const {
  return home.IsHome() && ring_.IsMine({home.id, ring_.topology().PartitionOfHome(home.id)});
}

// The system never uses one of these ids twice.
Bytes LostHomes::KeyOfHolding(const topology::Placement& home) const {
  return std::to_string(home.id.value) + '/' + std::to_string(ring_.self().region.value) + '/' +
         std::to_string(ring_.self().number);
}

Bytes LostHomes::KeyOfRegion() const {
  return std::to_string(ring_.self().region.value);
}

bool LostHomes::IsOnRecord(const Bytes& key) const {
  return gossip_->held_homes().records().contains(key);
}

// The record waits for the disk, or a crash could leave a new node that takes itself for wiped.
void LostHomes::Announce() {
  if (announced_view_ == ring_.view() || stored_.is_blank || !ring_.IsKnown()) return;
  const topology::Topology& topology = ring_.topology();
  std::vector<Bytes> keys;
  if (topology.regions.size() > 1 && ring_.Supports(Capability::kClosingLostHomes)) {
    keys.push_back(KeyOfRegion());
    for (const topology::Placement& home : topology.placements) {
      if (Holds(home)) keys.push_back(KeyOfHolding(home));
    }
  }
  for (const Bytes& key : keys) {
    if (IsOnRecord(key)) continue;
    if (!loaded_by_) loaded_by_ = turn_.Barrier();
    if (turn_.durable() < *loaded_by_) return;
    gossip_->Publish(local::AdminSet::kHeldHomes, key, {});
  }
  announced_view_ = ring_.view();
}

// The copy of a home with a log gets a row that doubts it, so it need not be empty.
bool LostHomes::IsLost(const topology::Placement& home, const IsEmpty& is_empty) const {
  const crdt::PartitionKey key{home.id, ring_.topology().PartitionOfHome(home.id)};
  const auto has_disk = [this](NodeId node) { return with_disks_.contains(node); };
  return std::ranges::none_of(ring_.ListOf(key)->Primaries(), has_disk) &&
         (home.HasLog() || is_empty(key));
}

void LostHomes::Settle(Format format, const IsEmpty& is_empty) {
  if (has_earlier_write_ && !record_.has_predecessor && IsOnRecord(KeyOfRegion())) OnEarlierLife();
  if (!record_.is_blank || !Supports(format, Capability::kClosingLostHomes)) return;
  if (!ring_.IsKnown()) return;
  for (const topology::Placement& home : ring_.topology().placements) {
    const bool had_life =
        Holds(home) && (record_.has_predecessor || IsOnRecord(KeyOfHolding(home)));
    if (!had_life || !IsLost(home, is_empty)) continue;
    bool is_news = false;
    for (const topology::Namespace& space : ring_.topology().namespaces) {
      if (space.placement == home.id && Add(space.id)) is_news = true;
    }
    has_news_ = has_news_ || is_news;
    if (is_news && !home.HasLog()) {
      log_.Write(Severity::kWarning, "home " + home.name +
                                         " has lost its only disks, and stays closed until it is "
                                         "restored or given up");
    }
  }
}

}  // namespace meridian::node

#include "local/ordered/slot_voter.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kVotePrefix = "slot";
constexpr ByteView kLostPrefix = "unvoted";
constexpr std::uint8_t kSlotVoteVersion = 1;
constexpr std::size_t kVotesPageBytes = 256 << 10;

Bytes SlotKey(OrderSlot slot) {
  Bytes key(kVotePrefix);
  AppendBigEndian(key, slot.placement.value);
  AppendBigEndian(key, slot.slot);
  return key;
}

Bytes LostKey(crdt::PartitionKey partition) {
  Bytes key(kLostPrefix);
  AppendBigEndian(key, partition.placement.value);
  AppendBigEndian(key, partition.partition.value);
  return key;
}

Bytes AfterAll(ByteView prefix) {
  return Bytes(prefix) + "\xff\xff\xff\xff\xff";
}

std::size_t BytesOf(const SlotVote& vote) {
  std::size_t bytes = 40;
  for (const crdt::RowUpdate& row : vote.rows) bytes += row.ApproximateBytes();
  return bytes;
}

}  // namespace

void SlotVoter::Load(Moment now) {
  OrStop(turn_.Scan(Column::kMeta, kVotePrefix, AfterAll(kVotePrefix), [&](const Entry& entry) {
    const ByteView place = entry.key.substr(kVotePrefix.size());
    const OrderSlot slot{{ReadBigEndian<std::uint16_t>(place)},
                         ReadBigEndian<std::uint16_t>(place.substr(2))};
    SlotVote vote = OrStop(DecodeVersioned<SlotVote>(kSlotVoteVersion, entry.value));
    if (vote.is_open) open_since_[slot] = now.monotonic;
    votes_.emplace(slot, std::move(vote));
    return true;
  }));
  OrStop(turn_.Scan(Column::kMeta, kLostPrefix, AfterAll(kLostPrefix), [&](const Entry& entry) {
    const ByteView place = entry.key.substr(kLostPrefix.size());
    lost_.insert(crdt::PartitionKey{{ReadBigEndian<std::uint16_t>(place)},
                                    {ReadBigEndian<std::uint16_t>(place.substr(2))}});
    return true;
  }));
}

bool SlotVoter::MayVote(crdt::PartitionKey partition) const {
  const NodeId self{ring_.self().number};
  const bool is_voter = ring_.stage() == topology::Stage::kTransitional
                            ? ring_.IsWritten(partition, self)
                            : ring_.IsMine(partition);
  return is_voter && replica_.log().HoldsAllOf(partition) && !HasLostVotes(partition);
}

OrderCall SlotVoter::PageFrom(const OrderCall& call) const {
  OrderCall page{OrderCallKind::kVotes, call.slot, call.ballot, {}, {}, {}};
  const crdt::PartitionKey partition = PartitionOf(call.slot);
  std::size_t bytes = 0;
  for (auto at = votes_.lower_bound(call.slot); at != votes_.end(); ++at) {
    if (PartitionOf(at->first) != partition || bytes >= kVotesPageBytes) break;
    bytes += BytesOf(at->second);
    page.votes.push_back(at->second);
  }
  return page;
}

OrderSlot SlotVoter::FirstSlotOf(crdt::PartitionKey partition) const {
  return {partition.placement,
          static_cast<std::uint16_t>(std::uint64_t{partition.partition.value} * OrderSlot::kCount /
                                     ring_.topology().partitions())};
}

std::vector<SlotVote> SlotVoter::VotesOf(crdt::PartitionKey partition) const {
  std::vector<SlotVote> votes;
  for (auto at = votes_.lower_bound(FirstSlotOf(partition));
       at != votes_.end() && PartitionOf(at->first) == partition; ++at) {
    votes.push_back(at->second);
  }
  return votes;
}

void SlotVoter::EraseVotes(crdt::PartitionKey partition) {
  for (auto at = votes_.lower_bound(FirstSlotOf(partition));
       at != votes_.end() && PartitionOf(at->first) == partition; at = votes_.erase(at)) {
    turn_.Erase(Column::kMeta, SlotKey(at->first));
    open_since_.erase(at->first);
  }
}

void SlotVoter::EraseReleased() {
  std::erase_if(votes_, [&](const auto& vote) {
    if (!ring_.WasReleased(vote.first.placement)) return false;
    turn_.Erase(Column::kMeta, SlotKey(vote.first));
    open_since_.erase(vote.first);
    return true;
  });
  for (const crdt::PartitionKey partition : std::set(lost_)) {
    if (ring_.WasReleased(partition.placement)) RegainVotes(partition);
  }
}

void SlotVoter::LoseVotes(crdt::PartitionKey partition) {
  if (lost_.insert(partition).second) turn_.Put(Column::kMeta, LostKey(partition), {});
}

void SlotVoter::RegainVotes(crdt::PartitionKey partition) {
  if (lost_.erase(partition) != 0) turn_.Erase(Column::kMeta, LostKey(partition));
}

void SlotVoter::Learn(PlacementId placement, const SlotVote& told) {
  const OrderSlot slot{placement, told.slot};
  SlotVote& vote = votes_[slot];
  vote.slot = slot.slot;
  const SlotVote before = vote;
  vote.promised = std::max(vote.promised, told.promised);
  const bool ends = told.accepted == vote.accepted && !told.is_open;
  if (told.accepted > vote.accepted || ends) {
    vote.accepted = told.accepted;
    vote.is_open = told.is_open;
    vote.rows = told.rows;
    if (!vote.is_open) open_since_.erase(slot);
  }
  if (vote.is_open) open_since_.emplace(slot, Instant{});
  if (vote == before) return;
  turn_.Put(Column::kMeta, SlotKey(slot), EncodeVersioned(kSlotVoteVersion, vote));
}

std::vector<OrderSlot> SlotVoter::OpenSince(Instant before) const {
  std::vector<OrderSlot> slots;
  for (const auto& [slot, since] : open_since_) {
    if (since <= before && ring_.ListOf(PartitionOf(slot)) != nullptr &&
        MayVote(PartitionOf(slot))) {
      slots.push_back(slot);
    }
  }
  return slots;
}

}  // namespace meridian::local

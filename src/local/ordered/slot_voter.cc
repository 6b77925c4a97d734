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
  return is_voter && replica_.log().Holds(partition) && !replica_.Lacks(partition) &&
         !HasLostVotes(partition);
}

std::optional<OrderCall> SlotVoter::Answer(Moment now, const OrderCall& call) {
  if (call.kind == OrderCallKind::kTellVotes) return PageFrom(call);
  if (ring_.format() >= kNewestFormat || !MayVote(PartitionOf(call.slot))) return std::nullopt;
  if (call.kind == OrderCallKind::kPrepare) return OnPrepare(call);
  if (call.kind == OrderCallKind::kAccept) return OnAccept(now, call);
  if (call.kind == OrderCallKind::kDone) MarkWritten(call.slot, call.ballot);
  return std::nullopt;
}

SlotVote& SlotVoter::VoteOf(OrderSlot slot) {
  SlotVote& vote = votes_[slot];
  vote.slot = slot.slot;
  return vote;
}

void SlotVoter::Store(OrderSlot slot, const SlotVote& vote) {
  turn_.Put(Column::kMeta, SlotKey(slot), EncodeVersioned(kSlotVoteVersion, vote));
}

std::optional<OrderCall> SlotVoter::OnPrepare(const OrderCall& call) {
  turn_.prefetches().AllowBlocking();  // This serves format 2 only.
  SlotVote& vote = VoteOf(call.slot);
  const auto answer = [&](OrderCallKind kind, SlotVote told) {
    OrderCall said{kind, call.slot, call.ballot, {}, {}, {}};
    said.votes.push_back(std::move(told));
    return said;
  };
  if (call.ballot < vote.promised) {
    return answer(OrderCallKind::kRefuse, {call.slot.slot, vote.promised, {}, false, {}});
  }
  std::vector<crdt::Row> held;
  for (const crdt::RowKey& key : call.keys) {
    if (OrderSlot::Of(key) != call.slot) return std::nullopt;
    std::optional<crdt::Row> row = replica_.TryRead(key, key.token());
    if (!row) return std::nullopt;  // others can read theirs; the audit mends this copy
    held.push_back(std::move(*row));
  }
  std::vector<OrderRange> ranges = call.ranges;
  if (!Fill(ranges)) return std::nullopt;
  if (!call.votes.empty()) MarkWritten(call.slot, call.votes.front().accepted);
  if (call.ballot > vote.promised) {
    vote.promised = call.ballot;
    Store(call.slot, vote);
  }
  OrderCall promise = answer(OrderCallKind::kPromise, vote);
  promise.held = std::move(held);
  promise.ranges = std::move(ranges);
  return promise;
}

bool SlotVoter::Fill(std::vector<OrderRange>& ranges) {
  constexpr std::size_t kPromiseBytesMax = 24 << 20;
  std::size_t bytes = 0;
  bool is_readable = true;
  for (OrderRange& range : ranges) {
    const Bytes to = range.to;
    if (range.from >= to || !is_readable) return false;
    OrStop(turn_.Scan(Column::kData, range.from, to, [&](const Entry& entry) {
      if (range.rows.size() >= range.rows_max || bytes >= kPromiseBytesMax) {
        range.to = entry.key;
        return false;
      }
      bytes += entry.key.size() + entry.value.size();
      std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
      if (row) range.rows.push_back({Bytes(entry.key), *std::move(row)});
      return is_readable = row.has_value();
    }));
  }
  return is_readable;
}

OrderCall SlotVoter::OnAccept(Moment now, const OrderCall& call) {
  SlotVote& vote = VoteOf(call.slot);
  if (call.ballot < vote.promised) {
    return {OrderCallKind::kRefuse,
            call.slot,
            call.ballot,
            {},
            {},
            {{call.slot.slot, vote.promised, {}, false, {}}}};
  }
  if (call.ballot != vote.accepted) {  // else it came twice, and may be done by now
    vote = {call.slot.slot, call.ballot, call.ballot, true, call.votes.front().rows};
    Store(call.slot, vote);
    open_since_[call.slot] = now.monotonic;
  }
  return {OrderCallKind::kAccepted, call.slot, call.ballot, {}, {}, {}};
}

void SlotVoter::MarkWritten(OrderSlot slot, OrderBallot ballot) {
  SlotVote& vote = VoteOf(slot);
  const bool is_news = ballot > vote.accepted || (ballot == vote.accepted && vote.is_open);
  if (!is_news) return;
  vote = {slot.slot, std::max(vote.promised, ballot), ballot, false, {}};
  Store(slot, vote);
  open_since_.erase(slot);
}

// Of the slot's partition alone.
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
  SlotVote& vote = VoteOf(slot);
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
  if (vote != before) Store(slot, vote);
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

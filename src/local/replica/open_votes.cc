#include "local/replica/open_votes.h"

#include <algorithm>

#include "local/replica/key_walk.h"

namespace meridian::local {
namespace {

constexpr Duration kBetweenWakesOfAll = std::chrono::milliseconds(100);

}  // namespace

OpenVotes::TokenRange OpenVotes::TokenRange::Between(ByteView from, ByteView to) {
  const std::size_t token_end = sizeof(PlacementId) + sizeof(Token);
  TokenRange range = All();
  if (from.size() < token_end) return range;
  range.first = TokenOfRow(from);
  if (to.size() >= token_end && to.starts_with(from.substr(0, sizeof(PlacementId)))) {
    range.last = TokenOfRow(to);
  }
  return range;
}

void OpenVotes::Open(Instant now, crdt::PartitionKey partition, const crdt::Dot& name,
                     const crdt::SeenVector& dots, const crdt::EncodedRows& rows) {
  Vote& vote = votes_.FindOrAdd(partition);
  if (vote.serial != 0 && vote.name == name) return;
  vote.name = name;
  vote.serial = next_serial_++;
  vote.cast_at = now;
  vote.dots = dots;
  vote.is_awaited = false;
  vote.tokens.clear();
  for (const crdt::EncodedRow row : rows) vote.tokens.push_back(row.token());
  std::ranges::sort(vote.tokens);
}

void OpenVotes::Close(crdt::PartitionKey partition) {
  if (Vote* const vote = votes_.Find(partition)) vote->serial = 0;
}

bool OpenVotes::IsOpen(crdt::PartitionKey partition, const Vote& vote) const {
  return vote.serial != 0 && log_.Holds(partition) && !log_.Seen(partition).Covers(vote.dots);
}

const crdt::SeenVector* OpenVotes::DotsOf(crdt::PartitionKey partition) const {
  const Vote* const vote = votes_.Find(partition);
  return vote != nullptr && IsOpen(partition, *vote) ? &vote->dots : nullptr;
}

// Those who wait for an earlier vote stay in the list, which is then woken at once.
void OpenVotes::Park(ReadGate& gate, crdt::PartitionKey partition, const Vote& vote) {
  gate.WaitFor(++last_id_);
  waiters_.try_emplace(partition, Waiters{vote.serial, {}}).first->second.ids.push_back(last_id_);
}

bool OpenVotes::Admits(ReadGate& gate, crdt::PartitionKey partition, TokenRange tokens) {
  const std::uint64_t arrived_at = gate.ArrivedAt(next_serial_);
  Vote* const found = votes_.Find(partition);
  if (found == nullptr || found->serial >= arrived_at) return true;
  Vote& vote = *found;
  const auto token = std::ranges::lower_bound(vote.tokens, tokens.first);
  if (token == vote.tokens.end() || *token > tokens.last || !IsOpen(partition, vote)) return true;
  vote.is_awaited = true;
  Park(gate, partition, vote);
  return false;
}

bool OpenVotes::AdmitsAll(ReadGate& gate, Instant since) {
  const std::uint64_t arrived_at = gate.ArrivedAt(next_serial_);
  for (const auto& [partition, vote] : votes_) {
    if (vote.serial >= arrived_at || vote.cast_at < since || !IsOpen(partition, vote)) continue;
    Park(gate, partition, vote);
    return false;
  }
  return true;
}

std::vector<crdt::PartitionKey> OpenVotes::CastBefore(Instant instant) const {
  std::vector<crdt::PartitionKey> partitions;
  for (const auto& [partition, vote] : votes_) {
    if (vote.cast_at < instant && IsOpen(partition, vote)) partitions.push_back(partition);
  }
  return partitions;
}

std::vector<crdt::PartitionKey> OpenVotes::AwaitedAndCastBefore(Instant instant) const {
  std::vector<crdt::PartitionKey> partitions;
  for (const auto& [partition, waiters] : waiters_) {
    const Vote& vote = *votes_.Find(partition);
    if (vote.is_awaited && vote.cast_at < instant && IsOpen(partition, vote)) {
      partitions.push_back(partition);
    }
  }
  return partitions;
}

bool OpenVotes::IsOver(crdt::PartitionKey partition, const Waiters& waiters) const {
  const Vote& vote = *votes_.Find(partition);
  return vote.serial != waiters.serial || !IsOpen(partition, vote);
}

std::vector<std::uint64_t> OpenVotes::TakeWoken(Instant now) {
  std::vector<std::uint64_t> ids;
  if (waiters_.empty()) return ids;
  const bool wakes_all = now >= wake_all_at_;
  std::erase_if(waiters_, [&](const auto& one) {
    if (!wakes_all && !IsOver(one.first, one.second)) return false;
    ids.insert(ids.end(), one.second.ids.begin(), one.second.ids.end());
    return true;
  });
  wake_all_at_ = waiters_.empty() ? kNever : std::min(wake_all_at_, now + kBetweenWakesOfAll);
  return ids;
}

Instant OpenVotes::NextDeadline() const {
  const auto is_due = [&](const auto& one) {
    return wake_all_at_ == kNever || IsOver(one.first, one.second);
  };
  return std::ranges::any_of(waiters_, is_due) ? Instant{} : wake_all_at_;
}

}  // namespace meridian::local

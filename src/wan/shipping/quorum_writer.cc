#include "wan/shipping/quorum_writer.h"

#include <algorithm>

#include "base/check.h"
#include "base/command_limits.h"

namespace meridian::wan {
namespace {

constexpr std::size_t kBatchesMax = 1024;
constexpr std::size_t kBatchBytesMax = std::size_t{64} << 20;
constexpr Duration kBatchResendAfter = std::chrono::milliseconds(500);
constexpr Duration kGiveUpAfter = std::chrono::seconds(3);

std::optional<QuorumWriter::Newest> NewestOf(crdt::EncodedRow row) {
  const std::span<const crdt::StampedDot> versions = row.versions();
  const auto newest = std::ranges::max_element(versions, {}, &crdt::StampedDot::stamp);
  if (newest == versions.end()) return std::nullopt;
  return QuorumWriter::Newest{newest->dot.actor.region(), newest->stamp};
}

std::vector<NodeId> PrimariesOf(const topology::PreferenceList* list) {
  if (list == nullptr) return {};
  std::vector<NodeId> primaries = list->Primaries();
  std::ranges::sort(primaries);
  return primaries;
}

}  // namespace

// Large rows have a budget of their own, so that small ones pass them.
bool QuorumWriter::HasRoomFor(std::size_t size) const {
  if (bytes_ < kBatchBytesMax) return true;
  const auto is_large = [](std::size_t bytes) { return ExtraTimeFor(bytes) != Duration{}; };
  std::size_t of_alike = 0;
  for (const auto& [id, batch] : batches_) {
    if (is_large(batch.size) != is_large(size)) continue;
    for (const auto& [node, body] : batch.messages) of_alike += body.size();
  }
  return of_alike < kBatchBytesMax;
}

const QuorumWriter::Holders& QuorumWriter::HoldersOf(crdt::PartitionKey partition) {
  if (const Holders* const known = holders_.Find(partition)) return *known;
  Holders& holders = holders_.FindOrAdd(partition);
  const topology::PreferenceList* list = ring_.ListOf(partition);
  if (list != nullptr && !ring_.topology().FindPlacement(partition.placement)->HasLog())
    holders = {PrimariesOf(list), PrimariesOf(ring_.AlsoWrittenTo(partition))};
  return holders;
}

void QuorumWriter::Write(Moment now, Ticket ticket, const crdt::EncodedRows& rows) {
  Pending pending;
  pending.size = rows.ApproximateBytes();
  if (ids_.contains(ticket) || batches_.size() >= kBatchesMax || !HasRoomFor(pending.size)) return;
  const std::uint64_t id = ++last_id_;
  pending.ticket = ticket;
  pending.next_resend = now.monotonic + kBatchResendAfter + ExtraTimeFor(pending.size);
  pending.deadline = now.monotonic + kGiveUpAfter + 2 * ExtraTimeFor(pending.size);
  std::map<Holders, std::vector<RowPlace>> groups;
  for (std::uint32_t place = 0; place < rows.size(); ++place) {
    const crdt::EncodedRow row = rows[place];
    const auto key = ring_.PartitionOfToken(row.placement(), row.token());
    const Holders& holders = HoldersOf(key);
    if (holders.first.empty()) {
      pending.without_list.push_back(place);
      continue;
    }
    groups[holders].push_back({place, 0, key, NewestOf(row)});
  }
  std::map<NodeId, local::Replicate> messages;
  pending.rows.reserve(rows.size());
  for (const auto& [holders, members] : groups) {
    const auto& [primaries, also] = holders;
    pending.quorums.emplace_back(primaries, primaries.size() / 2 + 1);
    pending.quorums.back().AlsoRequire(also);
    pending.holders.push_back(holders);
    for (const NodeId node : pending.quorums.back().waiting()) {
      local::Replicate& message = messages[node];
      message.id = id;
      message.deadline = local::RequestDeadline::Until(now.monotonic, pending.deadline);
      for (const RowPlace& row : members) message.rows.Add(rows[row.place]);
    }
    for (const RowPlace& row : members)
      pending.rows.emplace_back(row).quorum = pending.quorums.size() - 1;
  }
  // A row that is neither in a quorum nor left to its sender would be acknowledged unwritten.
  MERIDIAN_CHECK(pending.rows.size() + pending.without_list.size() == rows.size());
  std::ranges::sort(pending.rows, {}, &RowPlace::place);
  for (const auto& [node, message] : messages) {
    const Bytes& body = pending.messages[node] = local::Pack(message);
    bytes_ += body.size();
    turn_.Send(ring_.Process(node), body);
  }
  ids_[ticket] = id;
  Settle(batches_.emplace(id, std::move(pending)).first);
}

// A row is kept once for each node that is to have it.
std::size_t QuorumWriter::CreditOf(std::size_t senders) const {
  std::size_t copies = 1;
  for (const topology::Placement& placement : ring_.topology().placements) {
    const auto here = placement.replicas.find(ring_.self().region);
    if (here != placement.replicas.end()) copies = std::max<std::size_t>(copies, here->second);
  }
  return kBatchBytesMax / copies / std::max<std::size_t>(1, senders);
}

void QuorumWriter::OnAck(NodeId from, std::uint64_t id) {
  const auto batch = batches_.find(id);
  if (batch == batches_.end()) return;
  for (local::WriteQuorum& quorum : batch->second.quorums) quorum.RecordAck(from);
  if (const auto message = batch->second.messages.extract(from)) {
    bytes_ -= message.mapped().size();
  }
  Settle(batch);
}

void QuorumWriter::Settle(Batches::iterator batch) {
  const bool done = std::ranges::all_of(batch->second.quorums, [](const auto& quorum) {
    return quorum.verdict() == local::WriteQuorum::Verdict::kAcked;
  });
  if (!done) return;
  bytes_stored_ += batch->second.size;
  written_.push_back(Result(batch->second));
  Forget(batch);
}

QuorumWriter::Written QuorumWriter::Result(const Pending& pending) {
  Written result{pending.ticket, {}, pending.without_list};
  for (const RowPlace& row : pending.rows) {
    if (pending.quorums[row.quorum].verdict() != local::WriteQuorum::Verdict::kAcked) {
      result.left.push_back(row.place);
    } else if (row.newest) {
      result.newest.push_back(*row.newest);
    }
  }
  std::ranges::sort(result.left);
  return result;
}

QuorumWriter::Batches::iterator QuorumWriter::Forget(Batches::iterator batch) {
  ids_.erase(batch->second.ticket);
  for (const auto& [node, body] : batch->second.messages) bytes_ -= body.size();
  const auto next = batches_.erase(batch);
  MERIDIAN_CHECK(ids_.size() == batches_.size());
  MERIDIAN_CHECK(!batches_.empty() || bytes_ == 0);
  return next;
}

bool QuorumWriter::HoldsInThisView(const Pending& pending) {
  const auto has_same_holders = [&](const RowPlace& row) {
    return HoldersOf(row.partition) == pending.holders[row.quorum];
  };
  return pending.without_list.empty() && !ring_.topology().IsRemoved(pending.ticket.from.region) &&
         std::ranges::all_of(pending.rows, has_same_holders);
}

void QuorumWriter::SendToTheSilent(const Pending& pending) {
  for (const auto& [node, body] : pending.messages) turn_.Send(ring_.Process(node), body);
}

void QuorumWriter::FollowView() {
  holders_.EraseIf([](const auto&) { return true; });
  for (auto batch = batches_.begin(); batch != batches_.end();) {
    if (HoldsInThisView(batch->second)) {
      SendToTheSilent(batch++->second);
    } else {
      batch = Forget(batch);
    }
  }
}

void QuorumWriter::Tick(Moment now) {
  for (auto batch = batches_.begin(); batch != batches_.end();) {
    Pending& pending = batch->second;
    if (now.monotonic >= pending.deadline) {
      written_.push_back(Result(pending));
      batch = Forget(batch);
      continue;
    }
    if (now.monotonic >= pending.next_resend) {
      pending.next_resend = now.monotonic + kBatchResendAfter + ExtraTimeFor(pending.size);
      SendToTheSilent(pending);
    }
    ++batch;
  }
}

Instant QuorumWriter::NextDeadline() const {
  Instant next = kNever;
  for (const auto& [id, pending] : batches_) next = std::min(next, pending.next_resend);
  return next;
}

}  // namespace meridian::wan

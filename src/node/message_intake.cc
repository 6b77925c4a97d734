#include "node/message_intake.h"

#include <algorithm>

#include "local/membership/shortage.h"

namespace meridian::node {
namespace {

// Replicas that fill up together differ by their last writes. A backup and garbage collection both
// need them to agree, so a scarce disk still takes this much.
constexpr std::size_t kScarceCatchUpBytes = std::size_t{8} << 20;

template <class... Kinds>
bool IsMessageOf(const local::RingMessage& message) {
  return (message.Is<Kinds>() || ...);
}

bool BringsValue(const crdt::RowUpdate& update) {
  return std::ranges::any_of(update.row.versions, &crdt::Version::HasClientValue);
}

// Returns the rows of a new write that the receiver is to apply or to vote for, or null.
template <class Union>
auto RowsToWriteIn(Union& message) -> decltype(&message.template As<local::Decided>().rows) {
  using Kind = local::VoteCall::Kind;
  if (auto* const copies = message.template If<local::Replicate>()) return &copies->rows;
  if (auto* const notice = message.template If<local::Decided>()) return &notice->rows;
  auto* const call = message.template If<local::VoteCall>();
  const bool is_vote =
      call != nullptr && (call->kind == Kind::kAccept || call->kind == Kind::kOffer);
  return is_vote ? &call->vote.rows : nullptr;
}

bool MayHaveRowsToWrite(const Bytes& body) {
  const auto number = static_cast<std::uint8_t>(body.front());
  return number == local::Bundle::kNumber || number == local::Replicate::kNumber ||
         number == local::Decided::kNumber || number == local::CatchUpRows::kNumber ||
         number == local::VoteCall::kNumber;
}

}  // namespace

bool DiskIntake::MayCatchUp(const local::RingMessage& message) {
  if (caught_up_bytes_ >= kScarceCatchUpBytes) return false;
  if (const auto* const missed = message.If<local::CatchUpRows>()) {
    for (const crdt::RowUpdate& update : missed->rows)
      caught_up_bytes_ += BringsValue(update) ? update.ApproximateBytes() : 0;
  }
  return true;
}

// Deletes can write small values too, such as a home's count of keys. Where a quorum needs a scarce
// disk, all replicas refuse new values, so whatever they still send belongs to a delete.
bool DiskIntake::Fit(DiskRoom room, ProcessId from, local::RingMessage& message) {
  if (room < DiskRoom::kScarce) caught_up_bytes_ = 0;
  if (room != DiskRoom::kScarce) return room != DiskRoom::kNone;
  if (IsMessageOf<local::SeenProbe, local::CatchUpRows>(message)) return MayCatchUp(message);
  if (IsMessageOf<local::Trimmed, local::FillRows, local::FilledElsewhere, local::AuditRestore,
                  local::CopyMend>(message))
    return false;
  crdt::EncodedRows* const rows = RowsToWriteIn(message);
  if (rows == nullptr || std::ranges::none_of(*rows, &crdt::EncodedRow::has_client_value))
    return true;
  const crdt::EncodedRow first = (*rows)[0];
  const auto* const list = ring_.ListOf(ring_.PartitionOfToken(first.placement(), first.token()));
  if (from.role == Role::kNode && list != nullptr &&
      local::ShortageOfQuorum(*list, liveness_).room != DiskRoom::kPlenty)
    return true;
  if (IsMessageOf<local::VoteCall>(message)) return false;
  // Without an id it is not acknowledged.
  if (auto* const copies = message.If<local::Replicate>()) {
    copies->id = 0;
    copies->deadline = {};
  }
  *rows = rows->Only([](crdt::EncodedRow row) { return !row.has_client_value(); });
  return !rows->empty();
}

void AddressRows(const topology::Ring& ring, const local::Liveness& liveness,
                 std::vector<Outgoing>& messages) {
  if (messages.empty()) return;
  if (std::ranges::none_of(ring.topology().placements, &topology::Placement::HasLog)) return;
  for (Outgoing& outgoing : messages) {
    Message& message = outgoing.message;
    if (message.to.role == Role::kNode && MayHaveRowsToWrite(message.body))
      local::AddressTo({liveness.IncarnationOf({message.to.number})}, message.body);
  }
}

bool IsOnlyForAddressee(const topology::Ring& ring, const local::RingMessage& message) {
  const auto may_have_log = [&](PlacementId id) {
    const auto* const placement = ring.topology().FindPlacement(id);
    return placement == nullptr || placement->HasLog();
  };
  if (const auto* const missed = message.If<local::CatchUpRows>()) {
    return std::ranges::any_of(missed->rows, may_have_log,
                               [](const crdt::RowUpdate& update) { return update.key.placement; });
  }
  const crdt::EncodedRows* const rows = RowsToWriteIn(message);
  return rows != nullptr && std::ranges::any_of(*rows, may_have_log, &crdt::EncodedRow::placement);
}

}  // namespace meridian::node

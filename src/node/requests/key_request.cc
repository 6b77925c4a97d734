#include "node/requests/key_request.h"

#include "api/global_quorum.h"
#include "api/request_rules.h"
#include "base/hash.h"
#include "base/overloaded.h"
#include "node/requests/write_condition.h"

namespace meridian::node {
namespace {

crdt::PartitionKey PartitionFor(const topology::Ring& ring, const topology::Namespace& space,
                                ByteView key) {
  if (ring.topology().HomeOf(space) != nullptr) {
    return {space.placement, ring.topology().PartitionOfHome(space.placement)};
  }
  return ring.PartitionOfToken(space.placement, TokenOf(space.id, key));
}

}  // namespace

std::variant<KeyRequest, api::ClientAnswer> Resolve(const topology::Ring& ring,
                                                    const Signer& signer, api::KeyCommand command) {
  if (auto objection = api::Objection(ring, command)) return std::move(*objection);
  KeyRequest request{std::move(command), {}, {}, nullptr, {}};
  api::OnKey& on = api::OnKeyOf(request.command);
  const topology::Namespace* space = ring.topology().FindNamespace(on.space);
  request.row = {space->placement, space->id, std::move(on.key), std::move(on.element)};
  request.partition = PartitionFor(ring, *space, request.row.key);
  request.list = ring.ListOf(request.partition);
  // Only primaries have votes, so nobody stands in for them.
  if (IsOrdered(request.command)) on.options.sloppy = false;
  if (api::IsAtGlobalQuorum(*space, request.command)) {
    on.options.level = api::Level::kGlobalQuorum;
    on.options.sloppy = false;
  }
  auto* const write_if =
      std::get_if<api::WriteIf>(std::get_if<api::WriteCommand>(&request.command));
  if (write_if != nullptr && HasEntityTags(*write_if)) return request;  // The sequencer opens them.
  const ByteView context = api::ContextOf(request.command);
  if (context.empty()) return request;
  Result<crdt::ContextToken> token = crdt::OpenToken(context, request.row, signer);
  if (!token) return Refused(api::Status::kBadRequest, token.error().message);
  request.read = std::move(*token);
  return request;
}

crdt::PartitionKey PlaceOf(const topology::Ring& ring, const api::OnKey& on) {
  return PartitionFor(ring, *ring.topology().FindNamespace(on.space), on.key);
}

bool IsOrdered(const api::KeyCommand& command) {
  return api::WriteIn<api::WriteIf>(command) != nullptr ||
         api::WriteIn<api::Transact>(command) != nullptr;
}

std::optional<api::ClientAnswer> RoomObjection(const topology::Ring& ring, DiskRoom room,
                                               const api::KeyCommand& command) {
  if (room <= LeastRoomFor(command)) return std::nullopt;  // kPlenty is the lowest
  return Refused(
      api::Status::kUnavailable,
      "the disk of " + ring.topology().NameOf(ring.self()) +
          (room == DiskRoom::kLow ? " is nearly full: new values are refused, reads and deletes "
                                    "continue; free disk space, or ask another node"
                                  : " is full: nothing is written, reads continue; free disk "
                                    "space, or ask another node"));
}

DiskRoom LeastRoomFor(const api::KeyCommand& command) {
  return Visit(Overloaded{
                   [](const api::Get&) { return DiskRoom::kNone; },
                   [](const api::GetConflicts&) { return DiskRoom::kNone; },
                   [](const api::List&) { return DiskRoom::kNone; },
                   [](const api::GetCounter&) { return DiskRoom::kNone; },
                   [](const api::Put&) { return DiskRoom::kPlenty; },
                   [](const api::Delete&) { return DiskRoom::kLow; },
                   [](const api::Increment&) { return DiskRoom::kPlenty; },
                   [](const api::Clear&) { return DiskRoom::kLow; },
                   [](const api::WriteIf& write) {
                     return write.value ? DiskRoom::kPlenty : DiskRoom::kLow;
                   },
                   [](const api::Expire&) { return DiskRoom::kPlenty; },
                   // Each of its commands is judged as well.
                   [](const api::Transact&) { return DiskRoom::kLow; },
               },
               command);
}

}  // namespace meridian::node

#include "node/requests/key_request.h"

#include "api/global_quorum.h"
#include "api/room_refusal.h"
#include "base/hash.h"
#include "base/overloaded.h"
#include "node/requests/write_condition.h"

namespace meridian::node {
namespace {

crdt::PartitionKey PartitionFor(const topology::Ring& ring, const topology::Namespace& space,
                                Token token) {
  if (ring.topology().HomeOf(space) != nullptr) {
    return {space.placement, ring.topology().PartitionOfHome(space.placement)};
  }
  return ring.PartitionOfToken(space.placement, token);
}

}  // namespace

std::optional<api::ClientAnswer> Resolve(const topology::Ring& ring, const Signer& signer,
                                         KeyRequest& request, api::AcceptedStep* accepted) {
  api::OnKey& on = api::OnKeyOf(request.command);
  const topology::Namespace* space =
      accepted == nullptr ? nullptr : accepted->SpaceOfLike(request.command);
  if (space == nullptr) {
    if (auto objection = api::Objection(ring, request.command)) return objection;
    space = ring.topology().FindNamespace(on.space);
    if (accepted != nullptr) accepted->Remember(request.command, *space);
  }
  request.judged_in = ring.view();
  request.row.placement = space->placement;
  request.row.space = space->id;
  request.row.key = std::move(on.key);
  if (!on.element.empty()) request.row.element = std::move(on.element);
  const auto* const step = api::WriteIn<api::Transact>(request.command);
  request.token = step != nullptr && step->slot ? TokenOf(space->id, request.row.key, *step->slot)
                                                : request.row.token();
  request.partition = PartitionFor(ring, *space, request.token);
  request.list = ring.ListOf(request.partition);
  // Only primaries have votes, so nobody stands in for them.
  if (IsOrdered(request.command)) on.options.sloppy = false;
  if (api::IsAtGlobalQuorum(*space, request.command)) {
    on.options.level = api::Level::kGlobalQuorum;
    on.options.sloppy = false;
  }
  auto* const write_if =
      std::get_if<api::WriteIf>(std::get_if<api::WriteCommand>(&request.command));
  if (write_if != nullptr && HasEntityTags(*write_if))
    return std::nullopt;  // The sequencer opens them.
  const ByteView context = api::ContextOf(request.command);
  if (context.empty()) return std::nullopt;
  Result<crdt::ContextToken> token = crdt::OpenToken(context, request.row, signer);
  if (!token) return Refused(api::Status::kBadRequest, token.error().message);
  request.read = std::move(*token);
  return std::nullopt;
}

api::KeyCommand CommandOf(KeyRequest&& request) {
  api::OnKey& on = api::OnKeyOf(request.command);
  on.key = std::move(request.row.key);
  on.element = std::move(request.row.element);
  return std::move(request.command);
}

crdt::PartitionKey PlaceOf(const topology::Ring& ring, const api::OnKey& on) {
  const topology::Namespace& space = *ring.topology().FindNamespace(on.space);
  return PartitionFor(ring, space, TokenOf(space.id, on.key));
}

bool IsOrdered(const api::KeyCommand& command) {
  return api::WriteIn<api::WriteIf>(command) != nullptr ||
         api::WriteIn<api::Transact>(command) != nullptr;
}

local::Shortage ShortageFor(const KeyRequest& request, local::Shortage own,
                            const local::Liveness& liveness) {
  if (liveness.AreAllHealthy() || !api::CanChangeData(request.command)) return own;
  const topology::PreferenceList& list = *request.list;
  const std::size_t asked = request.options().sloppy ? list.nodes.size() : list.primaries;
  const local::Shortage of_copies =
      IsOrdered(request.command)
          ? local::ShortageOfQuorum(list, liveness)
          : local::ShortageOfCopies(std::span(list.nodes).first(asked),
                                    api::ReplicasAsked(request.options(), list.primaries),
                                    liveness);
  // What this node has told of its own disk may be a moment old.
  return of_copies.room > own.room && of_copies.node != own.node ? of_copies : own;
}

std::optional<api::ClientAnswer> RoomObjection(const topology::Ring& ring, local::Shortage shortage,
                                               const api::KeyCommand& command) {
  if (shortage.room == DiskRoom::kPlenty || shortage.room <= LeastRoomFor(command))
    return std::nullopt;
  return api::RoomRefusal(ring.topology().NameOf(ring.Process(shortage.node)), shortage.room);
}

DiskRoom LeastRoomFor(const api::KeyCommand& command) {
  return Visit(Overloaded{
                   [](const api::Get&) { return DiskRoom::kNone; },
                   [](const api::GetConflicts&) { return DiskRoom::kNone; },
                   [](const api::List&) { return DiskRoom::kNone; },
                   [](const api::GetCounter&) { return DiskRoom::kNone; },
                   [](const api::Put&) { return DiskRoom::kPlenty; },
                   [](const api::Delete&) { return DiskRoom::kScarce; },
                   [](const api::Increment&) { return DiskRoom::kPlenty; },
                   [](const api::Clear&) { return DiskRoom::kScarce; },
                   [](const api::WriteIf& write) {
                     return write.value ? DiskRoom::kPlenty : DiskRoom::kScarce;
                   },
                   [](const api::Expire&) { return DiskRoom::kPlenty; },
                   // Each of its commands is judged as well.
                   [](const api::Transact&) { return DiskRoom::kScarce; },
               },
               command);
}

}  // namespace meridian::node

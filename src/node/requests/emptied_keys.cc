#include "node/requests/emptied_keys.h"

#include "base/read_gate.h"
#include "crdt/kind_traits.h"
#include "types/key_view.h"

namespace meridian::node {
namespace {

bool MayHaveTtl(Moment now, local::Replica& replica, const crdt::RowKey& entry) {
  const crdt::Kind kind = crdt::KindOf(entry.element);
  types::KeyView view(crdt::Policy::kLww, EpochMilliseconds(now.wall));
  const auto look = [&] {
    view.SetHeader(kind, replica.Peek(crdt::StorageKey(entry.With(crdt::LifeElement(kind)))));
  };
  ReadGate gate;
  if (gate.Try(replica.turn(), look)) return view.TtlMsOfEmpty(kind) != 0;
  replica.turn().prefetches().Cancel(gate.id());
  return true;
}

}  // namespace

// Whoever removes one half of a number goes on to write the other.
bool MayEmptyItsKey(const topology::Ring& ring, const KeyRequest& request) {
  if (!crdt::IsCollection(crdt::KindOf(request.row.element)) ||
      request.options().keeps_halves_apart || !ring.Supports(Capability::kCommutingUpdates)) {
    return false;
  }
  const auto* const conditional = api::WriteIn<api::WriteIf>(request.command);
  return api::WriteIn<api::Delete>(request.command) != nullptr ||
         api::WriteIn<api::Clear>(request.command) != nullptr ||
         (conditional != nullptr && !conditional->value);
}

std::optional<KeyRequest> RemovalOfTtl(Moment now, local::Replica& replica,
                                       const crdt::RowKey& entry) {
  if (!MayHaveTtl(now, replica, entry)) return std::nullopt;
  const topology::Ring& ring = replica.ring();
  const crdt::PartitionKey partition = ring.PartitionOfToken(entry.placement, entry.token());
  const api::Expire expire{{}, 0, api::EndRule::kIfSome, crdt::KindOf(entry.element), true};
  return KeyRequest{api::WriteCommand(expire), entry.With({}), partition, ring.ListOf(partition),
                    std::nullopt};
}

}  // namespace meridian::node

#include "local/coordinator/cell_choice.h"

#include "crdt/element.h"
#include "types/counter.h"

namespace meridian::local {
namespace {

std::optional<crdt::Fold> KnownFold(Replica& replica, const crdt::RowKey& key, Token token) {
  const crdt::PartitionKey partition = replica.ring().PartitionOfToken(key.placement, token);
  if (!replica.ring().IsMine(partition) || replica.Lacks(partition)) return std::nullopt;
  if (replica.ring().IsJoining(key.placement)) return std::nullopt;
  const std::optional<crdt::Row> row = replica.TryRead(key, token);
  return row ? std::optional(crdt::FoldOf(*row)) : std::nullopt;
}

Bytes OwnCell(Replica& replica, crdt::PartitionKey partition,
              const std::optional<crdt::Fold>& fold) {
  Minter& minter = replica.minter();
  const std::uint64_t generation =
      fold ? std::max<std::uint64_t>(fold->closed, minter.begun_s()) : 0;
  return crdt::OwnerOf(minter.ActorOf(partition), generation);
}

}  // namespace

OutcomeStatus ChooseCell(WallTime now, Replica& replica, Token token, PutOrder& order) {
  const CellEdit* const cell = order.As<CellEdit>();
  if (cell == nullptr || cell->target == CellEdit::Target::kExact) return OutcomeStatus::kDone;
  const Bytes owner = crdt::ParseElement(order.key.element).value().owner;
  crdt::RowKey fold_key =
      order.key.With(types::FoldElementOf(types::CounterOf(order.key.element, owner)));
  const std::optional<crdt::Fold> fold = KnownFold(replica, fold_key, token);
  if (cell->target == CellEdit::Target::kOwn) {
    order.key.element +=
        OwnCell(replica, replica.ring().PartitionOfToken(order.key.placement, token), fold);
    return OutcomeStatus::kDone;
  }
  const std::uint64_t generation = crdt::GenerationOf(owner);
  if (generation == 0 && owner != crdt::kFoldOwner) return OutcomeStatus::kDone;
  if (!fold) return OutcomeStatus::kFoldUnknown;
  if (!cell->write.is_delete) {
    const bool is_old = generation + crdt::kIdSecondsMax < EpochMilliseconds(now) / 1000;
    // The fold that closed this generation may have been lost with this region's disks.
    const bool may_be_closed = generation + crdt::kIdSecondsMin < replica.minter().begun_s();
    return is_old || may_be_closed || fold->Refuses(generation) ? OutcomeStatus::kIdTooOld
                                                                : OutcomeStatus::kDone;
  }
  if (std::optional<crdt::Fold> deleted = types::DeleteInFold(*fold, owner)) {
    if (cell->in_fold) deleted->Merge(*cell->in_fold);
    order.edit = *deleted;
    order.key = std::move(fold_key);
  }
  return OutcomeStatus::kDone;
}

}  // namespace meridian::local

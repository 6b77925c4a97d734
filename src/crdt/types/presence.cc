#include "crdt/types/presence.h"

#include "crdt/types/life.h"
#include "crdt/types/types.h"

namespace meridian::crdt {

bool Presence::Shows(ByteView element, const Row& row) {
  if (const std::optional<Kind> kind = KindOfLife(element)) {
    horizons_ms_[static_cast<std::size_t>(*kind)] = LifeOf(row).HorizonAt(now_ms_);
  }
  const std::optional<Element> name = ParseElement(element);
  if (!name) return false;
  const std::uint64_t horizon_ms = horizons_ms_[static_cast<std::size_t>(name->kind)];
  if (!name->IsCell()) {
    return std::ranges::any_of(row.versions, [&, type = TypeOf(policy_, element)](const auto& one) {
      return !HasEnded(one, horizon_ms) && crdt::Shows(type, row, one, now_ms_);
    });
  }
  const ByteView counter = element.substr(0, element.size() - name->owner.size());
  if (name->owner == kFoldOwner) {
    counter_ = counter;
    fold_ = FoldOf(row);
    return fold_.IsLive(horizon_ms);
  }
  const bool is_folded = counter == counter_ && fold_.Hides(GenerationOf(name->owner));
  return !is_folded && CellOf(row, horizon_ms).IsLive();
}

}  // namespace meridian::crdt

#include "types/key_view.h"

#include <algorithm>

#include "types/counter.h"

namespace meridian::types {

bool KeyView::Add(ByteView element, const crdt::Row& row) {
  if (const std::optional<Kind> kind = crdt::KindOfLife(element)) SetLife(*kind, row);
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return false;
  const std::uint64_t horizon_ms = HorizonOf(name->kind);
  if (!name->IsCell()) {
    return std::ranges::any_of(row.versions, [&, type = TypeOf(element)](const auto& version) {
      return !HasEnded(version, horizon_ms) && crdt::Shows(type, row, version, now_ms_);
    });
  }
  const ByteView counter = CounterOf(element, name->owner);
  if (name->owner == crdt::kFoldOwner) {
    counter_ = counter;
    fold_ = crdt::FoldOf(row);
    return fold_.IsLive(horizon_ms);
  }
  const bool is_folded = counter == counter_ && fold_.Hides(crdt::GenerationOf(name->owner));
  return !is_folded && crdt::CellOf(row, horizon_ms).IsLive();
}

ExpiryChange KeyView::JudgeExpiry(Kind kind, const crdt::NewEnd& end, bool is_empty,
                                  bool if_empty) const {
  if (is_empty != if_empty) return ExpiryChange::kNoKey;
  return end.Follows(lives_[IndexOf(kind)].EndAt(now_ms_)) ? ExpiryChange::kChanged
                                                           : ExpiryChange::kRuleNotMet;
}

}  // namespace meridian::types

#include "types/key_view.h"

#include <algorithm>
#include <tuple>

#include "crdt/kind_traits.h"
#include "types/counter.h"

namespace meridian::types {

bool KeyView::Add(ByteView element, const crdt::Row& row) {
  if (const std::optional<Kind> kind = crdt::KindOfLife(element)) SetHeader(*kind, row);
  if (!Read(element, row, last_fold_, contents_)) return false;
  std::uint64_t& longest_ms = longest_ms_[IndexOf(crdt::KindOf(element))];
  for (const Content& content : contents_) longest_ms = std::max(longest_ms, content.deadline_ms);
  return true;
}

bool KeyView::Read(ByteView element, const crdt::Row& row, LastFold& last,
                   std::vector<Content>& contents) const {
  contents.clear();
  const Kind kind = crdt::KindOf(element);
  const std::optional<ByteView> owner = crdt::OwnerIn(element);
  if (!owner) return false;
  if (!crdt::IsCell(kind, *owner)) {
    if (!crdt::HasValues(kind) || !crdt::HasTimers(row)) {
      last.timed_field.clear();
      return ReadValues(element, row, contents);
    }
    last.timed_field = element;
    last.timers = TimersOfField(kind, row);
    crdt::Row timed = row;
    std::erase_if(timed.versions,
                  [&](const crdt::Version& one) { return one.is_header && Hides(kind, one); });
    return ReadValues(element, timed, contents);
  }
  const ByteView counter = CounterOf(element, *owner);
  if (*owner == crdt::kFoldOwner) {
    last.counter = counter;
    last.fold = ReadFold(kind, row);
    if (!last.fold.HasSum()) return false;
    contents.push_back(ContentOf(kind, {last.fold.last_ms << 16}, last.fold.lineage));
  } else {
    if (counter == last.counter && last.fold.Hides(crdt::GenerationOf(*owner))) return false;
    const crdt::Version* const top = ReadCell(kind, row).top;
    if (top == nullptr) return false;
    contents.push_back(ContentOf(kind, top->stamp, top->lineage));
  }
  Content& content = contents.back();
  if (counter == last.timed_field)
    content.own_expiry_ms = crdt::OrZero(last.timers.DeadlineOf(content.stamp, content.lineage));
  return std::min(content.deadline_ms, crdt::OrNoDeadline(content.own_expiry_ms)) > now_ms_;
}

bool KeyView::ReadValues(ByteView element, const crdt::Row& row,
                         std::vector<Content>& contents) const {
  const Kind kind = crdt::KindOf(element);
  bool hides_any = false;
  for (const crdt::Version& version : row.versions) {
    if (!version.HasClientValue()) continue;
    if (IsMarked(kind, version)) {
      hides_any = true;
      continue;
    }
    contents.push_back(ContentOf(kind, version.stamp, version.lineage));
    contents.back().own_expiry_ms =
        element.empty() ? version.expires_ms : crdt::ExpiryOf(row, version);
    hides_any = hides_any || contents.back().deadline_ms <= now_ms_;
  }
  if (contents.empty()) return false;
  const auto shows = [&, type = TypeOf(element)](const crdt::Row& left) {
    return std::ranges::any_of(left.versions, [&](const crdt::Version& version) {
      return crdt::Shows(type, left, version, now_ms_);
    });
  };
  return hides_any ? row.versions.size() > 1 && shows(WithoutHidden(kind, row)) : shows(row);
}

std::uint64_t KeyView::TtlMsOf(Kind kind) const {
  const std::uint64_t longest_ms = longest_ms_[IndexOf(kind)];
  return longest_ms == 0 ? TtlMsOfEmpty(kind) : TtlMsUntil(longest_ms);
}

std::uint64_t KeyView::TtlMsOfEmpty(Kind kind) const {
  const crdt::Header& header = HeaderOf(kind);
  const crdt::Stamp stamp = std::max(crdt::Stamp{now_ms_ << 16}, header.Latest());
  return TtlMsUntil(header.DeadlineOf(stamp, {header.deleted_at}));
}

bool KeyView::HidesAny(Kind kind, const crdt::Row& row) const {
  return std::ranges::any_of(row.versions, [&](const auto& one) { return Hides(kind, one); });
}

crdt::Row KeyView::WithoutHidden(Kind kind, crdt::Row row) const {
  std::erase_if(row.versions, [&](const crdt::Version& one) { return Hides(kind, one); });
  return row;
}

// Of several tries of one increment the earliest decides, so a retry never outlives its key.
CellState KeyView::ReadCell(Kind kind, const crdt::Row& row, const FieldTimers& timers) const {
  CellState state;
  std::uint64_t top_n = 0;
  const std::uint64_t horizon_ms = HeaderOf(kind).life.HorizonAt(now_ms_);
  for (const crdt::Version& version : row.versions) {
    if (!version.value) continue;
    const Result<crdt::Cell> one = crdt::DecodeCell(*version.value);
    if (!one) continue;
    state.cell.Merge(*one);
    if (IsMarked(kind, version)) state.cell.Merge({0, 0, one->n, one->sum});
    if (one->ended.at_ms <= horizon_ms) state.cell.Merge({0, 0, one->ended.n, one->ended.sum});
    if (state.top == nullptr ||
        std::tie(one->n, state.top->stamp) > std::tie(top_n, version.stamp)) {
      state.top = &version;
      top_n = one->n;
    }
  }
  for (const crdt::Version& version : row.versions) {
    // A score must not change with the clock alone, because its index would not notice.
    if (crdt::HasScores(kind)) break;
    if (&version == state.top || !version.value || !Hides(kind, version)) continue;
    const Result<crdt::Cell> one = crdt::DecodeCell(*version.value);
    if (one && one->n < top_n) state.cell.Merge({0, 0, one->n, one->sum});
  }
  if (!state.cell.IsLive()) state.top = nullptr;
  state.is_visible = state.top != nullptr && !Hides(kind, *state.top) &&
                     timers.DeadlineOf(state.top->stamp, state.top->lineage) > now_ms_;
  return state;
}

crdt::Fold KeyView::ReadFold(Kind kind, const crdt::Row& row) const {
  crdt::Fold fold = crdt::FoldOf(row);
  for (const crdt::Version& version : row.versions) {
    if (!version.value || !IsMarked(kind, version)) continue;
    const Result<crdt::Fold> one = Decode<crdt::Fold>(*version.value);
    if (one) fold.deleted = std::max(fold.deleted, one->complete);
  }
  return fold;
}

}  // namespace meridian::types

#include "types/tally.h"
#include "base/hash.h"
#include "crdt/kind_traits.h"

#include <algorithm>
#include <map>

namespace meridian::types {
namespace {

// A change of one row may read all rows of its field, but no more than these.
constexpr std::size_t kRowsOfAFieldMax = 1000;
// These include the field's value and its fold, which sort first.
constexpr std::size_t kFirstRowsOfAField = 8;

bool IsStored(const crdt::Row& row) {
  return !row.context.empty() || !row.versions.empty();
}

void NoteOwnExpiry(Summary& summary, std::uint64_t expiry_ms) {
  if (expiry_ms > summary.as_of_ms) {
    summary.next_own_expiry_ms = std::min(summary.next_own_expiry_ms, expiry_ms);
  } else {
    summary.last_expiry_ms = std::max(summary.last_expiry_ms, expiry_ms);
  }
}

}  // namespace

ByteView EntryOf(ByteView element) {
  const Kind kind = crdt::KindOf(element);
  if (kind == Kind::kCounter) return element.substr(0, 1);
  if (!crdt::HasFields(kind)) return element;
  const std::size_t end = element.find(ByteView("\x00\x01", 2));
  return end == ByteView::npos ? element : element.substr(0, end + 2);
}

Tally::Tally(KeyView view, Kind kind) : view_(std::move(view)), kind_(kind) {
  summary_.as_of_ms = view_.now_ms();
  scores_.is_whole = true;
}

Tally::Tally(KeyView view, Kind kind, Summary summary)
    : view_(std::move(view)), kind_(kind), summary_(std::move(summary)) {
  view_.SetNow(summary_.as_of_ms);
}

void Tally::AddScore(ByteView element, const crdt::Row& row) {
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return;
  if (name->name != last_scored_) last_score_ = {};
  last_scored_ = name->name;
  const std::optional<double> before = last_score_.Value();
  last_score_.Add(view_, *name, element, row);
  scores_.Change(name->name, before, last_score_.Value());
}

void Tally::ReplaceScore(ByteView element, const crdt::Row& after,
                         const std::map<Bytes, crdt::Row>& rows) {
  Score old_score;
  Score new_score;
  std::optional<crdt::Element> name;
  for (const auto& [own, row] : rows) {
    name = crdt::ParseElement(own);
    if (!name) return;
    old_score.Add(view_, *name, own, row);
    new_score.Add(view_, *name, own, own == element ? after : row);
  }
  if (name) scores_.Change(name->name, old_score.Value(), new_score.Value());
}

bool Tally::Add(ByteView element, const crdt::Row& row) {
  if (crdt::HasScores(kind_)) AddScore(element, row);
  if (!CountIn(element, row, last_fold_) || EntryOf(element) == last_counted_) return false;
  last_counted_ = EntryOf(element);
  ++summary_.count;
  return true;
}

std::uint64_t Tally::PrintOf(ByteView element, const crdt::Row& row) const {
  const auto is_visible = [&](const Content& one) { return one.deadline_ms > summary_.as_of_ms; };
  if (std::ranges::none_of(contents_, is_visible)) return 0;
  std::uint64_t dots = 0;
  for (const crdt::Version& version : row.versions) {
    if (version.value)
      dots += version.dot.actor.packed * 0x9e3779b97f4a7c15U + version.dot.sequence;
  }
  return HashOf(element, dots);
}

bool Tally::CountIn(ByteView element, const crdt::Row& row, LastFold& last) {
  if (!IsStored(row)) return false;
  Summary& all = summary_;
  ++all.rows;
  all.has_cells = all.has_cells || EntryOf(element) != element;
  for (const crdt::Version& version : row.versions) {
    all.latest = std::max(all.latest, version.stamp);
    const bool is_minted = version.dot.sequence != 0;
    if (version.value && is_minted && !view_.IsMarked(kind_, version)) all.dots.Add(version.dot);
  }
  const bool shows = view_.Read(element, row, last, contents_);
  all.print += PrintOf(element, row);
  for (const Content& content : contents_) {
    const bool is_visible = content.deadline_ms > all.as_of_ms;
    VersionGroup& group = is_visible ? all.visible : all.expired;
    ++group.versions;
    group.Add(Bounds::Of(content.stamp, content.lineage));
    if (!is_visible) {
      all.last_expiry_ms = std::max(all.last_expiry_ms, content.deadline_ms);
      continue;
    }
    all.earliest_ms = std::min(all.earliest_ms, content.deadline_ms);
    if (content.deadline_ms > all.longest_ms) all.with_longest = 0;
    all.longest_ms = std::max(all.longest_ms, content.deadline_ms);
    if (content.deadline_ms == all.longest_ms) ++all.with_longest;
    NoteOwnExpiry(all, content.own_expiry_ms);
  }
  // A change of a field's timers does not read all the cells that they reach.
  if (element == last.timed_field) {
    for (const crdt::Timer& timer : last.timers.timers()) NoteOwnExpiry(all, timer.deadline_ms);
  }
  return shows;
}

bool Tally::CountOut(ByteView element, const crdt::Row& row, LastFold& last) {
  if (!IsStored(row)) return false;
  const auto take_one = [&](std::uint64_t& count) { is_broken_ = count-- == 0 || is_broken_; };
  take_one(summary_.rows);
  const bool shows = view_.Read(element, row, last, contents_);
  summary_.print -= PrintOf(element, row);
  for (const Content& content : contents_) {
    const bool is_visible = content.deadline_ms > summary_.as_of_ms;
    take_one(is_visible ? summary_.visible.versions : summary_.expired.versions);
    if (is_visible && content.deadline_ms == summary_.longest_ms) take_one(summary_.with_longest);
  }
  return shows;
}

// A fold governs all cells, and so do a field's timers once they have passed. A score is their sum.
// Any other change needs only those two rows, and to know whether some other cell keeps the field
// visible.
bool Tally::ReadEntry(ByteView element, const crdt::Row& after, const RowScanner& scan,
                      std::map<Bytes, crdt::Row>& rows) {
  const ByteView entry = EntryOf(element);
  const auto ends_cells = [&](const crdt::Row& row) {
    return view_.TimersOfField(kind_, row).HasAnyPassed(view_.now_ms());
  };
  const bool needs_all =
      crdt::HasScores(kind_) || element.substr(entry.size()) == crdt::kFoldOwner ||
      (element == entry && (ends_cells(rows.at(Bytes(element))) || ends_cells(after)));
  LastFold fold;
  bool has_visible = false;
  const auto read = [&](const ElementRange& range, std::size_t rows_max) {
    scan(range, [&](ByteView name, const crdt::Row& row) {
      rows.try_emplace(Bytes(name), row);
      if (name == entry && crdt::HasTimers(row)) view_.Read(name, row, fold, contents_);
      const bool is_other_cell = name != element && name != entry;
      has_visible = !needs_all && is_other_cell && view_.Read(name, row, fold, contents_);
      if (has_visible) last_visible_ = name;
      return !has_visible && rows.size() <= rows_max;
    });
    return has_visible || rows.size() <= rows_max;
  };
  const ElementRange all = RowsOf(kind_, entry);
  if (needs_all) return read(all, kRowsOfAFieldMax);
  if (read(all, kFirstRowsOfAField)) return true;
  const bool was_visible = view_.Read(element, rows.at(Bytes(element)), fold, contents_);
  if (was_visible == view_.Read(element, after, fold, contents_)) return true;
  if (EntryOf(last_visible_) == entry) read({last_visible_, all.to}, kRowsOfAFieldMax);
  if (!has_visible && !read(all, kRowsOfAFieldMax)) return false;
  if (!has_visible) last_visible_ = element;
  return true;
}

// The new rows are counted first, so that a replaced member does not take the longest deadline
// along.
std::optional<int> Tally::Replace(ByteView element, const crdt::Row& before, const crdt::Row& after,
                                  const RowScanner& scan) {
  const ByteView entry = EntryOf(element);
  bool was_visible = false;
  bool is_visible = false;
  LastFold fold_after;
  LastFold fold_before;
  if (entry == element && !summary_.has_cells) {
    is_visible = CountIn(element, after, fold_after);
    was_visible = CountOut(element, before, fold_before);
    if (crdt::HasScores(kind_)) ReplaceScore(element, after, {{Bytes(element), before}});
  } else {
    std::map<Bytes, crdt::Row> rows{{Bytes(element), before}};
    if (!ReadEntry(element, after, scan, rows)) return std::nullopt;
    for (const auto& [name, row] : rows) {
      is_visible = CountIn(name, name == element ? after : row, fold_after) || is_visible;
    }
    for (const auto& [name, row] : rows) {
      was_visible = CountOut(name, row, fold_before) || was_visible;
    }
    if (crdt::HasScores(kind_)) ReplaceScore(element, after, rows);
  }
  if (is_broken_ || (was_visible && summary_.count == 0)) return std::nullopt;
  summary_.count = summary_.count + (is_visible ? 1 : 0) - (was_visible ? 1 : 0);
  // Add may go on within this field, and must count it exactly once.
  if (was_visible && !is_visible && entry == last_counted_) last_counted_.clear();
  if (!was_visible && is_visible && crdt::HasFields(kind_) && entry > last_counted_) {
    last_counted_ = entry;
  }
  if (!Settle()) return std::nullopt;
  return (is_visible ? 1 : 0) - (was_visible ? 1 : 0);
}

bool Tally::ReplaceCell(ByteView element, const crdt::Row& before, const crdt::Row& after) {
  if (CountIn(element, after, last_fold_)) {
    summary_.count = 1;
    last_counted_ = EntryOf(element);
  }
  CountOut(element, before, last_fold_);
  return !is_broken_ && Settle();
}

bool Tally::Settle() {
  if (summary_.expired.versions == 0) summary_.expired = {};
  if (summary_.visible.versions == 0) ForgetVisible();
  return summary_.visible.versions == 0 || summary_.with_longest != 0;
}

void Tally::ForgetVisible() {
  summary_.visible = {};
  summary_.count = summary_.longest_ms = summary_.with_longest = summary_.print = 0;
  summary_.earliest_ms = summary_.next_own_expiry_ms = crdt::kNoDeadline;
  last_counted_.clear();
  scores_ = {.is_whole = true};
  last_score_ = {};
}

void Tally::ExpireAll(std::uint64_t last_ms) {
  summary_.expired.versions += summary_.visible.versions;
  for (const Bounds& bounds : summary_.visible.bounds) summary_.expired.Add(bounds);
  summary_.last_expiry_ms = std::max(summary_.last_expiry_ms, last_ms);
  ForgetVisible();
}

bool Tally::KeepsExtentAt(std::uint64_t now_ms) const {
  return summary_.last_expiry_ms <= now_ms && now_ms < summary_.earliest_ms;
}

bool Tally::AdvanceTo(std::uint64_t now_ms) {
  if (now_ms < summary_.last_expiry_ms) return false;
  if (now_ms >= std::min(summary_.earliest_ms, summary_.next_own_expiry_ms)) {
    if (now_ms < summary_.longest_ms) return false;
    ExpireAll(summary_.longest_ms);
  }
  summary_.as_of_ms = now_ms;
  view_.SetNow(now_ms);
  return true;
}

crdt::SeenVector Tally::DotsIn(const crdt::SeenVector& seen) const {
  crdt::SeenVector dots;
  for (const crdt::Dot& last : summary_.dots.entries()) {
    const crdt::IntervalSet* const sequences = seen.SequencesOf(last.actor);
    if (sequences == nullptr) continue;
    dots.Add(last.actor, sequences->Common(crdt::IntervalSet({1, last.sequence})));
  }
  return dots;
}

void Tally::SetDeleted(const crdt::Row& life) {
  view_.SetHeader(kind_, life);
  ForgetVisible();
  summary_.expired = {};
  summary_.last_expiry_ms = 0;
  summary_.dots = {};
  last_fold_ = {};
}

bool Tally::SetHeader(const crdt::Row& life, const crdt::SeenVector& seen) {
  crdt::Header header = crdt::HeaderOf(life);
  const crdt::Header& before = view_.HeaderOf(kind_);
  if (header.deleted != before.deleted) {
    // A mark that shrinks may show rows again, of which nothing is known here.
    if (!header.deleted.Covers(before.deleted) || !header.deleted.Covers(DotsIn(seen)))
      return false;
    SetDeleted(life);
    return true;
  }
  const DeadlineRange expired = summary_.expired.DeadlinesUnder(header);
  const DeadlineRange visible = summary_.visible.DeadlinesUnder(header);
  view_.SetHeader(kind_, std::move(header));
  if (expired.latest_ms > summary_.as_of_ms) return false;
  summary_.last_expiry_ms = std::max(summary_.last_expiry_ms, expired.latest_ms);
  if (visible.IsEmpty()) return true;
  if (visible.latest_ms <= summary_.as_of_ms) {
    ExpireAll(visible.latest_ms);
    return true;
  }
  summary_.earliest_ms = summary_.longest_ms = visible.latest_ms;
  summary_.with_longest = summary_.visible.versions;
  return visible.earliest_ms == visible.latest_ms;
}

}  // namespace meridian::types

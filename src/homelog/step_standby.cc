// The part of a step in which a region follows the home.

#include <algorithm>
#include <map>

#include "base/check.h"
#include "homelog/step.h"

namespace meridian::homelog {
namespace {

// The empty place stands for the end here.
bool IsBefore(const Bytes& place, const Bytes& until) {
  return until.empty() || place < until;
}

// The cursor has moved only over rows that the page has, and those are no older than the copy.
void CheckTakenPage(const Append& append, const std::optional<Bytes>& cursor, const State& own) {
  MERIDIAN_CHECK(cursor && append.page && append.page->copy == own.id);
  MERIDIAN_CHECK(append.page->from <= *cursor);
  MERIDIAN_CHECK(append.page->after.at.index >= own.last.at.index);
  MERIDIAN_CHECK(own.complete_at >= append.page->after.at.index);
}

}  // namespace

// Requires appends in the order of their entries.
void Step::Follow() {
  const Message* newest = nullptr;
  for (const Message& message : input_.messages) {
    if (message.kind != Message::Kind::kAppend) continue;
    result_.replies.emplace_back(message.from.copy.region, Message::Kind::kReport);
    if (newest == nullptr || std::pair(message.from.promised, message.from.serial) >
                                 std::pair(newest->from.promised, newest->from.serial)) {
      newest = &message;
    }
  }
  if (newest == nullptr || newest->from.promised < own_.promised) return;
  // Only an operator can say whether these rows or that log are to go.
  if (Outweighs(newest->from.promised)) return;
  Promise(newest->from.promised);
  const Append& home = newest->append;
  const bool is_aligned = Align(home);
  for (std::size_t place = 0; place < input_.messages.size(); ++place) {
    const Message& message = input_.messages[place];
    if (message.kind != Message::Kind::kAppend || message.from.promised != own_.promised) continue;
    const std::optional<Bytes> cursor = own_.cursor;
    const bool keeps_page = is_aligned && TakePage(message.append);
    if (own_.cursor != cursor) CheckTakenPage(message.append, cursor, own_);
    const bool keeps_entries = is_aligned && TakeEntries(message.append.entries);
    if (keeps_page || keeps_entries || (!is_aligned && &message == newest)) {
      result_.kept.push_back(place);
    }
  }
  result_.has_more = result_.has_more || !is_aligned;
  if (!is_aligned) return;
  result_.followed = newest->from.last;
  if (own_.condition == Condition::kCopying && !own_.cursor &&
      own_.last.at.index >= own_.complete_at) {
    own_.condition = Condition::kComplete;
    Note("has a complete copy");
  }
  own_.committed = std::max(own_.committed, std::min(home.committed, own_.last.at.index));
  Trim(home.floor, own_.committed);
}

bool Step::Outweighs(const Term& term) const {
  return result_.has_rows && term.generation.number == kGenerationOfNothing;
}

// The pages of an incomplete copy may hold writes that the next home lacks.
void Step::Promise(const Term& term) {
  if (term <= own_.promised) return;
  own_.promised = term;
  own_.complete_at = 0;
  if (std::exchange(own_.is_home, false)) {
    Note("is no longer the home, because " + settings_.NameOf(term.home.region) +
         " has a later term");
  }
  if (own_.condition == Condition::kCopying) BeginCopy("there is another home");
}

bool Step::Align(const Append& home) {
  const std::uint64_t length = own_.last.at.index;
  // A new copy brings this region's own writes back only as far as the home's log has them.
  const auto discard_behind = [&](std::uint64_t index, std::uint64_t time_ms) {
    if (own_.sourced_at <= index) return;
    copy_.AddDiscard({now_ms_, time_ms, std::max(own_.last.at.index, own_.sourced_at)});
    own_.sourced_at = index;
  };
  if (own_.condition == Condition::kClearing || own_.condition == Condition::kCopying) {
    discard_behind(own_.history.CommonWith(home.history, own_.sourced_at), now_ms_);
  }
  if (own_.condition == Condition::kComplete || own_.condition == Condition::kDoubtful) {
    const std::uint64_t common = own_.history.CommonWith(home.history, length);
    if (common != 0 && !UndoBehind(common)) return false;
    const bool is_prefix = own_.last.at.index == common;
    if (is_prefix && common >= home.floor && own_.condition == Condition::kComplete) return true;
    discard_behind(common, own_.last.time_ms);
    own_.complete_at = common;
    BeginCopy(own_.condition == Condition::kDoubtful ? "it does not trust the one that it has"
              : is_prefix                            ? "the home has trimmed entries that it lacks"
                                                     : "it cannot undo what the home lacks");
  } else if (own_.condition == Condition::kBlank) {
    BeginCopy("it has none");
  } else if (own_.condition == Condition::kCopying && length != 0 && length < home.floor) {
    BeginCopy("it has fallen behind the home's log");
  }
  return own_.condition != Condition::kClearing || Clear();
}

bool Step::UndoBehind(std::uint64_t index) {
  while (own_.last.at.index > std::max(index, own_.floor)) {
    if (budget_.IsSpent()) return false;
    if (!copy_.Undo(now_ms_, budget_)) break;
  }
  return true;
}

// It keeps its id, and so its place among the voters, because the home may have no majority without
// it. It counts for nothing until it again holds all that it has reported in this term.
void Step::BeginCopy(const std::string& why) {
  own_.condition = Condition::kClearing;
  own_.cursor.reset();
  result_.has_rows = false;
  Note("takes a new copy, because " + why);
}

// The clients' rows stay, and each page replaces those of its range. The history stays until the
// first page, because it tells whether another home has this region's writes.
bool Step::Clear() {
  Trim(UINT64_MAX, UINT64_MAX);
  if (own_.floor < own_.last.at.index) return false;
  own_.condition = Condition::kCopying;
  own_.cursor = Bytes();
  own_.last = {};
  own_.floor = own_.committed = own_.log_bytes = 0;
  return true;
}

// A page may be of a later index than the copy, because entries write whole rows: those in between
// only bring its rows back to the same values. An earlier page would undo entries.
bool Step::TakePage(const Append& append) {
  if (!append.page || append.page->copy != own_.id || !own_.cursor) return false;
  const Page& page = *append.page;
  const Bytes from = *own_.cursor;
  if (!IsBefore(from, page.until)) return false;
  if (page.after.at.index < own_.last.at.index) return false;
  if (from < page.from) return true;  // It has overtaken another.
  // A listing does not show what this step has written.
  if (budget_.HasBegun() || std::exchange(has_taken_page_, true)) return result_.has_more = true;
  Rows& rows = copy_.rows();
  Rows::Listing listing = rows.List(from, page.until, 2 * Budget::kRowsMax);
  const Bytes& until = listing.until;
  const bool is_whole = until == page.until;
  std::map<RowName, std::optional<Bytes>> own;
  for (Change& row : listing.rows) own.emplace(std::move(row.row), std::move(row.value));
  for (const Change& row : page.rows) {
    const Bytes place = rows.PlaceOf(row.row);
    if (place < from || !IsBefore(place, until)) continue;
    const auto held = own.extract(row.row);
    if (held.empty() || held.mapped() != row.value) rows.Write(row.row, row.value);
  }
  for (const auto& [name, value] : own) rows.Write(name, std::nullopt);
  if (own_.last.at.index == 0) {
    own_.last = page.after;
    own_.floor = page.after.at.index;
    own_.history = append.history;
    own_.history.CutBehind(own_.floor);
  }
  own_.complete_at = std::max(own_.complete_at, page.after.at.index);
  own_.cursor = until.empty() ? std::nullopt : std::optional(until);
  result_.has_more = result_.has_more || !is_whole;
  return !is_whole;
}

// Entries that have overtaken earlier ones are kept until those come.
bool Step::TakeEntries(const std::vector<Entry>& entries) {
  if (own_.last.at.index == 0) return false;
  for (const Entry& entry : entries) {
    const std::uint64_t index = entry.header.at.index;
    if (index <= own_.last.at.index) continue;
    if (index != own_.last.at.index + 1) return true;
    if (entry.header.chain != ChainAfter(own_.last, entry.header.time_ms)) {
      result_.replies.emplace_back(own_.promised.home.region, Message::Kind::kMismatch);
      return false;
    }
    if (budget_.IsSpent()) return result_.has_more = true;
    copy_.Apply(entry);
    budget_.Spend(1 + entry.changes.size(), SizeOf(entry));
  }
  return false;
}

}  // namespace meridian::homelog

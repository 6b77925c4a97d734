#include "local/replica/key_walk.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/row_key.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowsWorthASeek = 4;
constexpr std::size_t kDeadRowsWorthASummary = 128;
constexpr std::size_t kBytesWorthARow = 4096;

}  // namespace

Bytes BeginOfSpan(PlacementId placement, TokenSpan span) {
  Bytes begin;
  AppendBigEndian(begin, placement.value);
  AppendBigEndian(begin, span.first.value);
  return begin;
}

Bytes EndOfSpan(PlacementId placement, TokenSpan span) {
  if (span.last.value != UINT64_MAX) return BeginOfSpan(placement, {{span.last.value + 1}, {}});
  if (placement.value == UINT16_MAX) return {};
  return BeginOfSpan({static_cast<std::uint16_t>(placement.value + 1)}, {});
}

Token TokenOfRow(ByteView storage_key) {
  return {ReadBigEndian<std::uint64_t>(storage_key.substr(sizeof(PlacementId)))};
}

NamespaceId SpaceOfRow(ByteView storage_key) {
  return {ReadBigEndian<std::uint16_t>(storage_key.substr(sizeof(PlacementId) + sizeof(Token)))};
}

types::KeyView ViewOfSpace(const topology::Topology& topology, NamespaceId space,
                           std::uint64_t now_ms) {
  const topology::Namespace* const found = topology.FindNamespace(space);
  return {found == nullptr ? crdt::Policy::kSiblings : found->policy, now_ms};
}

KeyFigures JudgeRow(types::KeyView& view, ByteView element, const crdt::Row& row) {
  KeyFigures figures{.has_elements = !element.empty()};
  const auto note = [&](std::uint64_t instant_ms) {
    if (instant_ms > view.now_ms()) figures.due_ms = std::min(figures.due_ms, instant_ms);
  };
  const bool shows = view.Add(element, row);
  for (const types::Content& content : view.contents()) note(content.deadline_ms);
  const bool has_key_ttl = figures.due_ms != crdt::kNoDeadline;
  if (!element.empty()) {
    for (const types::Content& content : view.contents()) note(content.own_expiry_ms);
  }
  for (const crdt::Version& version : row.versions) {
    if (version.HasClientValue() && !crdt::KindOfLife(element)) note(crdt::ExpiryOf(row, version));
  }
  note(view.HeaderOf(crdt::KindOf(element)).life.ends_ms);
  if (!shows) return figures;
  figures.keys = 1;
  const bool expires =
      element.empty() ? crdt::ExpiresInMs(view.TypeOf({}), row, view.now_ms()) != 0 : has_key_ttl;
  figures.expiring = expires ? 1 : 0;
  return figures;
}

std::size_t KeyWalk::Advance(const Sources& sources, std::size_t rows_max, std::vector<Key>& keys) {
  std::size_t work = 0;
  while (!has_ended_ && work < rows_max && !sources.turn.HasMissed()) {
    Next next = Next::kRead;
    const Bytes from = next_;
    const std::size_t work_before = ++work;
    OrStop(sources.turn.Scan(Column::kData, from, end_, [&](const Entry& entry) {
      if (start_.empty() || !entry.key.starts_with(start_)) {
        Close(keys);
        Open(sources, entry.key);
      }
      if (work >= rows_max && work > work_before) {
        next_ = entry.key;
        next = Next::kSeek;
        return false;
      }
      work += 1 + entry.value.size() / kBytesWorthARow;
      next = Take(entry);
      return next == Next::kRead;
    }));
    if (next == Next::kSummary) {
      work += AskSummary(sources);
    } else if (next == Next::kRead) {
      Close(keys);
      has_ended_ = true;
    }
  }
  return work;
}

void KeyWalk::Open(const Sources& sources, ByteView storage_key) {
  start_ = storage_key.substr(0, storage_key.size() - crdt::ElementOf(storage_key).size());
  key_ = {SpaceOfRow(storage_key), TokenOfRow(storage_key)};
  view_ = ViewOfSpace(sources.topology, key_.space, sources.now_ms);
  dead_rows_ = idle_rows_ = 0;
}

void KeyWalk::Close(std::vector<Key>& keys) {
  if (!start_.empty() && IsWanted()) keys.push_back(key_);
  start_.clear();
}

KeyWalk::Next KeyWalk::Take(const Entry& entry) {
  const ByteView element = entry.key.substr(start_.size());
  if (key_.figures.keys != 0 || !IsWanted()) {
    key_.figures.has_elements = true;
    if (++idle_rows_ < kRowsWorthASeek) return Next::kRead;
    next_ = start_ + '\xff';
    return Next::kSeek;
  }
  // The repair of a row that cannot be decoded has its bucket read again.
  const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
  key_.figures.Merge(row ? JudgeRow(view_, element, *row) : KeyFigures{.has_elements = true});
  if (key_.figures.keys != 0 || ++dead_rows_ % kDeadRowsWorthASummary != 0) return Next::kRead;
  next_ = Bytes(entry.key) + '\0';
  const crdt::Kind kind = crdt::KindOf(element);
  return crdt::IsCollection(kind) || kind == crdt::Kind::kCounter ? Next::kSummary : Next::kSeek;
}

std::size_t KeyWalk::AskSummary(const Sources& sources) {
  if (crdt::KindOf(crdt::ElementOf(next_)) == crdt::Kind::kCounter) {
    const Bytes counter = start_ + crdt::CounterElement();
    const std::size_t rows = sources.sums.Count(counter);
    if (const types::CounterTally* const kept = sources.sums.Find(counter)) {
      types::CounterTally sum = *kept;
      if (sum.AdvanceTo(sources.now_ms)) TakeSummary(sum.summary());
    }
    return rows;
  }
  const std::uint64_t counted = sources.summaries.rows_counted();
  std::optional<types::Tally> tally = sources.summaries.TallyOf(CollectionOf(next_), sources.need);
  if (tally && tally->AdvanceTo(sources.now_ms)) TakeSummary(tally->summary());
  return sources.summaries.rows_counted() - counted;
}

void KeyWalk::TakeSummary(const types::Summary& summary) {
  if (summary.count == 0) {
    next_ = start_ + crdt::EndOf(crdt::KindOf(crdt::ElementOf(next_)));
    return;
  }
  const std::uint64_t deadline_ms = summary.ExtentOf().deadline_ms;
  const std::uint64_t due_ms = std::min(deadline_ms, summary.next_own_expiry_ms);
  key_.figures.Merge(
      {std::max(due_ms, summary.as_of_ms + 1), 1, deadline_ms == crdt::kNoDeadline ? 0U : 1U});
  next_ = start_ + '\xff';
}

}  // namespace meridian::local

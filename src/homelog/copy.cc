#include "homelog/copy.h"

#include <utility>

#include "base/big_endian.h"
#include "base/check.h"

namespace meridian::homelog {
namespace {

constexpr std::uint8_t kLogRowVersion = 1;
// A vote holds an entry's rows, the entry, and what it replaces, and has to fit into one message.
// Beyond this size the last are left out, and a region that would need them is copied anew.
constexpr std::size_t kUndoableBytesMax = std::size_t{32} << 20;

RowName NumberedRow(char kind, std::uint64_t number) {
  Bytes key(1, kind);
  AppendBigEndian(key, number);
  return {{}, std::move(key)};
}

RowName RecordRow(std::uint64_t index) {
  return NumberedRow('e', index);
}

RowName DiscardRow(std::uint64_t number) {
  return NumberedRow('x', number);
}

template <class Stored>
std::optional<Stored> ReadLogRow(Rows& rows, const RowName& row) {
  const std::optional<Bytes> bytes = rows.Read(row);
  if (!bytes) return std::nullopt;
  Result<Stored> stored = DecodeVersioned<Stored>(kLogRowVersion, *bytes);
  return stored ? std::optional(std::move(*stored)) : std::nullopt;
}

}  // namespace

// This is the stored form of an entry.
struct Copy::Record {
  Entry entry{};
  EntryHeader previous{};
  // These are the values that its changes have replaced, in their order.
  std::optional<std::vector<std::optional<Bytes>>> replaced{};
  Source source{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(entry, previous, replaced, source);
    codec::Require(!replaced || replaced->size() == entry.changes.size(), "an incomplete undo");
  }
};

RowName DoubtRow() {
  return {{}, "d"};
}

RowName StateRow() {
  return {{}, "s"};
}

std::optional<State> StateIn(ByteView stored) {
  Result<State> state = DecodeVersioned<State>(kLogRowVersion, stored);
  return state ? std::optional(std::move(*state)) : std::nullopt;
}

Copy::Copy(Rows& rows) : rows_(rows), stored_(rows.Read(StateRow()).value_or(Bytes())) {
  if (stored_.empty()) return;
  std::optional<State> state = StateIn(stored_);
  is_readable_ = state.has_value();
  if (state) state_ = std::move(*state);
}

void Copy::Save() {
  MERIDIAN_CHECK(is_readable_);
  if (EncodeVersioned(kLogRowVersion, state_) == stored_) return;
  ++state_.serial;
  stored_ = EncodeVersioned(kLogRowVersion, state_);
  rows_.Write(StateRow(), stored_);
}

EntryHeader Copy::NextHeader(std::uint64_t now_ms) const {
  return {{state_.promised, state_.last.at.index + 1},
          now_ms,
          state_.last.voters,
          {},
          ChainAfter(state_.last, now_ms)};
}

void Copy::Apply(const Entry& entry, Source source) {
  const std::uint64_t index = entry.header.at.index;
  MERIDIAN_CHECK(index == state_.last.at.index + 1);
  if (state_.condition == Condition::kComplete) {
    if (!source.commands.empty()) state_.sourced_at = index;
    Record record{entry, state_.last, {}, std::move(source)};
    std::size_t bytes = 2 * SizeOf(entry);
    record.replaced.emplace();
    for (const Change& change : entry.changes) {
      if (bytes > kUndoableBytesMax) break;
      const std::optional<Bytes>& value = record.replaced->emplace_back(rows_.Read(change.row));
      bytes += value ? value->size() : 0;
    }
    if (bytes > kUndoableBytesMax) record.replaced.reset();
    Bytes encoded = EncodeVersioned(kLogRowVersion, record);
    state_.log_bytes += encoded.size();
    rows_.Write(RecordRow(index), std::move(encoded));
  } else {
    state_.floor = index;
  }
  for (const Change& change : entry.changes) rows_.Write(change.row, change.value);
  state_.last = entry.header;
  state_.history.Extend(entry.header.at);
}

std::optional<Copy::Record> Copy::ReadRecord(std::uint64_t index) {
  std::optional<Record> record = ReadLogRow<Record>(rows_, RecordRow(index));
  if (record && record->entry.header.at.index != index) record.reset();
  return record;
}

std::optional<Entry> Copy::ReadEntry(std::uint64_t index) {
  std::optional<Record> record = ReadRecord(index);
  return record ? std::optional(std::move(record->entry)) : std::nullopt;
}

std::size_t Copy::EraseRecord(std::uint64_t index) {
  const std::optional<Bytes> stored = rows_.Read(RecordRow(index));
  const std::size_t bytes = stored ? stored->size() : 0;
  rows_.Write(RecordRow(index), std::nullopt);
  state_.log_bytes -= std::min<std::uint64_t>(state_.log_bytes, bytes);
  return bytes;
}

// Within one generation no committed entry is undone, so nobody was told of one that awaited that.
bool Copy::Undo(std::uint64_t now_ms, Budget& budget) {
  const Position at = state_.last.at;
  std::optional<Record> record = ReadRecord(at.index);
  if (!record || !record->replaced) return false;
  const std::vector<Change>& changes = record->entry.changes;
  for (std::size_t i = changes.size(); i-- != 0;) {
    rows_.Write(changes[i].row, (*record->replaced)[i]);
  }
  MERIDIAN_CHECK(changes.empty() || rows_.Read(changes.front().row) == record->replaced->front());
  const bool was_answered = !record->source.commands.empty() && !record->source.awaits_commit;
  const std::uint64_t discards = state_.next_discard;
  const bool is_unanswered =
      record->source.awaits_commit && at.term.generation == state_.promised.generation;
  if (!record->source.commands.empty() && !is_unanswered) {
    AddDiscard({now_ms, state_.last.time_ms, at.index, std::move(record->source.commands)});
  }
  // No write that a client was told of is undone without a trace.
  MERIDIAN_CHECK(!was_answered || state_.next_discard != discards);
  budget.Spend(2 + changes.size(), EraseRecord(at.index));
  state_.last = std::move(record->previous);
  state_.history.CutBehind(state_.last.at.index);
  state_.committed = std::min(state_.committed, state_.last.at.index);
  state_.sourced_at = std::min(state_.sourced_at, state_.last.at.index);
  return true;
}

void Copy::TrimOne(Budget& budget) {
  MERIDIAN_CHECK(state_.floor < state_.last.at.index);
  budget.Spend(1, EraseRecord(++state_.floor));
  if (state_.floor == state_.last.at.index) state_.log_bytes = 0;
}

void Copy::AddDiscard(const Discard& discard) {
  rows_.Write(DiscardRow(state_.next_discard++), EncodeVersioned(kLogRowVersion, discard));
}

std::optional<Discard> Copy::ReadDiscard(std::uint64_t number) {
  return ReadLogRow<Discard>(rows_, DiscardRow(number));
}

void Copy::ExpireDiscards(std::uint64_t now_ms) {
  for (Budget budget; state_.first_discard < state_.next_discard && !budget.IsSpent();) {
    const std::optional<Discard> oldest = ReadDiscard(state_.first_discard);
    if (oldest && now_ms < oldest->undone_ms + kDiscardsKeptMs) return;
    rows_.Write(DiscardRow(state_.first_discard++), std::nullopt);
    // One that seems absent has probably missed the cache, and the next ones need not be fetched.
    if (!oldest) return;
    budget.Spend(1, oldest->commands.size());
  }
}

}  // namespace meridian::homelog

// The life of a key of a home: its row, its TTL, and what others learn of its changes.

#include "types/home/home_key.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "base/hash.h"
#include "types/home/database.h"
#include "types/key_view.h"

namespace meridian::types {
namespace {

constexpr std::uint8_t kKeyRecordVersion = 1;
// Release 0.4 would take such a string for an empty one, if it came there in a backup.
constexpr std::uint8_t kPagedStringVersion = 2;
constexpr std::size_t kFieldsSweptAtOnce = 32;
constexpr std::uint64_t kEntriesOfAnEstimate = 16;
constexpr std::uint64_t kBytesOfARowsFrame = 64;

// The lowest two bits of a digest say what it is of.
constexpr std::uint64_t kDigestOfAbsentKey = 1;
constexpr std::uint64_t kDigestOfLiveKey = 3;

}  // namespace

// This is the stored form.
struct HomeKey::Record {
  Kind kind = Kind::kRegister;
  std::uint64_t generation = 0;
  std::uint64_t id = 0;
  std::uint64_t version = 0;
  std::uint64_t deadline_ms = 0;
  Bytes head{};
  TreeNode entries{};
  TreeNode index{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, generation, id, version, deadline_ms, head, entries, index);
    codec::Require(crdt::TraitsOf(kind).kind == kind, "unknown kind");
  }
};

void HomeKey::SwapContents(Record& record) {
  head_.swap(record.head);
  std::swap(entries_.root(), record.entries);
  std::swap(index_.root(), record.index);
}

HomeKey::HomeKey(HomeDatabase& database, ByteView name)
    : database_(database),
      name_(name),
      row_(database.unit().terms.layout.KeyRow(name)),
      entries_(database),
      index_(database) {
  Load();
}

void HomeKey::Load() {
  const StoredValue& stored = database_.unit().rows.Read(database_.info().space, row_);
  if (!stored.value) return;
  const bool is_paged = stored.value->starts_with(static_cast<char>(kPagedStringVersion));
  Result<Record> record =
      DecodeVersioned<Record>(is_paged ? kPagedStringVersion : kKeyRecordVersion, *stored.value);
  if (!record) return database_.ReportDamage();
  head_ = std::move(record->head);
  entries_.root() = std::move(record->entries);
  index_.root() = std::move(record->index);
  kind_ = record->kind;
  id_ = record->id;
  version_ = record->version;
  deadline_ms_ = record->deadline_ms;
  has_type_ = true;
  const bool is_flushed = record->generation != database_.generation();
  stored_ = is_flushed ? Stored::kFlushed : IsTimed() ? Stored::kTimedKey : Stored::kKey;
  is_dead_ = is_flushed || (deadline_ms_ != 0 && deadline_ms_ <= database_.now_ms());
  saved_kind_ = kind_;
  saved_id_ = id_;
  saved_size_ = CountEntries();
  if (!is_dead_) return;
  dead_trees_.push_back(std::exchange(entries_, Tree(database_)));
  dead_trees_.push_back(std::exchange(index_, Tree(database_)));
  has_type_ = false;
  head_.clear();
  deadline_ms_ = 0;
}

bool HomeKey::IsTimed() const {
  return deadline_ms_ != 0 || (crdt::HasValues(kind_) && !index_.empty()) ||
         CountStaleEntries() != 0;
}

std::uint64_t HomeKey::NextDeadline() {
  if (CountStaleEntries() != 0) return database_.now_ms();
  if (!crdt::HasValues(kind_) || index_.empty()) return deadline_ms_;
  const Bytes& first = index_.At(0).name;
  const auto of_field = first.empty() ? deadline_ms_ : ReadBigEndian<std::uint64_t>(first);
  return deadline_ms_ == 0 ? of_field : std::min(deadline_ms_, of_field);
}

std::uint64_t HomeKey::CountExpiredFields() {
  if (!crdt::HasValues(kind_) || index_.empty()) return 0;
  Bytes later;
  AppendBigEndian(later, database_.now_ms() + 1);
  return index_.RankOf(later);
}

std::uint64_t HomeKey::CountStaleEntries() const {
  return crdt::HasScores(kind_) ? entries_.size() - std::min(entries_.size(), index_.size()) : 0;
}

bool HomeKey::Exists() {
  if (!has_type_) return false;
  if (kind_ == Kind::kRegister || crdt::TraitsOf(kind_).waking == crdt::Waking::kSignals)
    return true;
  if (crdt::HasScores(kind_)) return !index_.empty();
  return !entries_.empty() && (index_.empty() || entries_.size() > CountExpiredFields());
}

std::uint64_t HomeKey::TtlMsOf(Kind) {
  return deadline_ms_ == 0 ? 0 : deadline_ms_ - database_.now_ms();
}

KeyState HomeKey::State() {
  return Exists() ? KeyState{{kind_}, ShapeOf(kind_), TtlMsOf(kind_)} : KeyState{};
}

void HomeKey::NoteChange() {
  if (change_ || database_.info().keyspace_events.empty() || !database_.info().Serves(name_))
    return;
  change_ = {
      .had_expired = is_dead_ && stored_ != Stored::kFlushed, .existed = Exists(), .kind = kind_};
  database_.unit().changed_keys.push_back(this);
}

void HomeKey::SetContentsChanged() {
  if (!change_) return;
  change_->has_new_contents = true;
  change_->kind = kind_;
}

void HomeKey::Note(ByteView event) {
  if (change_) change_->events.push_back(event);
}

KeyChange HomeKey::TakeChange() {
  return std::exchange(change_, std::nullopt).value_or(KeyChange{});
}

bool HomeKey::Change(Watch watch) {
  HomeUnitState& unit = database_.unit();
  if (unit.terms.is_of_move && database_.info().Serves(name_))
    unit.rows.Refuse(SlotRefusal::Cause::kInvalid, "a move writes no key that is served");
  if (!unit.AdmitChange()) return false;
  if (unit.terms.on_change) unit.terms.on_change(database_.info().space, name_);
  NoteChange();
  for (Tree& tree : std::exchange(dead_trees_, {})) tree.Clear();
  if (std::exchange(is_dead_, false) && stored_ != Stored::kFlushed) ++unit.effects.expired_keys;
  unit.has_changed = is_changed_ = true;
  needs_new_version_ |= watch == Watch::kSees;
  return true;
}

bool HomeKey::Grow(Kind kind, std::size_t value_bytes, Watch watch) {
  database_.unit().AdmitSizes(name_.size(), value_bytes);
  return Rewrite(kind, watch);
}

bool HomeKey::Rewrite(Kind kind, Watch watch) {
  HomeUnitState& unit = database_.unit();
  if (!unit.is_owed && !unit.terms.why_no_room.empty())
    unit.rows.Refuse(SlotRefusal::Cause::kUnavailable, unit.terms.why_no_room);
  if (!unit.rows.Afford(1) || !Change(watch)) return false;
  if (!Shows(kind)) {
    Reset();
    has_type_ = is_created_ = true;
    kind_ = kind;
  }
  SetContentsChanged();
  return true;
}

void HomeKey::Reset() {
  entries_.Clear();
  index_.Clear();
  Bytes().swap(head_);  // A command may erase many keys, which all stay open.
  has_type_ = false;
  deadline_ms_ = 0;
  id_ = 0;
}

void HomeKey::Erase() {
  if (!has_type_ || !Change()) return;
  Reset();
  database_.unit().rows.Release(database_.info().space, row_);
  if (change_) change_->was_erased = true;
}

void HomeKey::Clear(Kind kind) {
  if (!Shows(kind) || !Change()) return;
  SetContentsChanged();
  Reset();
}

// A string that only gets another value keeps its id, which spares a write of the control row.
void HomeKey::Replace(ByteView value, std::uint64_t ttl_ms) {
  Bytes own(value);  // It may point into this key.
  if (!Grow(Kind::kRegister, value.size())) return;
  if (own.size() > Tree::kRootEntryBytesMax) {
    head_.clear();
    entries_.empty() ? entries_.Insert(0, {{}, std::move(own)})
                     : entries_.Replace(0, std::move(own));
  } else {
    entries_.Clear();
    head_ = std::move(own);
  }
  const std::uint64_t deadline_ms = DeadlineAfter(database_.now_ms(), ttl_ms);
  if (std::exchange(deadline_ms_, deadline_ms) == deadline_ms || deadline_ms == 0) return;
  has_new_deadline_ = true;
  if (change_) change_->has_new_deadline = true;
}

bool HomeKey::Expire(Kind kind, std::uint64_t ttl_ms, EndRule rule) {
  const crdt::NewEnd end{DeadlineAfter(database_.now_ms(), ttl_ms), rule};
  if (!Shows(kind) || !end.Follows(deadline_ms_) || !Change()) return false;
  if (change_ && (deadline_ms_ != 0 || end.expires_ms != 0)) change_->has_new_deadline = true;
  deadline_ms_ = end.expires_ms;
  has_new_deadline_ = true;
  return true;
}

void HomeKey::CopyFrom(HomeKey& other) {
  Erase();
  if (!Grow(other.kind_, 0)) return;
  head_ = other.head_;
  deadline_ms_ = other.deadline_ms_;
  has_new_deadline_ = true;
  entries_.CopyFrom(other.entries_);
  index_.CopyFrom(other.index_);
}

void HomeKey::MoveFrom(HomeKey& other) {
  database_.unit().AdmitSizes(name_.size(), 0);
  if (!other.Change()) return;
  if (&other.database_ != &database_) {
    CopyFrom(other);
  } else if (Change()) {
    Reset();
    has_type_ = is_created_ = has_new_deadline_ = true;
    kind_ = other.kind_;
    deadline_ms_ = other.deadline_ms_;
    head_.swap(other.head_);
    std::swap(entries_, other.entries_);
    std::swap(index_, other.index_);
    SetContentsChanged();
  }
  other.Erase();
}

std::uint64_t HomeKey::StoredBytes() {
  std::uint64_t bytes = kBytesOfARowsFrame + name_.size() + head_.size();
  for (Tree* const tree : {&entries_, &index_}) {
    const std::vector<const TreeEntry*> some = tree->Slice(0, kEntriesOfAnEstimate);
    std::uint64_t of_some = 0;
    for (const TreeEntry* const entry : some)
      of_some += 2 + entry->name.size() + entry->value.size();
    bytes += some.empty() ? 0 : of_some * tree->size() / some.size();
  }
  return bytes;
}

std::uint64_t HomeKey::DigestOfLiveKey() const {
  return HashOf(Encode(std::pair(id_, version_))) << 2 | kDigestOfLiveKey;
}

// A request that is beyond its limits finds every key absent.
std::uint64_t HomeKey::Digest() {
  if (Exists()) return DigestOfLiveKey();
  const std::uint64_t last_id = database_.control().last_id;
  HomeRows& rows = database_.unit().rows;
  if (!rows.IsSpoiled()) rows.source().OnWatched(database_.info().space, row_, last_id);
  return last_id << 2 | kDigestOfAbsentKey;
}

bool HomeKey::IsUnchangedSince(std::uint64_t digest) {
  if (Exists()) return digest == DigestOfLiveKey();
  if ((digest & kDigestOfLiveKey) != kDigestOfAbsentKey) return false;
  const std::uint64_t last_id = digest >> 2;
  return database_.control().last_id == last_id ||
         database_.unit().rows.source().IsAbsentSince(database_.info().space, row_, last_id);
}

void HomeKey::Sweep() {
  if (is_dead_) return void(Change());
  SweepStaleEntries();
  const std::uint64_t expired = std::min<std::uint64_t>(CountExpiredFields(), kFieldsSweptAtOnce);
  std::vector<Bytes> fields;
  for (const TreeEntry* const entry : index_.Slice(0, expired)) {
    fields.push_back(entry->name.substr(std::min(entry->name.size(), sizeof(std::uint64_t))));
  }
  if (!fields.empty() && Change()) {
    for (const Bytes& field : fields) RemoveEntry(field);
    SetContentsChanged();
    Note("hexpired");
    if (change_) change_->existed = true;  // Listeners have not heard of its end yet.
  }
  has_new_deadline_ = true;
}

void HomeKey::Recount(Stored now) {
  const Stored before = std::exchange(stored_, now);
  if (before == now) return;
  HomeControl& control = database_.ChangeControl();
  control.flushed_keys -= before == Stored::kFlushed ? 1 : 0;
  control.keys -= before >= Stored::kKey ? 1 : 0;
  control.keys += now >= Stored::kKey ? 1 : 0;
  control.timed_keys -= before == Stored::kTimedKey ? 1 : 0;
  control.timed_keys += now == Stored::kTimedKey ? 1 : 0;
}

void HomeKey::ReportToWaiters() {
  using crdt::Waking;
  const bool is_same = id_ != 0 && id_ == saved_id_;
  const Waking before = saved_id_ == 0 ? Waking::kNone : crdt::TraitsOf(saved_kind_).waking;
  const Waking now = has_type_ ? crdt::TraitsOf(kind_).waking : Waking::kNone;
  HomeEffects::Ready ready{database_.info().space, {}, std::exchange(signals_, 0)};
  if (now == Waking::kElements) {
    ready.elements = CountEntries();
    ready.wakes = ready.elements - (is_same ? std::min(saved_size_, ready.elements) : 0);
  }
  if (!is_same && (before == Waking::kSignals || now == Waking::kSignals)) ready.wakes = UINT32_MAX;
  if (ready.wakes == 0 && before != Waking::kElements) return;
  ready.key = name_;
  database_.unit().effects.ready.push_back(std::move(ready));
}

void HomeKey::Save() {
  HomeUnitState& unit = database_.unit();
  if (std::exchange(has_new_deadline_, false) && has_type_ && IsTimed()) {
    unit.effects.deadlines.push_back({database_.info().space, name_, NextDeadline()});
  }
  if (!std::exchange(is_changed_, false)) return;
  if (!Exists()) Reset();
  if (std::exchange(is_created_, false)) {
    unit.rows.source().OnCreated(database_.info().space, row_);
    if (!has_type_) database_.NewPage();  // WATCH relies on each life taking an id.
  }
  ReportToWaiters();
  Recount(!has_type_ ? Stored::kNone : IsTimed() ? Stored::kTimedKey : Stored::kKey);
  std::optional<Bytes> value;
  if (has_type_) {
    if (id_ == 0) id_ = database_.NewPage();
    if (std::exchange(needs_new_version_, false)) ++version_;
    entries_.Save();
    index_.Save();
    const bool is_paged = kind_ == Kind::kRegister && !entries_.empty();
    Record record{kind_, database_.control().generation, id_, version_, deadline_ms_};
    SwapContents(record);
    value = EncodeVersioned(is_paged ? kPagedStringVersion : kKeyRecordVersion, record);
    SwapContents(record);
  }
  unit.rows.Write(database_.info().space, row_, std::move(value));
  saved_kind_ = kind_;
  saved_id_ = id_;
  saved_size_ = CountEntries();
}

}  // namespace meridian::types

#include "local/replica/change_journal.h"

#include "base/big_endian.h"
#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kJournalPrefix = "change";
constexpr std::size_t kPositionAt = kJournalPrefix.size() + 2;
constexpr std::uint8_t kJournalVersion = 1;
constexpr std::size_t kEntriesTrimmedAtOnce = 2000;

Bytes JournalKey(NamespaceId space, std::optional<std::uint64_t> position = std::nullopt) {
  Bytes key(kJournalPrefix);
  AppendBigEndian(key, space.value);
  if (position) AppendBigEndian(key, *position);
  return key;
}

std::uint64_t PositionIn(const Entry& entry) {
  return ReadBigEndian<std::uint64_t>(entry.key.substr(kPositionAt));
}

}  // namespace

// Maxima mean nothing to a reader of the feed, and clients of release 0.3 could not decode them.
std::optional<api::ChangedRow> ChangedRowOf(const crdt::RowKey& key) {
  const std::optional<crdt::Kind> of_life = crdt::KindOfLife(key.element);
  if (crdt::HasMaxima(of_life.value_or(crdt::KindOf(key.element)))) return std::nullopt;
  if (of_life) return api::ChangedRow{key.key, *of_life, {}, *of_life != crdt::Kind::kCounter};
  std::optional<crdt::Element> element = crdt::ParseElement(key.element);
  if (!element) return std::nullopt;
  return api::ChangedRow{key.key, element->kind, std::move(element->name)};
}

void ChangeJournal::Load(Moment now) {
  for (Bytes from(kJournalPrefix); !from.empty();) {
    OrStop(turn_.Scan(Column::kMeta, std::exchange(from, {}), JournalKey({UINT16_MAX}, UINT64_MAX),
                      [&](const Entry& entry) {
                        const NamespaceId space{
                            ReadBigEndian<std::uint16_t>(entry.key.substr(kJournalPrefix.size()))};
                        const auto trimmed =
                            OrStop(DecodeVersioned<JournalPlace>(kJournalVersion, entry.value));
                        journals_[space] = {trimmed, trimmed.position};
                        from = JournalKey(space, UINT64_MAX);
                        return false;
                      }));
  }
  for (auto& one : journals_) {
    OrStop(turn_.ScanBack(Column::kMeta, JournalKey(one.first, one.second.last),
                          JournalKey(one.first, UINT64_MAX), [&](const Entry& entry) {
                            one.second.last = PositionIn(entry);
                            return false;
                          }));
  }
  FollowView(now);
  hidden_.Load();
  replica_.WatchElements([this](const Bytes& key, const crdt::Row& before, const crdt::Row& after) {
    if (JournalOf(key) != nullptr) hidden_.OnChange(key, before, after);
  });
}

std::uint64_t ChangeJournal::KeptSeconds(NamespaceId id) const {
  const topology::Namespace* const space = replica_.ring().topology().FindNamespace(id);
  return space == nullptr || replica_.ring().WasReleased(space->placement) ? 0 : space->changes_s;
}

void ChangeJournal::Store(NamespaceId space) {
  turn_.Put(Column::kMeta, JournalKey(space),
            EncodeVersioned(kJournalVersion, journals_.at(space).trimmed));
}

void ChangeJournal::FollowView(Moment now) {
  clock_us_ = EpochMilliseconds(now.wall) * 1000;
  for (const topology::Namespace& space : replica_.ring().topology().namespaces) {
    if (space.changes_s != 0) journals_[space.id];
  }
  for (auto& [space, journal] : journals_) {
    const bool is_wanted = KeptSeconds(space) != 0;
    if (is_wanted == (journal.trimmed.journal != 0)) continue;
    journal.trimmed.journal = is_wanted ? chance_.Next() | 1 : 0;
    Store(space);
  }
  if (!journals_.empty()) replica_.WatchChanges([this](const Bytes& key) { Note(key); });
}

void ChangeJournal::Renew() {
  for (auto& [space, journal] : journals_) {
    if (journal.trimmed.journal != 0) journal.trimmed.journal = chance_.Next() | 1;
    Store(space);
  }
}

std::pair<const NamespaceId, ChangeJournal::Journal>* ChangeJournal::JournalOf(
    ByteView storage_key) {
  constexpr std::size_t kSpaceAt = 10;
  const auto at = journals_.find({ReadBigEndian<std::uint16_t>(storage_key.substr(kSpaceAt))});
  return at == journals_.end() || at->second.trimmed.journal == 0 ? nullptr : &*at;
}

void ChangeJournal::Note(const Bytes& storage_key) {
  auto* const at = JournalOf(storage_key);
  if (at == nullptr) return;
  const std::optional<api::ChangedRow> row =
      ChangedRowOf(OrStop(crdt::ParseStorageKey(storage_key)));
  if (!row) return;
  at->second.last = std::max(at->second.last + 1, clock_us_);
  turn_.Put(Column::kMeta, JournalKey(at->first, at->second.last),
            EncodeVersioned(kJournalVersion, *row));
}

std::optional<JournalPage> ChangeJournal::Read(const JournalRead& read) const {
  const auto at = journals_.find(read.space);
  if (at == journals_.end() || at->second.trimmed.journal == 0) return std::nullopt;
  const auto& [trimmed, last] = at->second;
  JournalPage page{read.id, {trimmed.journal, last}, {}};
  if (read.rows_max == 0) return page;
  const bool is_same = read.after.journal == trimmed.journal && read.after.position <= last;
  const std::uint64_t after = is_same ? read.after.position : 0;
  page.has_gap = after < trimmed.position || (!is_same && read.after.journal != 0);
  if (after == last) return page;
  page.end.position = std::max(after, trimmed.position);  // a scan does not see this turn's entries
  OrStop(turn_.Scan(Column::kMeta, JournalKey(read.space, page.end.position + 1),
                    JournalKey(read.space, UINT64_MAX), [&](const Entry& entry) {
                      page.rows.push_back(
                          OrStop(DecodeVersioned<api::ChangedRow>(kJournalVersion, entry.value)));
                      page.end.position = PositionIn(entry);
                      return page.rows.size() < read.rows_max;
                    }));
  page.has_more = page.end.position < last;
  return page;
}

bool ChangeJournal::Trim(NamespaceId space, Journal& journal) {
  const std::uint64_t before = clock_us_ - std::min(clock_us_, KeptSeconds(space) * 1'000'000);
  if (journal.trimmed.position >= std::min(journal.last, before)) return false;
  std::vector<std::uint64_t> old;
  const auto read = [&] {
    OrStop(turn_.Scan(Column::kMeta, JournalKey(space, journal.trimmed.position),
                      JournalKey(space, before), [&](const Entry& entry) {
                        old.push_back(PositionIn(entry));
                        return old.size() < kEntriesTrimmedAtOnce;
                      }));
  };
  if (!gate_.Try(turn_, read, 2 * kEntriesTrimmedAtOnce)) return true;
  if (old.empty()) return false;
  for (const std::uint64_t position : old) turn_.Erase(Column::kMeta, JournalKey(space, position));
  journal.trimmed.position = old.back();
  Store(space);
  return old.size() == kEntriesTrimmedAtOnce;
}

Instant ChangeJournal::NextDeadline() const {
  if (!hidden_.IsIdle() && !hidden_.WaitsForDisk() && !replica_.IsReadOnly()) return {};
  return journals_.empty() ? kNever : next_;
}

void ChangeJournal::Tick(Moment now) {
  clock_us_ = EpochMilliseconds(now.wall) * 1000;
  if (!replica_.IsReadOnly()) hidden_.Step([this](const Bytes& key) { Note(key); });
  if (journals_.empty() || now.monotonic < next_) return;
  bool has_more = !replica_.IsReadOnly() && hidden_.BeginDue();
  for (auto& [space, journal] : journals_)
    has_more |= !replica_.IsReadOnly() && Trim(space, journal);
  next_ = now.monotonic + std::chrono::milliseconds(has_more ? 20 : 1000);
}

}  // namespace meridian::local

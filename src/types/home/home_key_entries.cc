// The part of HomeKey that keeps strings, and the named entries of hashes, sets and sorted sets.
//
// The stored value of a sorted set's member is its score, in bytes that sort like the number. That
// of a field begins with a byte that says whether a deadline follows.

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <ranges>
#include <set>
#include <utility>

#include "base/big_endian.h"
#include "base/double_text.h"
#include "base/hash.h"
#include "types/home/database.h"
#include "types/home/home_key.h"
#include "types/key_view.h"

namespace meridian::types {
namespace {

constexpr std::size_t kNameHashBytes = 6;
constexpr std::size_t kNumberBytes = sizeof(std::uint64_t);
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;
constexpr char kHasDeadline = '\1';
// HSCAN returns a small collection at once, as Redis does. But each page ends after so many bytes.
constexpr std::uint64_t kSmallCollection = 512;
constexpr std::size_t kScannedBytes = std::size_t{1} << 20;
constexpr std::uint64_t kEntriesOfASweep = 512;

Bytes HashPrefixOf(std::uint64_t position) {
  Bytes prefix;
  AppendBigEndian(prefix, position);
  return prefix.substr(kNumberBytes - kNameHashBytes);
}

std::uint64_t PositionOfName(ByteView name) {
  return HashOf(name) >> 8 * (kNumberBytes - kNameHashBytes);
}

Bytes StoredNameOf(ByteView name) {
  return HashPrefixOf(PositionOfName(name)).append(name);
}

ByteView Behind(ByteView bytes, std::size_t count) {
  return bytes.substr(std::min(bytes.size(), count));
}

// Both zeros are one score.
Bytes SortableScore(double score) {
  const auto bits = std::bit_cast<std::uint64_t>(score == 0 ? 0.0 : score);
  Bytes sortable;
  AppendBigEndian(sortable, (bits & kSignBit) != 0 ? ~bits : bits | kSignBit);
  return sortable;
}

double ScoreIn(ByteView sortable) {
  if (sortable.size() < kNumberBytes) return 0;
  const auto bits = ReadBigEndian<std::uint64_t>(sortable);
  return std::bit_cast<double>((bits & kSignBit) != 0 ? bits ^ kSignBit : ~bits);
}

bool HasFieldDeadline(ByteView stored) {
  return stored.size() > kNumberBytes && stored.front() == kHasDeadline;
}

Bytes StoredValueOf(Kind kind, ByteView value, std::uint64_t deadline_ms) {
  if (crdt::HasScores(kind)) return SortableScore(DoubleIn(value).value_or(0));
  if (!crdt::HasValues(kind)) return Bytes(value);
  Bytes stored(1, deadline_ms == 0 ? '\0' : kHasDeadline);
  if (deadline_ms != 0) AppendBigEndian(stored, deadline_ms);
  return stored.append(value);
}

}  // namespace

bool HomeKey::IsStale(ByteView name, ByteView stored) {
  return CountStaleEntries() != 0 && index_.Find(*IndexNameOf(name, stored)) == nullptr;
}

std::optional<Item> HomeKey::ItemOf(ByteView name, ByteView stored) {
  if (IsStale(name, stored)) return std::nullopt;
  if (crdt::HasScores(kind_)) return Item::OfScore(ScoreIn(stored));
  if (!crdt::HasValues(kind_)) return Item{.value = stored};
  if (!HasFieldDeadline(stored)) return Item{.value = Behind(stored, 1)};
  const auto deadline_ms = ReadBigEndian<std::uint64_t>(stored.substr(1));
  if (deadline_ms <= database_.now_ms()) return std::nullopt;
  return Item{.value = stored.substr(1 + kNumberBytes), .ttl_ms = deadline_ms - database_.now_ms()};
}

std::optional<Bytes> HomeKey::IndexNameOf(ByteView name, ByteView stored) const {
  if (crdt::HasScores(kind_)) return Bytes(stored).append(name);
  if (!crdt::HasValues(kind_) || !HasFieldDeadline(stored)) return std::nullopt;
  return Bytes(stored.substr(1, kNumberBytes)).append(name);
}

std::optional<Item> HomeKey::Find(Kind kind, ByteView name) {
  if (!has_type_ || kind != kind_) return std::nullopt;
  if (!crdt::IsCollection(kind))
    return Item{.value = entries_.empty() ? head_ : entries_.At(0).value};
  database_.Afford(1);
  const Bytes* const stored = entries_.Find(StoredNameOf(name));
  return stored == nullptr ? std::nullopt : ItemOf(name, *stored);
}

HomeKey::EntryPage HomeKey::ScanEntries(std::uint64_t cursor, std::uint64_t count) {
  EntryPage page;
  if (cursor >> 8 * kNameHashBytes != 0) return page;
  const std::uint64_t size = entries_.size();
  const std::uint64_t first = cursor == 0 ? 0 : entries_.RankOf(HashPrefixOf(cursor));
  std::uint64_t end = size;
  if (count != UINT64_MAX) {
    const std::uint64_t wanted = size <= kSmallCollection ? size : count;
    std::size_t bytes = 0;
    count = 1;
    entries_.Visit(first, size, Direction::kForward,
                   [&](std::uint64_t rank, const TreeEntry& entry) {
                     count = rank - first + 1;
                     bytes += entry.name.size() + entry.value.size();
                     return count < wanted && bytes < kScannedBytes;
                   });
  }
  if (count < size - first) {
    page.cursor = PositionOfName(Behind(entries_.At(first + count - 1).name, kNameHashBytes)) + 1;
    if (page.cursor >> 8 * kNameHashBytes == 0) end = entries_.RankOf(HashPrefixOf(page.cursor));
    if (end == size) page.cursor = 0;
  }
  for (const TreeEntry* const entry : entries_.Slice(first, end - std::min(first, end))) {
    const ByteView name = Behind(entry->name, kNameHashBytes);
    std::optional<Item> item = ItemOf(name, entry->value);
    if (!item) continue;
    item->name = name;
    page.entries.push_back(*std::move(item));
  }
  return page;
}

std::vector<Item> HomeKey::ReadAll(Kind kind) {
  if (kind != kind_) return {};
  std::vector<Item> items;
  if (crdt::HasScores(kind)) {
    for (const ScoredName& member : Slice(0, index_.size()))
      items.emplace_back(Item::OfScore(member.score)).name = member.name;
  } else {
    items = ScanEntries(0, UINT64_MAX).entries;
  }
  std::ranges::sort(items, {}, &Item::name);
  return items;
}

std::uint64_t HomeKey::SizeOf(Kind kind) {
  return kind == kind_ ? CountEntries() - CountExpiredFields() : 0;
}

std::optional<std::vector<Bytes>> HomeKey::Draw(Kind kind, std::int64_t count) {
  const std::uint64_t size = SizeOf(kind);
  const auto wanted = static_cast<std::uint64_t>(std::abs(count));
  if (entries_.root().height == 0 || wanted >= size / 2 || 2 * size < entries_.size()) {
    return std::nullopt;
  }
  HomeUnitState& unit = database_.unit();
  Random dice(static_cast<std::uint64_t>(unit.terms.now.time_since_epoch().count()) ^
              HashOf(name_, version_ + (unit.rows.work() << 32)));
  std::vector<Bytes> names;
  for (std::set<std::uint64_t> drawn; names.size() < wanted && database_.Afford(1);) {
    const std::uint64_t rank = dice.Below(entries_.size());
    if (count > 0 && !drawn.insert(rank).second) continue;
    const TreeEntry& entry = entries_.At(rank);
    const ByteView name = Behind(entry.name, kNameHashBytes);
    if (ItemOf(name, entry.value)) names.emplace_back(name);
  }
  return names;
}

Ranking HomeKey::RankingOf() {
  return Shows(kRankedKind) ? Ranking(static_cast<RankedNames&>(*this)) : Ranking();
}

std::size_t HomeKey::RankOf(ScoredName entry) {
  return index_.RankOf(SortableScore(entry.score).append(entry.name));
}

// A spoiled run still gets one name, on which callers rely.
std::vector<ScoredName> HomeKey::Slice(std::size_t rank, std::size_t count) {
  std::vector<ScoredName> names;
  const auto add = [&](const TreeEntry& entry) {
    names.push_back({ScoreIn(entry.name), Behind(entry.name, kNumberBytes)});
  };
  if (count == 1 && rank < index_.size()) {
    add(index_.At(rank));
  } else {
    for (const TreeEntry* const entry : index_.Slice(rank, count)) add(*entry);
  }
  return names;
}

// A member that is there already is no change, so WATCH does not see it.
void HomeKey::Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) {
  if (!crdt::IsCollection(kind)) return Replace(value, ttl_ms);
  Bytes stored_name = StoredNameOf(name);
  Bytes stored = StoredValueOf(kind, value, DeadlineAfter(database_.now_ms(), ttl_ms));
  const Bytes* before = Shows(kind) ? entries_.Find(stored_name) : nullptr;
  if (before != nullptr && *before == stored && !crdt::HasValues(kind) && !IsStale(name, stored))
    return;
  // A field gets a new TTL together with its value.
  const auto held =
      before != nullptr && crdt::HasValues(kind) ? ItemOf(name, *before) : std::nullopt;
  const bool only_renews = held && held->text() == value;
  if (only_renews ? !Rewrite(kind) : !Grow(kind, std::max(name.size(), value.size()))) return;
  const ByteView own_name = Behind(stored_name, kNameHashBytes);
  if (const auto old = before == nullptr ? std::nullopt : IndexNameOf(own_name, *before)) {
    index_.Remove(*old);
  }
  if (std::optional<Bytes> indexed = IndexNameOf(own_name, stored))
    index_.Put(*std::move(indexed), {});
  has_new_deadline_ |= ttl_ms != 0;
  entries_.Put(std::move(stored_name), std::move(stored));
}

Incremented HomeKey::Add(Kind kind, ByteView name, const Increment& increment) {
  if (!increment.id.empty()) {
    database_.unit().rows.Refuse(SlotRefusal::Cause::kInvalid,
                                 "an increment in a home needs no id, and takes none");
  }
  const bool keeps_ttl = !crdt::IsCollection(kind) && Exists();
  Put(kind, name, std::to_string(increment.sum), keeps_ttl ? TtlMsOf(kind) : 0);
  return increment.sum;
}

void HomeKey::AddToScore(ByteView name, double by) {
  Put(kRankedKind, name, ShortestText(Find(kRankedKind, name).value_or(Item{}).score + by), 0);
}

bool HomeKey::RemoveEntry(ByteView name) {
  const Bytes stored_name = StoredNameOf(name);
  const Bytes* const stored = entries_.Find(stored_name);
  if (stored == nullptr) return false;
  const bool is_visible = ItemOf(name, *stored).has_value();
  if (const std::optional<Bytes> indexed = IndexNameOf(name, *stored)) index_.Remove(*indexed);
  entries_.Remove(stored_name);
  return is_visible;
}

std::uint64_t HomeKey::Remove(Kind kind, std::span<const Bytes> names) {
  std::uint64_t removed = 0;
  for (const Bytes& name : names) {
    if (!Find(kind, name) || !Change()) continue;
    SetContentsChanged();
    if (RemoveEntry(name)) ++removed;
  }
  return removed;
}

void HomeKey::RemoveRanks(std::uint64_t rank, std::uint64_t count) {
  if (!Change()) return;
  SetContentsChanged();
  index_.Erase(rank, count);
  has_new_deadline_ = true;
}

bool HomeKey::AreRanksLarge(std::uint64_t rank, std::uint64_t count) {
  std::size_t bytes = 0;
  index_.Visit(rank, rank + count, Direction::kForward, [&](std::uint64_t, const TreeEntry& entry) {
    bytes += entry.name.size();
    return bytes < kScannedBytes;
  });
  return bytes >= kScannedBytes;
}

// Writes between two steps shift the ranks. An entry that is passed over is met in the next lap.
void HomeKey::SweepStaleEntries() {
  if (CountStaleEntries() == 0) return;
  std::uint64_t next = head_.size() == kNumberBytes ? ReadBigEndian<std::uint64_t>(head_) : 0;
  if (next >= entries_.size()) next = 0;
  std::vector<std::uint64_t> stale;
  entries_.Visit(next, next + kEntriesOfASweep, Direction::kForward,
                 [&](std::uint64_t rank, const TreeEntry& entry) {
                   if (IsStale(Behind(entry.name, kNameHashBytes), entry.value))
                     stale.push_back(rank);
                   next = rank + 1;
                   return !database_.unit().rows.IsFull();
                 });
  if (!Change(Watch::kIgnores)) return;
  for (const std::uint64_t rank : stale | std::views::reverse) entries_.Erase(rank, 1);
  head_.clear();
  if (CountStaleEntries() != 0) AppendBigEndian<std::uint64_t>(head_, next - stale.size());
}

}  // namespace meridian::types

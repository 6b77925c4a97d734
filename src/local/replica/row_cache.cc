#include "local/replica/row_cache.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "crdt/row_key.h"

namespace meridian::local {
namespace {

constexpr std::size_t kCachedRowBytesMax = 2048;
// With the smallest rows, the slots and the bytes run out at about the same time.
constexpr std::size_t kBytesPerCacheSet = 1536;
constexpr std::size_t kCacheBytesLeast = std::size_t{16} << 10;
constexpr std::size_t kBytesOfAnAllocation = 24;
// The hand spares only so many rows in a row, so that no Store takes long.
constexpr std::size_t kSecondChancesMax = 16;

std::uint64_t HashOfStorageKey(ByteView storage_key) {
  return crdt::RowHash(storage_key, {ReadBigEndian<std::uint64_t>(storage_key.substr(2))});
}

std::size_t HeapBytesOf(const crdt::Row& row) {
  std::size_t bytes = row.context.entries().size() * sizeof(crdt::Dot) +
                      row.versions.capacity() * sizeof(crdt::Version);
  for (const crdt::Version& version : row.versions) {
    bytes += version.value ? version.value->capacity() : 0;
  }
  return bytes;
}

}  // namespace

RowCache::RowCache(std::size_t bytes)
    : sets_(std::max<std::size_t>(bytes / kBytesPerCacheSet, 1)),
      bytes_max_(std::max(bytes - bytes / kBytesPerCacheSet * sizeof(Set), kCacheBytesLeast)) {}

std::size_t RowCache::Set::WayOf(std::uint64_t hash, ByteView storage_key) const {
  for (std::size_t way = 0; way < kWays; ++way) {
    if (hashes[way] == hash && slots[way] && slots[way]->storage_key == storage_key) return way;
  }
  return kWays;
}

std::size_t RowCache::Set::WayToReplace(std::size_t first) {
  for (std::size_t way = 0; way < kWays; ++way) {
    if (!slots[way]) return way;
  }
  std::size_t way = first % kWays;
  while (std::exchange(slots[way]->was_found, false)) way = (way + 1) % kWays;
  return way;
}

// The high bits of a token are its slot, which many keys may share.
std::size_t RowCache::PlaceOf(std::uint64_t hash) const {
  return (hash & UINT32_MAX) * sets_.size() >> 32;
}

const RowCache::Slot& RowCache::SlotWith(ByteView storage_key) const {
  const std::uint64_t hash = HashOfStorageKey(storage_key);
  const Set& set = sets_[PlaceOf(hash)];
  const std::size_t way = set.WayOf(hash, storage_key);
  return way == kWays ? no_slot_ : set.slots[way];
}

const crdt::Row* RowCache::Find(ByteView storage_key) const {
  Cached* const cached = Lookup(storage_key);
  if (cached == nullptr) return large_.storage_key == storage_key ? &large_.row : nullptr;
  cached->was_found = true;
  return &cached->row;
}

std::shared_ptr<const crdt::Row> RowCache::Share(ByteView storage_key) const {
  const Slot& slot = SlotWith(storage_key);
  if (!slot) return nullptr;
  slot->was_found = true;
  return {slot, &slot->row};
}

void RowCache::FollowElement(ByteView storage_key, bool exists) {
  const ByteView element = crdt::ElementOf(storage_key);
  if (element.empty()) return;
  Cached* const value = Lookup(storage_key.substr(0, storage_key.size() - element.size()));
  if (value == nullptr || !value->knows_elements) return;
  std::vector<Bytes>& elements = value->elements;
  const auto at = std::lower_bound(elements.begin(), elements.end(), element);
  if (exists == (at != elements.end() && *at == element)) return;
  if (!exists) {
    elements.erase(at);
  } else if (elements.size() < kElementsMax && element.size() <= kElementBytesMax) {
    elements.emplace(at, element);
  } else {
    value->knows_elements = false;
    elements = std::vector<Bytes>();
  }
  Recount(*value);
}

void RowCache::Recount(Cached& cached) {
  std::size_t bytes = sizeof(Cached) + cached.storage_key.capacity() + HeapBytesOf(cached.row) +
                      (5 + cached.row.versions.size()) * kBytesOfAnAllocation +
                      cached.elements.capacity() * sizeof(Bytes);
  for (const Bytes& element : cached.elements) bytes += element.size() + kBytesOfAnAllocation;
  bytes_ += bytes;
  bytes_ -= std::exchange(cached.bytes, static_cast<std::uint32_t>(bytes));
  MakeRoom(&cached);
}

void RowCache::Forget(ByteView storage_key) {
  FollowElement(storage_key, true);
  const std::uint64_t hash = HashOfStorageKey(storage_key);
  Set& set = sets_[PlaceOf(hash)];
  if (const std::size_t way = set.WayOf(hash, storage_key); way != kWays) Evict(set.slots[way]);
  if (large_.storage_key == storage_key) large_ = {};
}

void RowCache::Store(ByteView storage_key, crdt::Row row) {
  FollowElement(storage_key, row != crdt::Row{});
  const std::uint64_t hash = HashOfStorageKey(storage_key);
  Set& set = sets_[PlaceOf(hash)];
  std::size_t way = set.WayOf(hash, storage_key);
  if (HeapBytesOf(row) > kCachedRowBytesMax) {
    if (way != kWays) Evict(set.slots[way]);
    large_ = {Bytes(storage_key), std::move(row)};
    return;
  }
  if (large_.storage_key == storage_key) large_ = {};
  const bool is_new = way == kWays;
  if (is_new) way = set.WayToReplace(replaced_++);
  Slot& slot = set.slots[way];
  if (slot.use_count() != 1)
    slot = slot ? std::make_shared<Cached>(*slot) : std::make_shared<Cached>();
  Cached& cached = *slot;
  if (is_new) {
    set.hashes[way] = hash;
    cached.storage_key = storage_key;
    cached.knows_elements = false;
    cached.elements = std::vector<Bytes>();
  }
  cached.row = std::move(row);
  Recount(cached);
}

void RowCache::Evict(Slot& slot) {
  bytes_ -= slot->bytes;
  slot.reset();
}

void RowCache::MakeRoom(const Cached* kept) {
  for (std::size_t spared = 0; bytes_ > std::max<std::size_t>(bytes_max_, kept->bytes);) {
    hand_ = (hand_ + 1) % (sets_.size() * kWays);
    Slot& slot = sets_[hand_ / kWays].slots[hand_ % kWays];
    if (!slot || slot.get() == kept) continue;
    if (!std::exchange(slot->was_found, false) || ++spared > kSecondChancesMax) Evict(slot);
  }
}

void RowCache::NoteElements(ByteView value_key, std::vector<Bytes> ascending) {
  Cached* const value = Lookup(value_key);
  if (value == nullptr) return;
  value->knows_elements = true;
  value->elements = std::move(ascending);
  Recount(*value);
}

const std::vector<Bytes>* RowCache::ElementsOf(ByteView value_key) const {
  const Cached* const value = Lookup(value_key);
  return value != nullptr && value->knows_elements ? &value->elements : nullptr;
}

}  // namespace meridian::local

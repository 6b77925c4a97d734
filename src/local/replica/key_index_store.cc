#include "local/replica/key_index_store.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>
#include <vector>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr std::uint8_t kKeyIndexVersion = 1;

struct KeyIndexHead {
  CheckpointPrint checkpoint;
  std::uint64_t as_of_ms = 0;
  Fixed64 pieces;  // This is the sum of their hashes.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(checkpoint, as_of_ms, pieces);
  }
};

struct StoredBucket {
  std::uint64_t step = 0;  // It begins so many widths after the bucket before it, or after token 0.
  std::uint32_t keys = 0;
  std::uint32_t expiring = 0;
  std::uint64_t due_ms = 0;  // 0 stands for never.
  bool has_elements = false;
  bool is_stale = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(step, keys, expiring, due_ms, has_elements, is_stale);
  }
};

struct StoredTable {
  NamespaceId space;
  std::uint8_t bits = 0;  // A bucket is 2^bits tokens wide.
  std::vector<StoredBucket> buckets{};

  // A bucket of all tokens begins at 0, so any shift will do for it.
  unsigned Shift() const { return std::min(unsigned{bits}, 63U); }
  std::uint64_t Mask() const { return bits >= 64 ? UINT64_MAX : (std::uint64_t{1} << bits) - 1; }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, bits, buckets);
  }
};
using StoredPiece = std::vector<StoredTable>;

Bytes IndexKeyOf(ByteView name, crdt::PartitionKey key) {
  Bytes bytes(name);
  AppendBigEndian(bytes, key.placement.value);
  AppendBigEndian(bytes, key.partition.value);
  return bytes;
}

Bytes IndexHeadKey(crdt::PartitionKey key) {
  return IndexKeyOf("keys", key);
}

Bytes IndexPieceKey(crdt::PartitionKey key, std::size_t piece) {
  return IndexKeyOf("keyb", key) + static_cast<char>(piece);
}

std::uint64_t PrintOfPiece(ByteView bytes) {
  return std::max<std::uint64_t>(HashOf(bytes), 1);
}

void AppendBuckets(const StoredTable& stored, KeyTables& tables) {
  KeyBuckets& table = tables.try_emplace(stored.space, stored.Mask()).first->second;
  std::uint64_t first = 0;
  for (const StoredBucket& one : stored.buckets) {
    first += one.step << stored.Shift();
    const std::uint64_t due_ms = one.due_ms == 0 ? UINT64_MAX : one.due_ms;
    table.Add({first}, {due_ms, one.keys, one.expiring, one.has_elements});
    if (one.is_stale) table.MarkStale(Token{first});
  }
}

}  // namespace

std::optional<KeyIndexStore::Snapshot> KeyIndexStore::Load(crdt::PartitionKey key) {
  turn_.prefetches().AllowBlocking();
  const std::optional<Bytes> head_bytes = OrStop(turn_.Get(Column::kTree, IndexHeadKey(key)));
  if (head_bytes) stored_.try_emplace(key);
  KeyTables tables;
  std::uint64_t sum = 0;
  const auto take = [&](const Entry& entry) {
    const std::uint64_t print = PrintOfPiece(entry.value);
    stored_[key][static_cast<std::uint8_t>(entry.key.back()) % kPieces] = print;
    const auto piece = DecodeVersioned<StoredPiece>(kKeyIndexVersion, entry.value);
    if (!piece) return true;
    sum += print;
    for (const StoredTable& table : *piece) AppendBuckets(table, tables);
    return true;
  };
  OrStop(turn_.Scan(Column::kTree, IndexPieceKey(key, 0), IndexPieceKey(key, kPieces), take));
  if (!head_bytes) return std::nullopt;
  const auto head = DecodeVersioned<KeyIndexHead>(kKeyIndexVersion, *head_bytes);
  if (!head || head->pieces.value != sum) return std::nullopt;
  return Snapshot{head->checkpoint, head->as_of_ms, std::move(tables)};
}

void KeyIndexStore::Save(crdt::PartitionKey key, CheckpointPrint checkpoint, std::uint64_t as_of_ms,
                         const KeyTables& tables) {
  const unsigned partition_bits = ring_.topology().partition_bits;
  std::array<StoredPiece, kPieces> pieces;
  for (const auto& [space, table] : tables) {
    std::uint64_t previous = 0;
    for (const KeyBuckets::Bucket& bucket : table.buckets()) {
      StoredPiece& piece = pieces[bucket.first << partition_bits >> (64 - kPieceBits)];
      if (piece.empty() || piece.back().space != space) {
        piece.push_back({space, static_cast<std::uint8_t>(std::popcount(table.mask()))});
        previous = 0;
      }
      const std::uint64_t distance = bucket.first - std::exchange(previous, bucket.first);
      piece.back().buckets.push_back(
          {distance >> piece.back().Shift(), bucket.keys, bucket.expiring,
           bucket.due_ms == UINT64_MAX ? 0 : bucket.due_ms, bucket.has_elements, bucket.is_stale});
    }
  }
  Prints& prints = stored_[key];
  for (std::size_t i = 0; i < kPieces; ++i) {
    Bytes bytes = pieces[i].empty() ? Bytes() : EncodeVersioned(kKeyIndexVersion, pieces[i]);
    const std::uint64_t print = bytes.empty() ? 0 : PrintOfPiece(bytes);
    if (std::exchange(prints[i], print) == print) continue;
    if (bytes.empty()) {
      turn_.Erase(Column::kTree, IndexPieceKey(key, i));
    } else {
      turn_.Put(Column::kTree, IndexPieceKey(key, i), std::move(bytes));
    }
  }
  const KeyIndexHead head{checkpoint, as_of_ms, {std::reduce(prints.begin(), prints.end())}};
  turn_.Put(Column::kTree, IndexHeadKey(key), EncodeVersioned(kKeyIndexVersion, head));
}

void KeyIndexStore::Erase(crdt::PartitionKey key) {
  const auto stored = stored_.extract(key);
  if (stored.empty()) return;
  turn_.Erase(Column::kTree, IndexHeadKey(key));
  for (std::size_t i = 0; i < kPieces; ++i) {
    if (stored.mapped()[i] != 0) turn_.Erase(Column::kTree, IndexPieceKey(key, i));
  }
}

}  // namespace meridian::local

// The name of a row, and its place in the `data` column of RocksDB.
//
//     placement (2) | token (8) | namespace (2) | key length (2) | key | element
//     all integers big endian, so RocksDB's order is the ring's order
//
// A partition, a Merkle leaf and a hand-off are contiguous, and the elements of one key follow each
// other. The token is a function of namespace and key; it is never sent, always computed.

#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/hash.h"
#include "base/ids.h"
#include "base/result.h"

namespace meridian::crdt {

// The name of a row where it lies in a buffer.
struct RowKeyView {
  // Reads the encoding of a RowKey.
  static RowKeyView Read(codec::Reader& reader);

  PlacementId placement;
  NamespaceId space;
  ByteView key;
  ByteView element;
};

struct RowKey {
  PlacementId placement;
  NamespaceId space;
  Bytes key;
  Bytes element;  // of a set, map or counter; empty for a register

  Token token() const { return TokenOf(space, key); }
  // Another row of the same key.
  RowKey With(Bytes other) const { return {placement, space, key, std::move(other)}; }

  friend auto operator<=>(const RowKey&, const RowKey&) = default;
  template <class Archive>
  void save(Archive& archive) const {
    archive(placement, space, key, element);
  }
  template <class Archive>
  void load(Archive& archive) {
    const RowKeyView view = RowKeyView::Read(archive);
    placement = view.placement;
    space = view.space;
    key = Bytes(view.key);
    element = view.element;
  }

  static constexpr std::size_t kKeyBytesMax = UINT16_MAX;  // two bytes hold its length
};

// Requires key.size() <= RowKey::kKeyBytesMax.
Bytes StorageKey(const RowKey& key);
Bytes StorageKey(const RowKey& key, Token token);  // when the caller has computed the token
Bytes StorageKey(const RowKeyView& key, Token token);
Bytes StorageKeyOfValue(PlacementId placement, NamespaceId space, ByteView key);

// A number for the row among all rows, for caches and filters: the token of a register, and another
// one for each element of a key. Both give the same; `token` is the key's.
std::uint64_t RowHash(const RowKey& key, Token token);
std::uint64_t RowHash(ByteView storage_key, Token token);
std::uint64_t RowHashOfElement(ByteView element, Token token);

// kCorrupt when the bytes are not a row's key or the token in it is not the key's.
Result<RowKey> ParseStorageKey(ByteView bytes);

// The element that a storage key ends with; empty when it has none, or is no storage key.
ByteView ElementOf(ByteView storage_key);

}  // namespace meridian::crdt

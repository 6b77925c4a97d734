#include "crdt/row_key.h"

#include "base/big_endian.h"
#include "base/check.h"
#include "base/joined.h"

namespace meridian::crdt {
namespace {

constexpr std::size_t kHeader = 2 + 8 + 2 + 2;

auto StorageKeyHeader(PlacementId placement, Token token, NamespaceId space, ByteView key) {
  MERIDIAN_CHECK(key.size() <= RowKey::kKeyBytesMax);
  return BigEndian(placement.value, token.value, space.value,
                   static_cast<std::uint16_t>(key.size()));
}

}  // namespace

RowKeyView RowKeyView::Read(codec::Reader& reader) {
  RowKeyView view;
  reader(view.placement, view.space);
  view.key = reader.Raw(reader.Varint());
  view.element = reader.Raw(reader.Varint());
  codec::Require(view.key.size() <= RowKey::kKeyBytesMax, "key is too long to store");
  return view;
}

Bytes StorageKey(const RowKey& key, Token token) {
  return StorageKey(RowKeyView{key.placement, key.space, key.key, key.element}, token);
}

Bytes StorageKey(const RowKeyView& key, Token token) {
  return Joined(StorageKeyHeader(key.placement, token, key.space, key.key), key.key, key.element);
}

Bytes StorageKeyOfValue(PlacementId placement, NamespaceId space, ByteView key) {
  return Joined(StorageKeyHeader(placement, TokenOf(space, key), space, key), key);
}

Bytes StorageKey(const RowKey& key) {
  return StorageKey(key, key.token());
}

std::uint64_t RowHashOfElement(ByteView element, Token token) {
  return element.empty() ? token.value : token.value ^ HashOf(element);
}

std::uint64_t RowHash(const RowKey& key, Token token) {
  return RowHashOfElement(key.element, token);
}

std::uint64_t RowHash(ByteView storage_key, Token token) {
  const std::size_t before =
      kHeader + ReadBigEndian<std::uint16_t>(storage_key.substr(kHeader - sizeof(std::uint16_t)));
  return RowHashOfElement(storage_key.substr(before), token);
}

Result<RowKey> ParseStorageKey(ByteView bytes) {
  if (bytes.size() < kHeader) return Fail(ErrorCode::kCorrupt, "row key is too short");
  RowKey key;
  key.placement.value = ReadBigEndian<std::uint16_t>(bytes);
  const Token token{ReadBigEndian<std::uint64_t>(bytes.substr(2))};
  key.space.value = ReadBigEndian<std::uint16_t>(bytes.substr(10));
  const std::size_t size = ReadBigEndian<std::uint16_t>(bytes.substr(12));
  const ByteView rest = bytes.substr(kHeader);
  if (size > rest.size()) return Fail(ErrorCode::kCorrupt, "row key is cut short");
  key.key = Bytes(rest.substr(0, size));
  key.element = Bytes(rest.substr(size));
  if (key.token() != token) return Fail(ErrorCode::kCorrupt, "row key has another key's token");
  return key;
}

ByteView ElementOf(ByteView storage_key) {
  constexpr std::size_t kLengthPlace = 12;
  if (storage_key.size() < kLengthPlace + 2) return {};
  const std::size_t key_bytes = ReadBigEndian<std::uint16_t>(storage_key.substr(kLengthPlace));
  return storage_key.substr(std::min(storage_key.size(), kLengthPlace + 2 + key_bytes));
}

}  // namespace meridian::crdt

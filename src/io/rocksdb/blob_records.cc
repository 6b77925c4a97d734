#include "io/rocksdb/blob_records.h"

#include <zstd.h>

#include <algorithm>
#include <fstream>

#include "base/codec.h"
#include "io/rocksdb/masked_crc.h"

namespace meridian::io {
namespace {

constexpr std::size_t kBlobChecksumBytes = 4;
constexpr std::size_t kFileNumberDigits = 6;

std::string BlobPath(const std::string& directory, std::uint64_t file) {
  std::string name = std::to_string(file);
  name.insert(0, kFileNumberDigits - std::min(kFileNumberDigits, name.size()), '0');
  return directory + '/' + name + ".blob";
}

std::optional<Bytes> DecompressedBlob(ByteView stored) {
  while (!stored.empty() && (stored.front() & 0x80) != 0) stored.remove_prefix(1);
  const ByteView frame = stored.substr(std::min<std::size_t>(1, stored.size()));
  const std::uint64_t size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size > UINT32_MAX) return std::nullopt;
  Bytes value(size, '\0');
  if (ZSTD_decompress(value.data(), size, frame.data(), frame.size()) != size) return std::nullopt;
  return value;
}

struct StoredReference {
  BlobReference reference;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(reference.file, reference.offset, reference.size);
  }
};

}  // namespace

std::optional<BlobReference> BlobReferenceIn(ByteView value) {
  if (!value.starts_with('\x01') || !value.ends_with('\x07')) return std::nullopt;
  const auto stored = Decode<StoredReference>(value.substr(1, value.size() - 2));
  return stored ? std::optional(stored->reference) : std::nullopt;
}

std::optional<Bytes> ReadBlob(const std::string& directory, ByteView key,
                              const BlobReference& reference) {
  const std::size_t before = kBlobChecksumBytes + key.size();
  if (reference.offset < before || reference.size > UINT32_MAX) return std::nullopt;
  std::ifstream file(BlobPath(directory, reference.file), std::ios::binary);
  file.seekg(static_cast<std::streamoff>(reference.offset - before));
  Bytes record(before + reference.size, '\0');
  if (!file.read(record.data(), static_cast<std::streamsize>(record.size()))) return std::nullopt;
  const Bytes checksum(record.rend() - kBlobChecksumBytes, record.rend());  // It is little endian.
  const ByteView summed = ByteView(record).substr(kBlobChecksumBytes);
  const bool is_intact = Masked(Crc32cOf(summed)) == ReadBigEndian<std::uint32_t>(checksum);
  if (!is_intact || !summed.starts_with(key)) return std::nullopt;
  return DecompressedBlob(summed.substr(key.size()));
}

}  // namespace meridian::io

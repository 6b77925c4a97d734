// Follows a table's reference into a blob file without the store, for a salvage.
//
//     reference  =  01  file number  offset of the value  its size  07       three varints
//     record     =  sizes and their checksum:28  checksum of the rest:4  key  value
//     value      =  its size as a varint, then a Zstandard frame
//
// A table that is read by itself shows a reference as if it were the value. No row looks like one.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/bytes.h"

namespace meridian::io {

struct BlobReference {
  std::uint64_t file = 0;
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
};

std::optional<BlobReference> BlobReferenceIn(ByteView value);

// Returns nothing if the record is missing or damaged.
std::optional<Bytes> ReadBlob(const std::string& directory, ByteView key,
                              const BlobReference& reference);

}  // namespace meridian::io

// The checksum that RocksDB stores in its logs and blob files.

#pragma once

#include <rocksdb/file_checksum.h>

#include <bit>
#include <cstdint>

#include "base/big_endian.h"
#include "base/bytes.h"

namespace meridian::io {

inline std::uint32_t Crc32cOf(ByteView bytes) {
  const auto crc = rocksdb::GetFileChecksumGenCrc32cFactory()->CreateFileChecksumGenerator({});
  crc->Update(bytes.data(), bytes.size());
  crc->Finalize();
  return ReadBigEndian<std::uint32_t>(crc->GetChecksum());
}

inline std::uint32_t Masked(std::uint32_t crc) {
  constexpr std::uint32_t mask = 0xa282ead8;
  return std::rotr(crc, 15) + mask;
}

}  // namespace meridian::io

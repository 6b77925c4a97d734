// Reads the file format that RocksDB's write-ahead logs and its MANIFEST share.
//
//     file      blocks of 32 KiB; a record is one fragment, or several in consecutive blocks
//     fragment  checksum:4  length:2  type:1  payload
//
// RocksDB's own reader cannot be used to tell a power cut from damage. It refuses a last record
// that ends in zeros, and it takes a flipped length in the last block for the end of the file.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/bytes.h"

namespace meridian::io {

enum class LogState : std::uint8_t {
  kWhole,
  kTorn,  // Its last record is cut short or ends in zeros, and all before that are intact.
  kDamaged,
};

struct LogReading {
  LogState state = LogState::kWhole;
  std::size_t intact_bytes = 0;  // where the records before the first fault end
};

// Visits every intact record in order, also those behind damage.
LogReading ReadRecordLog(ByteView file, const std::function<void(ByteView)>& visit);

}  // namespace meridian::io

// What reads and writes both need in order to call RocksDB.

#pragma once

#include <rocksdb/perf_level.h>
#include <rocksdb/slice.h>

#include "base/bytes.h"

namespace meridian::io {

inline rocksdb::Slice SliceOf(ByteView bytes) {
  return {bytes.empty() ? "" : bytes.data(), bytes.size()};  // RocksDB asserts on a null pointer.
}

// RocksDB counts every comparison of keys for its thread unless told not to: a fifth of a put.
// The setting is the thread's own, so it is made by each call that leads there.
inline void CountNothing() {
  rocksdb::SetPerfLevel(rocksdb::kDisable);
}

}  // namespace meridian::io

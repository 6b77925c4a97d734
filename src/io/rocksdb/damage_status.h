// Tells RocksDB's errors that mean damaged files from those that may pass, such as a full disk or
// too many open files.

#pragma once

#include <rocksdb/status.h>

#include <string>
#include <string_view>

namespace meridian::io {

inline bool Mentions(const rocksdb::Status& status, std::string_view words) {
  return status.ToString().find(words) != std::string::npos;
}

// A wrong checksum, a footer that makes no sense, a bad sector, or a table file that is gone.
inline bool MeansDamage(const rocksdb::Status& status) {
  if (status.IsCorruption() || status.IsNotSupported()) return true;
  if (!status.IsIOError()) return false;
  if (Mentions(status, "While pread")) return Mentions(status, "Input/output error");
  return Mentions(status, "for random read") && Mentions(status, "No such file");
}

}  // namespace meridian::io

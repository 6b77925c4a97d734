// Tells RocksDB's errors that mean damaged files from those that may pass, such as a full disk or
// too many open files.

#pragma once

#include <rocksdb/status.h>

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

namespace meridian::io {

inline bool Mentions(const rocksdb::Status& status, std::string_view words) {
  return status.ToString().find(words) != std::string::npos;
}

inline bool MentionsAny(std::string_view message, std::initializer_list<std::string_view> all) {
  return std::ranges::any_of(
      all, [&](std::string_view words) { return message.find(words) != std::string_view::npos; });
}

// Whether the message of a failed read names EIO, or EUCLEAN or EBADMSG, with which file systems
// report damage of their own.
inline bool NamesBadSector(std::string_view message) {
  return MentionsAny(message,
                     {": Input/output error", ": Structure needs cleaning", ": Bad message"});
}

// A wrong checksum, a footer that makes no sense, a bad sector, or a file that is gone. A
// failed write or sync is none: it stops the node, and the next start inspects the files.
inline bool MeansDamage(const rocksdb::Status& status) {
  if (status.IsCorruption() || status.IsNotSupported()) return true;
  if (!status.IsIOError()) return false;
  const std::string message = status.ToString();
  // RocksDB keeps no errno and no operation, only these words.
  const bool was_reading = MentionsAny(
      message, {"While pread", "While prefetching", "for random read:", "for sequentially reading",
                "While reading file", "stat a file"});
  return was_reading && (NamesBadSector(message) ||
                         MentionsAny(message, {".sst: No such file", ".blob: No such file"}));
}

}  // namespace meridian::io

// Which rows the home's latest entries write, so that a read waits only for those that it has seen.
//
//     rows.Note(7, changes)         entry 7 writes the row of "a"
//     rows.LastWriteOf(space, a)    7, and for any other row the last entry that may write all
//     rows.Forget(7)                entry 7 is committed
//
// An entry is noted when it is run, whether or not it is then decided. Noting too much only makes a
// read wait.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "homelog/entry.h"

namespace meridian::homelog {

class UncommittedRows {
 public:
  // An entry with more rows counts as one that writes all.
  static constexpr std::size_t kRowsOfAnEntryMax = 2048;

  // Nothing is known of the entries up to this index.
  explicit UncommittedRows(std::uint64_t unknown = 0) : all_(unknown) {}

  void Note(std::uint64_t index, const std::vector<Change>& changes);
  void NoteAll(std::uint64_t index) { all_ = std::max(all_, index); }
  void Forget(std::uint64_t committed);

  std::uint64_t LastWriteOf(NamespaceId space, ByteView row) const;
  std::uint64_t last_write_of_all() const { return all_; }

 private:
  std::uint64_t all_;
  std::map<std::uint64_t, std::uint64_t> indexes_;  // These are keyed by the hashes of rows.
  std::deque<std::pair<std::uint64_t, std::uint64_t>> noted_;  // These are indexes and hashes.
};

}  // namespace meridian::homelog

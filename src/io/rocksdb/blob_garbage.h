// Decides when blob files are rewritten without the values that were replaced
// (docs/adr/0065-blob-files.md).

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

namespace meridian::io {

struct BlobFileUse {
  std::uint64_t live_bytes = 0;
  std::uint64_t garbage_bytes = 0;
};

// Tables count as live.
inline BlobFileUse SumOfBlobFiles(std::span<const BlobFileUse> files, std::uint64_t table_bytes) {
  BlobFileUse all{.live_bytes = table_bytes};
  for (const BlobFileUse& file : files) {
    all.live_bytes += file.live_bytes;
    all.garbage_bytes += file.garbage_bytes;
  }
  return all;
}

// Returns how many of the oldest files one compaction is to rewrite. That is none while less than a
// third of the store is garbage. The compaction also rewrites all tables, so it moves several times
// their size.
inline std::size_t BlobFilesToRewrite(std::span<const BlobFileUse> oldest_first,
                                      std::uint64_t table_bytes, std::uint64_t memtable_bytes) {
  const BlobFileUse all = SumOfBlobFiles(oldest_first, table_bytes);
  if (all.garbage_bytes < std::max(all.live_bytes / 2, 2 * memtable_bytes)) return 0;
  const std::uint64_t enough = std::max(4 * table_bytes, 8 * memtable_bytes);
  std::size_t count = 0;
  for (BlobFileUse taken; taken.live_bytes < enough && taken.garbage_bytes < all.garbage_bytes;
       ++count) {
    taken.live_bytes += oldest_first[count].live_bytes;
    taken.garbage_bytes += oldest_first[count].garbage_bytes;
  }
  return count;
}

// The same for a disk that is low on space. A twentieth of garbage is worth it then, and the files
// have at most `budget_bytes` of live values.
inline std::size_t BlobFilesToReclaim(std::span<const BlobFileUse> oldest_first,
                                      std::uint64_t table_bytes, std::uint64_t budget_bytes) {
  BlobFileUse all = SumOfBlobFiles(oldest_first, table_bytes);
  if (all.garbage_bytes <= all.live_bytes / 20) return 0;
  std::size_t count = 0;
  for (; all.garbage_bytes != 0 && oldest_first[count].live_bytes <= budget_bytes; ++count) {
    budget_bytes -= oldest_first[count].live_bytes;
    all.garbage_bytes -= oldest_first[count].garbage_bytes;
  }
  return count;
}

}  // namespace meridian::io

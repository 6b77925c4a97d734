#include <rocksdb/db.h>
#include <rocksdb/statistics.h>

#include <string>
#include <utility>

#include "api/report.h"
#include "io/rocksdb/manual_compactor.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/table_files.h"

namespace meridian::io {

void RocksdbStorage::Describe(api::Report& report) const {
  using Property = rocksdb::DB::Properties;
  const auto of_store = [&](const std::string& property) {
    std::uint64_t value = 0;
    db_->GetIntProperty(property, &value);
    return value;
  };
  const auto of_all_columns = [&](const std::string& property) {
    std::uint64_t value = 0;
    db_->GetAggregatedIntProperty(property, &value);
    return value;
  };
  const rocksdb::Statistics& counts = *db_->GetDBOptions().statistics;
  report.Gauge("rocksdb_cache_bytes", "Blocks, indexes and filters in the block cache.",
               of_store(Property::kBlockCacheUsage));
  report.Gauge("rocksdb_cache_capacity_bytes", "The block cache's share of the memory budget.",
               of_store(Property::kBlockCacheCapacity));
  report.Counter("rocksdb_cache_hits_total", "Blocks that were found in the block cache.",
                 counts.getTickerCount(rocksdb::BLOCK_CACHE_HIT));
  report.Counter("rocksdb_cache_misses_total", "Blocks that had to be read from a file.",
                 counts.getTickerCount(rocksdb::BLOCK_CACHE_ADD));
  report.Counter("rocksdb_blocking_read_bytes_total",
                 "Reads for which the deciding thread risked a wait, its start included.",
                 BlockingReadBytes());
  report.Gauge("rocksdb_memtable_bytes", "Writes that are not in a table file yet.",
               of_all_columns(Property::kSizeAllMemTables));
  const std::uint64_t blob_bytes = of_all_columns(Property::kLiveBlobFileSize);
  report.Gauge("rocksdb_table_bytes", "The size of the table and blob files that are in use.",
               of_all_columns(Property::kLiveSstFilesSize) + blob_bytes);
  report.Gauge("rocksdb_blob_bytes", "The size of the blob files, which hold large rows.",
               blob_bytes);
  report.Gauge("rocksdb_blob_garbage_bytes", "The part of those that is known to be replaced.",
               of_all_columns(Property::kLiveBlobFileGarbageSize));
  report.Gauge("rocksdb_compaction_debt_bytes", "What compactions have yet to rewrite, estimated.",
               of_all_columns(Property::kEstimatePendingCompactionBytes));
  report.Counter("rocksdb_scans_past_deletions_total",
                 "Reads of one key that stepped over a long run of erased rows.",
                 compactor_->notes());
  const bool is_stalled =
      of_store(Property::kIsWriteStopped) != 0 || of_store(Property::kActualDelayedWriteRate) != 0;
  report.Gauge("rocksdb_write_stalled", "1 while RocksDB slows down or stops writes.",
               is_stalled ? 1 : 0);
  api::Metric stalls;
  stalls.name = "rocksdb_write_stall_seconds_total";
  stalls.help = "Time that writes have waited for flushes or compactions.";
  stalls.value = static_cast<std::int64_t>(counts.getTickerCount(rocksdb::STALL_MICROS));
  stalls.scale = api::kMicroseconds;
  report.Add(std::move(stalls));
}

}  // namespace meridian::io

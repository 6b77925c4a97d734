#include "io/rocksdb/rocksdb_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/file_checksum.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/statistics.h>
#include <rocksdb/table.h>

#include <rocksdb/slice_transform.h>
#include <rocksdb/utilities/table_properties_collectors.h>
#include <algorithm>
#include <bit>

#include "io/rocksdb/log_memtable.h"
#include "io/rocksdb/rocksdb_versions.h"
#include "io/rocksdb/token_memtable.h"

namespace meridian::io {
namespace {

constexpr std::size_t kMegabyte = 1UL << 20;
constexpr std::size_t kVoteKeyBytes = 10;

// A smaller value shares its block with others.
constexpr std::uint64_t kBlobBytesLeast = 4096;

// From 20 files in level 0, RocksDB slows writes by one step for each flush or compaction. Its own
// stop at 36 files comes before those steps have found the rate that compaction can follow.
constexpr int kLevel0FilesMax = 128;

bool Supports(rocksdb::CompressionType compression) {
  const auto supported = rocksdb::GetSupportedCompressions();
  return std::ranges::find(supported, compression) != supported.end();
}

rocksdb::ColumnFamilyOptions FamilyOptions(const std::shared_ptr<rocksdb::Cache>& cache,
                                           std::size_t buffer_bytes, bool looked_up_by_key) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  // Filters and indexes count against the cache: a node's memory stays bounded as its data grows.
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.format_version = 5;
  // A miss then reads 4 KiB of a file's index or filter, and not all of its hundreds.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.pin_top_level_index_and_filter = true;
  // Delta encoding shrinks an index in the cache too. Compression would only make a miss dearer.
  table.index_block_restart_interval = 16;
  table.enable_index_compression = false;

  rocksdb::ColumnFamilyOptions family;
  family.write_buffer_size = buffer_bytes;
  family.max_write_buffer_number = 3;
  family.level0_stop_writes_trigger = kLevel0FilesMax;
  family.compression =
      Supports(rocksdb::kLZ4Compression) ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;
  family.level_compaction_dynamic_level_bytes = true;
  // Else what was collected stays on the disk until enough new files have gathered.
  family.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(0, 0, /*deletion_ratio=*/0.5));
  if (looked_up_by_key) {
    // Every put first reads its row, and most rows of a growing store are new: a filter answers for
    // the memtable as well as for the files.
    table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
    family.memtable_prefix_bloom_size_ratio = 0.02;
    family.memtable_whole_key_filtering = true;
  }
  family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return family;
}

// The last level has nearly all rows. Their dots and stamps are alike but not equal, which only an
// entropy coder makes use of. Blob files stay off until RocksdbStorage::UseBlobFiles.
void UseZstandard(const std::shared_ptr<rocksdb::Cache>& cache,
                  rocksdb::ColumnFamilyOptions& data) {
  data.bottommost_compression = rocksdb::kZSTD;
  data.bottommost_compression_opts.enabled = true;
  data.bottommost_compression_opts.level = 1;
  data.blob_compression_type = rocksdb::kZSTD;
  data.min_blob_size = kBlobBytesLeast;
  data.blob_cache = cache;
  // Files are rewritten or dropped whole, so they are no larger than a flush makes them.
  data.blob_file_size = data.write_buffer_size;
  data.blob_compaction_readahead_size = kMegabyte / 16;
}

// On a full disk RocksDB would try again by itself every five seconds, and be busy meanwhile.
class NeverResume final : public rocksdb::EventListener {
 public:
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status,
                            bool* auto_recovery) override {
    *auto_recovery = false;
  }
};

}  // namespace

// Multiples of the golden ratio: of a few neighbours each is far from all others (Knuth, The Art of
// Computer Programming 3, section 6.4).
std::size_t StaggeredBufferBytes(std::uint32_t node, std::size_t least) {
  const std::uint32_t share = node * 0x9e3779b1U;  // of 2^32
  return least + ((least / 4 * share) >> 32);
}

rocksdb::DBOptions DatabaseOptions(const RocksdbStorage::Options& options) {
  rocksdb::DBOptions database;
  database.create_if_missing = true;
  database.create_missing_column_families = true;

  // A torn last record was never promised to anyone; damage before it was, and is refused. What
  // this mode gets wrong is found before a node opens its store (store_inspection.h).
  database.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  // Stale records after recycling (fixed in 9.2), a recovery bug (8.0), false "missing WAL" with
  // SyncWAL (7.10), no automatic resume past a hole in the log.
  database.recycle_log_file_num = 0;
  database.wal_compression = rocksdb::kNoCompression;
  database.track_and_verify_wals_in_manifest = false;
  database.max_bgerror_resume_count = 0;
  database.listeners.push_back(std::make_shared<NeverResume>());
  // What no log has (RocksdbStorage::Watch) is not worth a flush at the end.
  database.avoid_flush_during_shutdown = true;

  // RocksDB's own verification of a file leaves out the partitions of its filter.
  database.file_checksum_gen_factory = rocksdb::GetFileChecksumGenCrc32cFactory();

  // One thread writes, so nobody is waited for or grouped with.
  database.allow_concurrent_memtable_write = false;
  database.enable_write_thread_adaptive_yield = false;

  // Bounds what a start replays, and what a quiet column can pin.
  database.max_total_wal_size = 4 * options.data_buffer_bytes;
  // RocksdbStorage::Recover counts on one flush at a time.
  database.max_background_flushes = 1;
  // The further thread runs only when level 0 piles up, as it can behind a manual compaction.
  database.max_background_compactions = std::max(options.compaction_threads, 2);
  database.bytes_per_sync = kMegabyte;
  database.max_open_files = options.open_files_max;

  database.statistics = rocksdb::CreateDBStatistics();
  database.statistics->set_stats_level(rocksdb::kExceptHistogramOrTimers);

  // An idle node stays idle: no timers, and a log that only says what went wrong.
  database.stats_dump_period_sec = 0;
  database.stats_persist_period_sec = 0;
  database.skip_stats_update_on_db_open = true;
  database.info_log_level = rocksdb::WARN_LEVEL;
  database.max_log_file_size = 4 * kMegabyte;
  database.keep_log_file_num = 2;
  return database;
}

rocksdb::ReadOptions CheckedReadOptions() {
  rocksdb::ReadOptions options;
  // What a dropped iterator held is freed by RocksDB's own threads.
  options.background_purge_on_iterator_cleanup = true;
  // An iterator that tracks range tombstones loses the error when it steps into a table file whose
  // first block is damaged, and skips the rest of that level (fixed in 8.7). Ignoring them is
  // correct only while nothing calls DeleteRange, which scripts/tidy.py enforces.
  options.ignore_range_deletions = true;
  // Without this, a scan of `data` may skip files that lack the key at which it begins.
  options.total_order_seek = true;
  return options;
}

void RocksdbStorage::ResizeCache(std::size_t bytes) const {
  db_->GetOptions()
      .table_factory->GetOptions<rocksdb::Cache>(rocksdb::TableFactory::kBlockCacheOpts())
      ->SetCapacity(bytes);
}

std::size_t RocksdbStorage::CachedBytes() const {
  std::uint64_t bytes = 0;
  db_->GetIntProperty(rocksdb::DB::Properties::kBlockCacheUsage, &bytes);
  return bytes;
}

// RocksDB's own collection of blobs stays off (docs/adr/0065-blob-files.md).
Result<Done> RocksdbStorage::UseBlobFiles() {
  rocksdb::ColumnFamilyHandle* const data = Family(Column::kData);
  if (!Supports(rocksdb::kZSTD) || db_->GetOptions(data).enable_blob_files) return Done{};
  const rocksdb::Status status = db_->SetOptions(data, {{"enable_blob_files", "true"}});
  if (!status.ok()) return Failed("turning blob files on in", status);
  return Done{};
}

std::vector<rocksdb::ColumnFamilyDescriptor> ColumnFamilies(
    const RocksdbStorage::Options& options) {
  // Shards keep readers out of each other's way. They are large, because a block that exceeds one,
  // as a large value or the filter of an older file can, would be read again for every lookup.
  const auto shards = std::clamp<std::size_t>(options.cache_bytes / (64 * kMegabyte), 1, 64);
  const std::shared_ptr<rocksdb::Cache> cache =
      rocksdb::NewLRUCache(options.cache_bytes, static_cast<int>(std::bit_width(shards)) - 1);
  const auto family = [&](const char* name, std::size_t buffer_bytes, bool looked_up_by_key) {
    return rocksdb::ColumnFamilyDescriptor(name,
                                           FamilyOptions(cache, buffer_bytes, looked_up_by_key));
  };
  rocksdb::ColumnFamilyDescriptor data = family("data", options.data_buffer_bytes, true);
  data.options.memtable_factory = NewTokenMemtables(options.data_buffer_bytes);
  data.options.prefix_extractor.reset(rocksdb::NewFixedPrefixTransform(kKeyPrefixBytes));
  if (Supports(rocksdb::kZSTD)) UseZstandard(cache, data.options);
  rocksdb::ColumnFamilyDescriptor log = family("log", options.data_buffer_bytes / 2, false);
  log.options.memtable_factory = NewLogMemtables();
  // Each batch overwrites its partition's vote, so the last insertion there shows the place.
  rocksdb::ColumnFamilyDescriptor meta = family("meta", options.small_buffer_bytes, false);
  meta.options.memtable_insert_with_hint_prefix_extractor.reset(
      rocksdb::NewFixedPrefixTransform(kVoteKeyBytes));
  static_assert(kColumnCount == 6);
  return {data,
          log,
          family("hint", options.small_buffer_bytes, true),
          meta,
          family("tree", options.small_buffer_bytes, false),
          family("dead", options.small_buffer_bytes, false),
          family(rocksdb::kDefaultColumnFamilyName.c_str(), options.small_buffer_bytes, false)};
}

}  // namespace meridian::io

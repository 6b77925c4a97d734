#include "sim/world/sim_cache.h"

#include "base/fail_stop.h"
#include "base/hash.h"
#include "base/prefetches.h"

namespace meridian::sim {
namespace {

constexpr std::array<const char*, kColumnCount> kColumnNames = {"data", "log",  "hint",
                                                                "meta", "tree", "dead"};

}  // namespace

void SimCache::Configure(CacheOptions options, Random random) {
  options_ = options;
  random_ = random;
}

Duration SimCache::DrawReadTime() {
  const auto most = static_cast<std::uint64_t>(options_.read_most.count());
  return Duration(static_cast<Duration::rep>(random_.Between(most / 8, most)));
}

Duration SimCache::Touch(Column column, ByteView key) const {
  auto& touched = touched_.at(static_cast<std::size_t>(column));
  const auto at = touched.lower_bound(key);
  if (at != touched.end() && at->first == key) {
    return clock_.now() - std::exchange(at->second, clock_.now());
  }
  touched.emplace_hint(at, key, clock_.now());
  return Duration::max();
}

void SimCache::Block(Column column, ByteView key) const {
  if (!options_.is_on() || Touch(column, key) <= options_.excuses || unannounced_) return;
  unannounced_ = "entry " + Hex(HashOf(key)) + " of the column " +
                 kColumnNames.at(static_cast<std::size_t>(column));
}

bool SimCache::Hits(Column column, ByteView key) const {
  auto& touched = touched_.at(static_cast<std::size_t>(column));
  const auto at = touched.find(key);
  if (at == touched.end() || clock_.now() - at->second > options_.keeps) return false;
  at->second = clock_.now();
  return true;
}

void SimCache::OnWritten(const WriteBatch& batch) {
  if (!options_.is_on()) return;
  for (const Write& write : batch.writes) Touch(write.column, write.key);
}

void SimCache::Fetch(const Prefetch& prefetch) {
  if (watch_) watch_(prefetch);
  for (const ReadAhead& read : prefetch.reads) {
    if (read.rows_max == 0) Touch(read.column, read.from);
    OrStop(Skim(disk_, read, [&](const Entry& entry) { Touch(read.column, entry.key); }));
  }
}

Result<std::optional<Bytes>> SimCache::Get(Column column, ByteView key) const {
  Block(column, key);
  return disk_.Get(column, key);
}

Result<std::vector<std::optional<Bytes>>> SimCache::MultiGet(Column column,
                                                             const std::vector<Bytes>& keys) const {
  for (const Bytes& key : keys) Block(column, key);
  return disk_.MultiGet(column, keys);
}

Result<Done> SimCache::Scan(Column column, ByteView from, ByteView to,
                            const std::function<bool(const Entry&)>& visit) const {
  if (!options_.is_on()) return disk_.Scan(column, from, to, visit);
  return disk_.Scan(column, from, to, [&](const Entry& entry) {
    Block(column, entry.key);
    return visit(entry);
  });
}

Result<Done> SimCache::ScanBack(Column column, ByteView from, ByteView to,
                                const std::function<bool(const Entry&)>& visit) const {
  return disk_.ScanBack(column, from, to, [&](const Entry& entry) {
    Block(column, entry.key);
    return visit(entry);
  });
}

bool SimCache::GetCached(Column column, ByteView key, std::optional<Bytes>& value) const {
  if (!MayMiss()) return Storage::GetCached(column, key, value);
  const bool is_evicted = options_.evicts_one_in != 0 && random_.OneIn(options_.evicts_one_in);
  const bool has_hit = !is_evicted && Hits(column, key) && disk_.GetCached(column, key, value);
  if (!has_hit && column == Column::kData) ++missed_rows_;
  return has_hit;
}

bool SimCache::ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                          const std::function<bool(const Entry&)>& visit) const {
  if (!MayMiss()) return Storage::ScanCached(column, from, to, direction, visit);
  if (options_.evicts_one_in != 0 && random_.OneIn(options_.evicts_one_in)) return false;
  bool hits = true;
  disk_.ScanCached(column, from, to, direction, [&](const Entry& entry) {
    hits = Hits(column, entry.key);
    return hits && visit(entry);
  });
  return hits;
}

}  // namespace meridian::sim

// The cache in front of a simulated disk: what a machine sees of it.
//
// An entry is cached for a while after it was last written, read or prefetched. Now and then a
// cached one is missed anyway, as if another thread had just evicted it. A read that may wait is
// always answered, but the cache notes if its entry was never announced.

#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>

#include "base/random.h"
#include "sim/world/event_queue.h"
#include "sim/world/sim_storage.h"

namespace meridian::sim {

struct CacheOptions {
  Duration keeps{};  // If this is zero, everything is always cached.
  // A blocking read counts as announced if its entry was touched within this time.
  Duration excuses = std::chrono::years(100);
  Duration read_most = std::chrono::milliseconds(2);  // A prefetch takes up to this long.
  std::uint64_t evicts_one_in = 0;
  bool hides_misses = false;  // This plants a bug: reads that must not wait do.

  bool is_on() const { return keeps != Duration{}; }
};

class SimCache final : public Storage {
 public:
  // `disk` and `clock` must outlive this object.
  SimCache(const SimStorage& disk, const EventQueue& clock) : disk_(disk), clock_(clock) {}

  void Configure(CacheOptions options, Random random);
  const CacheOptions& options() const { return options_; }
  Duration DrawReadTime();

  void Clear() { touched_ = {}; }
  void OnWritten(const WriteBatch& batch);
  void Fetch(const Prefetch& prefetch);
  void WatchFetches(std::function<void(const Prefetch&)> watch) { watch_ = std::move(watch); }
  // So many rows were looked up in memory in vain.
  std::size_t missed_rows() const { return missed_rows_; }
  // Returns the first entry that was read unannounced since the last call.
  std::optional<std::string> TakeUnannounced() { return std::exchange(unannounced_, {}); }

  Result<std::optional<Bytes>> Get(Column column, ByteView key) const override;
  Result<std::vector<std::optional<Bytes>>> MultiGet(Column column,
                                                     const std::vector<Bytes>& keys) const override;
  Result<Done> Scan(Column column, ByteView from, ByteView to,
                    const std::function<bool(const Entry&)>& visit) const override;
  Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                        const std::function<bool(const Entry&)>& visit) const override;
  bool GetCached(Column column, ByteView key, std::optional<Bytes>& value) const override;
  bool ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                  const std::function<bool(const Entry&)>& visit) const override;

 private:
  // Returns how long ago the entry was touched before.
  Duration Touch(Column column, ByteView key) const;
  void Block(Column column, ByteView key) const;
  bool Hits(Column column, ByteView key) const;
  bool MayMiss() const { return options_.is_on() && !options_.hides_misses; }

  const SimStorage& disk_;
  const EventQueue& clock_;
  CacheOptions options_;
  std::function<void(const Prefetch&)> watch_;
  mutable Random random_{1};
  mutable std::array<std::map<Bytes, Instant, std::less<>>, kColumnCount> touched_;
  mutable std::optional<std::string> unannounced_;
  mutable std::size_t missed_rows_ = 0;
};

}  // namespace meridian::sim

// Verifies the checksums of all table and blob files in a thread of its own: soon after the start,
// and then again and again. Between two passes it rests a second for each MiB, at least 30 s and at
// most a day.
//
// Without it, damage in a block that nothing reads would lie unnoticed until the other copies are
// damaged too. The scrubber reads only the rows, and RocksDB passes over a damaged filter.

#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

#include "base/result.h"
#include "io/rocksdb/rocksdb_storage.h"

namespace meridian::io {

class TableVerifier {
 public:
  struct Options {
    std::chrono::milliseconds first = std::chrono::seconds(1);
    std::uint64_t bytes_per_second = 8 << 20;  // on average; a file is read at once
  };
  // It is called at most once, in the verifier's thread.
  using OnDamage = std::function<void(const Error&)>;

  // `disk` stays open while this lives.
  TableVerifier(const RocksdbStorage& disk, Options options, OnDamage on_damage);
  ~TableVerifier();
  TableVerifier(const TableVerifier&) = delete;
  TableVerifier& operator=(const TableVerifier&) = delete;

 private:
  void Run();
  // The bytes that it has read; nothing when the verifier is to end.
  std::optional<std::uint64_t> Pass();
  // False when the verifier is to end.
  bool Wait(std::chrono::milliseconds duration);

  const RocksdbStorage& disk_;
  const Options options_;
  const OnDamage on_damage_;
  std::mutex mutex_;
  std::condition_variable woken_;
  bool is_stopping_ = false;  // guarded by mutex_
  std::thread thread_;
};

}  // namespace meridian::io

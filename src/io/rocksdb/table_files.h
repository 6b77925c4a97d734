// Reads table files in such a way that a thread can forbid itself to wait for the disk.
//
//     NoWaiting scope;
//     db.Get(...);              is served from the block cache and the kernel's page cache
//     if (scope.has_missed())   needed more than those: whatever RocksDB has returned is void
//
// RocksDB's own kBlockCacheTier does not do: it leaves out the page cache, and in 7.8.3 it still
// reads the partitions of an index.

#pragma once

#include <cstdint>
#include <memory>
#include <utility>

namespace rocksdb {
class Env;
}

namespace meridian::io {

// While one exists, this thread opens no table file and reads only what the kernel has cached.
class NoWaiting {
 public:
  NoWaiting() : outer_(std::exchange(innermost, this)) {}
  ~NoWaiting() { innermost = outer_; }
  NoWaiting(const NoWaiting&) = delete;
  NoWaiting& operator=(const NoWaiting&) = delete;

  // Returns the scope that this thread is in, or null.
  static NoWaiting* Current() { return innermost; }
  void NoteMiss() { has_missed_ = true; }
  bool has_missed() const { return has_missed_; }

  // Runs code of the caller, whose own reads are none of this scope's business.
  template <class Work>
  bool Outside(const Work& work) {
    innermost = outer_;
    const bool result = work();
    innermost = this;
    return result;
  }

 private:
  static inline thread_local NoWaiting* innermost = nullptr;

  NoWaiting* const outer_;
  bool has_missed_ = false;
};

// Returns RocksDB's default environment, with table files that obey NoWaiting.
std::unique_ptr<rocksdb::Env> NewTableReadingEnv();

// Tells whether some thread has just begun to open a table file. RocksDB holds a lock meanwhile,
// for which any read that is allowed to open tables may have to wait.
bool IsTableBeingOpened();

// Returns how many bytes this thread has read from table files outside of any NoWaiting.
std::uint64_t BlockingReadBytes();

}  // namespace meridian::io

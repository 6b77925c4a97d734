// What the command line and the environment tell meridiand.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "io/process/machine_size.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "wiring/process.h"

namespace meridian::apps {

struct Arguments {
  std::string topology;
  std::string name;
  std::string data;
  KeyOptions keys;
  std::vector<std::string> command_line;
  bool salvage = false;
  bool discard_unsynced = false;
  std::uint64_t reserve_mb = 512;
  std::uint64_t fill_mb = 100;  // a second
  std::uint64_t move_mb = 24;
  unsigned hedge_percent = 5;
  unsigned grace_ms = 1000;
  unsigned cut_seconds = 30;
  std::uint64_t hints_mb = 1024;
  std::uint64_t memory_bytes = io::DefaultMemoryBudget(io::AvailableMemoryBytes());
  std::optional<unsigned> connection_threads;  // The default depends on the shards.
  ConnectionOptions connections{.connections_max = 10'000};
  rocksdb::Env* env = nullptr;  // Only tests have one.
};

}  // namespace meridian::apps

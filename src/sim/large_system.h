// The life of a large system in the simulator, with the intervals of real processes.
//
//     one node dies for good
//     ─> all others restart many times, rack by rack, and write after each start
//     ─> a steady load of overwrites, which is measured ─> another region joins
//     ─> the dead node returns, and all replicas must agree
//
// Each start of each primary writes to all its partitions, so seen vectors grow as fast as they
// can.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario.h"

namespace meridian::sim {

struct LargeSystemOptions {
  std::uint16_t regions = 3;
  std::uint32_t nodes = 10;  // in each region
  unsigned partition_bits = 6;
  int restarts = 12;
  int steady_s = 120;  // Each node takes a write every four seconds.
  wan::LargeMessageOptions large_messages{};
  std::function<void(const std::string&)> tell = [](const std::string&) {};
};

struct LargeSystemFigures {
  // These are the bytes of all messages that do not carry clients' writes, per node and second, by
  // the message's number. Gateways' messages count toward the nodes.
  std::map<int, double> background;
  std::size_t largest_message = 0;
  std::size_t seen_vector_bytes = 0;  // This is the largest vector.
  // These are the most log rows on any node, in the two halves of the steady load.
  std::uint64_t log_rows_early = 0;
  std::uint64_t log_rows_late = 0;
  std::uint64_t writes = 0;
  std::uint64_t failed_writes = 0;  // of the steady load
  std::optional<int> joined_after_s;
  std::string differences;  // These are left between replicas when the dead node has returned.

  double BackgroundBytes() const;
};

LargeSystemFigures RunLargeSystem(const LargeSystemOptions& options);

}  // namespace meridian::sim

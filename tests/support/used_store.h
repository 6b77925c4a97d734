// Regions whose store has been overwritten and collected, and the ways in which the second one
// comes to lack much of it. Clients write to the first one.

#pragma once

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "crdt/element.h"
#include "sim/scenario.h"
#include "topology/region_change.h"

namespace meridian::sim {

struct StoredRows {
  std::size_t count = 0;
  std::size_t value_bytes = 1000;
  std::uint16_t partitions = UINT16_MAX;  // Only so many of the partitions get rows.
  bool is_one_key = false;
};

class UsedStore {
 public:
  static ClusterOptions OptionsOf(const TopologyShape& shape) {
    ClusterOptions options;
    options.topology = MakeTopology(shape);
    options.erase_at_once = 1000;
    return options;
  }

  UsedStore(ClusterOptions options, const StoredRows& rows) : s(std::move(options)), rows_(rows) {
    Write(0, rows.count);
    Write(0, rows.count / 20);
    EXPECT_EQ(s.RunUntilQuiet(), "");
    Collect();
    s.cluster().network().Watch([this](const Message& message) { Count(message); });
  }

  Bytes KeyOf(std::size_t row) {
    const topology::Namespace& space = *s.topology().FindNamespace("last");
    for (int attempt = 0;; ++attempt) {
      Bytes key = std::to_string(row).append("-").append(std::to_string(attempt));
      const auto at =
          s.cluster().ring({1}).PartitionOfToken(space.placement, TokenOf(space.id, key));
      if (at.partition.value < rows_.partitions) return key;
    }
  }
  void Write(std::size_t first, std::size_t count) {
    for (std::size_t row = first; row < first + count; ++row) {
      api::Put put{
          {"last", rows_.is_one_key ? "map" : KeyOf(row), {}}, Bytes(rows_.value_bytes, 0), {}};
      if (rows_.is_one_key) put.element = crdt::FieldElement(KeyOf(row));
      for (char& byte : put.value) byte = static_cast<char>(random_.Next());
      const ProcessId at =
          s.cluster().ring({1}).Process(random_.Pick(s.topology().regions[0].nodes).id);
      s.cluster().Ask(at, put, [](const api::ClientAnswer&) {});
      if (row % 100 == 99) s.RunFor(std::chrono::milliseconds(20));
    }
    s.RunFor(std::chrono::milliseconds(20));
  }
  void Collect() { s.RunFor(std::chrono::seconds(15)); }

  void SetLink(Duration one_way, std::size_t bytes_per_second) {
    const Duration near = std::chrono::microseconds(200);
    s.cluster().network().SetQuality({near, near}, {one_way, one_way});
    s.cluster().network().SetRate(bytes_per_second);
  }
  void Wipe() {
    for (const ProcessId node : s.cluster().nodes()) {
      if (node.region.value != 2) continue;
      s.Crash(node);
      s.LoseDisk(node);
      s.Restart(node);
    }
  }
  void Cut() {
    for (const topology::Region& region : s.topology().regions) {
      if (region.id.value != 2) s.CutRegions(2, region.id.value);
    }
  }
  topology::Topology NextTopology() {
    topology::Topology next = s.cluster().ring({1}).topology();
    ++next.epoch.value;
    return next;
  }
  void Apply(const topology::Topology& next) {
    const api::ClientAnswer answer = s.Apply(Scenario::Node(1, 1), next);
    EXPECT_EQ(answer.status, api::Status::kOk) << answer.message;
  }
  void CallAway() {
    Cut();
    Apply(*topology::WithAway(s.cluster().ring({1}).topology(), "r2", true));
  }
  // The gateways lose what they have queued, as they do in a long outage.
  void Heal() {
    for (const ProcessId gateway : s.cluster().gateways()) {
      if (gateway.region.value != 1) continue;
      s.Crash(gateway);
      s.Restart(gateway);
    }
    s.Heal();
  }

  // These are the keys and rows of the first node.
  std::size_t StoredBytes() {
    std::size_t bytes = 0;
    EXPECT_TRUE(s.cluster()
                    .at(Scenario::Node(1, 1))
                    .disk()
                    .Scan(Column::kData, {}, {}, [&](const Entry& entry) {
                      bytes += entry.key.size() + entry.value.size();
                      return true;
                    }));
    return bytes;
  }
  // Returns whether pages of so many bytes arrive in time.
  bool AwaitPages(std::size_t bytes, Duration patience = std::chrono::seconds(120)) {
    const Instant deadline = s.now() + patience;
    while (arrived < bytes && s.now() < deadline) s.RunFor(std::chrono::milliseconds(5));
    return arrived >= bytes;
  }
  // Returns what is wrong once the system has come to rest.
  std::string Fault() {
    const std::string left = s.RunUntilQuiet();
    return s.UnlikeTwin() + s.Violated() + left;
  }

  Scenario s;
  std::size_t sent = 0;     // These are all bytes between regions, in both directions.
  std::size_t arrived = 0;  // These are of pages that have crossed a link.
  std::map<ProcessId, std::size_t>
      pages_from;  // Each node and gateway has passed so many bytes on.

 private:
  void Count(const Message& message) {
    const std::size_t bytes = message.body.size();
    if (message.from.region != message.to.region) {
      sent += bytes;
    } else if (static_cast<std::uint8_t>(message.body[0]) == local::FilledElsewhere::kNumber) {
      pages_from[message.from] += bytes;
      (message.to.role == Role::kGateway ? pages_from[message.to] : arrived) += bytes;
    }
  }

  StoredRows rows_;
  Random random_{7};
};

}  // namespace meridian::sim

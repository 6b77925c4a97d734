// One simulated region with many keys in its Redis database, which counts the rows that it reads.

#pragma once

#include <set>

#include "support/redis_regions.h"

namespace meridian::sim {

class ManyKeys : public RedisRegions {
 public:
  // There are four partitions. Nothing is collected or audited.
  static ClusterOptions QuietOptions(std::uint32_t nodes) {
    ClusterOptions options;
    options.topology = MakeTopology({nodes, 1, 1, 1, 2, 1, std::min(nodes, 3U)});
    options.cut_interval = options.line_beat = std::chrono::hours(1);
    options.audit.interval = options.audit.rebuild.interval = std::chrono::hours(1);
    return options;
  }

  explicit ManyKeys(std::uint32_t nodes) : RedisRegions(QuietOptions(nodes)) {}
  explicit ManyKeys(ClusterOptions options) : RedisRegions(std::move(options)) {}

  // Runs the command on so many keys. A hundred of them share a slot.
  void Fill(const std::string& command, int keys, const std::string& rest) {
    const std::string line = command + " $k " + rest;
    for (int first = 0; first < keys; first += 100) {
      std::vector<RedisWords> commands;
      for (int i = first; i < std::min(keys, first + 100); ++i) {
        const std::string key = '{' + std::to_string(first) + '}' + std::to_string(i);
        commands.push_back(CommandsOf(line, key).front());
      }
      ASSERT_THAT(Send(NodeOf(1), commands), testing::Not(testing::StartsWith("-")));
    }
    s.RunFor(std::chrono::milliseconds(200));
  }

  // Fills another namespace of the same placement.
  void FillNeighbour(int keys) {
    for (int first = 0; first < keys; first += 500) {
      api::Batch batch;
      for (int i = first; i < std::min(keys, first + 500); ++i) {
        batch.commands.push_back(
            api::EncodeCommand(api::Put{{"default", std::to_string(i)}, "v", {}}));
      }
      ASSERT_EQ(s.Ask(NodeOf(1), batch).values.size(), batch.commands.size());
    }
    s.RunFor(std::chrono::milliseconds(200));
  }

  void Restart(ProcessId node) {
    s.Crash(node);
    s.Restart(node);
    s.RunFor(std::chrono::seconds(3));
  }

  // Makes one call of SCAN, and returns the next cursor.
  Bytes Scan(const Bytes& cursor, std::multiset<Bytes>& keys) {
    const std::vector<Bytes> reply = ElementsOfReply(Send(NodeOf(1), {{"SCAN", cursor}}));
    for (const Bytes& key : ElementsOfReply(reply.at(1))) keys.insert(PlainReply(key));
    return PlainReply(reply[0]);
  }

  // Returns how many rows all nodes have read meanwhile.
  std::uint64_t RowsReadBy(const std::function<void()>& work) {
    const std::uint64_t before = RowsRead();
    work();
    return RowsRead() - before;
  }

 private:
  std::uint64_t RowsRead() {
    std::uint64_t rows = 0;
    for (const ProcessId node : s.cluster().nodes())
      rows += s.cluster().at(node).disk().rows_read();
    return rows;
  }
};

}  // namespace meridian::sim

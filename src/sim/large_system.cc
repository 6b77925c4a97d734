#include "sim/large_system.h"

#include <algorithm>

#include "local/messages/feed_messages.h"
#include "local/messages/replica_messages.h"

namespace meridian::sim {
namespace {

constexpr std::uint32_t kLargeRacks = 3;
constexpr std::uint64_t kSecondsPerWrite = 4;  // of each node
constexpr int kJoinsWithinS = 300;
const ProcessId kDeadNode = Scenario::Node(2, 5);

bool CarriesWrites(int number) {
  return number == local::Replicate::kNumber || number == local::ReplicateAck::kNumber ||
         number == local::FeedRows::kNumber || number == wan::Batch::kNumber ||
         number == wan::BatchAck::kNumber;
}

topology::Topology LargeTopology(const LargeSystemOptions& options, std::uint16_t regions) {
  topology::Topology topology =
      MakeTopology({options.nodes, kLargeRacks, 2, 3, options.partition_bits, regions});
  topology.placements.resize(1);
  topology.namespaces.resize(2);
  // The dead node is left out once a peer holds about what a minute's writes leave in its log.
  topology.limits.held_bytes = std::uint64_t{1500} * options.regions;
  return topology;
}

ClusterOptions LargeCluster(const LargeSystemOptions& options) {
  const node::RingNodeOptions real;
  ClusterOptions cluster;
  cluster.topology = LargeTopology(options, options.regions);
  cluster.checkpoint_interval = real.checkpoint_interval;
  cluster.beats_per_held_dots = wan::GatewayOptions{}.beats_per_held_dots;
  cluster.cut_interval = real.stable_cut.interval;
  cluster.line_beat = real.line_beat;
  cluster.erase_at_once = real.trimming.erased_at_once;
  cluster.large_messages = options.large_messages;
  return cluster;
}

class LargeSystem {
 public:
  explicit LargeSystem(const LargeSystemOptions& options)
      : options_(options), scenario_(LargeCluster(options)), live_(scenario_.cluster().nodes()) {
    std::erase(live_, kDeadNode);
    const topology::Ring& ring = scenario_.cluster().ring({1});
    for (int i = 0; tags_.size() < ring.topology().partitions(); ++i) {
      const Bytes tag = '{' + std::to_string(i) + '}';
      tags_.try_emplace(ring.PartitionOfToken({1}, TokenOf({2}, tag)), tag);
    }
    scenario_.cluster().network().SetRewrite([this](const Message& message) {
      figures_.largest_message = std::max(figures_.largest_message, message.body.size());
      const int number = static_cast<std::uint8_t>(message.body.at(0));
      if (!CarriesWrites(number)) bytes_[number] += message.body.size();
      return message.body;
    });
  }

  LargeSystemFigures Run() {
    scenario_.Crash(kDeadNode);
    for (int i = 1; i <= options_.restarts; ++i) {
      RestartAllAndWrite();
      options_.tell("restart " + std::to_string(i));
    }
    Load(options_.steady_s / 2);  // This lets the backlog of the restarts be collected.
    MeasureSteadyLoad();
    options_.tell("steady load");
    JoinRegion();
    scenario_.Restart(kDeadNode);
    figures_.differences = scenario_.RunUntilQuiet();
    return figures_;
  }

 private:
  const std::vector<crdt::PartitionKey>& PartitionsOf(ProcessId node) {
    return scenario_.cluster().ring_node(node).replica().log().partitions();
  }

  void Write(ProcessId node, crdt::PartitionKey partition) {
    const api::Put put{
        {"last", tags_.at(partition) + ToString(node), {}}, std::to_string(++figures_.writes), {}};
    scenario_.cluster().Ask(node, put, [this](const api::ClientAnswer& answer) {
      if (answer.status != api::Status::kOk) ++failed_;
    });
  }

  void RestartAllAndWrite() {
    for (std::uint32_t rack = 0; rack < kLargeRacks; ++rack) {
      std::vector<ProcessId> nodes = live_;
      std::erase_if(nodes, [&](ProcessId node) { return node.number % kLargeRacks != rack; });
      for (const ProcessId node : nodes) scenario_.Crash(node);
      for (const ProcessId node : nodes) scenario_.Restart(node);
      scenario_.RunFor(std::chrono::seconds(3));
      for (const ProcessId node : nodes) {
        for (const crdt::PartitionKey partition : PartitionsOf(node)) Write(node, partition);
      }
      scenario_.RunFor(std::chrono::milliseconds(500));
    }
  }

  // Returns the most log rows that any node has had.
  std::uint64_t Load(int seconds) {
    std::uint64_t most = 0;
    for (int second = 0; second < seconds; ++second) {
      for (const ProcessId node : live_) {
        if (random_.OneIn(kSecondsPerWrite)) Write(node, random_.Pick(PartitionsOf(node)));
        if (second % 10 == 0) most = std::max(most, LogRowsOf(node));
      }
      scenario_.RunFor(std::chrono::seconds(1));
    }
    return most;
  }

  std::uint64_t LogRowsOf(ProcessId node) {
    std::uint64_t rows = 0;
    const auto count = [&](const Entry&) { return ++rows != 0; };
    MERIDIAN_CHECK(scenario_.cluster().at(node).disk().Scan(Column::kLog, {}, {}, count));
    return rows;
  }

  void MeasureSteadyLoad() {
    bytes_.clear();
    failed_ = 0;
    figures_.log_rows_early = Load(options_.steady_s / 2);
    figures_.log_rows_late = Load(options_.steady_s / 2);
    figures_.failed_writes = failed_;
    const double node_seconds = static_cast<double>(live_.size()) * options_.steady_s;
    for (const auto& [number, bytes] : bytes_) {
      figures_.background[number] = static_cast<double>(bytes) / node_seconds;
    }
    for (const ProcessId node : live_) {
      const local::PartitionLog& log = scenario_.cluster().ring_node(node).replica().log();
      for (const crdt::PartitionKey key : log.partitions()) {
        figures_.seen_vector_bytes =
            std::max(figures_.seen_vector_bytes, Encode(log.Seen(key)).size());
      }
    }
  }

  void JoinRegion() {
    const RegionId comer{static_cast<std::uint16_t>(options_.regions + 1)};
    topology::Topology next = LargeTopology(options_, comer.value);
    next.epoch = {2};
    scenario_.cluster().JoinRegion(next, comer);
    Load(2);
    const Scenario::Later applied = scenario_.BeginApply(Scenario::Node(1, 1), next);
    for (int second = 1; second <= kJoinsWithinS && !figures_.joined_after_s; ++second) {
      Load(1);
      const topology::Ring& ring = scenario_.cluster().ring(comer);
      if (ring.view() > 1 && !ring.IsJoining()) figures_.joined_after_s = second;
      if (*applied && (*applied)->status != api::Status::kOk) {
        return options_.tell("the topology was refused: " + (*applied)->message);
      }
    }
  }

  const LargeSystemOptions& options_;
  Scenario scenario_;
  std::vector<ProcessId> live_;
  Random random_{1};
  std::map<crdt::PartitionKey, Bytes> tags_;  // A key with this hash tag is in that partition.
  std::map<int, std::uint64_t> bytes_;
  std::uint64_t failed_ = 0;
  LargeSystemFigures figures_;
};

}  // namespace

double LargeSystemFigures::BackgroundBytes() const {
  double all = 0;
  for (const auto& [number, bytes] : background) all += bytes;
  return all;
}

LargeSystemFigures RunLargeSystem(const LargeSystemOptions& options) {
  return LargeSystem(options).Run();
}

}  // namespace meridian::sim

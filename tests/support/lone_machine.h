// A whole node of a region that has no other: it answers every command, with a disk in memory.
//
//     LoneMachine node;
//     const Bytes answer = node.Answer(api::EncodeCommand(api::Get{{"last", "a"}}));
//     node.Pass(1s);                                    its clocks go on
//
// Namespaces: "first" and "last" (lww), "plain" (siblings).

#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "node/ring_node.h"
#include "support/memory_disk.h"
#include "support/three_regions.h"

namespace meridian::test {

inline topology::Topology TopologyOfOne() {
  topology::Topology topology;
  topology.system = "test";
  topology.partition_bits = 4;
  topology::Region region;
  region.id = kUs;
  region.name = "us-east";
  region.nodes.emplace_back();
  region.nodes.back().id = {1};
  region.nodes.back().name = "us-east-1";
  region.nodes.back().redis = {"127.0.0.1", 7131};
  topology.regions = {region};
  topology.placements = {{kEverywhere, "everywhere", {{kUs, 1}}}};
  topology.namespaces = {{{1}, "first", kEverywhere, topology::Policy::kLww},
                         {{2}, "last", kEverywhere, topology::Policy::kLww},
                         {{3}, "plain", kEverywhere}};
  return topology;
}

class LoneMachine {
 public:
  explicit LoneMachine(api::Interpreter interpreter = {}) {
    node::RingNodeOptions options;
    options.topology = TopologyOfOne();
    options.self = Node(1);
    options.interpreter = std::move(interpreter);
    node_ = std::make_unique<node::RingNode>(std::move(options), disk_, signer_, log_);
    node_->Start(now_);
    for (int i = 0; i < 20; ++i) Pass(std::chrono::milliseconds(100));
  }

  Moment now() const { return now_; }
  void Pass(Duration time) {
    now_.monotonic += time;
    now_.wall += time;
    node_->Tick(now_);
    Turn();
  }

  // All of these in one turn; their answers in the order in which they come.
  using Tagged = std::pair<std::uint64_t, Bytes>;
  std::vector<Tagged> AnswerAll(const std::vector<Request>& commands) {
    for (const Request& request : commands) node_->Serve(now_, request);
    Turn();
    for (int i = 0; answers_.size() < commands.size() && i < 100; ++i) {
      Pass(std::chrono::milliseconds(50));
    }
    return std::exchange(answers_, {});
  }
  // Answers what the node tells the servers of its process; without it nobody does.
  void OnNotice(std::function<Bytes(const Bytes&)> find) { find_ = std::move(find); }
  Bytes Answer(const Bytes& command) { return AnswerAll({{{1}, command}}).at(0).second; }

 private:
  // Until nothing follows from it any more.
  void Turn() {
    for (bool goes_on = true; goes_on;) {
      Output output = node_->TakeOutput();
      goes_on = !output.messages.empty() || !output.writes.writes.empty();
      disk_.Apply(output.writes);
      if (output.writes.id.value != 0) node_->Durable(now_, output.writes.id);
      for (const Notice& notice : output.notices) {
        if (!find_) continue;
        node_->Serve(now_, {{kAnswers},
                            api::EncodeCommand(api::AnswerNotice{notice.id, find_(notice.body)})});
        goes_on = true;
      }
      for (meridian::Answer& answer : output.replies) {
        if (answer.tag.value == kAnswers) continue;
        answers_.emplace_back(answer.tag.value, std::move(answer.body));
      }
      for (Outgoing& outgoing : output.messages) {
        if (outgoing.message.to == Node(1)) node_->Receive(now_, std::move(outgoing.message));
      }
    }
  }

  static constexpr std::uint64_t kAnswers = ~std::uint64_t{0};

  Moment now_ = At(std::chrono::seconds(1));
  std::function<Bytes(const Bytes&)> find_;
  MemoryDisk disk_;
  PlainSigner signer_;
  MemoryLog log_;
  std::unique_ptr<node::RingNode> node_;
  std::vector<Tagged> answers_;
};

}  // namespace meridian::test

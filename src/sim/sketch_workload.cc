#include "sim/sketch_workload.h"

#include <algorithm>
#include <string>

#include "redis/text.h"
#include "sim/faults/faults.h"

namespace meridian::sim {
namespace {

constexpr std::array<const char*, 2> kSketchKeys{"today", "ever"};

}  // namespace

bool SketchWorkload::IsIdle() const {
  return std::ranges::none_of(connections_, [](const auto& one) { return one->IsWaiting(); });
}

void SketchWorkload::Send(ProcessId node, const RedisWords& words,
                          std::function<void(const Bytes&)> replied) {
  connections_.push_back(
      std::make_shared<RedisConnection>(cluster_, node, RedisConnectionOptions{}));
  connections_.back()->Send(
      {words}, [replied = std::move(replied)](std::size_t, const Bytes& reply) { replied(reply); });
}

void SketchWorkload::Think() {
  if (is_stopped_) return;
  cluster_.queue().After(DrawBetween(random_, {}, std::chrono::milliseconds(500)),
                         [this] { Think(); });
  const ProcessId node = random_.Pick(cluster_.nodes());
  if (!cluster_.IsUp(node)) return;
  if (random_.OneIn(8))
    return Send(node, {"PFMERGE", kSketchKeys[1], kSketchKeys[0]}, [](const Bytes&) {});
  const std::size_t sketch = random_.Below(kSketchKeys.size());
  RedisWords words = {"PFADD", kSketchKeys[sketch]};
  for (std::uint64_t left = random_.Between(1, 4); left > 0; --left)
    words.push_back(std::to_string(++sent_));
  Send(node, words, [this, sketch, words](const Bytes& reply) {
    if (!reply.starts_with(':')) return;
    acknowledged_[sketch].insert(acknowledged_[sketch].end(), words.begin() + 2, words.end());
  });
}

void SketchWorkload::Check(Violations& violations) {
  const auto expect = [&](ProcessId node, const RedisWords& words, std::size_t most) {
    Send(node, words, [&violations, node, words, most](const Bytes& reply) {
      const auto number = redis::IntegerIn(reply.substr(1, reply.size() - 3));
      if (number && static_cast<std::size_t>(*number) <= most) return;
      violations.Add("wrong sketch: to " + words[0] + ' ' + words[1] + ", " + ToString(node) +
                     " replies " + ReplyToString(reply));
    });
  };
  for (const auto& [region, copies] : cluster_.topology().placements.front().replicas) {
    const ProcessId node = NodeProcess(region, cluster_.ring(region).region().nodes.back().id);
    for (std::size_t sketch = 0; sketch < kSketchKeys.size(); ++sketch) {
      expect(node, {"PFCOUNT", kSketchKeys[sketch]}, sent_ + sent_ / 20 + 1);
      RedisWords again = {"PFADD", kSketchKeys[sketch]};
      again.insert(again.end(), acknowledged_[sketch].begin(), acknowledged_[sketch].end());
      if (!acknowledged_[sketch].empty()) expect(node, again, 0);
    }
  }
  const Instant until = cluster_.now() + std::chrono::seconds(30);
  while (!IsIdle() && cluster_.now() < until) cluster_.RunFor(std::chrono::milliseconds(20));
}

}  // namespace meridian::sim

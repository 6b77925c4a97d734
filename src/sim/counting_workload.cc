#include "sim/counting_workload.h"

#include <algorithm>
#include <string>

#include "sim/faults/faults.h"

namespace meridian::sim {
namespace {

// The reply is an integer, or a bulk string that holds one.
Bytes DigitsOfReply(const Bytes& reply) {
  const std::size_t begin = reply.starts_with(':') ? 1 : reply.find('\n') + 1;
  return begin >= reply.size() ? "0" : reply.substr(begin, reply.size() - 2 - begin);
}

}  // namespace

std::vector<CountingWorkload::Counter> CountingWorkload::CountersOf(RegionId region) {
  const Bytes own = std::to_string(region.value);
  return {{"ids" + own, {"INCR", "ids" + own}, {"GET", "ids" + own}},
          {"hash" + own, {"HINCRBY", "hash" + own, "f", "1"}, {"HGET", "hash" + own, "f"}},
          {"board" + own, {"ZINCRBY", "board" + own, "1", "m"}, {"ZSCORE", "board" + own, "m"}},
          {"shared", {"INCR", "shared"}, {"GET", "shared"}, true}};
}

void CountingWorkload::Start() {
  for (const topology::Region& region : cluster_.topology().regions) Think(region.id);
}

bool CountingWorkload::IsIdle() const {
  return std::ranges::none_of(connections_, [](const auto& one) { return one->IsWaiting(); });
}

void CountingWorkload::Think(RegionId region) {
  if (is_stopped_) return;
  cluster_.queue().After(DrawBetween(random_, {}, std::chrono::milliseconds(400)),
                         [this, region] { Think(region); });
  const NodeId id = random_.Pick(cluster_.topology().FindRegion(region)->nodes).id;
  const ProcessId node = NodeProcess(region, id);
  if (!cluster_.IsUp(node)) return;
  random_.OneIn(4) ? TakeLock(node) : Increment(node, random_.Pick(CountersOf(region)));
}

void CountingWorkload::Send(ProcessId node, const RedisWords& words,
                            std::function<void(const Bytes&)> replied) {
  connections_.push_back(
      std::make_shared<RedisConnection>(cluster_, node, RedisConnectionOptions{}));
  const Bytes asked = ToString(node) + ' ' + words[0] + ' ' + words[1];
  connections_.back()->Send(
      {words}, [this, asked, replied = std::move(replied)](std::size_t, const Bytes& reply) {
        cluster_.trace().Add(cluster_.now(), asked + " -> " + ReplyToString(reply));
        if (!reply.starts_with('-')) ++acknowledged_;
        replied(reply);
      });
}

void CountingWorkload::Increment(ProcessId node, const Counter& counter) {
  checker_.OnIncrementSent(counter.key);
  Send(node, counter.increment, [this, node, counter](const Bytes& reply) {
    if (reply.starts_with("-ERR perhaps done")) return;
    const bool is_acknowledged = !reply.starts_with('-');
    checker_.OnIncrementEnded(counter.key, is_acknowledged);
    if (!is_acknowledged || counter.is_shared) return;
    checker_.OnPromised(node.region, "value " + DigitsOfReply(reply) + " of " + counter.key);
  });
}

void CountingWorkload::TakeLock(ProcessId node) {
  // New locks come into use slowly, so most attempts meet one that is held.
  const Bytes lock = "lock" + std::to_string(node.region.value) + '.' +
                     std::to_string(random_.Below(sent() / 30 + 1));
  Send(node, {"SET", lock, "mine", "NX"}, [this, node, lock](const Bytes& reply) {
    if (reply == "+OK\r\n") checker_.OnPromised(node.region, lock);
  });
}

void CountingWorkload::ReadCounts() {
  for (const topology::Region& reader : cluster_.topology().regions) {
    for (const topology::Region& writer : cluster_.topology().regions) {
      for (const Counter& counter : CountersOf(writer.id)) {
        const auto check = [this, region = reader.id, key = counter.key](const Bytes& reply) {
          if (reply.starts_with('-')) {
            return violations_.Add("unreadable at rest: " + key + ": " + ReplyToString(reply));
          }
          checker_.CheckCount(region, key, std::stoll(DigitsOfReply(reply)));
        };
        Send(NodeProcess(reader.id, reader.nodes.front().id), counter.read, check);
      }
    }
  }
  cluster_.RunFor(std::chrono::seconds(6));
  if (!IsIdle()) violations_.Add("unreadable at rest: a read of a count got no reply");
}

}  // namespace meridian::sim

#include "sim/redis_workload.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/checkers/redis_rest_checker.h"
#include "sim/faults/faults.h"

namespace meridian::sim {
namespace {

constexpr std::size_t kRedisClientsPerRegion = 3;
constexpr std::size_t kUnknownWritesPerTagMax = 8;
constexpr const char* kSharedRedisTag = "all";

}  // namespace

RedisWorkload::RedisWorkload(SimCluster& cluster, Random random)
    : cluster_(cluster), random_(random), mix_(random_.Fork()), cuts_(cluster, random_.Fork()) {
  history_.is_linearizable = random_.OneIn(2);
  think_mean_ = std::chrono::milliseconds(random_.Between(125, 400));
  busy_region_ = random_.Pick(cluster_.topology().regions).id;
  patience_ = std::chrono::milliseconds(random_.Between(500, 3000));
}

void RedisWorkload::Start() {
  history_.tags[kSharedRedisTag] = {};
  for (const topology::Region& region : cluster_.topology().regions) {
    for (Bytes& tag : current_tags_[region.id]) tag = NewTag(region.id);
    clients_.insert(clients_.end(), kRedisClientsPerRegion, Client{region.id});
  }
  for (std::size_t client = 0; client < clients_.size(); ++client) Think(client);
}

void RedisWorkload::Stop() {
  is_stopped_ = true;
  cuts_.Stop();
}

bool RedisWorkload::IsIdle() const {
  const auto waits = [](const auto& connection) { return connection && connection->IsWaiting(); };
  return std::ranges::none_of(abandoned_, waits) &&
         std::ranges::none_of(clients_, waits, &Client::connection);
}

std::vector<Bytes> RedisWorkload::Keys() const {
  std::vector<Bytes> keys;
  for (const auto& [name, tag] : history_.tags) {
    for (Bytes& key : KeysOfTag(name)) keys.push_back(std::move(key));
  }
  return keys;
}

// A region's clients often wake at the same moment, so that their commands overlap.
void RedisWorkload::Think(std::size_t client) {
  const Duration period = think_mean_ * (clients_[client].region == busy_region_ ? 1 : 5);
  const Duration to_next_beat = period - cluster_.now().time_since_epoch() % period;
  const Duration pause = random_.OneIn(2)
                             ? to_next_beat + DrawBetween(random_, {}, std::chrono::milliseconds(3))
                             : DrawBetween(random_, Duration(1), 2 * period);
  cluster_.queue().After(pause, [this, client] {
    if (!is_stopped_) Act(client);
  });
}

void RedisWorkload::Act(std::size_t client) {
  Client& acting = clients_[client];
  const bool is_connected = acting.connection && !acting.connection->IsBroken();
  if (!is_connected && !Reconnect(acting)) return Think(client);
  std::vector<RedisOp> pipeline = DrawPipeline(acting);
  if (IsBusyWrite(pipeline.front()) && write_latency_ != Duration{}) {
    cuts_.OnCommand(busy_region_, KeysOfTag(pipeline.front().tag).front(), write_latency_);
  }
  Send(client, std::move(pipeline));
}

bool RedisWorkload::IsBusyWrite(const RedisOp& op) const {
  return op.Writes() && history_.tags.at(op.tag).region == busy_region_;
}

void RedisWorkload::Connect(Client& client, ProcessId node) {
  client.tags = std::make_shared<std::vector<Bytes>>();
  // The conversation does not say which command fell back, so it counts for the whole pipeline.
  const auto on_fallback = [this, node, tags = client.tags] {
    cluster_.trace().Add(cluster_.now(), "redis client falls back at " + ToString(node));
    for (const Bytes& tag : *tags) {
      Instant& first = history_.tags.at(tag).first_fallback;
      first = std::min(first, cluster_.now());
    }
  };
  client.connection = std::make_shared<RedisConnection>(
      cluster_, node, RedisConnectionOptions{history_.is_linearizable, patience_, on_fallback});
}

bool RedisWorkload::Reconnect(Client& client) {
  std::vector<ProcessId> nodes = cluster_.nodes();
  std::erase_if(
      nodes, [&](ProcessId node) { return node.region != client.region || !cluster_.IsUp(node); });
  if (nodes.empty()) return false;
  Connect(client, random_.Pick(nodes));
  return true;
}

Bytes RedisWorkload::NewTag(RegionId region) {
  Bytes tag = 'r' + std::to_string(region.value) + '-' + std::to_string(history_.tags.size());
  history_.tags[tag] = {region};
  return tag;
}

Bytes RedisWorkload::DrawTag(const Client& client) {
  const ProcessId node = client.connection->node();
  if (random_.OneIn(8) || !HasSequencers(cluster_, node) ||
      cluster_.ring_node(node).loading().IsLoading()) {
    return kSharedRedisTag;
  }
  Bytes& tag = current_tags_.at(client.region).at(random_.OneIn(4) ? 1 : 0);
  const bool has_fallen_back = history_.tags.at(tag).first_fallback != kNever;
  if (has_fallen_back || unknown_writes_[tag] >= kUnknownWritesPerTagMax) {
    tag = NewTag(client.region);
  }
  return tag;
}

std::vector<RedisOp> RedisWorkload::DrawPipeline(const Client& client) {
  std::vector<RedisOp> pipeline(random_.OneIn(4) ? random_.Between(2, 4) : 1);
  Bytes tag;
  for (RedisOp& op : pipeline) {
    if (tag.empty() || random_.OneIn(5)) tag = DrawTag(client);
    op.tag = tag;
    op.is_transaction = random_.OneIn(8);
    op.commands.resize(op.is_transaction ? random_.Between(2, 3) : 1);
    for (RedisWords& words : op.commands) {
      const bool may_expire = gives_short_ttls_ && tag != kSharedRedisTag;
      words = may_expire ? mix_.DrawWithShortTtls(tag) : mix_.Draw(tag);
    }
  }
  return pipeline;
}

void RedisWorkload::Send(std::size_t client, std::vector<RedisOp> pipeline) {
  Client& sender = clients_[client];
  const std::size_t first = history_.ops.size();
  std::vector<RedisWords> commands;
  std::map<std::size_t, std::size_t> op_of_reply;
  sender.tags->clear();
  for (RedisOp& op : pipeline) {
    op.id = history_.ops.size();
    op.pipeline = first;
    op.invoked = cluster_.now();
    if (op.is_transaction) commands.push_back({"MULTI"});
    commands.insert(commands.end(), op.commands.begin(), op.commands.end());
    if (op.is_transaction) commands.push_back({"EXEC"});
    op_of_reply[commands.size() - 1] = op.id;
    sender.tags->push_back(op.tag);
    if (op.Writes()) ++unknown_writes_[op.tag];
    cluster_.trace().Add(op.invoked, "redis client asks " + ToString(sender.connection->node()) +
                                         ": " + ToString(op));
    history_.ops.push_back(std::move(op));
  }
  const std::uint64_t turn = sender.turn;
  cluster_.queue().After(patience_, [this, client, turn] { EndTurn(client, turn, false); });
  // The client may drop its own reference while the connection calls back.
  const std::shared_ptr<RedisConnection> connection = sender.connection;
  connection->Send(commands, [this, client, turn, op_of_reply](std::size_t i, const Bytes& reply) {
    const auto op = op_of_reply.find(i);
    if (op == op_of_reply.end()) return;
    Record(op->second, reply);
    const bool is_done = history_.ops[op->second].outcome == RedisOutcome::kDone;
    if (i == op_of_reply.rbegin()->first) EndTurn(client, turn, is_done && !random_.OneIn(10));
  });
}

void RedisWorkload::Record(std::size_t op, const Bytes& reply) {
  RedisOp& ended = history_.ops[op];
  ended.Record(cluster_.now(), reply);
  if (ended.Writes() && ended.outcome != RedisOutcome::kUnknown) --unknown_writes_[ended.tag];
  if (IsBusyWrite(ended) && ended.outcome == RedisOutcome::kDone) {
    // A failover must not pass for the usual latency, so each sample is capped.
    const Duration latency = ended.ended - ended.invoked;
    const Duration capped = std::min(latency, 2 * write_latency_);
    write_latency_ = write_latency_ == Duration{} ? latency : (write_latency_ + capped) / 2;
  }
  cluster_.trace().Add(ended.ended, "redis client ends " + ToString(ended));
}

void RedisWorkload::EndTurn(std::size_t client, std::uint64_t turn, bool keeps_connection) {
  Client& ending = clients_[client];
  if (ending.turn != turn) return;
  ++ending.turn;
  if (ending.connection->IsWaiting()) abandoned_.push_back(ending.connection);
  if (!keeps_connection) ending.connection = nullptr;
  Think(client);
}

void RedisWorkload::ReadOwnKeys() {
  for (const auto& [name, tag] : history_.tags) {
    if (!tag.region) continue;
    const NodeId member = random_.Pick(cluster_.ring(*tag.region).region().nodes).id;
    const ProcessId node = NodeProcess(*tag.region, member);
    if (!HasSequencers(cluster_, node)) continue;
    RedisOp op;
    op.tag = name;
    op.is_transaction = true;
    for (const Bytes& key : KeysOfTag(name)) {
      for (RedisWords& read : ReadsOfKey(key)) op.commands.push_back(std::move(read));
    }
    Connect(clients_.emplace_back(Client{*tag.region}), node);
    Send(clients_.size() - 1, {op});
  }
  const Instant until = cluster_.now() + patience_;
  while (!IsIdle() && cluster_.now() < until) cluster_.RunFor(std::chrono::milliseconds(20));
}

}  // namespace meridian::sim

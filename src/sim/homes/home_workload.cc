#include "sim/homes/home_workload.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/homes/home_requests.h"
#include "sim/faults/faults.h"
#include "sim/homes/home_wire.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kHomeClientsPerRegion = 3;
constexpr std::size_t kOpsPerGroupMax = 60;
constexpr std::size_t kUnknownWritesPerGroupMax = 7;
constexpr Duration kHomeClientWaits = milliseconds(1200);
constexpr Duration kPauseAfterRefusal = milliseconds(400);

// The model has no state for the creation of a consumer group.
bool WidensSearch(const HomeOp& op) {
  return op.WritesInHome() && op.commands[0][0] != "XGROUP";
}

}  // namespace

HomeWorkload::HomeWorkload(SimCluster& cluster, Random random)
    : cluster_(cluster),
      random_(random),
      mix_(random_.Fork()),
      cuts_(cluster, random_.Fork(), "jobs"),
      plan_(cluster, random_.Fork()),
      home_(cluster.topology().FindPlacement(kHomePlacement)->home),
      think_mean_(milliseconds(random_.Between(100, 400))) {}

void HomeWorkload::Start(bool clocks_agree) {
  if (clocks_agree) mix_.GiveShortTtls();
  plan_.Start();
  for (const topology::Region& region : cluster_.topology().regions) {
    if (!cluster_.topology().MayEnter(kHomePlacement, region.id)) continue;
    clients_.insert(clients_.end(), kHomeClientsPerRegion * (has_crowds_ ? 2 : 1),
                    Client{region.id});
  }
  for (std::size_t client = 0; client < clients_.size(); ++client) Think(client);
}

void HomeWorkload::Stop() {
  is_stopped_ = true;
  cuts_.Stop();
  plan_.Stop();
}

std::vector<const HomeOp*> HomeWorkload::Waiting() const {
  std::vector<const HomeOp*> waiting;
  for (const Connection& connection : connections_) {
    if (!connection.wire->IsWaiting()) continue;
    const auto is_open = [&](std::size_t op) { return history_[op].ended == kNever; };
    waiting.push_back(&history_[*std::ranges::find_if(connection.pipeline, is_open)]);
  }
  return waiting;
}

void HomeWorkload::FeedWaiters() {
  std::vector<HomeOp> waiters;
  for (const HomeOp* const op : Waiting()) {
    if (!op->AwaitedForEver().empty()) waiters.push_back(*op);
  }
  for (const HomeOp& waiter : waiters) {
    const std::size_t connection = Connect(random_.Pick(clients_).region).value();
    mix_.Feed(waiter.AwaitedForEver().front(), Add(connection, waiter.topic, waiter.tag));
    Send(connection, [] {});
  }
}

// Clients often wake at the same moment, so that their commands overlap.
void HomeWorkload::Think(std::size_t client, Duration least) {
  const Duration to_next_beat = think_mean_ - cluster_.now().time_since_epoch() % think_mean_;
  const Duration spread = milliseconds(has_crowds_ ? 1 : 3);
  const Duration pause = has_crowds_ || random_.OneIn(2)
                             ? to_next_beat + DrawBetween(random_, {}, spread)
                             : DrawBetween(random_, Duration(1), 2 * think_mean_);
  cluster_.queue().After(least + pause, [this, client] {
    if (!is_stopped_) Act(client);
  });
}

Duration HomeWorkload::RoundTripOf(RegionId region) const {
  return milliseconds(region == home_ ? 5 : 150);
}

void HomeWorkload::Act(std::size_t client) {
  Client& acting = clients_[client];
  if (!acting.connection || connections_[*acting.connection].wire->IsBroken()) {
    acting.connection = Connect(acting.region);
    if (!acting.connection) return Think(client);
  }
  const std::size_t connection = *acting.connection;
  const std::uint64_t turn = acting.turn;
  DrawPipeline(connection);
  if (acting.region == home_ && random_.OneIn(4)) cuts_.OnCommand(home_, {}, RoundTripOf(home_));
  Send(connection, [this, client, turn] { EndTurn(client, turn, !random_.OneIn(10)); });
  // Most of those that leave do so with their request in flight.
  const bool leaves = random_.OneIn(10);
  const Duration in_flight = RoundTripOf(acting.region);
  const Duration waits =
      leaves && !random_.OneIn(4) ? DrawBetween(random_, {}, in_flight) : kHomeClientWaits;
  cluster_.queue().After(waits, [this, client, turn, connection, leaves] {
    if (leaves && clients_[client].turn == turn) {
      cluster_.trace().Add(cluster_.now(), "home client " + std::to_string(connection) + " leaves");
      connections_[connection].wire->Close();
    }
    EndTurn(client, turn, false);
  });
}

std::optional<std::size_t> HomeWorkload::Connect(RegionId region) {
  std::vector<ProcessId> nodes = cluster_.nodes();
  std::erase_if(nodes,
                [&](ProcessId node) { return node.region != region || !cluster_.IsUp(node); });
  std::erase_if(nodes,
                [&](ProcessId node) { return !cluster_.ring(region).HasNode({node.number}); });
  if (nodes.empty()) return std::nullopt;
  // Connections to the first node have little room, so their shared requests often end early.
  if (has_crowds_) nodes = {region.value == 1 ? nodes.front() : nodes.back()};
  const RedisConnectionOptions options{
      .spaces = {"jobs", "bulk"},
      .write_time = DrawBetween(random_, {}, milliseconds(random_.OneIn(4) ? 30 : 1))};
  connections_.push_back(
      {std::make_shared<RedisConnection>(cluster_, random_.Pick(nodes), options)});
  return connections_.size() - 1;
}

HomeTopic HomeWorkload::DrawTopic() {
  const std::uint64_t drawn = random_.Below(20);
  if (drawn < 9) return HomeTopic::kQueues;
  if (drawn < 14) return HomeTopic::kValues;
  if (drawn < 16) return HomeTopic::kBulk;
  return drawn < 18 ? HomeTopic::kCounter : HomeTopic::kMessages;
}

Bytes HomeWorkload::CurrentGroupOf(HomeTopic topic) {
  Bytes& tag = current_groups_[topic];
  const auto is_used_up = [&](const Group& group) {
    return topic != HomeTopic::kCounter && topic != HomeTopic::kMessages &&
           (group.ops >= kOpsPerGroupMax || group.unknown_writes >= kUnknownWritesPerGroupMax);
  };
  if (tag.empty() || is_used_up(groups_.at(tag))) {
    tag = 'g' + std::to_string(groups_.size());
    groups_[tag].topic = topic;
  }
  return tag;
}

HomeOp& HomeWorkload::Add(std::size_t connection, HomeTopic topic, Bytes tag) {
  Connection& sender = connections_[connection];
  ++groups_.at(tag).ops;
  HomeOp& op = history_.emplace_back();
  op.id = history_.size() - 1;
  sender.pipeline.push_back(op.id);
  op.pipeline = sender.pipeline.front();
  op.tag = std::move(tag);
  op.invoked = cluster_.now();
  op.topic = topic;
  op.node = sender.wire->node();
  op.start = cluster_.at(op.node).starts();
  op.connection = connection;
  return op;
}

// A WATCH ends its pipeline, and its transaction begins the next one.
void HomeWorkload::DrawPipeline(std::size_t connection) {
  const std::vector<std::size_t> last = std::exchange(connections_[connection].pipeline, {});
  if (!last.empty() && history_[last.back()].commands[0][0] == "WATCH") {
    HomeOp& op = Add(connection, HomeTopic::kValues, history_[last.back()].tag);
    op.watch = last.back();
    mix_.Draw(op);
  }
  HomeTopic topic = DrawTopic();
  for (std::uint64_t left = random_.OneIn(3) ? random_.Between(2, 5) : 1; left != 0; --left) {
    if (random_.OneIn(2)) topic = DrawTopic();
    const Bytes tag = CurrentGroupOf(topic);
    if (topic == HomeTopic::kQueues && !groups_.at(tag).has_consumer_group) {
      HomeMix::Open(Add(connection, topic, tag));
    }
    HomeOp& op = Add(connection, topic, tag);
    if (topic == HomeTopic::kValues && random_.OneIn(6)) return mix_.DrawWatch(op);
    mix_.Draw(op);
    // What followed it would keep its groups waiting too.
    if (!op.AwaitedForEver().empty()) return;
  }
}

void HomeWorkload::Send(std::size_t connection, std::function<void()> ended) {
  Connection& sender = connections_[connection];
  std::vector<RedisWords> commands;
  std::map<std::size_t, std::size_t> op_of_reply;
  for (const std::size_t id : sender.pipeline) {
    const HomeOp& op = history_[id];
    const std::size_t database = op.topic == HomeTopic::kBulk ? 1 : 0;
    if (std::exchange(sender.database, database) != database) {
      commands.push_back({"SELECT", std::to_string(database)});
    }
    if (op.is_transaction) commands.push_back({"MULTI"});
    for (const RedisWords& words : op.commands) commands.push_back(OnHomeWire(words));
    if (op.is_transaction) commands.push_back({"EXEC"});
    op_of_reply[commands.size() - 1] = id;
    if (WidensSearch(op)) ++groups_.at(op.tag).unknown_writes;
    if (op.IsPop() && random_.OneIn(3)) plan_.OnPop(op.node, RoundTripOf(op.node.region));
    cluster_.trace().Add(op.invoked, "home client " + std::to_string(connection) + " asks " +
                                         ToString(op.node) + ": " + ToString(op));
  }
  sender.wire->Send(
      commands, [this, op_of_reply, ended = std::move(ended)](std::size_t i, const Bytes& reply) {
        const auto op = op_of_reply.find(i);
        if (op == op_of_reply.end()) return;
        Record(op->second, reply);
        if (i == op_of_reply.rbegin()->first) ended();
      });
}

void HomeWorkload::Record(std::size_t op, const Bytes& reply) {
  HomeOp& ended = history_[op];
  RecordHomeReply(ended, cluster_.now(), reply);
  Group& group = groups_.at(ended.tag);
  if (WidensSearch(ended) && ended.outcome != RedisOutcome::kUnknown) --group.unknown_writes;
  if (ended.outcome == RedisOutcome::kRefused) --group.ops;
  if (ended.commands[0][0] == "XGROUP") {
    group.has_consumer_group |= reply.starts_with('+') || reply.starts_with("-BUSYGROUP");
  }
  if (ended.IsPop() && !ended.Shown().empty()) plan_.OnPop(ended.node, milliseconds(15));
  cluster_.trace().Add(ended.ended, "home client ends " + ToString(ended));
}

void HomeWorkload::EndTurn(std::size_t client, std::uint64_t turn, bool keeps_connection) {
  Client& ending = clients_[client];
  if (ending.turn != turn) return;
  ++ending.turn;
  const HomeOp& last = history_[connections_[ending.connection.value()].pipeline.back()];
  if (!keeps_connection || !last.error.empty()) ending.connection.reset();
  Think(client, last.error.empty() ? Duration{} : kPauseAfterRefusal);
}

void HomeWorkload::ReadAllGroups() {
  const std::size_t connection = Connect(random_.Pick(clients_).region).value();
  for (const auto& [tag, group] : groups_) {
    if (group.topic != HomeTopic::kMessages) HomeMix::ReadAll(Add(connection, group.topic, tag));
  }
  if (connections_[connection].pipeline.empty()) return;
  Send(connection, [] {});
  const Instant until = cluster_.now() + node::HomeRequests::kPatience;
  while (!Waiting().empty() && cluster_.now() < until) cluster_.RunFor(milliseconds(20));
}

}  // namespace meridian::sim

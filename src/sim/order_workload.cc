#include "sim/order_workload.h"

#include <algorithm>

#include "api/perhaps_done.h"
#include "base/peer_clock.h"
#include "sim/world/sim_programs.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

// What a client waits longer than it told the node.
constexpr Duration kLonger = milliseconds(300);
constexpr const char* kOrderSpace = "default";

Duration DrawUpTo(Random& random, std::uint64_t most_ms) {
  return Duration(static_cast<Duration::rep>(random.Below(most_ms * 1000 + 1)));
}

}  // namespace

OrderWorkload::OrderWorkload(SimCluster& cluster, Random random)
    : cluster_(cluster), random_(random) {
  loss_ = random_.OneIn(2) ? 0.05 * random_.NextUnit() : 0;
  think_ms_ = random_.Between(100, 1500);
  for (const topology::Region& region : cluster_.topology().regions) {
    for (std::uint64_t left = random_.Between(2, 3); left > 0; --left) {
      clients_.push_back({region.id, {}});
    }
  }
}

void OrderWorkload::Start() {
  for (std::size_t client = 0; client < clients_.size(); ++client) Think(client);
}

void OrderWorkload::Think(std::size_t client) {
  if (stopped_) return;
  cluster_.queue().After(DrawUpTo(random_, think_ms_), [this, client] {
    if (!stopped_) Begin(client);
  });
}

void OrderWorkload::Begin(std::size_t client) {
  OrderOp& op = history_.emplace_back();
  op.id = history_.size() - 1;
  op.region = clients_[client].region;
  const api::WriteIf command = Draw(clients_[client], op);
  op.invoked = cluster_.queue().now();
  ++busy_;
  Send(client, op.id, command);
}

api::WriteIf OrderWorkload::Draw(const Client& client, OrderOp& op) {
  op.key = "order-" + std::to_string(op.region.value) + "-" + std::to_string(random_.Below(2));
  const bool deletes = random_.OneIn(4);
  if (!deletes) op.value = "o" + std::to_string(op.id);
  const auto known = client.known.find(op.key);
  const std::uint64_t kind = random_.Below(10);
  op.condition = kind < 2 ? api::Condition::kAlways : api::Condition::kAbsent;
  if (deletes) op.condition = api::Condition::kAlways;
  api::WriteIf command;
  if (kind >= 5 && known != client.known.end() && !known->second.context.empty()) {
    op.condition = api::Condition::kUnchanged;
    op.expected = known->second.value;
    command.context = known->second.context;
  }
  command.space = kOrderSpace;
  command.key = op.key;
  command.options.timeout_ms = static_cast<std::uint32_t>(random_.Between(200, 1500));
  command.condition = op.condition;
  command.value = op.value;
  command.returns_before = true;
  return command;
}

void OrderWorkload::Send(std::size_t client, std::size_t op, const api::WriteIf& drawn) {
  api::WriteIf command = drawn;
  const ProcessId node =
      NodeProcess(history_[op].region,
                  random_.Pick(cluster_.topology().FindRegion(history_[op].region)->nodes).id);
  cluster_.trace().Add(cluster_.queue().now(),
                       "client of order asks " + ToString(node) + ": " + ToString(history_[op]));
  const Duration patience = milliseconds(command.options.timeout_ms) + kLonger;
  command.options.begin_by_us =
      PeerClock::Told(cluster_.at(node).ClockAt(cluster_.queue().now() + patience));
  cluster_.queue().After(patience, [this, client, op] { End(client, op, nullptr); });
  if (random_.Chance(loss_)) return;
  cluster_.queue().After(DrawUpTo(random_, 1), [this, client, op, node, command] {
    const bool is_inside = command.context.empty() && op % 3 == 0;
    const api::Command sent = is_inside ? api::Command(InTransaction(command)) : command;
    cluster_.Ask(node, sent, [this, client, op, is_inside](const api::ClientAnswer& told) {
      const api::ClientAnswer answer = is_inside ? AnswerInside(told) : told;
      if (random_.Chance(loss_)) return;
      cluster_.queue().After(DrawUpTo(random_, 1),
                             [this, client, op, answer] { End(client, op, &answer); });
    });
  });
}

void OrderWorkload::End(std::size_t client, std::size_t id, const api::ClientAnswer* answer) {
  OrderOp& op = history_[id];
  if (op.ended != kNever) return;  // it came too late, or the client has been answered
  op.ended = cluster_.queue().now();
  if (answer != nullptr) {
    op.message = answer->message;
    op.before = answer->values;
    const bool is_judged = !answer->maybe;
    op.fate = !is_judged                                           ? OrderFate::kOpen
              : answer->status == api::Status::kOk                 ? OrderFate::kDone
              : answer->status == api::Status::kPreconditionFailed ? OrderFate::kNotMet
                                                                   : OrderFate::kFailed;
    std::map<Bytes, Known>& known = clients_[client].known;
    if (op.fate == OrderFate::kDone && op.value) known[op.key] = {*op.value, answer->context};
    if (op.fate == OrderFate::kNotMet && op.before.size() == 1) {
      known[op.key] = {op.before.front(), answer->context};
    }
  }
  cluster_.trace().Add(op.ended, "client of order ends " + ToString(op));
  if (op.fate == OrderFate::kDone) ReadBack(op.region, Bytes(op.key));
  --busy_;
  Think(client);
}

void OrderWorkload::ReadBack(RegionId region, const Bytes& key) {
  const std::size_t id = history_.size();
  history_.push_back(
      {.id = id, .region = region, .key = key, .invoked = cluster_.now(), .is_read = true});
  const NodeId node = random_.Pick(cluster_.topology().FindRegion(region)->nodes).id;
  const api::Get get{{kOrderSpace, key, {.sloppy = false}}};
  cluster_.Ask(NodeProcess(region, node), get, [this, id](const api::ClientAnswer& answer) {
    OrderOp& read = history_[id];
    read.ended = cluster_.now();
    read.before = answer.values;
    read.fate = api::HasFailed(answer.status) ? OrderFate::kFailed : OrderFate::kDone;
  });
}

}  // namespace meridian::sim

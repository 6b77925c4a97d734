#include "sim/world/redis_connection.h"

#include <utility>

#include "api/home_program.h"
#include "api/request_rules.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "base/peer_clock.h"
#include "redis/databases.h"
#include "redis/program.h"
#include "topology/merged_databases.h"

namespace meridian::sim {
namespace {

constexpr Duration kAskAgainAfter = std::chrono::milliseconds(20);

}  // namespace

bool HasSequencers(const SimCluster& cluster, ProcessId node) {
  return cluster.at(node).up() && cluster.ring_node(node).ring().HasRunningFormat();
}

RedisConnection::RedisConnection(SimCluster& cluster, ProcessId node,
                                 RedisConnectionOptions options)
    : cluster_(cluster),
      node_(ShardProcess(node, 0)),
      start_(cluster.at(node_).starts()),
      options_(std::move(options)),
      around_(MakeSurroundings()),
      conversation_(around_, {}, {}) {
  if (node.number == 1 && !options_.has_usual_room) conversation_.Allow({.least_room = 0});
}

redis::Surroundings RedisConnection::MakeSurroundings() const {
  redis::Surroundings around;
  const CommandLimits limits =
      api::LimitsIn(cluster_.ring_node(node_).ring(), cluster_.memory_bytes());
  around.limits = [limits] { return limits; };
  around.write_bytes = options_.write_bytes;
  around.databases = [this] {
    if (options_.spaces.empty() && cluster_.at(node_).up())
      return redis::DatabasesIn(cluster_.ring_node(node_).ring());
    const topology::Topology& topology = cluster_.topology();
    std::vector<redis::Database> databases;
    for (const std::string& name : options_.spaces) {
      const topology::Namespace& space = *topology.FindNamespace(name);
      const bool is_home = topology.HomeOf(space) != nullptr;
      databases.push_back(
          {.space = space.name,
           .placement = space.placement.value,
           .is_linearizable = is_home || options_.is_linearizable,
           .allows_flush = space.allow_flush,
           .is_global = space.write_level == topology::WriteLevel::kGlobalQuorum,
           .partition_bits = topology.partition_bits,
           .is_home = is_home,
           .publishes_everywhere = is_home || topology.global_pubsub,
           .keyspace_events = space.keyspace_events,
           .reads_nearest = space.read_level == topology::ReadLevel::kOne,
           .merge = MergeRulesOf(topology, space, FirstFormatWith(Capability::kMergeChoice)),
           .scopes_channels = cluster_.at(node_).up() && cluster_.ring_node(node_).ring().Supports(
                                                             Capability::kSystemWidePubSub)});
    }
    return databases;
  };
  around.why_loading = [this] {
    return cluster_.at(node_).up() ? cluster_.ring_node(node_).loading().why() : std::string();
  };
  around.on_fallback = [this](redis::Fallback) {
    if (options_.on_fallback) options_.on_fallback();
  };
  return around;
}

bool RedisConnection::IsBroken() const {
  return is_closed_ || !cluster_.at(node_).up() || cluster_.at(node_).starts() != start_;
}

void RedisConnection::Close() {
  if (!IsBroken()) Settle(conversation_.TakeUndelivered());
  is_closed_ = true;
}

void RedisConnection::Settle(const std::vector<api::SettlePops>& all) {
  for (const api::SettlePops& pops : all)
    cluster_.Ask(node_, pops, [](const api::ClientAnswer&) {});
}

void RedisConnection::Send(const std::vector<RedisWords>& commands, Replied replied) {
  MERIDIAN_CHECK(!IsWaiting() && !IsBroken());
  replied_ = std::move(replied);
  commands_ = commands.size();
  replies_ = 0;
  Bytes bytes;
  for (const RedisWords& words : commands) bytes += EncodeRedisCommand(words);
  conversation_.Receive(cluster_.at(node_).Now(), bytes);
  Advance();
}

void RedisConnection::Advance() {
  for (const redis::Conversation::Outgoing& one : conversation_.TakeBatches()) {
    ++requests_;
    std::visit([this](const auto& request) { Ask(request); }, one);
  }
  const topology::Topology& topology = cluster_.topology();
  const bool is_of_home = options_.spaces.empty() ||
                          topology.HomeOf(*topology.FindNamespace(options_.spaces[0])) != nullptr;
  is_of_home ? Write() : Deliver(conversation_.TakeReplies());
  if (conversation_.NextDeadline() == kNever || std::exchange(asks_again_, true)) return;
  cluster_.queue().After(kAskAgainAfter, [self = shared_from_this()] {
    self->asks_again_ = false;
    if (self->IsBroken()) return;
    self->conversation_.Tick(self->cluster_.at(self->node_).Now());
    self->Advance();
  });
}

void RedisConnection::Deliver(ByteView replies) {
  for (const Bytes& reply : SplitReplies(replies)) {
    MERIDIAN_CHECK(replies_ < commands_);
    replied_(replies_++, reply);
  }
}

void RedisConnection::Write() {
  if (is_writing_) return;
  Bytes replies = conversation_.TakeReplies();
  if (replies.empty()) return;
  is_writing_ = true;
  cluster_.queue().After(options_.write_time,
                         [this, self = shared_from_this(), replies = std::move(replies)] {
                           if (IsBroken()) return;
                           is_writing_ = false;
                           Settle(conversation_.TakeDelivered());
                           Deliver(replies);
                           if (IsBroken()) return;
                           conversation_.Receive(cluster_.at(node_).Now(), {});
                           Advance();
                         });
}

void RedisConnection::OnAnswer(const redis::Conversation::Request& request,
                               const api::ClientAnswer& answer) {
  if (is_closed_) {
    if (const std::uint64_t owed = api::HomeNoteIn(answer).owed)
      Settle({{owed, false, request.exchange->shard.value_or(0)}});
    return;
  }
  request.exchange->answer = answer;
  conversation_.OnAnswer(cluster_.at(node_).Now(), request.call, request.place, {});
  Advance();
}

void RedisConnection::LimitBeginning(api::KeyCommand& command) const {
  api::OnKeyOf(command).options.begin_by_us =
      PeerClock::Told(cluster_.at(node_).ClockAt(cluster_.now() + options_.patience));
}

void RedisConnection::Ask(const redis::Conversation::Batch& batch) {
  for (const api::Step& step : batch.exchange->steps) LimitBeginning(*step.command);
  cluster_.Route(node_, batch.exchange,
                 [this, self = shared_from_this(), batch](const Bytes& body) {
                   if (is_closed_) return;
                   conversation_.OnAnswer(cluster_.at(node_).Now(), batch, body);
                   Advance();
                 });
}

void RedisConnection::Ask(const redis::Conversation::Request& request) {
  api::Command command = request.exchange->command;
  const auto answered = [self = shared_from_this(), request](const api::ClientAnswer& answer) {
    self->OnAnswer(request, answer);
  };
  auto* const on_key = std::get_if<api::KeyCommand>(&command);
  if (on_key != nullptr) LimitBeginning(*on_key);
  if (on_key != nullptr && cluster_.IsUp(node_))
    request.exchange->shard = static_cast<std::uint8_t>(cluster_.ShardFor(node_, *on_key));
  cluster_.Ask(node_, command, answered);
}

}  // namespace meridian::sim

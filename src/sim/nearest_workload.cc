#include "sim/nearest_workload.h"

#include <algorithm>
#include <string>

#include "redis/text.h"
#include "sim/faults/faults.h"
#include "sim/homes/home_census.h"
#include "sim/homes/home_wire.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kStatedStaleness = seconds(5);  // The manual promises this.
constexpr Duration kNearestClientPatience = seconds(3);
constexpr std::uint64_t kOwnKeysOfAClient = 8;

Bytes ReplyOfCount(std::int64_t number) {
  return ':' + std::to_string(number) + "\r\n";
}

Bytes TextOfShared(const Bytes& reply) {
  const std::vector<Bytes> texts = TextsOfReply(reply);
  return texts.empty() ? Bytes() : texts[0];
}

}  // namespace

void NearestWorkload::Start() {
  for (const topology::Region& region : cluster_.topology().regions) {
    for (const bool is_of_home : {false, false, true, true})
      clients_.push_back({region.id, is_of_home});
  }
  for (std::size_t client = 0; client < clients_.size(); ++client) Think(client);
}

void NearestWorkload::Think(std::size_t client) {
  cluster_.queue().After(DrawBetween(random_, {}, milliseconds(400)), [this, client] {
    if (is_stopped_) return;
    Act(clients_[client]);
    Think(client);
  });
}

// A connection that is given up goes on being judged.
void NearestWorkload::Act(Client& client) {
  if (const Session* const session = client.session.get()) {
    const bool waits = session->connection->IsWaiting();
    if (waits && cluster_.now() - client.sent_at < kNearestClientPatience) return;
    if (waits || session->connection->IsBroken() || *session->is_spoiled) client.session = nullptr;
  }
  client.sent_at = cluster_.now();
  if (!client.session) {
    client.session = Connect(client.region, client.is_of_home);
    if (client.session)
      client.session->connection->Send({{"MERIDIAN.READS", "nearest"}}, [](auto, const auto&) {});
  } else if (!client.is_of_home || random_.OneIn(4)) {
    UseOwnKeys(client.session);
  } else {
    random_.OneIn(4) ? AppendToShared(client.session) : ReadShared(client.session);
  }
}

std::shared_ptr<NearestWorkload::Session> NearestWorkload::Connect(RegionId region,
                                                                   bool is_of_home) {
  std::vector<ProcessId> nodes = cluster_.nodes();
  std::erase_if(nodes,
                [&](ProcessId node) { return node.region != region || !cluster_.IsUp(node); });
  if (nodes.empty()) return nullptr;
  auto session = std::make_shared<Session>();
  session->is_of_home = is_of_home;
  session->prefix = "own" + std::to_string(++last_number_) + ':';
  session->connection = std::make_shared<RedisConnection>(
      cluster_, random_.Pick(nodes),
      RedisConnectionOptions{.on_fallback = [spoiled = session->is_spoiled] { *spoiled = true; },
                             .spaces = {is_of_home ? "jobs" : "last"}});
  return session;
}

std::pair<RedisWords, Bytes> NearestWorkload::DrawCommand(Session& session) {
  const auto draw_key = [&] {
    return session.prefix + std::to_string(random_.Below(kOwnKeysOfAClient));
  };
  const auto shown = [&](const Bytes& key) {
    const auto at = session.values.find(key);
    return at == session.values.end() ? "$-1\r\n" : ReplyOfText(std::to_string(at->second));
  };
  const Bytes key = draw_key();
  const Bytes other = draw_key();
  switch (random_.Below(8)) {
    case 0:
    case 1: return {{"INCR", key}, ReplyOfCount(++session.values[key])};
    case 2: {
      const auto value = static_cast<std::int64_t>(++last_number_ * 1000);
      session.values[key] = session.values[other] = value;
      return {{"MSET", key, std::to_string(value), other, std::to_string(value)}, "+OK\r\n"};
    }
    case 3:
      return {{"DEL", key}, ReplyOfCount(static_cast<std::int64_t>(session.values.erase(key)))};
    case 4:
    case 5: return {{"MGET", key, other}, "*2\r\n" + shown(key) + shown(other)};
    default: return {{"GET", key}, shown(key)};
  }
}

// Another pipeline often follows the last reply at once, before any rows can have caught up.
void NearestWorkload::UseOwnKeys(const std::shared_ptr<Session>& session) {
  std::vector<RedisWords> commands;
  std::vector<Bytes> replies;
  for (std::uint64_t left = random_.OneIn(2) ? 1 : random_.Between(2, 8); left != 0; --left) {
    auto [words, reply] = DrawCommand(*session);
    commands.push_back(std::move(words));
    replies.push_back(std::move(reply));
  }
  const ProcessId node = session->connection->node();
  session->connection->Send(commands, [this, weak = std::weak_ptr(session), node, commands, replies,
                                       spoiled = session->is_spoiled,
                                       is_of_home = session->is_of_home](std::size_t i,
                                                                         const Bytes& reply) {
    *spoiled = *spoiled || reply.starts_with('-');
    if (*spoiled || (!is_of_home && !cluster_.disks_lost().empty())) return;
    ++judged_;
    if (reply != replies[i]) {
      violations_.Add("unseen write: to " + commands[i][0] + ' ' + commands[i][1] + ", " +
                      ToString(node) + " replies " + ReplyToString(reply) + " and not " +
                      ReplyToString(replies[i]));
    }
    if (i + 1 != replies.size() || !random_.OneIn(2)) return;
    cluster_.queue().After({}, [this, weak] {
      const std::shared_ptr<Session> same = weak.lock();
      if (same && !is_stopped_ && !same->connection->IsWaiting() && !same->connection->IsBroken())
        UseOwnKeys(same);
    });
  });
}

void NearestWorkload::AppendToShared(const std::shared_ptr<Session>& session) {
  const Bytes word = std::to_string(++last_number_) + ' ';
  session->connection->Send(
      {{"MULTI"}, {"APPEND", "left", word}, {"APPEND", "right", word}, {"EXEC"}},
      [this, word](std::size_t, const Bytes& reply) {
        if (!reply.starts_with("*2\r\n:")) return;
        const Bytes first = ElementsOfReply(reply)[0];
        const std::int64_t length = redis::IntegerIn(first.substr(1, first.size() - 3)).value();
        acknowledged_.emplace_back(cluster_.now(), static_cast<std::size_t>(length));
        cluster_.trace().Add(cluster_.now(), "shared text ends with " + word + "at length " +
                                                 std::to_string(length));
      });
}

void NearestWorkload::ReadShared(const std::shared_ptr<Session>& session) {
  const ProcessId node = session->connection->node();
  session->connection->Send({{"MGET", "left", "right"}},
                            [this, node, asked_at = cluster_.now()](auto, const Bytes& reply) {
                              if (reply.starts_with('*')) JudgeShared(node, asked_at, reply);
                            });
}

void NearestWorkload::JudgeShared(ProcessId node, Instant asked_at, const Bytes& reply) {
  ++judged_;
  const std::vector<Bytes> both = ElementsOfReply(reply);
  const Bytes text = TextOfShared(both.at(0));
  shown_.emplace(text, node);
  cluster_.trace().Add(cluster_.now(), "shared text read at " + ToString(node) + " in " +
                                           std::to_string(Milliseconds(cluster_.now() - asked_at)) +
                                           " ms: " + text);
  if (both[0] != both.at(1))
    violations_.Add("torn: " + ToString(node) + " shows half a transaction");
  const auto is_missed = [&](const auto& write) {
    return write.first < asked_at - kStatedStaleness && write.second > text.size();
  };
  if (std::ranges::any_of(acknowledged_, is_missed))
    violations_.Add("too stale: " + ToString(node) + " lacks a write of more than 5 s ago");
}

void NearestWorkload::Judge() {
  const auto last = std::make_shared<Bytes>();
  const Instant until = cluster_.now() + seconds(40);
  const auto shown_before = shown_;
  // The node that is asked may still be starting, or leaving the ring.
  do {
    last->clear();
    std::make_shared<RedisConnection>(cluster_, ReplicasOfHome(cluster_).front(),
                                      RedisConnectionOptions{.spaces = {"jobs"}})
        ->Send({{"GET", "left"}}, [last](auto, const Bytes& reply) { *last = reply; });
    do cluster_.RunFor(milliseconds(20));
    while (last->empty() && cluster_.now() < until);
  } while ((last->starts_with("-LOADING") || last->ends_with("ask another\r\n")) &&
           cluster_.now() < until);
  if (!last->starts_with('$'))
    return violations_.Add("unreadable: in the end the home replies " + ReplyToString(*last));
  const Bytes whole = TextOfShared(*last);
  cluster_.trace().Add(cluster_.now(), "shared text in the end: " + whole);
  for (const auto& [text, node] : shown_) {
    // A read that ends after the last one has begun may have seen a write that was still under way.
    const bool is_later = !shown_before.contains(text) && text.starts_with(whole);
    if (!whole.starts_with(text) && !is_later)
      violations_.Add("uncommitted: " + ToString(node) + " has shown a write that was undone");
  }
}

}  // namespace meridian::sim

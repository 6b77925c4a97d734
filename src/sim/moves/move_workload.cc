#include "sim/moves/move_workload.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/faults/faults.h"
#include "sim/moves/move_topology.h"

namespace meridian::sim {
namespace {

constexpr std::array<const char*, 3> kWrittenPrefixes{kMovablePrefixes[0], kMovablePrefixes[1],
                                                      "x:"};
constexpr int kColdKeysOfAPrefix = 8;
constexpr std::int64_t kColdTtlSeconds = 100'000;
constexpr ByteView kNoValue = "$-1\r\n";

Bytes BulkReplyOf(const Bytes& text) {
  return '$' + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

bool IsErrorIn(const Bytes& reply) {
  return reply.starts_with('-') || reply.find("\r\n-") != Bytes::npos;
}

// Returns the number of an integer or of a string, and 0 for a null.
std::int64_t NumberInReply(const Bytes& reply) {
  if (reply == kNoValue) return 0;
  return std::stoll(reply.substr(reply.starts_with(':') ? 1 : reply.find('\n') + 1));
}

std::string CommandText(const RedisWords& words) {
  std::string text;
  for (const Bytes& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

std::shared_ptr<RedisConnection> ConnectByRing(SimCluster& cluster, ProcessId node) {
  return std::make_shared<RedisConnection>(cluster, node, RedisConnectionOptions{.spaces = {}});
}

}  // namespace

MoveWorkload::MoveWorkload(SimCluster& cluster, Violations& violations, Random random,
                           std::optional<Duration> round_trip)
    : cluster_(cluster), violations_(violations), random_(random), round_trip_(round_trip) {
  for (const topology::Region& region : cluster_.topology().regions) {
    for (int i = 0; i < 2; ++i)
      clients_.push_back({NodeProcess(region.id, random_.Pick(region.nodes).id)});
  }
}

Bytes MoveWorkload::Ask(ProcessId node, const RedisWords& words) {
  const auto reply = std::make_shared<Bytes>();
  for (int tries = 0; tries < 100 && (reply->empty() || IsErrorIn(*reply)); ++tries) {
    if (tries != 0) cluster_.RunFor(std::chrono::milliseconds(300));
    reply->clear();
    const std::shared_ptr<RedisConnection> connection = ConnectByRing(cluster_, node);
    connection->Send({words}, [reply](std::size_t, const Bytes& bytes) { *reply = bytes; });
    while (connection->IsWaiting()) cluster_.RunFor(std::chrono::milliseconds(5));
  }
  if (!reply->empty() && !IsErrorIn(*reply)) return *reply;
  violations_.Add("restless: " + CommandText(words) + " gives " + ReplyToString(*reply));
  return Bytes(kNoValue);
}

void MoveWorkload::Prepare() {
  for (const char* const prefix : kWrittenPrefixes) {
    for (int i = 0; i < kColdKeysOfAPrefix; ++i) {
      const Bytes& key = cold_keys_.emplace_back(prefix + ("cold" + std::to_string(i)));
      Ask(clients_[0].node, {"SET", key, key, "EX", std::to_string(kColdTtlSeconds)});
    }
  }
  cluster_.RunFor(std::chrono::seconds(2));
}

void MoveWorkload::Start() {
  for (std::size_t client = 0; client < clients_.size(); ++client) Act(client);
}

bool MoveWorkload::IsIdle() const {
  return std::ranges::none_of(clients_, [](const Client& client) {
    return client.connection && client.connection->IsWaiting();
  });
}

void MoveWorkload::Act(std::size_t number) {
  if (is_stopped_) return;
  cluster_.queue().After(
      DrawBetween(random_, std::chrono::milliseconds(5), std::chrono::milliseconds(150)),
      [this, number] { Act(number); });
  Client& client = clients_[number];
  if (!cluster_.IsUp(client.node) || (client.connection && client.connection->IsWaiting())) return;
  if (!client.connection || client.connection->IsBroken())
    client.connection = ConnectByRing(cluster_, client.node);
  Pipeline pipeline = Draw(number);
  std::vector<RedisWords> commands;
  for (const auto& [words, judge] : pipeline) commands.push_back(words);
  sent_ += commands.size();
  const bool is_steady = commands[0].size() > 1 && commands[0][1].starts_with(kSteadyPrefix);
  client.connection->Send(commands, [this, number, is_steady, pipeline = std::move(pipeline),
                                     began = cluster_.now()](std::size_t place,
                                                             const Bytes& reply) {
    const auto& [words, judge] = pipeline[place];
    cluster_.trace().Add(cluster_.now(), "client " + std::to_string(number) + ": " +
                                             CommandText(words) + " -> " + ReplyToString(reply));
    CheckTime(words, reply, cluster_.now() - began, is_steady);
    if (IsErrorIn(reply)) return;
    ++acknowledged_;
    if (judge) judge(reply);
  });
}

// The commands of a pipeline may take a few round trips besides a hold.
void MoveWorkload::CheckTime(const RedisWords& words, const Bytes& reply, Duration took,
                             bool is_steady) {
  if (!round_trip_) return;
  if (IsErrorIn(reply))
    violations_.Add("failed: " + CommandText(words) + " gives " + ReplyToString(reply));
  const Duration most = is_steady ? *round_trip_ : std::chrono::seconds(2) + 20 * *round_trip_;
  if (took > most) {
    violations_.Add("slow: " + CommandText(words) + " takes " + std::to_string(Milliseconds(took)) +
                    " ms");
  }
}

Bytes MoveWorkload::DrawPrefix() {
  return kWrittenPrefixes.at(random_.Below(kWrittenPrefixes.size()));
}

MoveWorkload::Pipeline MoveWorkload::Draw(std::size_t client) {
  Pipeline pipeline;
  const std::uint64_t kind = random_.Below(20);
  if (kind < 6) {
    AddIncrement(clients_[client].node, pipeline);
  } else if (kind < 15) {
    // Some cells are written seldom, so that a write which a move loses stays the last one.
    const Bytes prefix = kind == 6 ? kSteadyPrefix : DrawPrefix();
    const CellWrite write = DrawWrite(client, prefix, random_.Below(4));
    const auto check = [this, read = write.read](const Bytes& reply) { CheckCell(read, reply); };
    pipeline.emplace_back(write.read, check);
    pipeline.emplace_back(write.write, JudgeOfWrites({write}));
    if (random_.OneIn(2)) pipeline.emplace_back(write.read, check);
  } else if (kind < 17) {
    AddWriteOfTwo(client, pipeline);
  } else if (kind < 19) {
    AddTransaction(client, pipeline);
  } else {
    AddListing(pipeline);
  }
  return pipeline;
}

void MoveWorkload::AddIncrement(ProcessId node, Pipeline& pipeline) {
  const Bytes key = DrawPrefix() + 'n' + std::to_string(random_.Below(2));
  const auto moves_in_home = [this, node, key]() -> std::optional<std::uint32_t> {
    const topology::Ring& ring = cluster_.ring_node(node).ring();
    const NamespaceId space = ring.routing().databases().at(0)->ServerOf(key);
    if (ring.topology().HomeOf(*ring.topology().FindNamespace(space)) == nullptr) return {};
    return ring.topology().committed_moves;
  };
  Count& count = counts_[key];
  ++count.sent;
  const auto judge = [=, this, &count, before = count.acknowledged,
                      moves = moves_in_home()](const Bytes& reply) {
    ++count.acknowledged;
    const std::int64_t sum = NumberInReply(reply);
    if (sum > count.sent)
      violations_.Add("doubled: " + key + " has reached " + std::to_string(sum));
    if (sum <= before && moves && moves == moves_in_home()) {
      violations_.Add("stale: " + key + " is " + std::to_string(sum) + " in a home, after " +
                      std::to_string(before) + " other increments");
    }
  };
  pipeline.emplace_back(RedisWords{"INCR", key}, judge);
}

MoveWorkload::CellWrite MoveWorkload::DrawWrite(std::size_t client, const Bytes& prefix,
                                                std::uint64_t type) {
  const Bytes name = std::to_string(random_.Below(6));
  const Bytes key = prefix + std::to_string(client) + "shzt"[type] + (type % 3 == 0 ? name : "");
  const Bytes value = std::to_string(sent_);
  const bool deletes = random_.OneIn(3);
  const Bytes shown = deletes ? Bytes(kNoValue) : BulkReplyOf(value);
  if (type == 1) {
    return {deletes ? RedisWords{"HDEL", key, name} : RedisWords{"HSET", key, name, value},
            {"HGET", key, name},
            shown};
  }
  if (type == 2) {
    return {deletes ? RedisWords{"ZREM", key, name} : RedisWords{"ZADD", key, value, name},
            {"ZSCORE", key, name},
            shown};
  }
  return {deletes ? RedisWords{"DEL", key} : RedisWords{"SET", key, value}, {"GET", key}, shown};
}

// A write is unknown until its reply comes, and stays so if that is an error.
MoveWorkload::Judge MoveWorkload::JudgeOfWrites(std::vector<CellWrite> writes) {
  std::vector<bool> was_unknown;
  was_unknown.reserve(writes.size());
  for (const CellWrite& write : writes)
    was_unknown.push_back(!cells_[write.read].unknown.insert(write.shown).second);
  return [this, writes = std::move(writes), was_unknown](const Bytes&) {
    for (std::size_t i = 0; i < writes.size(); ++i) {
      Cell& cell = cells_[writes[i].read];
      cell.acknowledged = writes[i].shown;
      if (!was_unknown[i]) cell.unknown.erase(writes[i].shown);
    }
  };
}

void MoveWorkload::CheckCell(const RedisWords& read, const Bytes& reply) {
  const Cell& cell = cells_[read];
  if (reply == cell.acknowledged || cell.unknown.contains(reply)) return;
  violations_.Add((cell.acknowledged == kNoValue ? "returned: " : "lost: ") + CommandText(read) +
                  " gives " + ReplyToString(reply) + ", not " + ReplyToString(cell.acknowledged));
}

void MoveWorkload::AddWriteOfTwo(std::size_t client, Pipeline& pipeline) {
  std::vector writes{DrawWrite(client, kWrittenPrefixes[0], 0),
                     DrawWrite(client, kWrittenPrefixes.at(1 + random_.Below(2)), 0)};
  const bool deletes = random_.OneIn(3);
  RedisWords words{deletes ? "DEL" : "MSET"};
  for (CellWrite& write : writes) {
    write.shown = deletes ? Bytes(kNoValue) : BulkReplyOf(std::to_string(sent_));
    words.push_back(write.read[1]);
    if (!deletes) words.push_back(std::to_string(sent_));
  }
  pipeline.emplace_back(words, JudgeOfWrites(writes));
  pipeline.emplace_back(RedisWords{"MGET", writes[0].read[1], writes[1].read[1]},
                        [this, writes](const Bytes& reply) {
                          const std::vector<Bytes> values = ElementsOfReply(reply);
                          CheckCell(writes[0].read, values.at(0));
                          CheckCell(writes[1].read, values.at(1));
                        });
}

// Only runs without faults say `merge: loose`, under which a transaction may have several slots.
void MoveWorkload::AddTransaction(std::size_t client, Pipeline& pipeline) {
  const Bytes prefix = DrawPrefix();
  std::vector writes{DrawWrite(client, prefix, 1)};
  if (round_trip_) writes.push_back(DrawWrite(client, prefix, 3));
  pipeline.emplace_back(RedisWords{"MULTI"}, nullptr);
  for (const CellWrite& write : writes) pipeline.emplace_back(write.write, nullptr);
  pipeline.emplace_back(RedisWords{"EXEC"}, JudgeOfWrites(writes));
}

void MoveWorkload::AddListing(Pipeline& pipeline) {
  pipeline.emplace_back(RedisWords{"KEYS", "*cold*"}, [this](const Bytes& reply) {
    const std::size_t listed = ElementsOfReply(reply).size();
    if (listed != cold_keys_.size())
      violations_.Add("listed: KEYS names " + std::to_string(listed) + " cold keys");
  });
}

void MoveWorkload::CheckRegion(ProcessId node) {
  for (const auto& [key, count] : counts_) {
    const std::int64_t sum = NumberInReply(Ask(node, {"GET", key}));
    if (sum >= count.acknowledged && sum <= count.sent) continue;
    violations_.Add((sum > count.sent ? "doubled: " : "lost: ") + key + " is " +
                    std::to_string(sum) + " after " + std::to_string(count.acknowledged) + " of " +
                    std::to_string(count.sent) + " increments");
  }
  std::vector<RedisWords> reads;
  reads.reserve(cells_.size());
  for (const auto& [read, cell] : cells_) reads.push_back(read);
  for (const Bytes& key : cold_keys_) reads.insert(reads.end(), {{"GET", key}, {"TTL", key}});
  const std::shared_ptr<RedisConnection> connection = ConnectByRing(cluster_, node);
  std::vector<Bytes> replies;
  connection->Send(reads,
                   [&replies](std::size_t, const Bytes& reply) { replies.push_back(reply); });
  while (connection->IsWaiting()) cluster_.RunFor(std::chrono::milliseconds(20));
  for (std::size_t i = 0; i < replies.size(); ++i) {
    const Bytes reply = IsErrorIn(replies[i]) ? Ask(node, reads[i]) : replies[i];
    if (i < cells_.size()) {
      CheckCell(reads[i], reply);
    } else if (reads[i][0] == "GET" ? reply != BulkReplyOf(reads[i][1])
                                    : NumberInReply(reply) < kColdTtlSeconds / 2) {
      violations_.Add("lost: " + CommandText(reads[i]) + " gives " + ReplyToString(reply));
    }
  }
  // The count includes any copy that a move has left behind.
  const std::size_t listed = ElementsOfReply(Ask(node, {"KEYS", "*"})).size();
  if (std::cmp_not_equal(NumberInReply(Ask(node, {"DBSIZE"})), listed))
    violations_.Add("left: DBSIZE differs from the " + std::to_string(listed) + " keys");
}

void MoveWorkload::CheckAtRest() {
  for (std::size_t client = 0; client < clients_.size(); client += 2)
    CheckRegion(clients_[client].node);
}

}  // namespace meridian::sim

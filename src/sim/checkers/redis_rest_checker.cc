#include "sim/checkers/redis_rest_checker.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <string>

#include "api/request_rules.h"
#include "sim/checkers/redis_model.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {
namespace {

constexpr Duration kRedisReadsPatience = std::chrono::seconds(30);

struct RegionReplies {
  std::shared_ptr<RedisConnection> connection;
  std::shared_ptr<std::vector<Bytes>> replies;
};

RegionReplies ReadInRegion(SimCluster& cluster, RegionId region,
                           const std::vector<RedisWords>& reads) {
  const ProcessId node = NodeProcess(region, cluster.ring(region).region().nodes.back().id);
  RegionReplies read{std::make_shared<RedisConnection>(
                         cluster, node, RedisConnectionOptions{.is_linearizable = true}),
                     std::make_shared<std::vector<Bytes>>(reads.size(), "-no reply")};
  read.connection->Send(reads, [reads, replies = read.replies](std::size_t i, const Bytes& reply) {
    replies->at(i) = InModelTerms(reads[i], reply);
  });
  return read;
}

std::string WhoReplies(const RegionReplies& region, std::size_t read) {
  return ToString(region.connection->node()) + " replies " +
         ReplyToString(region.replies->at(read));
}

}  // namespace

std::vector<RedisWords> ReadsOfKey(const Bytes& key) {
  return {{"TYPE", key},     {"GET", key}, {"HGETALL", key},
          {"SMEMBERS", key}, {"TTL", key}, {"ZRANGE", key, "0", "-1", "WITHSCORES"}};
}

void CheckRedisRepliesAgree(SimCluster& cluster, const std::vector<Bytes>& keys,
                            Violations& violations) {
  std::vector<RedisWords> reads;
  for (const Bytes& key : keys) std::ranges::copy(ReadsOfKey(key), std::back_inserter(reads));
  std::vector<RegionReplies> regions;
  for (const auto& [region, copies] : cluster.topology().placements.front().replicas) {
    regions.push_back(ReadInRegion(cluster, region, reads));
  }
  const auto waits = [](const RegionReplies& region) { return region.connection->IsWaiting(); };
  const Instant until = cluster.now() + kRedisReadsPatience;
  while (std::ranges::any_of(regions, waits) && cluster.now() < until) {
    cluster.RunFor(std::chrono::milliseconds(20));
  }
  for (std::size_t i = 0; i < reads.size(); ++i) {
    const std::string read = reads[i][0] + ' ' + reads[i][1];
    for (const RegionReplies& region : regions) {
      if (IsRefusal(region.replies->at(i))) {
        violations.Add("unreadable at rest: to " + read + ", " + WhoReplies(region, i));
      } else if (region.replies->at(i) != regions.front().replies->at(i)) {
        violations.Add("regions disagree: to " + read + ", " + WhoReplies(regions.front(), i) +
                       " and " + WhoReplies(region, i));
      }
    }
  }
}

}  // namespace meridian::sim

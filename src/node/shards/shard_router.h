// Hands the requests of a node's clients to its shards, so that they see one node.
//
//     a command on a key, a page of a backup    the shard of its partition
//     steps, the writes of a batch              each its own shard; they are answered together
//     status, readiness, an audit               all shards; their answers are joined
//     anything else                             the first shard
//
// An object belongs to one thread, on which the shards have to answer.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "api/exchange.h"
#include "node/shards/shard_answers.h"
#include "node/shards/shard_map.h"

namespace meridian::node {

// Whether all such requests of a node have to pass the same router.
bool NeedsOneRouter(const api::Exchange& exchange);

class ShardRouter {
 public:
  // An empty answer says that it is in the exchange.
  using Answered = std::function<void(Bytes)>;
  using Serve = std::function<void(unsigned shard, std::shared_ptr<api::Exchange>, Answered)>;

  explicit ShardRouter(Serve serve) : serve_(std::move(serve)) {}

  // An exchange that names its shard already goes there.
  void Submit(const ShardMap& map, std::shared_ptr<api::Exchange> exchange, Answered answered);

 private:
  // A request for all shards, or for one.
  struct Route {
    unsigned shard = 0;
    unsigned shards = 1;  // So many from that one on are asked.
    JoinAnswers join = nullptr;
    unsigned without_gauges_from = kShardsMax;
  };
  struct Share {
    unsigned shard = 0;
    std::shared_ptr<api::Exchange> exchange;
    Bytes body{};
  };
  using JoinShares = std::function<Bytes(std::vector<Share>&)>;

  void Send(unsigned shard, std::shared_ptr<api::Exchange> exchange, Answered answered);
  void Scatter(std::vector<Share> shares, JoinShares join, Answered answered);
  void SubmitSteps(const ShardMap& map, std::shared_ptr<api::Exchange> whole, Answered answered);
  void SubmitBatch(const ShardMap& map, std::shared_ptr<api::Exchange> whole, Answered answered);
  void SubmitAdmin(const ShardMap& map, std::shared_ptr<api::Exchange> whole, Answered answered);
  Route RouteOf(const ShardMap& map, const api::AdminCommand& command);
  Route RouteOfPiece(const api::RestoreBackup& piece, Route of_first_piece);

  const Serve serve_;
  Route of_pieces_;  // Only the first piece of a page says what it is for.
};

}  // namespace meridian::node

// All shards of a node. The first runs on the process's loop, and its view says how many others
// have to run and which of them gets a request (docs/adr/0090-shards.md).
//
//     connection loop ── commands on keys ──────────────────────▶ their shard
//                     ── all others ──▶ the process's loop ──▶ one shard, or all
//
// A shard is started once a view needs it, and then runs until the process ends.

#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "io/loop/request_relay.h"
#include "io/process/memory_governor.h"
#include "node/shards/shard_router.h"
#include "shards/shard_thread.h"

namespace meridian::apps {

class ShardSet final : public OtherShards {
 public:
  // The other shards run while this lives. The process must have opened its ring, and outlive this.
  class Threads {
   public:
    Threads(ShardSet& set, Process& process);
    ~Threads() { Join(); }  // NOLINT(bugprone-exception-escape): see ~ShardThread.
    Threads(const Threads&) = delete;
    Threads& operator=(const Threads&) = delete;

    // Waits for the shards that the node starts with.
    Result<Done> AwaitOpen();
    // Returns whether all stores are closed properly.
    bool Join();

   private:
    ShardSet& set_;
  };

  // All of these must outlive this object.
  ShardSet(const Arguments& arguments, NodeShard& first, const Security& security);

  // This is an io::Serve. `flush` is called soon after answers that no turn of the process has
  // given.
  void SubmitEncoded(Bytes request, std::function<void(Bytes)> answered);
  void AfterEncodedAnswers(std::function<void()> flush) { flush_ = std::move(flush); }

  void Submit(std::shared_ptr<api::Exchange> exchange,
              std::function<void(Bytes)> answered) override;
  io::ServeExchange ServeFrom(boost::asio::io_context& loop, io::ServeExchange to_home) override;
  void Pass(unsigned shard, Message message) override;
  void Pass(unsigned shard, zmq::message_t frame, std::string user) override;
  void SetPeers(const RingPeerList& peers) override;
  void UseSecrets(const std::vector<Bytes>& of_ring, const std::vector<Bytes>& signing) override;
  void Drain(Instant deadline) override;
  void OnServersClosed() override;
  bool HaveEnded() const override { return ended_ + 1 == started_; }
  std::vector<const io::ThreadLoad*> Loads() const override;
  std::string WhyLoading() const override;
  redis::EndedKeys CountEndedKeys() const override;

 private:
  // What one loop needs to reach all shards. Only that loop uses it.
  class Dispatcher {
   public:
    Dispatcher(ShardSet& set, boost::asio::io_context& loop, io::ServeExchange to_first);
    void Submit(std::shared_ptr<api::Exchange> exchange, std::function<void(Bytes)> answered);

   private:
    io::RequestRelay& RelayTo(unsigned shard);

    ShardSet& set_;
    boost::asio::io_context& loop_;
    const io::ServeExchange to_first_;
    node::ShardRouter router_;
    std::array<std::optional<io::RequestRelay>, kShardsMax> relays_;
    std::shared_ptr<const node::ShardMap> map_;
    std::uint64_t map_version_ = 0;
  };

  void FollowView();
  void StartShard();
  io::MemoryGovernor::Cache CachesOfAll();
  // Visits the threads of the shards after the first, and below `end`.
  template <class Visit>
  void ForEachOther(unsigned end, const Visit& visit) const {
    for (unsigned shard = 1; shard < end; ++shard) visit(*threads_.at(shard));
  }

  const Arguments& arguments_;
  NodeShard& first_;
  const Security& security_;
  Process* process_ = nullptr;
  const std::shared_ptr<io::SharedByteBudget> queued_bytes_;
  // Any thread may use the entries that `started_` counts. The first is null.
  std::array<std::unique_ptr<ShardThread>, kShardsMax> threads_;
  std::atomic<unsigned> started_ = 1;
  std::atomic<unsigned> serving_ = 1;
  io::Published<node::ShardMap> map_;
  std::atomic<std::uint64_t> map_version_ = 0;  // It stays 0 until the node has had a second shard.
  std::optional<std::uint64_t> view_;
  std::deque<Dispatcher> dispatchers_;  // The first is that of the process's loop.
  std::optional<io::MemoryGovernor> governor_;
  std::function<void()> flush_;
  bool is_flush_posted_ = false;
  bool is_draining_ = false;
  unsigned ended_ = 0;
};

}  // namespace meridian::apps

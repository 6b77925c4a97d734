// Runs a shard after the first: opens its store, and drives its machine on a loop of its own.
//
// Whatever is posted to the loop waits until the store is open. Call the functions of this class on
// the process's loop, unless they say otherwise.

#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "io/loop/published.h"
#include "shards/node_shard.h"
#include "wiring/other_shards.h"

namespace meridian::apps {

class ShardThread {
 public:
  struct Setup {
    ShardPlan plan;
    std::unique_ptr<io::HmacSigner> signer;
    zmq::context_t& zmq;
    io::ZmqRing::Options ring;
    std::shared_ptr<io::RingKeys> ring_keys;  // No other thread has these. They may be null.
    // These two are called on the shard's thread.
    std::function<void(const Error&)> failed;
    std::function<void()> ended;
  };

  // The thread starts at once. `arguments` must outlive this object.
  ShardThread(const Arguments& arguments, Setup setup);
  // Without the memory to tell the thread to stop, the process has to end.
  ~ShardThread() { Join(); }  // NOLINT(bugprone-exception-escape)
  ShardThread(const ShardThread&) = delete;
  ShardThread& operator=(const ShardThread&) = delete;

  // Call this at most once.
  Result<Done> AwaitOpen() { return opened_.get_future().get(); }
  // Ends the thread, whatever is in flight, and returns whether its store is closed properly.
  bool Join();

  boost::asio::io_context& loop() { return loop_; }
  // Call this one on that loop.
  void Submit(std::shared_ptr<api::Exchange> exchange, io::Driver::Answered answered) {
    shard_->Submit(std::move(exchange), std::move(answered));
  }

  // Any thread may call these two. What exceeds the shard's queue is dropped, as on a network.
  void Deliver(Message message);
  void Deliver(zmq::message_t frame, std::string user);
  void SetPeers(RingPeerList peers);
  void UseSecrets(std::vector<Bytes> of_ring, std::vector<Bytes> signing);
  void Drain(Instant deadline);
  void OnServersClosed();

  // Any thread may call the rest.
  const io::ThreadLoad& load() const { return load_; }
  std::string WhyLoading() const { return *why_loading_.Get(); }
  redis::EndedKeys ended_keys() const { return {evicted_keys_, expired_keys_}; }
  // Calls `use` if the store is open, which it stays meanwhile.
  void WithStore(const std::function<void(const io::RocksdbStorage&)>& use) const;

 private:
  void Run();
  Result<Done> Drive();
  void Publish();
  void SampleLoad();
  bool Admit(std::size_t bytes);
  void SetStore(const io::RocksdbStorage* store);

  const Arguments& arguments_;
  const Setup setup_;
  boost::asio::io_context loop_{1};
  std::promise<Result<Done>> opened_;
  std::atomic<std::size_t> queued_bytes_ = 0;
  io::ThreadLoad load_;
  io::Published<std::string> why_loading_;
  std::atomic<std::uint64_t> evicted_keys_ = 0;
  std::atomic<std::uint64_t> expired_keys_ = 0;
  mutable std::mutex store_mutex_;
  const io::RocksdbStorage* store_ = nullptr;  // That mutex guards it.

  // Only the shard's thread uses these.
  std::unique_ptr<NodeShard> shard_;
  std::unique_ptr<io::Driver> driver_;
  std::unique_ptr<io::ZmqRing> ring_;
  boost::asio::steady_timer load_timer_{loop_};
  std::string published_why_;
  bool are_servers_closed_ = false;
  bool is_closed_properly_ = true;

  std::thread thread_;
};

}  // namespace meridian::apps

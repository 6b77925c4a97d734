#include "shards/shard_thread.h"

#include <pthread.h>

#include <boost/asio/post.hpp>
#include <utility>

#include "io/loop/clocks.h"

namespace meridian::apps {
namespace {

constexpr Duration kBetweenLoadSamples = std::chrono::seconds(2);

}  // namespace

ShardThread::ShardThread(const Arguments& arguments, Setup setup)
    : arguments_(arguments), setup_(std::move(setup)), thread_([this] { Run(); }) {}

bool ShardThread::Join() {
  if (!thread_.joinable()) return is_closed_properly_;
  boost::asio::post(loop_, [this] { driver_->Stop(); });
  thread_.join();
  return is_closed_properly_;
}

void ShardThread::Run() {
  pthread_setname_np(pthread_self(), ("shard-" + std::to_string(setup_.plan.shard)).c_str());
  Result<std::unique_ptr<NodeShard>> opened =
      NodeShard::Open(arguments_, setup_.plan, *setup_.signer);
  if (opened) shard_ = std::move(*opened);
  if (const Result<Done> driven = shard_ ? Drive() : opened.failure(); !driven) {
    opened_.set_value(driven);
    setup_.failed(driven.error());
  }
  ring_.reset();
  driver_.reset();
  SetStore(nullptr);
  if (shard_) is_closed_properly_ = shard_->Close();
  shard_.reset();
  setup_.ended();
}

Result<Done> ShardThread::Drive() {
  io::Driver::Options options = shard_->DriverOptions();
  options.fatal = setup_.failed;
  BoundQueues(arguments_.connections.queue_bytes, setup_.plan.shards, options);
  driver_ = std::make_unique<io::Driver>(loop_, shard_->machine(), std::move(options));
  auto ring = io::ZmqRing::Open(loop_, setup_.zmq, setup_.ring,
                                [this](Message message) { driver_->Deliver(std::move(message)); });
  if (!ring) return ring.failure();
  ring_ = std::move(*ring);
  const NodeShard::Attachment attachment(*shard_, *driver_);
  driver_->UseRing(*ring_);
  shard_->KeepSignsOfLife(*driver_);
  driver_->AfterTurn([this] { Publish(); });
  shard_->machine().Start(io::Now());
  Publish();
  SetStore(&shard_->store());
  SampleLoad();
  opened_.set_value(Done{});
  driver_->Run();
  // The last turn's answers have yet to leave, and requests that came meanwhile are refused.
  loop_.restart();
  load_timer_.cancel();
  loop_.poll();
  return Done{};
}

void ShardThread::Publish() {
  const node::RingNode& machine = shard_->machine();
  ring_->Speak(machine.formats().speaks());
  evicted_keys_.store(machine.evicted_keys(), std::memory_order_relaxed);
  expired_keys_.store(machine.expired_keys(), std::memory_order_relaxed);
  if (machine.loading().why() != published_why_)
    why_loading_.Set(published_why_ = machine.loading().why());
}

void ShardThread::SampleLoad() {
  load_.Sample(io::Now().monotonic, std::chrono::floor<Duration>(io::ThreadTime()));
  load_timer_.expires_after(kBetweenLoadSamples);
  load_timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) SampleLoad();
  });
}

// One message always fits, however large it is.
bool ShardThread::Admit(std::size_t bytes) {
  if (queued_bytes_ >= arguments_.connections.queue_bytes / setup_.plan.shards) return false;
  queued_bytes_ += bytes;
  return true;
}

void ShardThread::Deliver(Message message) {
  if (!Admit(sizeof(Message) + message.body.size())) return;
  boost::asio::post(loop_, [this, message = std::move(message)]() mutable {
    queued_bytes_ -= sizeof(Message) + message.body.size();
    driver_->Deliver(std::move(message));
  });
}

void ShardThread::Deliver(zmq::message_t frame, std::string user) {
  if (!Admit(sizeof(Message) + frame.size())) return;
  boost::asio::post(loop_, [this, frame = std::move(frame), user = std::move(user)] {
    queued_bytes_ -= sizeof(Message) + frame.size();
    ring_->TakeFrame({frame.data<char>(), frame.size()}, user);
  });
}

void ShardThread::SetPeers(RingPeerList peers) {
  boost::asio::post(loop_, [this, peers = std::move(peers)] {
    if (setup_.ring_keys) setup_.ring_keys->SetProcesses(peers.names);
    ring_->SetPeers(peers.endpoints);
  });
}

void ShardThread::UseSecrets(std::vector<Bytes> of_ring, std::vector<Bytes> signing) {
  boost::asio::post(loop_, [this, of_ring = std::move(of_ring), signing = std::move(signing)] {
    setup_.signer->Use(signing);
    setup_.ring_keys->SetSecrets(of_ring);
    if (const Result<Done> bound = ring_->Rebind(); !bound) setup_.failed(bound.error());
  });
}

void ShardThread::Drain(Instant deadline) {
  boost::asio::post(loop_, [this, deadline] {
    driver_->Drain(deadline, nullptr, [this] { return are_servers_closed_; });
  });
}

void ShardThread::OnServersClosed() {
  boost::asio::post(loop_, [this] {
    are_servers_closed_ = true;
    driver_->CheckDrainedSoon();
  });
}

void ShardThread::SetStore(const io::RocksdbStorage* store) {
  const std::scoped_lock lock(store_mutex_);
  store_ = store;
}

void ShardThread::WithStore(const std::function<void(const io::RocksdbStorage&)>& use) const {
  const std::scoped_lock lock(store_mutex_);
  if (store_ != nullptr) use(*store_);
}

}  // namespace meridian::apps

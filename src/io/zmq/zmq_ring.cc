#include "io/zmq/zmq_ring.h"

#include <algorithm>
#include <boost/asio/post.hpp>

#include "base/check.h"
#include "io/tcp/resolve.h"

namespace meridian::io {
namespace {

// For the goodbyes of a process that ends.
constexpr int kGoodbyeMs = 300;

// More than this waits for the machine's next turn, so that a flood cannot fill memory.
constexpr int kRingFramesAWake = 256;
constexpr std::size_t kRingBytesAWake = std::size_t{16} << 20;
// Frames are cut about here, so that a long queue does not stall a peer's small messages.
constexpr std::size_t kRingFrameGoal = std::size_t{1} << 20;

constexpr std::size_t kWaitingBytesMax = std::size_t{64} << 10;

// Names come from outside: no more than so many are told of, and remembered.
constexpr std::size_t kForeignTold = 16;

// After so long without a connection another address or key is tried, if there may be one.
constexpr std::chrono::seconds kLostAfter{1};

// A frame is for one shard. Each shard's messages keep their order.
void GroupByShard(std::vector<Bytes>& queue, std::vector<std::uint8_t>& shards) {
  if (std::ranges::is_sorted(shards)) return;
  std::vector<Bytes> grouped;
  grouped.reserve(queue.size());
  for (unsigned shard = 0; shard < kShardsMax; ++shard) {
    for (std::size_t i = 0; i < queue.size(); ++i) {
      if (shards[i] == shard) grouped.push_back(std::move(queue[i]));
    }
  }
  queue = std::move(grouped);
  std::ranges::sort(shards);
}

std::optional<CurveOptions> CurveOfRing(const ZmqRing::Options& options) {
  if (!options.keys) return std::nullopt;
  return CurveOptions{options.keys->own(), {}, kRingDomain};
}

}  // namespace

Result<std::unique_ptr<ZmqRing>> ZmqRing::Open(asio::io_context& loop, zmq::context_t& context,
                                               Options options, Inbox inbox) {
  std::unique_ptr<ZmqRing> ring(new ZmqRing(loop, context, std::move(options), std::move(inbox)));
  if (ring->options_.shard != 0) return ring;
  // A finite receive mark is safe here: each connection to a bound socket has its own session.
  auto router = ZmqSocket::Open(loop, context,
                                {.kind = ZmqSocket::Kind::kRouter,
                                 .send_mark = 1,
                                 .receive_mark = ring->options_.frames_received_max,
                                 .curve = CurveOfRing(ring->options_)});
  if (!router) return router.failure();
  ring->router_ = std::move(*router);
  const Options& given = ring->options_;
  const auto drain = [raw = ring.get()] { raw->Drain(); };
  if (given.keys) {
    auto guard = ConnectionGuard::Open(loop, context, *ring->router_, given.bind,
                                       given.unauthenticated, drain, given.refused);
    if (!guard) return guard.failure();
    ring->guard_ = std::move(*guard);
  }
  if (Result<Done> bound = ring->router_->Bind(given.bind, given.exposure); !bound) {
    return bound.failure();
  }
  ring->router_->OnWake(drain);
  ring->router_->Wait();
  return ring;
}

ZmqRing::ZmqRing(asio::io_context& loop, zmq::context_t& context, Options options, Inbox inbox)
    : loop_(loop),
      context_(context),
      options_(std::move(options)),
      inbox_(std::move(inbox)),
      own_process_(options_.shard == 0
                       ? options_.self
                       : NodeProcess(options_.self.region, NodeOfMember({options_.self.number}))),
      self_(std::make_shared<ZmqRing*>(this)) {
  SetPeers(options_.peers);
}

// The topology's number of shards is no bound, because a removed shard still serves its clients.
std::pair<ProcessId, unsigned> ZmqRing::PlaceOf(ProcessId member) const {
  const unsigned shard = ShardOfMember({member.number});
  const bool may_be_shard = member.role == Role::kNode && shard != 0 && shard < kShardsMax;
  if (!may_be_shard || member == own_process_ || peers_.contains(member)) return {member, 0};
  return {NodeProcess(member.region, NodeOfMember({member.number})), shard};
}

void ZmqRing::SetPeers(const std::map<ProcessId, std::string>& peers) {
  std::erase_if(peers_, [&](const auto& known) {
    const auto wanted = peers.find(known.first);
    if (wanted != peers.end() && wanted->second == known.second.endpoint) return false;
    std::erase(dirty_, &known.second);
    counters_.messages_dropped += known.second.queue.size();
    return true;
  });
  for (const auto& [process, endpoint] : peers) {
    Peer& peer = peers_[process];
    peer.process = process;
    peer.endpoint = endpoint;
  }
}

void ZmqRing::Send(Message message) {
  const auto [process, shard] = PlaceOf(message.to);
  if (process == own_process_ && options_.pass_message)
    return options_.pass_message(shard, std::move(message));
  const auto found = peers_.find(process);
  if (found == peers_.end() || message.body.size() > kFrameBytesMax - kFrameOverheadMax) {
    ++counters_.messages_dropped;
    return;
  }
  Peer& peer = found->second;
  if (peer.blocked && IsLost(peer)) Dial(peer, peer.endpoint);
  if (!peer.queue.empty() && peer.view != message.view) {
    if (!peer.blocked) FlushPeer(peer);
    if (!peer.queue.empty()) DropQueue(peer);  // of a view that is over: it would be refused
  }
  peer.view = message.view;
  peer.marks[shard] = std::max(peer.marks[shard], message.mark);
  if ((peer.blocked || peer.congested) &&
      peer.queue_bytes + message.body.size() > options_.queue_bytes_max) {
    DropQueue(peer);
  }
  peer.queue_bytes += message.body.size() + sizeof(Bytes);
  peer.queue.push_back(std::move(message.body));
  peer.shards.push_back(static_cast<std::uint8_t>(shard));
  message.may_wait&& peer.queue_bytes < kWaitingBytesMax ? FlushLater() : List(peer);
}

void ZmqRing::List(Peer& peer) {
  if (!std::exchange(peer.listed, true)) dirty_.push_back(&peer);
}

void ZmqRing::FlushLater() {
  if (std::exchange(is_flush_armed_, true)) return;
  flush_timer_.expires_after(options_.wait_max);
  flush_timer_.async_wait([self = std::weak_ptr<ZmqRing*>(self_)](boost::system::error_code) {
    const auto alive = self.lock();
    if (!alive) return;
    ZmqRing& ring = **alive;
    ring.is_flush_armed_ = false;
    for (auto& [process, peer] : ring.peers_) {
      if (!peer.queue.empty()) ring.List(peer);
    }
    ring.Flush();
  });
}

void ZmqRing::Flush() {
  for (Peer* peer : std::exchange(dirty_, {})) {
    peer->listed = false;
    if (!peer->blocked) FlushPeer(*peer);
    if (peer->congested) List(*peer);
  }
}

void ZmqRing::Block(Peer& peer) {
  peer.blocked = true;
  peer.speaks = kOldestProtocol;
  peer.blocked_at = std::chrono::steady_clock::now();
}

bool ZmqRing::IsLost(const Peer& peer) const {
  // ZeroMQ never redials a peer that refused its key, as every peer does before a node has joined.
  const bool may_differ = !HasAddress(peer.endpoint) || options_.keys != nullptr;
  if (peer.dial) return may_differ && peer.dial->HasTriedFor(kLostAfter);
  return (may_differ || !peer.dealer) &&
         std::chrono::steady_clock::now() - peer.blocked_at > kLostAfter;
}

// Sends what is queued once it is connected.
void ZmqRing::Dial(Peer& peer, const std::string& endpoint) {
  peer.dealer.reset();
  peer.dial.reset();
  peer.blocked = false;  // what fails here is tried again with the next message
  const RingKeys* const keys = options_.keys.get();
  if (keys != nullptr && keys->KeysOf(peer.process).empty()) return DropQueue(peer);
  ZmqSocket::Options options{.linger_ms = kGoodbyeMs, .probe = keys != nullptr};
  options.unsent_max = 2 * options_.queue_bytes_max;
  auto dial = ZmqDial::Start(
      loop_, context_, endpoint, options, keys != nullptr ? keys->own() : CurveKeys(),
      keys != nullptr ? keys->KeysOf(peer.process) : std::vector<std::string>(),
      [this, &peer](std::unique_ptr<ZmqSocket> dealer) { OnDialled(peer, std::move(dealer)); });
  if (!dial) return DropQueue(peer);
  peer.dial = std::move(*dial);
  Block(peer);
  if (peer.queue_bytes > options_.queue_bytes_max) DropQueue(peer);
}

void ZmqRing::OnDialled(Peer& peer, std::unique_ptr<ZmqSocket> dealer) {
  peer.dial.reset();
  if (!dealer) return;
  peer.dealer = std::move(dealer);
  peer.dealer->OnWake([this, &peer] { OnWritable(peer); });
  OnWritable(peer);
}

bool ZmqRing::HasOutdatedKeys(const Peer& peer) const {
  const CurveOptions& used = *peer.dealer->curve();
  return used.own != options_.keys->own() || options_.keys->WhoHas(used.server_key) != peer.process;
}

Result<Done> ZmqRing::Rebind() {
  for (auto& [process, peer] : peers_) {
    if (peer.dial) Dial(peer, peer.endpoint);
    if (!peer.dealer || !HasOutdatedKeys(peer)) continue;
    const std::string address = peer.dealer->remote();  // Messages must not wait for a lookup.
    peer.dealer->OnWake([] {});
    peer.retired.Keep(loop_, std::move(peer.dealer));
    Dial(peer, address);
  }
  return router_ ? router_->Rebind(options_.keys->own()) : Done{};
}

void ZmqRing::FlushPeer(Peer& peer) {
  if (!peer.dealer) return Dial(peer, peer.endpoint);
  GroupByShard(peer.queue, peer.shards);
  std::span<const Bytes> rest(peer.queue);
  peer.congested = false;
  while (!rest.empty()) {
    const auto shards = std::span(peer.shards).last(rest.size());
    const unsigned shard = shards.front();
    const auto end = std::ranges::upper_bound(shards, shards.front());
    const std::size_t count =
        ItemsForFrame(rest.first(static_cast<std::size_t>(end - shards.begin())), kRingFrameGoal,
                      [](const Bytes& body) { return body.size(); });
    const auto sent = peer.dealer->Send(
        EncodePeerFrame(options_.system, peer.view, options_.self, rest.first(count),
                        {options_.speaks, peer.speaks}, peer.marks[shard], shard));
    peer.congested = sent == ZmqSocket::Sent::kTooMuch;
    if (sent != ZmqSocket::Sent::kDone) break;
    ++counters_.frames_sent;
    counters_.messages_sent += count;
    rest = rest.subspan(count);
  }
  if (!rest.empty() && !peer.congested) {
    Block(peer);
    peer.dealer->Wait();
  }
  const auto left = static_cast<std::ptrdiff_t>(rest.size());
  peer.queue.erase(peer.queue.begin(), peer.queue.end() - left);
  peer.shards.erase(peer.shards.begin(), peer.shards.end() - left);
  peer.queue_bytes = 0;
  for (const Bytes& body : peer.queue) peer.queue_bytes += body.size() + sizeof(Bytes);
  const bool waits = peer.blocked || peer.congested;
  if (waits && peer.queue_bytes > options_.queue_bytes_max) DropQueue(peer);
}

void ZmqRing::OnWritable(Peer& peer) {
  const bool is_writable = peer.dealer->Writable();
  // After a reconnection, ZeroMQ sends the probe only once this thread has looked at the socket.
  if (!is_writable || options_.keys) peer.dealer->Wait();
  if (!is_writable) return;
  peer.blocked = false;
  FlushPeer(peer);
}

void ZmqRing::DropQueue(Peer& peer) {
  counters_.messages_dropped += peer.queue.size();
  peer.queue.clear();
  peer.shards.clear();
  peer.queue_bytes = 0;
}

void ZmqRing::Drain() {
  std::size_t bytes = 0;
  zmq::message_t part;
  for (int frames = 0; frames < kRingFramesAWake && bytes < kRingBytesAWake; ++frames) {
    if (!router_->Receive(part)) return router_->Wait();
    if (!part.more()) {  // an address without a frame
      ++counters_.frames_corrupt;
      continue;
    }
    if (!router_->Receive(part)) return router_->Wait();
    router_->SkipRest(part);
    bytes += part.size();
    if (guard_ && (!Authenticate(part) || part.empty())) continue;
    const ByteView frame(part.data<char>(), part.size());
    std::string user = UserOf(part);
    if (const unsigned shard = ShardOfFrame(frame); shard == 0) {
      TakeFrame(frame, user);
    } else if (options_.pass_frame) {
      options_.pass_frame(shard, std::exchange(part, {}), std::move(user));
    } else {
      ++counters_.frames_unknown;
    }
  }
  if (std::exchange(drain_posted_, true)) return;
  asio::post(loop_, [self = std::weak_ptr<ZmqRing*>(self_)] {
    const auto alive = self.lock();
    if (!alive) return;
    (*alive)->drain_posted_ = false;
    (*alive)->Drain();
  });
}

// The key was trusted at the handshake, but a rotation may have withdrawn it since.
bool ZmqRing::Authenticate(zmq::message_t& part) {
  if (options_.keys->WhoHas(PeerKeyOf(part))) {
    guard_->Authenticate(part);
    return true;
  }
  ++counters_.frames_unknown;
  guard_->Disconnect(part, "its key is no longer trusted");
  return false;
}

void ZmqRing::TakeFrame(ByteView bytes, const std::string& user) {
  Result<PeerFrame> frame = DecodePeerFrame(bytes, options_.speaks);
  if (!frame) {
    const bool corrupt = frame.error().code == ErrorCode::kCorrupt;
    ++(corrupt ? counters_.frames_corrupt : counters_.frames_unknown);
    return;
  }
  if (frame->system != options_.system) return RefuseForeign(*frame);
  const auto sender = peers_.find(PlaceOf(frame->from).first);
  if (sender == peers_.end()) {
    ++counters_.frames_unknown;
    return;
  }
  if (options_.keys && user != ToString(sender->first)) {
    ++counters_.frames_forged;
    return;
  }
  sender->second.speaks = frame->speaks;
  ++counters_.frames_received;
  counters_.messages_received += frame->bodies.size();
  for (Bytes& body : frame->bodies) {
    inbox_({frame->from, options_.self, std::move(body), frame->view, frame->speaks, false,
            frame->mark});
  }
}

void ZmqRing::RefuseForeign(const PeerFrame& frame) {
  ++counters_.frames_foreign;
  if (foreign_.size() == kForeignTold || !foreign_.insert(frame.system).second) return;
  options_.met_foreign(frame.system, frame.from);
}

}  // namespace meridian::io

#include "io/zmq/client_link.h"

#include <algorithm>
#include <boost/asio/post.hpp>

#include "base/check.h"
#include "io/tcp/resolve.h"

namespace meridian::io {
namespace {

constexpr int kAnswersAWake = 64;
constexpr std::size_t kRequestBytesGoal = std::size_t{1} << 20;
// After so long without a connection, the name is looked up again.
constexpr std::chrono::seconds kRedialAfter{5};

}  // namespace

Result<std::unique_ptr<ClientLink>> ClientLink::Open(asio::io_context& loop, std::string system,
                                                     Epoch epoch,
                                                     const std::map<NodeId, std::string>& endpoints,
                                                     Arrived arrived, Lost lost,
                                                     std::function<void()> turn_over,
                                                     std::optional<ClientAccess> access) {
  std::unique_ptr<ClientLink> link(new ClientLink(loop, std::move(system), epoch,
                                                  std::move(arrived), std::move(lost),
                                                  std::move(turn_over), std::move(access)));
  for (const auto& [node, endpoint] : endpoints) {
    if (Result<Done> connecting = link->Connect(node, endpoint); !connecting) {
      return connecting.failure();
    }
  }
  return link;
}

Result<Done> ClientLink::Connect(NodeId node, const std::string& endpoint) {
  const auto [at, is_new] = peers_.try_emplace(node);
  if (!is_new && at->second.endpoint == endpoint) return Done{};
  at->second.endpoint = endpoint;
  if (!is_new) {
    RedialSoon(node);
    return Done{};
  }
  Result<Done> dialled = Dial(node, at->second, endpoint);
  if (!dialled) peers_.erase(at);
  return dialled;
}

// Not now: this may be a call of that very socket.
void ClientLink::RedialSoon(NodeId node) {
  asio::post(loop_, [self = std::weak_ptr<ClientLink*>(self_), node] {
    if (const auto alive = self.lock()) (*alive)->Redial(node);
  });
}

void ClientLink::Redial(NodeId node) {
  Peer& peer = peers_.at(node);
  peer.dial.reset();
  peer.monitor.reset();
  peer.socket.reset();
  peer.lost = false;
  lost_(node);
  turn_over_();
}

// ZeroMQ would reconnect by itself, but the node may come back with another address or key.
void ClientLink::ReconnectSoon(NodeId node) {
  asio::post(loop_, [self = std::weak_ptr<ClientLink*>(self_), node] {
    const auto alive = self.lock();
    if (!alive) return;
    Peer& peer = (*alive)->peers_.at(node);
    if (peer.lost && !(*alive)->Dial(node, peer, peer.endpoint)) (*alive)->Redial(node);
  });
}

Result<Done> ClientLink::Dial(NodeId node, Peer& peer, const std::string& endpoint) {
  peer.dial.reset();
  peer.monitor.reset();
  peer.socket.reset();
  auto dial = ZmqDial::Start(loop_, context_, endpoint, {}, own_keys_,
                             access_ ? access_->server_keys : std::vector<std::string>(),
                             [this, node, &peer](std::unique_ptr<ZmqSocket> socket) {
                               OnDialled(node, peer, std::move(socket));
                             });
  if (!dial) return dial.failure();
  peer.dial = std::move(*dial);
  return Done{};
}

void ClientLink::OnDialled(NodeId node, Peer& peer, std::unique_ptr<ZmqSocket> socket) {
  peer.dial.reset();
  if (socket) {
    auto monitor = ZmqMonitor::Open(loop_, context_, socket->handle(),
                                    ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_DISCONNECTED,
                                    [this, node, &peer](int event, int) {
                                      OnNews(node, peer, event != ZMQ_EVENT_DISCONNECTED);
                                    });
    if (monitor) peer.monitor = std::move(*monitor);
  }
  if (!peer.monitor) {
    peer.lost = true;  // What is waiting is given back as unsent.
    lost_(node);
    peer.lost = false;
    return turn_over_();
  }
  peer.socket = std::move(socket);
  peer.socket->OnWake([this, node, &peer] { Drain(node, peer); });
  OnNews(node, peer, true);
}

void ClientLink::SetAccess(ClientAccess access) {
  const bool has_other_keys = access.server_keys != access_->server_keys;
  access_ = std::move(access);
  if (!has_other_keys) return;
  for (auto& [node, peer] : peers_) {
    std::string endpoint = peer.endpoint;
    if (peer.socket) {
      if (std::ranges::count(access_->server_keys, peer.socket->curve()->server_key) > 0) continue;
      endpoint = peer.socket->remote();
      peer.monitor.reset();
      peer.retired.Keep(loop_, std::move(peer.socket));
    }
    if (!Dial(node, peer, endpoint)) RedialSoon(node);
  }
}

ClientLink::ClientLink(asio::io_context& loop, std::string system, Epoch epoch, Arrived arrived,
                       Lost lost, std::function<void()> turn_over,
                       std::optional<ClientAccess> access)
    : loop_(loop),
      access_(std::move(access)),
      own_keys_(access_ ? RandomCurveKeys() : CurveKeys{}),
      system_(std::move(system)),
      epoch_(epoch),
      arrived_(std::move(arrived)),
      lost_(std::move(lost)),
      turn_over_(std::move(turn_over)),
      context_(1),
      self_(std::make_shared<ClientLink*>(this)) {}

void ClientLink::Send(NodeId to, std::uint64_t id, Bytes body, Instant keep_until) {
  const auto peer = peers_.find(to);
  MERIDIAN_CHECK(peer != peers_.end());
  peer->second.waiting.push_back({{id, std::move(body)}, keep_until});
}

void ClientLink::Flush() {
  for (auto& [node, peer] : peers_) FlushPeer(node, peer);
}

Bytes ClientLink::FrameOf(const std::vector<ClientItem>& items) const {
  return access_ ? EncodeTokenFrame(system_, access_->token, epoch_, items)
                 : EncodeClientFrame(FrameKind::kRequests, system_, epoch_, items);
}

void ClientLink::FlushPeer(NodeId node, Peer& peer) {
  if (peer.waiting.empty()) return;
  const bool must_dial = !peer.socket && (!peer.dial || peer.dial->HasTriedFor(kRedialAfter));
  if (must_dial && !Dial(node, peer, peer.endpoint)) return;  // tried again with the next
  if (!peer.socket || peer.lost) return;
  std::size_t sent = 0;
  while (sent < peer.waiting.size() && peer.socket->Writable()) {
    const std::span<const Waiting> rest = std::span(peer.waiting).subspan(sent);
    const std::size_t count = ItemsForFrame(
        rest, kRequestBytesGoal, [](const Waiting& waiting) { return waiting.item.body.size(); });
    std::vector<ClientItem> items;
    items.reserve(count);
    for (std::size_t i = sent; i < sent + count; ++i) {
      items.push_back(std::move(peer.waiting[i].item));
    }
    if (peer.socket->Send(FrameOf(items)) != ZmqSocket::Sent::kDone) {
      for (std::size_t i = 0; i < count; ++i) peer.waiting[sent + i].item = std::move(items[i]);
      break;
    }
    sent += count;
  }
  peer.waiting.erase(peer.waiting.begin(),
                     peer.waiting.begin() + static_cast<std::ptrdiff_t>(sent));
  // The send may have swallowed the wake of an answer.
  if (peer.socket->Readable()) {
    asio::post(loop_, [self = std::weak_ptr<ClientLink*>(self_), node, &peer] {
      if (const auto alive = self.lock()) (*alive)->Drain(node, peer);
    });
  }
}

bool ClientLink::ReadAnswers(NodeId node, ZmqSocket* socket) {
  if (socket == nullptr) return true;
  zmq::message_t part;
  for (int frames = 0; frames < kAnswersAWake; ++frames) {
    if (!socket->Receive(part)) {
      socket->Wait();
      return true;
    }
    const bool whole = !part.more();
    socket->SkipRest(part);
    if (!whole) continue;
    Result<ClientFrame> frame =
        DecodeClientFrame(FrameKind::kAnswers, {part.data<char>(), part.size()});
    if (!frame) continue;  // its requests will time out
    for (const ClientItem& item : frame->items) arrived_(node, item.id, item.body);
  }
  return false;
}

void ClientLink::Drain(NodeId node, Peer& peer) {
  if (!ReadAnswers(node, peer.retired.get()) || !ReadAnswers(node, peer.socket.get())) {
    asio::post(loop_, [self = std::weak_ptr<ClientLink*>(self_), node, &peer] {
      if (const auto alive = self.lock()) (*alive)->Drain(node, peer);
    });
  }
  FlushPeer(node, peer);  // the wake may have meant that the node is connected now
  turn_over_();
}

// Answers that came before a loss count; what was not sent yet is given back.
void ClientLink::OnNews(NodeId node, Peer& peer, bool connected) {
  peer.lost = !connected;
  // A frame without requests shows the token, so that the node keeps an idle connection open.
  if (connected && access_) peer.socket->Send(FrameOf({}));
  Drain(node, peer);
  if (connected) return;
  if (access_ || !HasAddress(peer.endpoint)) ReconnectSoon(node);
  lost_(node);
  turn_over_();
}

std::vector<ClientLink::Unsent> ClientLink::Expired(Instant now) {
  std::vector<Unsent> expired;
  for (auto& [node, peer] : peers_) {
    std::erase_if(peer.waiting, [&, id = node](const Waiting& waiting) {
      if (waiting.keep_until > now && !peer.lost) return false;
      expired.push_back({id, waiting.item.id});
      return true;
    });
  }
  return expired;
}

Instant ClientLink::NextDeadline() const {
  Instant next = kNever;
  for (const auto& [node, peer] : peers_) {
    for (const Waiting& waiting : peer.waiting) {
      next = std::min(next, peer.lost ? Instant{} : waiting.keep_until);
    }
  }
  return next;
}

}  // namespace meridian::io

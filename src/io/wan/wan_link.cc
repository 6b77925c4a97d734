#include "io/wan/wan_link.h"

#include <utility>

namespace meridian::io {

WanLink::WanLink(asio::io_context& io, Options options, Inbox inbox, Random random, Log& log)
    : io_(io),
      options_(std::move(options)),
      random_(random),
      log_(log),
      listener_(std::make_shared<WanListener>(io,
                                              WanListener::Options{.system = options_.system,
                                                                   .self = options_.self,
                                                                   .listen = options_.listen,
                                                                   .exposure = options_.exposure,
                                                                   .security = options_.security,
                                                                   .speaks = options_.speaks},
                                              std::move(inbox), log)) {
  const auto peers = std::exchange(options_.peers, {});
  SetPeers(peers);
}

WanLink::~WanLink() {
  listener_->Stop();
  for (const auto& [peer, dialer] : dialers_) dialer->Stop();
}

Result<Done> WanLink::Start() {
  if (Result<Done> listening = listener_->Start(); !listening) return listening;
  started_ = true;
  for (const auto& [peer, dialer] : dialers_) dialer->Start();
  return Done{};
}

void WanLink::SetPeers(const std::map<ProcessId, Endpoint>& peers) {
  std::set<ProcessId> known;
  for (const auto& [peer, address] : peers) known.insert(peer);
  listener_->SetKnown(std::move(known));
  for (const auto& [peer, address] : options_.peers) {
    const auto now = peers.find(peer);
    if (now != peers.end() && now->second == address) continue;
    const auto gone = dialers_.extract(peer);
    gone.mapped()->Stop();
  }
  options_.peers = peers;
  for (const auto& [peer, address] : peers) {
    if (dialers_.contains(peer)) continue;
    const WanDialer::Options dial{
        .hello = {options_.self, peer, options_.epoch, options_.system, options_.speaks},
        .address = address,
        .compression = options_.compression,
        .queue_bytes_max = options_.queue_bytes_max,
        .cap = CapTo(peer.region),
        .security = options_.security,
        .mute_after = options_.mute_after};
    const auto dialer = std::make_shared<WanDialer>(io_, dial, random_.Fork(), log_);
    dialer->Require(oldest_);
    dialers_.emplace(peer, dialer);
    if (started_) dialer->Start();
  }
}

void WanLink::Require(Protocol oldest) {
  if (std::exchange(oldest_, oldest) == oldest) return;
  listener_->Require(oldest);
  for (const auto& [peer, dialer] : dialers_) dialer->Require(oldest);
  if (options_.speaks >= oldest) return;
  options_.speaks = oldest;
  // Each connection has announced the old protocol in its hello.
  const auto peers = options_.peers;
  SetPeers({});
  SetPeers(peers);
}

void WanLink::Send(Message message) {
  const auto dialer = dialers_.find(message.to);
  if (dialer == dialers_.end()) {
    ++unroutable_;
  } else {
    dialer->second->Send(std::move(message.body));
  }
}

void WanLink::Flush() {
  for (const auto& [peer, dialer] : dialers_) dialer->Flush();
}

std::optional<std::size_t> WanLink::RoomTo(ProcessId peer) const {
  const auto dialer = dialers_.find(peer);
  return dialer == dialers_.end() ? std::nullopt : dialer->second->Room();
}

const std::shared_ptr<ByteCap>& WanLink::CapTo(RegionId region) {
  std::shared_ptr<ByteCap>& cap = caps_[region];
  if (!cap) cap = std::make_shared<ByteCap>(options_.cap_bits_per_second);
  return cap;
}

void WanLink::SetCap(RegionId region, std::uint64_t bits_per_second) {
  CapTo(region)->Set(bits_per_second != 0 ? bits_per_second : options_.cap_bits_per_second);
}

void WanLink::SetSharing(std::size_t gateways) {
  for (const auto& [region, cap] : caps_) cap->SetShares(gateways);
}

std::vector<LinkFigures> WanLink::Figures() const {
  std::vector<LinkFigures> all;
  for (const auto& [peer, dialer] : dialers_) {
    const SendFigures& sent = dialer->figures();
    const auto found = listener_->figures().find(peer);
    const ReceiveFigures got =
        found == listener_->figures().end() ? ReceiveFigures{} : found->second;
    all.push_back({.peer = peer,
                   .connected = sent.connected,
                   .protocol = sent.protocol,
                   .reconnects = sent.connects > 0 ? sent.connects - 1 : 0,
                   .bytes_sent = sent.bytes,
                   .plain_bytes_sent = sent.plain_bytes,
                   .messages_sent = sent.messages,
                   .compression = sent.compression,
                   .incompressible_bytes_sent = sent.incompressible_bytes,
                   .drops = sent.drops,
                   .queued_bytes = sent.queued_bytes,
                   .cap_bits_per_second = caps_.at(peer.region)->bits_per_second(),
                   .heard = got.connected,
                   .bytes_received = got.bytes,
                   .plain_bytes_received = got.plain_bytes,
                   .messages_received = got.messages,
                   .corrupt = got.corrupt});
  }
  return all;
}

}  // namespace meridian::io

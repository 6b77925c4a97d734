#include "io/tcp/moved_peers.h"

#include <future>
#include <utility>

#include "io/tcp/can_connect.h"

namespace meridian::io {
namespace {

constexpr Duration kMovedPeerAnswersWithin = std::chrono::seconds(1);
constexpr Duration kBetweenSearchesOfPeers = std::chrono::milliseconds(500);

PeerEndpoints DisputedBy(const PeerBook& file, const PeerBook& in_force) {
  if (file.epoch != Epoch{} && file.epoch < in_force.epoch) return {};
  PeerEndpoints disputed = in_force.endpoints;
  std::erase_if(disputed, [&](const auto& one) {
    const auto stated = file.endpoints.find(one.first);
    return stated == file.endpoints.end() || stated->second == one.second;
  });
  return disputed;
}

PeerEndpoints ThoseThatListen(PeerEndpoints endpoints) {
  std::map<ProcessId, std::future<bool>> tries;
  for (const auto& [peer, endpoint] : endpoints)
    tries[peer] = std::async(std::launch::async, CanConnect, endpoint, kMovedPeerAnswersWithin);
  std::erase_if(endpoints, [&](const auto& one) { return !tries.at(one.first).get(); });
  return endpoints;
}

// Takes those out of `doubted` that have not moved.
PeerEndpoints SearchPeers(const PeerBook& file, Epoch in_force, PeerEndpoints& doubted) {
  if (file.epoch <= in_force) {
    for (const auto& [peer, endpoint] : ThoseThatListen(doubted)) doubted.erase(peer);
  }
  PeerEndpoints stated;
  for (const auto& [peer, endpoint] : doubted) stated[peer] = file.endpoints.at(peer);
  return ThoseThatListen(std::move(stated));
}

}  // namespace

PeerEndpoints FindMovedPeers(const PeerBook& file, const PeerBook& in_force) {
  PeerEndpoints doubted = DisputedBy(file, in_force);
  return SearchPeers(file, in_force.epoch, doubted);
}

void MovedPeers::SetInForce(PeerBook in_force) {
  const std::lock_guard lock(mutex_);
  in_force_ = std::move(in_force);
  doubted_ = DisputedBy(file_, in_force_);
  std::erase_if(moved_, [&](const auto& one) { return !doubted_.contains(one.first); });
  has_changed_ = true;
  if (!doubted_.empty() && !thread_.joinable())
    thread_ = std::jthread([this](const std::stop_token& stop) { Run(stop); });
  wake_.notify_all();
}

PeerEndpoints MovedPeers::ToDial() const {
  const std::lock_guard lock(mutex_);
  PeerEndpoints endpoints = moved_;
  endpoints.insert(in_force_.endpoints.begin(), in_force_.endpoints.end());
  return endpoints;
}

void MovedPeers::Run(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (wake_.wait(lock, stop, [&] { return !doubted_.empty(); }) && !stop.stop_requested()) {
    const Epoch epoch = in_force_.epoch;
    const PeerEndpoints asked = doubted_;
    lock.unlock();
    PeerEndpoints left = asked;
    const PeerEndpoints found = SearchPeers(file_, epoch, left);
    lock.lock();
    if (asked != doubted_) continue;
    doubted_ = std::move(left);
    if (std::exchange(moved_, found) != found) has_changed_ = true;
    wake_.wait_for(lock, stop, kBetweenSearchesOfPeers, [] { return false; });
  }
}

}  // namespace meridian::io

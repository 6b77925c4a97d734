// Chooses the receivers of a periodic message, so that its cost does not grow with the ring.

#pragma once

#include <cstddef>
#include <vector>

namespace meridian::local {

class PeerRotation {
 public:
  // Up to this many peers are all chosen every time.
  static constexpr std::size_t kFewPeers = 4;

  // Each node passes its own number, so that not all choose the same peer at once.
  explicit PeerRotation(std::size_t first) : place_(first) {}

  // Returns `count` peers, at most kFewPeers. They lie far apart, because neighbours tend to fail
  // together. Every peer is chosen within as many calls as there are peers.
  template <class Peer>
  std::vector<Peer> Next(std::vector<Peer> peers, std::size_t count) {
    if (peers.size() <= kFewPeers) return peers;
    std::vector<Peer> chosen;
    chosen.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      chosen.push_back(peers[(place_ + i * peers.size() / count) % peers.size()]);
    }
    ++place_;
    return chosen;
  }

 private:
  std::size_t place_;
};

}  // namespace meridian::local

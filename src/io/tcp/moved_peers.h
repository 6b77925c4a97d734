// Finds the processes that listen where a topology file says, and not where the topology in force
// does. Nodes that have come back at new addresses could otherwise never agree on that file.
//
//     the file has a later epoch      its address counts once somebody listens there
//     it has the same one, or none    likewise, but only while nobody listens at the one in force
//     it has an earlier one           its address never counts

#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "base/ids.h"
#include "io/tcp/tcp.h"

namespace meridian::io {

using PeerEndpoints = std::map<ProcessId, Endpoint>;

struct PeerBook {
  Epoch epoch{};
  PeerEndpoints endpoints{};
};

// Returns the file's addresses that count. It waits for at most a few seconds, and not at all if
// the two agree.
PeerEndpoints FindMovedPeers(const PeerBook& file, const PeerBook& in_force);

// Does the same for a server, again and again, on a thread that runs only if the two disagree.
class MovedPeers {
 public:
  explicit MovedPeers(PeerBook file) : file_(std::move(file)) {}

  void SetInForce(PeerBook in_force);
  // Returns whether ToDial may have changed since the last call.
  bool TakeChange() { return has_changed_.load() && has_changed_.exchange(false); }
  PeerEndpoints ToDial() const;

 private:
  void Run(const std::stop_token& stop);

  const PeerBook file_;
  std::atomic<bool> has_changed_ = false;
  mutable std::mutex mutex_;  // It guards the next three.
  PeerBook in_force_;
  PeerEndpoints doubted_;  // These are the addresses in force at which nobody was found yet.
  PeerEndpoints moved_;
  std::condition_variable_any wake_;
  std::jthread thread_;
};

}  // namespace meridian::io

// Collects the answers to steps that have come in one request, so that they return together.
//
//     of a connection at this node    each answer is left where its step says
//     of a peer                       one ForwardedGroup has them all
//
// A peer does not wait for ever. So when some of its steps are slow, the others are answered first,
// and the slow ones in the turns in which they end.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "api/exchange.h"
#include "base/id_table.h"
#include "base/timer_queue.h"
#include "base/turn.h"
#include "local/messages/forward_messages.h"

namespace meridian::node {

class StepGroups {
 public:
  // `turn` must outlive this object.
  explicit StepGroups(Turn& turn) : turn_(turn) {}

  // Returns the number of the group, which is never 0. Each part has to end once.
  std::uint64_t Begin(RequestTag tag, std::shared_ptr<api::Exchange> whole);
  // Call this once the part has its answer.
  void EndPart(std::uint64_t group, BatchId after);

  // The peer waits for `left`. Each step that is expected before Close has to be answered once.
  std::uint64_t Open(Instant now, ProcessId peer, const local::ForwardGroup& steps, Duration left);
  void Expect(std::uint64_t group) { ++of_peers_.at(group).awaited; }
  void Close(std::uint64_t group) { CountOne(of_peers_.find(group)); }
  void Answer(std::uint64_t group, local::Forwarded answer, BatchId after);

  void Tick(Instant now);
  Instant NextDeadline() const { return timers_.Next(); }
  void EndTurn();

 private:
  struct OfClient {
    RequestTag tag;
    std::shared_ptr<api::Exchange> whole;
    std::size_t awaited = 0;
    BatchId after{};
  };
  struct OfPeer {
    ProcessId peer;
    local::ForwardedGroup unsent;
    std::size_t awaited = 1;
    BatchId after{};
    bool is_late = false;
  };
  using PeerMap = std::map<std::uint64_t, OfPeer>;

  void CountOne(PeerMap::iterator at);
  void Send(OfPeer& group);

  Turn& turn_;
  std::uint64_t last_number_ = 0;
  IdTable<OfClient> of_clients_;
  PeerMap of_peers_;
  std::vector<std::uint64_t> due_;  // These are late, and have answers to send in this turn.
  TimerQueue timers_;
};

}  // namespace meridian::node

// Sends messages in fragments if they have grown too large for a frame, and joins those of others.
//
// This concerns what gateways say about all partitions at once, topologies, and messages with large
// values. Batches of rows have their own pieces (piece_gatherer.h). Fragments leave as the link has
// room, so small messages overtake them. If one is lost, so is its message. All but publications
// are repeated or asked for again, so one is also dropped while its like is on its way to that
// gateway.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/link_gauge.h"
#include "base/ports.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

struct LargeMessageOptions {
  std::size_t whole_bytes_max = std::size_t{4} << 20;
  std::size_t fragment_bytes = std::size_t{64} << 10;
  std::size_t joined_bytes_max = std::size_t{1} << 30;
};

class LargeMessages {
 public:
  struct Joined {
    Bytes body;
    Instant began;  // Its first fragment arrived then.
  };

  // `first_id` differs at every start.
  LargeMessages(std::uint64_t first_id, LargeMessageOptions options)
      : options_(options), last_id_(first_id) {}

  // Takes the large messages to other regions out of `messages`, and adds the fragments that the
  // links have room for.
  void Split(Instant now, const LinkGauge& links, std::vector<Outgoing>& messages);
  // Returns the message with its last fragment.
  std::optional<Joined> Join(Instant now, ProcessId from, const Fragment& fragment);
  // Forgets messages whose fragments have stopped coming.
  void Tick(Instant now);
  Instant NextDeadline() const { return next_; }

 private:
  struct Leaving {
    Message message;
    std::uint64_t id = 0;
    std::size_t sent = 0;
  };
  struct Arriving {
    Joined joined;
    std::uint64_t id = 0;
    Instant last;
    std::map<std::uint64_t, Bytes> early = {};  // These have overtaken another fragment.
  };

  bool HasToQueue(const Message& message) const;
  void Enqueue(Message message);
  void SendFragments(std::deque<Leaving>& queue, std::size_t room,
                     std::vector<Outgoing>& messages) const;

  LargeMessageOptions options_;
  std::uint64_t last_id_;
  std::map<ProcessId, std::deque<Leaving>> leaving_;
  // Fragments of pages (outbox.h) come between those of other messages.
  std::map<ProcessId, std::vector<Arriving>> arriving_;
  Instant next_ = kNever;
};

}  // namespace meridian::wan

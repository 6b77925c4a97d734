// Holds the publications of other regions until a majority here has the writes that they depend on.
//
//     1 (a)   2 (b)   3       3 names no new write, but its connection has made a and b
//     1 (a)   .       3       2 is lost: ResendRequest ──> all that the origin has named, anew
//
// Those of one origin keep their order. One that has waited for too long is dropped, which is a
// gap.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <tuple>

#include "local/messages/home_messages.h"
#include "node/pubsub/seen_poll.h"

namespace meridian::node {

class HeldPublications {
 public:
  static constexpr Duration kHeldAtMost = std::chrono::seconds(10);

  struct Host {
    // A publication without a body brings only dependencies.
    std::function<void(Moment, local::Publication)> deliver;
    std::function<void()> tell_of_gap;
    std::function<void(Moment, const local::ResendRequest&)> ask_origin;
  };

  // The first two must outlive this object. `start` differs at each start of the process.
  HeldPublications(local::Replica& replica, const local::Liveness& liveness, std::uint64_t start,
                   std::size_t bytes_max, Host host)
      : ring_(replica.ring()),
        poll_(replica, liveness, local::SeenKind::kArrivals, start),
        bytes_max_(bytes_max),
        host_(std::move(host)) {}

  // Takes every publication, with a body only if that is new. Its origin's numbers up to
  // `missed_until` have not arrived.
  void Add(Moment now, local::Publication publication, std::uint64_t missed_until);
  void OnAnswer(Moment now, NodeId from, const local::SeenAnswer& answer);
  void FollowView();
  void Tick(Moment now);
  Instant NextDeadline() const { return queues_.empty() ? kNever : poll_at_; }

  std::size_t bytes() const { return bytes_; }
  std::uint64_t dropped() const { return dropped_; }

 private:
  struct Held {
    local::Publication publication;
    Instant since;
    std::size_t bytes = 0;
  };
  // The dependencies of a stream's publications up to some number are unknown, or were not met.
  struct Gap {
    std::uint64_t until = 0;
    std::optional<local::Publication> cumulative{};
    Instant ask_at{};
    Instant heard_at{};
  };
  using Stream = std::tuple<ProcessId, std::uint64_t, PlacementId>;

  static Stream StreamOf(const local::Publication& publication);
  void NoteGap(Instant now, const local::Publication& publication, std::uint64_t until);
  void Want(const local::Dependencies& dependencies);
  bool AreHeld(const local::Dependencies& dependencies) const;
  bool Waits(const local::Publication& publication) const;
  // Returns whether what the stream's earlier publications depend on is here.
  bool CloseGap(Moment now, const local::Publication& publication);
  void Release(Moment now);
  void Poll(Instant now);

  const topology::Ring& ring_;
  SeenPoll poll_;
  const std::size_t bytes_max_;
  const Host host_;
  std::map<ProcessId, std::deque<Held>> queues_;  // None of them is empty.
  std::map<Stream, Gap> gaps_;
  DotsByPartition wanted_;
  Instant polled_at_{};
  Instant poll_at_ = kNever;
  std::size_t bytes_ = 0;
  std::uint64_t dropped_ = 0;
};

}  // namespace meridian::node

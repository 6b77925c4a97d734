// The subscribers of the nodes of other regions, as those have told (own_subscribers.h).
//
// PUBLISH and PUBSUB count them from here, so neither waits for the WAN. What does not fit into the
// budget is not counted.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "base/time.h"
#include "local/messages/notice_messages.h"
#include "topology/ring.h"

namespace meridian::node {

class RemoteSubscribers {
 public:
  // `ring` must outlive this object.
  RemoteSubscribers(const topology::Ring& ring, std::size_t bytes_max)
      : ring_(ring), bytes_max_(bytes_max) {}

  // Returns a request for the origin if something of it is missing.
  std::optional<local::ResendRequest> OnCounts(Instant now, const local::SubscriberCounts& counts);
  // Looks at the regions that rows of the placement may enter. Returns nothing if nobody listens.
  std::optional<api::ChannelFinding> Find(const api::ChannelQuestion& question,
                                          PlacementId placement) const;
  void Tick(Instant now);
  Instant NextDeadline() const { return origins_.empty() ? kNever : look_at_; }

  std::size_t bytes() const { return bytes_; }
  std::uint64_t left_out() const { return left_out_; }

 private:
  struct Entry {
    std::uint64_t count = 0;
    std::uint64_t number = 0;  // This page has brought it.
  };
  using Entries = std::map<api::Subscription, Entry>;
  struct Origin {
    std::uint64_t start = 0;
    std::uint64_t number = 0;
    std::uint64_t missed_until = 0;
    std::uint64_t swept_before = 0;  // No entry is of an earlier page.
    std::uint64_t left_out_at = 0;   // This was the last page that did not fit.
    Instant heard_at{};
    Instant ask_at{};
    Entries entries{};
  };

  void Store(Origin& origin, const api::SubscriberCount& count);
  void EraseBefore(Origin& origin, std::uint64_t number);
  static std::uint64_t CountIn(const Entries& entries, const api::ChannelQuestion& question,
                               const Bytes& channel);
  static std::uint64_t CountPatternsIn(const Entries& entries,
                                       const api::ChannelQuestion& question);

  const topology::Ring& ring_;
  const std::size_t bytes_max_;
  std::map<ProcessId, Origin> origins_;
  Instant look_at_{};
  std::size_t bytes_ = 0;
  std::uint64_t left_out_ = 0;
};

}  // namespace meridian::node

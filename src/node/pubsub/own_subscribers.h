// Tells the other regions how many of this node's clients listen to what.
//
//     changes     are sent within 20 ms, in numbered pages of bounded size
//     a pass      sends every subscription, at first and for a node that has missed a page
//     a beat      repeats the last number each second, for as long as anybody listens
//
// A name may be as private as a key, so it goes only where its database's rows may.

#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <vector>

#include "base/time.h"
#include "local/messages/notice_messages.h"
#include "topology/ring.h"

namespace meridian::node {

// A node forgets the subscribers of another that it has not heard for so long.
inline constexpr Duration kSubscribersLapseAfter = std::chrono::seconds(5);

class OwnSubscribers {
 public:
  // `ring` must outlive this object. `start` differs at each start of the process.
  OwnSubscribers(const topology::Ring& ring, std::uint64_t start) : ring_(ring), start_(start) {}

  void Change(const std::vector<api::SubscriberCount>& changes);
  // A node has missed something up to this number.
  void OnResendRequest(std::uint64_t number) { wants_pass_ |= number >= pass_began_; }
  // Other regions may be allowed to know more, or less.
  void FollowView() { wants_pass_ = true; }
  // Returns what is to be sent now.
  std::vector<local::SubscriberCounts> TakeDue(Instant now);
  Instant NextDeadline() const;

 private:
  struct Entry {
    std::int64_t count = 0;
    std::int64_t told = 0;
    std::list<const api::Subscription*>::iterator queued{};  // It is valid while the two differ.
  };
  using Entries = std::map<api::Subscription, Entry>;

  void Set(Entries::iterator at, std::int64_t count, std::int64_t told);
  std::vector<api::SubscriberCount> NextPage();
  std::vector<RegionId> Receivers() const;
  bool MayKnow(RegionId region, const api::Subscription& subscription) const;

  const topology::Ring& ring_;
  const std::uint64_t start_;
  Entries entries_;
  std::list<const api::Subscription*> changed_;
  std::uint64_t number_ = 0;
  std::uint64_t pass_began_ = 0;
  std::optional<api::Subscription> pass_at_;  // The pass goes on with this one.
  bool wants_pass_ = false;
  Instant sent_at_{};
  Instant page_at_{};
  Instant next_pass_at_{};
  Instant beats_until_{};  // This holds once nobody listens.
};

}  // namespace meridian::node

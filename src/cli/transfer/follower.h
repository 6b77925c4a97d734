// Keeps a mirror up to date, and judges whether the target has all that the source has.
//
//     start the watch ──> scan ──> collect changed keys ──> sync them ──> collect again ...
//                          ^────── whenever a change may have been missed
//
// If the source cannot report changes, one scan follows the other. Redis reports no change of a
// stream's groups, such as XREADGROUP and XACK make, so each round also looks at all streams.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/transfer/mirror.h"

namespace meridian::cli {

class Follower {
 public:
  // The source counts as quiet once nothing has differed for so long.
  static constexpr Duration kQuietTime = std::chrono::seconds(2);

  // The mirror and the watch must outlive this object.
  Follower(Mirror& mirror, ChangeWatch& watch, TransferClock clock)
      : mirror_(mirror), watch_(watch), clock_(std::move(clock)) {}

  // Does a page of work. After a failure it can go on, and then scans again.
  Result<Done> Step();

  // Every write that the source had acknowledged before this instant has been synced.
  std::optional<Instant> complete_until() const { return complete_until_; }
  // Whether the target was equal at that instant, and the source had been quiet before.
  bool IsCaughtUp() const;
  // This is when the round or scan began that has last found a difference.
  Instant last_change_found() const { return last_change_found_; }

  bool IsIdle() const { return !mirror_.position() && due_.empty() && unchecked_.empty(); }
  bool is_tracking() const { return is_tracking_; }
  std::size_t keys_waiting() const { return due_.size() + collected_.size(); }
  // Returns why it has decided to scan again since the last call, or an empty text.
  std::string TakeRescanReason() { return std::exchange(rescan_reason_, {}); }

 private:
  Result<Done> Work();
  Result<Done> BeginScan();
  Result<Done> SyncSomeDue();
  Result<Done> EndRound();
  Result<Done> RecheckSomeStreams();
  std::size_t KeysAtOnce() const;
  void Collect();
  void WantScan(std::string reason);

  Mirror& mirror_;
  ChangeWatch& watch_;
  TransferClock clock_;
  bool needs_scan_ = true;
  bool is_tracking_ = false;
  bool is_in_round_ = false;  // A scan is a round too.
  Instant round_began_{};
  std::set<Bytes> due_;                     // These belong to the present round.
  std::set<Bytes> collected_;               // These belong to the next one.
  std::vector<Mirror::KeyName> unchecked_;  // The present round has yet to look at these streams.
  std::optional<Instant> complete_until_;
  Instant last_change_{};
  Instant last_change_found_{};
  Instant next_retry_{};
  std::string rescan_reason_;
};

}  // namespace meridian::cli

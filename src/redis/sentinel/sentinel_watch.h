// Decides whom a node names as the master at its Redis port, and whom it asks how they are.
//
//     OnOwn, OnHome ──┐
//     TakePeerProbes ─┴─> OnReport ──> Decide ──> view(), and what +switch-master has to say
//
// The master stays until another has been better for kSentinelPatience, unless it is gone or was
// drained. Nobody else is asked anything until Sentinel is used or the region is drained.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "redis/sentinel/sentinel_view.h"

namespace meridian::redis {

// This is what a node says of itself to the others.
struct SentinelReport {
  Handicap handicap{};
  bool has_followers = false;  // Sentinel has sent it clients that are still there.
};

class SentinelWatch {
 public:
  static constexpr Duration kBetweenProbes = std::chrono::seconds(1);
  static constexpr Duration kHomeSilence = std::chrono::milliseconds(2500);

  struct Switch {
    SentinelNode from;
    SentinelNode to;
  };

  explicit SentinelWatch(std::vector<std::string> master_names) {
    view_.master_names = std::move(master_names);
  }

  // `homes` has one namespace of each home with standbys.
  void SetSystem(std::vector<SentinelNode> nodes, const std::vector<std::string>& homes,
                 bool is_drained);
  void NoteUse() { is_used_ = true; }
  // Its `lacks_home` is ignored.
  void OnOwn(Handicap own) { own_ = own; }

  // Each of these probes has to be answered, however late.
  std::vector<std::string> TakeHomeProbes(Instant now);
  void OnHome(const std::string& space, bool has_answered);
  // Subscribers have to hear of the death of any node. `urgent` is asked even if it is not due.
  // If any nodes are `watched`, there are always rounds, and those nodes are in each.
  std::vector<std::string> TakePeerProbes(Instant now, bool has_subscribers,
                                          std::string_view urgent = {},
                                          const std::set<std::string>& watched = {});
  void OnReport(Instant now, const std::string& node, std::optional<SentinelReport> report);

  std::vector<Switch> Decide(Instant now);
  const SentinelView& view() const { return view_; }
  Handicap OwnHandicap(Instant now) const;
  // A home that has not been tried yet counts as lacking here, so that nobody moves on a guess.
  Handicap HandicapForOthers(Instant now) const;
  // Whether nothing is wrong here, and nobody has used Sentinel.
  bool IsDormant() const { return !is_used_ && view_.NamesSelf() && own_ == Handicap{}; }

 private:
  static constexpr Instant kLongAgo = Instant::min();

  struct Home {
    Instant asked_at = kLongAgo;
    bool is_asked = false;
    std::optional<bool> has_answered;
  };
  struct Peer {
    Instant asked_at = kLongAgo;
    bool is_asked = false;
    std::optional<SentinelReport> report;
    Instant good_until = kLongAgo;
    Duration distance = Duration::max();
    bool had_followers = false;
    unsigned misses = 0;
  };

  std::vector<MasterCandidate> Candidates(Instant now) const;
  bool MovesAtOnce(const MasterCandidate* present, const MasterCandidate* best) const;
  const SentinelNode* Find(std::string_view name) const;

  SentinelView view_;
  Handicap own_{.is_unable = true};
  bool is_used_ = false;
  bool is_drained_ = false;
  std::map<std::string, Home> homes_;
  std::map<std::string, Peer> peers_;
  std::optional<SentinelNode> last_named_;
  Instant round_at_ = kLongAgo;
  std::size_t rounds_ = 0;
  Instant beaten_since_ = kNever;
  Instant alone_since_ = kNever;
};

}  // namespace meridian::redis

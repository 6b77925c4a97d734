// Decides which homes and nodes a sentinel asks how they are, and what speaks against its own node.
//
//     OnOwn, TakeHomeProbes ──> OnHome ──> OwnHandicap
//     TakePeerProbes ──> OnReport ──> IsStranded
//
// Nobody is asked anything until Sentinel is used.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "redis/sentinel/sentinel_view.h"

namespace meridian::redis {

class SentinelWatch {
 public:
  static constexpr Duration kBetweenProbes = std::chrono::seconds(1);
  static constexpr Duration kHomeSilence = std::chrono::milliseconds(2500);

  // `homes` has one namespace of each home with standbys.
  void SetSystem(std::vector<SentinelNode> nodes, const std::vector<std::string>& homes);
  void NoteUse() { is_used_ = true; }
  // Its `lacks_home` is ignored.
  void OnOwn(Handicap own) { own_ = own; }

  // Each of these probes has to be answered, however late.
  std::vector<std::string> TakeHomeProbes(Instant now);
  void OnHome(const std::string& space, bool has_answered);
  // The `watched` nodes are asked in each round, and the others take turns.
  std::vector<std::string> TakePeerProbes(Instant now, const std::set<std::string>& watched);
  void OnReport(Instant now, const std::string& node, bool has_answered);

  // Whether the node has for a while reached neither a home nor any node abroad. Call this in
  // every turn.
  bool IsStranded(Instant now);
  Handicap OwnHandicap(Instant now) const;
  // The nearer ones come first.
  const std::vector<SentinelNode>& nodes() const { return nodes_; }
  // Whether nothing is wrong here, and nobody has used Sentinel.
  bool IsDormant() const { return !is_used_ && own_ == Handicap{}; }

 private:
  static constexpr Instant kLongAgo = Instant::min();

  struct Home {
    Instant asked_at = kLongAgo;
    bool is_asked = false;
    std::optional<bool> has_answered;
  };
  struct Peer {
    bool is_asked = false;
    Instant heard_until = kLongAgo;
  };

  std::vector<SentinelNode> nodes_;
  Handicap own_{.is_unable = true};
  bool is_used_ = false;
  std::map<std::string, Home> homes_;
  std::map<std::string, Peer> peers_;
  Instant round_at_ = kLongAgo;
  std::size_t rounds_ = 0;
  Instant alone_since_ = kNever;
};

}  // namespace meridian::redis

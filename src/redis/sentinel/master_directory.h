// Decides which node each master name means (docs/adr/0071-sentinel.md).
//
//     a region's name     its nodes by id, then those of the next regions
//     a node's name       the same, but each region's nodes are counted from that node's place
//
// A name means the first node in its order that is among the fittest, and has not just returned.
// That follows from the topology and from what each node says of itself, and from nothing else. So
// nodes that hear each other agree without a vote.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "redis/sentinel/sentinel_choice.h"

namespace meridian::redis {

struct DirectoryRegion {
  std::string name;
  std::vector<std::string> nodes;  // These have Redis ports, and ascend by id.
  std::vector<std::size_t> order;  // Its clients prefer the regions at these places, in this order.
  bool is_drained = false;
};

// This is what a node says of itself.
struct NodeStanding {
  Handicap handicap{};
  bool is_settled = true;         // It returned at least kSettlesAfter ago.
  std::uint64_t returned_ms = 0;  // This is by its own wall clock, so all nodes see one figure.
};

class MasterDirectory {
 public:
  static constexpr Duration kSettlesAfter = std::chrono::seconds(30);

  struct Switch {
    std::string name;
    std::string from;
    std::string to;
  };
  struct Changes {
    std::vector<Switch> switches;
    // Sentinel clients that have connected since then may be here by a name that has moved on.
    Instant sends_away_since = kNever;
  };

  void SetSystem(std::vector<DirectoryRegion> regions, std::string self);
  // An empty standing means that the node has not answered.
  void OnReport(const std::string& node, std::optional<NodeStanding> standing);
  // Call this at least once a second, or the node takes itself for one that was frozen.
  Changes Decide(Moment now, Handicap own);

  // Returns the node of each name. It is empty if no node is able, or this one was just frozen.
  std::map<std::string, std::string> Masters() const;
  // Whether this node has lost its own name to a fitter one, or for being unable.
  bool IsDisplaced() const;
  // Returns the nodes that should be asked in every round. The others may take turns.
  std::set<std::string> NodesToWatch() const;
  const NodeStanding& standing() const { return own_; }

 private:
  struct Peer {
    std::size_t region = 0;
    std::optional<NodeStanding> standing;
    unsigned misses = 0;
  };
  struct Name {
    std::size_t region = 0;
    std::size_t place = 0;
    std::string master;
    std::string last_master;  // Unlike `master`, this outlasts a time without any.
    Instant moved_at;
    Instant beaten_since = kNever;
  };

  void JudgeSelf(Moment now, Handicap own);
  NodeStanding StandingOf(const std::string& node, const Peer& peer) const;
  std::set<std::string> EligibleNodes() const;
  std::string FirstFor(const Name& name, const std::set<std::string>& eligible) const;
  bool IsLeftAtOnce(const std::string& node) const;
  void Move(Instant now, const std::string& text, const std::string& to, Changes& changes);

  std::vector<DirectoryRegion> regions_;
  std::string self_;
  std::map<std::string, Peer> peers_;  // This node is among them.
  std::map<std::string, Name> names_;
  NodeStanding own_{{.is_unable = true}, false};
  Handicap displaced_by_{.is_unable = true};  // It has lost its own name with this handicap.
  Instant returned_at_ = kNever;
  Instant decided_at_ = kNever;
  Instant listens_until_;          // After a freeze, its reports are stale until then.
  bool has_first_report_ = false;  // The last decision has guessed what is known now.
  Instant sends_away_at_ = kNever;
  Instant sends_away_since_ = kNever;
};

}  // namespace meridian::redis

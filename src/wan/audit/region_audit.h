// The Merkle audit between regions: a gateway's comparisons with the other ones.
//
//     standing     each minute, of this gateway's share of the partitions, at a gentle pace
//     ordered      audit.Begin(now, {.with = eu_west}) compares all with it now; then
//                  audit.Find(id)->is_done(), and figures() says: equal, or so many rows differ
//
// Of two regions the one with the lower number asks; either may be ordered to. What is wrong is
// mended on both sides, rows as they are, with their dots. On a healthy system nothing is found,
// whatever is on its way. docs/adr/0019 has the figures.
//
// No standing comparison runs while an old backlog is shrinking: it would read every leaf of both
// stores, only to find what is being sent. One that is stuck is compared, for rows may be lost.

#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/random.h"
#include "local/repair/audit_peer.h"
#include "wan/audit/comparison.h"

namespace meridian::wan {

struct RegionAuditOptions {
  Duration interval = std::chrono::seconds(60);
  Duration settle = std::chrono::seconds(1);  // between two looks at a leaf, at least
  std::uint64_t bytes_per_second = 1 << 20;   // of the standing comparisons
};

// What all comparisons with one region that mend have come to since the start of this process.
struct PairFigures {
  std::uint64_t rounds = 0;      // that compared everything they were to
  std::uint64_t incomplete = 0;  // others
  bool ttl_values = false;       // The last whole round compared versions with a TTL.
  Instant last_end;              // of a whole round; of the start, before the first
  std::uint64_t left_to_ring = 0;
  std::uint64_t bytes = 0;
  local::CountByCause found{};
  local::CountByCause mended{};
};

class RegionAudit {
 public:
  using Send = std::function<void(Moment, RegionId, const WanMessage&)>;
  struct Neighbour {
    RegionId id;
    bool is_alive = false;
    Duration lag{};             // between the two, as far as it is known
    std::uint64_t backlog = 0;  // The mutations that either lacks of the other.
  };

  // All of these must outlive this object. `boot_id` differs at every start.
  RegionAudit(const topology::Ring& ring, RingCopies& copies, std::uint64_t boot_id,
              RegionAuditOptions options, Send send);

  // Each second: who is there, and which share of the partitions is this gateway's.
  void OnBeat(Moment now, std::uint32_t share, std::uint32_t shares,
              const std::vector<Neighbour>& neighbours);
  // Begins a comparison, and gives the number by which it is found. Nothing when too many run, or
  // the region is not there.
  std::optional<std::uint64_t> Begin(Moment now, ComparisonOrder order);
  // Null when there is none of that number, or not any more: some ended ones are kept.
  const Comparison* Find(std::uint64_t number) const;
  void OnAnswer(Moment now, RegionId from, WanMessage& answer);
  // The ring is another one: what runs ends, incomplete.
  void FollowView(Moment now);
  void Tick(Moment now);
  Instant NextDeadline() const;

  const std::map<RegionId, PairFigures>& pairs() const { return pairs_; }
  bool IsComparing(RegionId with) const;
  // Whether this region compares with that one by itself, each minute; else that one does.
  bool Asks(RegionId with) const { return ring_.self().region < with; }
  // One line for people about each row that was found since the last call.
  std::vector<std::string> TakeLines() { return std::exchange(lines_, {}); }

 private:
  struct Run {
    std::unique_ptr<Comparison> comparison;
    bool is_ordered = false;
    bool is_counted = false;  // it has ended, and the pair's figures have it
  };

  // How far an old backlog has come down, and when.
  struct Shrinking {
    std::uint64_t least = 0;
    Instant until{};
  };

  void FollowBacklog(Moment now, const Neighbour& neighbour);
  bool IsCatchingUp(Moment now, RegionId region) const;
  Duration SettleWith(RegionId region) const;
  std::uint64_t Start(Moment now, ComparisonOrder order, bool is_ordered);
  void BeginStanding(Moment now, std::uint32_t share, std::uint32_t shares);
  void CountEnded(Moment now);
  void Count(Moment now, const Comparison& comparison);
  void Tell(RegionId with, const std::vector<DifferingRow>& rows);

  const topology::Ring& ring_;
  RingCopies& copies_;
  RegionAuditOptions options_;
  Send send_;
  Random random_;
  std::uint64_t boot_id_;
  std::map<RegionId, Neighbour> neighbours_;
  std::map<RegionId, Shrinking> backlogs_;
  std::map<RegionId, Instant> next_round_;
  std::map<RegionId, PairFigures> pairs_;
  std::map<std::uint64_t, Run> runs_;
  std::uint64_t last_run_ = 0;
  std::set<std::pair<RegionId, crdt::RowKey>> left_;  // wrong rows that could not be mended
  std::vector<std::string> lines_;
};

}  // namespace meridian::wan

// Judges a run of the log alone, from the regions' disks and from what clients were told.
//
//     always              a complete copy has the rows that the home had at its position
//                         no election undoes a forced promotion
//     survives: region    a read sees every earlier answered push, and none of those is lost
//                         a push is answered or read only when a second region has held it
//     survives: node      no home runs a request after a later one of its generation has
//                         an election loses at most a lease of writes, or four behind a large entry
//     after any loss      the old home lists each answered push that is gone, if it has its disks

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"
#include "sim/homelog/log_rows.h"

namespace meridian::sim {

class LogChecker {
 public:
  explicit LogChecker(bool survives_region) : survives_region_(survives_region) {}

  void ExpectLargeEntries() { has_large_entries_ = true; }
  void OnWritten(RegionId region, const homelog::State& before, const LogDisk& disk);
  // From now on, reads that rely on the lease may be stale.
  void ExpectSkewedClocks() { has_skewed_clocks_ = true; }
  void OnRun(const homelog::Term& term);
  void OnPushAnswered(const Bytes& item, const homelog::EntryHeader& entry);
  // The read began when so many pushes had been answered.
  void OnReadAnswered(std::size_t pushes, const std::map<Bytes, Bytes>& rows, bool is_leased);
  // The region's disks are gone or old, or it has left.
  void OnForgotten(RegionId region);
  // Requires a system at rest.
  void Finish(const LogDisk& home, const std::map<RegionId, const LogDisk*>& disks);
  void Complain(std::string violation);

  std::size_t pushes() const { return pushes_.size(); }
  // Whether an operator has accepted a loss, or the home's setting does.
  bool may_lose() const { return may_lose_ || !survives_region_; }
  const std::vector<std::string>& violations() const { return violations_; }

 private:
  struct Push {
    Bytes item;
    homelog::EntryHeader entry;
    bool is_listable = true;  // The region that has run it has kept its disks since.
  };

  void OnNewHome(const homelog::State& before, const homelog::State& after);
  bool HasBypassedTheForcedCopy() const;
  static bool IsListed(const Push& push, const LogDisk& disk);

  const bool survives_region_;
  std::map<homelog::Position, std::map<Bytes, Bytes>> rows_at_;
  std::map<Bytes, std::set<RegionId>> holders_;
  std::map<homelog::Generation, homelog::Term> latest_run_;
  std::map<homelog::Term, std::uint64_t> kept_until_ms_;  // An election has continued that term.
  std::vector<Push> pushes_;
  std::map<homelog::Position, homelog::Voters> voters_at_;  // These entries have changed them.
  homelog::State forced_;  // This was the state of the forced copy, just before that.
  homelog::Generation forced_generation_;
  bool has_large_entries_ = false;
  bool has_skewed_clocks_ = false;
  bool was_forced_ = false;
  bool may_lose_ = false;
  std::vector<std::string> violations_;
};

}  // namespace meridian::sim

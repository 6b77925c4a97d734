// What one node remembers of a home's log between transactions, and the rules that follow from that
// and the stored state.
//
// Another node may have been the region's sequencer meanwhile. So each fact here either stays true
// whatever that node has done, or is used only while the stored reign is this node's own.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/command_limits.h"
#include "base/time.h"
#include "homelog/progress.h"

namespace meridian::homelog {

inline constexpr Duration kBeat = std::chrono::seconds(1);
inline constexpr Duration kLease = std::chrono::seconds(5);
// Behind a large entry no beat can be committed. For so long, echoes renew the lease instead.
inline constexpr Duration kLeaseByEchoes = std::chrono::seconds(20);
// This exceeds the lease by more than the rates of two clocks can differ.
inline constexpr Duration kElectionWait = std::chrono::seconds(6);
inline constexpr Duration kHeardFor = std::chrono::seconds(3);
// A home that needs no lease tries so long to hear its standby after it was down.
inline constexpr Duration kListensAfterStart = std::chrono::seconds(8);
// A standby answers nearest reads only if it has all that was acknowledged so long ago.
inline constexpr Duration kStaleAtMost = std::chrono::seconds(5);
inline constexpr Instant kLongAgo = Instant{} - std::chrono::hours(24);

// This is what the topology says, and what the node knows of its region.
struct Settings {
  RegionId self{};
  RegionId first_home{};
  std::map<RegionId, std::string> members{};  // These are the regions with a copy, and their names.
  std::set<RegionId> leaving{};               // These members are to hand their part over.
  bool survives_region = false;
  std::uint64_t log_bytes_max = 0;  // With 0 the log waits for every member.
  // An entry is large beyond either of these. For others, a failover loses at most one lease.
  std::size_t usual_entry_bytes = CommandLimits().home_written_bytes();
  std::size_t usual_entry_rows = CommandLimits().home_written_rows();
  std::set<RegionId> drained{};  // Only an operator or an election makes these the home.
  Notes notes{};
  bool is_unfit = false;          // The region has been unable to take new values for some seconds.
  bool has_served_alone = false;  // This node has seen it serve here without a log.
  Change closing{};  // In any database, this row keeps clients out until a restore has ended.

  bool Stays(RegionId region) const {
    return members.contains(region) && !leaving.contains(region);
  }
  std::string NameOf(RegionId region) const;
};

struct Peer {
  Standing standing{};
  CopyId echoed_copy{};
  std::uint64_t echoed_index = 0;
  Instant heard_at = kLongAgo;
  Instant probed_at = kLongAgo;
  Notes notes{};
  Instant unfit_at = kLongAgo;
  Pulse pulse_before_step{};  // This had come when the running step began.
  Pulse echoed_pulse{};       // A step has been decided since this one came.
  Progress progress{};        // This is of the term that Memory::led names.
};

// This is for a request that is not run here.
struct Refusal {
  RegionId home{};  // If this is set, the request should be repeated there.
  std::string why{};
};

struct Campaign {
  Instant polls_at = kLongAgo;
  bool is_polling = false;
  std::set<CopyId> willing{};
  Term term{};  // This node has asked for votes in it.
  std::set<CopyId> votes{};
};

struct Memory {
  Settings settings{};
  State state{};  // This is as of the last transaction that was decided here.
  bool has_rows = false;
  Instant reign_began = kLongAgo;
  Instant heard_home_at = kLongAgo;
  Instant appended_at = kLongAgo;  // The last append of a home has come then.
  Position followed{};             // This is that of the last step which has followed an append.
  Instant beat_at = kLongAgo;
  std::map<RegionId, Peer> peers{};
  Campaign campaign{};
  Instant stands_until = kLongAgo;  // An operator has told it to stand for election.
  // The log had stood still at this entry when this node took it over.
  Position resumed_at{};
  Instant listens_until = kLongAgo;
  Instant stepped_at = kLongAgo;
  // After each of these moments, the home's log has ended at that position. The oldest is first.
  std::deque<std::pair<Instant, Position>> ends_of_home{};

  // The rest is about the term in which this region was last seen to be the home.
  Term led{};
  Term mismatched{};  // A standby has other entries of this term than the home.
  Instant led_since = kLongAgo;
  std::uint64_t committed = 0;
  std::uint64_t released = 0;  // Replies that have waited for entries up to this one may leave.
  std::uint64_t awaited = 0;   // A reply waits for this entry, which may not be written yet.
  std::deque<std::pair<std::uint64_t, Instant>> written{};  // These entries would renew the lease.
  Instant leased_at = kLongAgo;
  Instant echoed_at = kLongAgo;  // A majority has heard this home since then.
  Instant large_entry_at = kLongAgo;
  Instant handed_over_at = kNever;
  RegionId moves_to{};
  Instant moves_until = kLongAgo;

  // Returns null unless that region was heard lately.
  const Peer* Heard(Instant now, RegionId region) const;
  // Only a complete copy counts, for no other would vote.
  bool HearsCopy(Instant now, CopyId copy) const;
  // Whether the home sends to it. A region that it does not hear must be free to elect another.
  bool SendsTo(Instant now, RegionId region) const;
  // Returns a higher term than the state's, if a region has told of one.
  std::optional<Term> HigherTerm(const State& own) const;

  // Whether a standby in this state may answer a nearest read.
  bool MayShow(Instant now, const State& own) const;
  // Whether this region, as a standby, knows that the home's entry at this position is committed.
  bool KnowsCommitted(const Position& at) const;

  // The following are about the home, whose state may be later than the remembered one.
  bool Leads(const State& own) const { return own.is_home && own.promised == led; }
  std::uint64_t CommittedOf(const State& own) const;
  // Whether a standby may have been forced in its place, and no lease would tell.
  bool MayBeReplaced(Instant now, const State& own) const;
  bool AwaitsStandby(Instant now, const State& own) const {
    return now < listens_until && own.last.at == resumed_at && MayBeReplaced(now, own);
  }
  std::optional<Refusal> RefusalOf(Instant now, const State& own) const;
  // Returns a standby that is out of space, if the home has no majority without such a one. The
  // home then refuses new values, so that reads and deletes can go on.
  RegionId StandbyOutOfSpace(Instant now) const;
  // Returns the voters for the next entry, if they are to change with it.
  std::optional<Voters> NextVoters(Instant now, const State& own) const;
  // Whether that standby would hand the home on at once, because another has better disks.
  bool WouldHandOn(Instant now, RegionId standby) const;
  // Returns the region that it is to hand over to with the next entry, if there is one.
  RegionId Heir(Instant now, const State& own) const;
  // Entries up to the returned index may be erased.
  std::uint64_t TrimBound(const State& own) const;
  // A log beyond its budget may be trimmed up to the returned index, whoever lacks that.
  std::uint64_t TrimBoundInNeed(const State& own) const;
  bool IsOverBudget(const State& own) const;
};

}  // namespace meridian::homelog

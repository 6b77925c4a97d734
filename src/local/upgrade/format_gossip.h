// What a node or gateway knows of its system's format, and how that spreads.
//
//     none, or 2 to 4 from the disk ──> 5 ──> 6      It only rises.
//
// Under a view of a retired format, a process exchanges a notice with its peers each second. After
// that only gateways of different regions do, and whoever knows more than its region's view tells
// that region until the view has followed. So a finalized system pays nothing for this. A process
// drops all messages of releases that lack its format.
//
// This release does not run formats 2 to 4. A peer that does is recognized by its protocol, or by
// its notice if it is of release 0.5. While such a peer is heard, this process is held: it takes
// part in nothing else. If that lasts, it gives up. It never tells of a retired format in a notice,
// so only processes that run that format keep it alive.
//
// The format that is in force in a region is that of its view, which follows (upgrade.h).
//
// From format 6 on, a notice brings the revoked tokens and the record of who has held a home. So a
// process without stored state has these as soon as it knows the format.

#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "api/report.h"
#include "base/turn.h"
#include "local/messages/upgrade_messages.h"
#include "topology/ring.h"

namespace meridian::local {

inline constexpr std::string_view kWaysOutOfRetiredFormat =
    "either upgrade to release 0.5 first and run `meridian upgrade finalize` there, or stop all "
    "processes of the system and then start this release";

class AdminGossip;

class FormatGossip {
 public:
  // Status pages show this.
  static constexpr FormatRelease kOwnRelease = ReleaseOf(kNewestFormat);

  // The references must outlive this object. `ceiling` is the newest protocol that the process
  // speaks until a later format lifts it. The simulator models the previous release with it.
  FormatGossip(const topology::Ring& ring, Turn& turn, Log& log, Protocol ceiling)
      : ring_(ring), turn_(turn), log_(log), ceiling_(std::max(ceiling, kOldestPeerProtocol)) {}

  // The records of `admin` then travel with the format. It must outlive this object.
  void CarryRecordsOf(AdminGossip& admin) { admin_ = &admin; }
  // Call this with every message. If it returns true, nothing else may be done with the message.
  bool Take(Moment now, const Message& message);
  // Raises what is known. The view's format counts without this.
  void Learn(Format format) { learned_ = std::max(learned_, format); }
  // Notes that the system begins in a format that has `merge`. That spreads with the format.
  void LearnNewSystem() { is_new_system_ = true; }
  // Sends the call one hop toward its receiver, unless its answer is known here already.
  void Send(const FormatCall& call);
  // Returns the answers to this process's calls that have come since the last time.
  std::vector<FormatCall> TakeAnswers() { return std::exchange(answers_, {}); }

  void Tick(Moment now);
  Instant NextDeadline() const;
  void Describe(api::Report& report) const;

  Format known() const;
  // Whether the system is known to have a format that this release runs.
  bool is_running() const { return known() >= kOldestRunningFormat; }
  bool is_new_system() const { return is_new_system_ || ring_.topology().HasMerging(); }
  bool is_final() const { return known() == kNewestFormat; }
  // The newest protocol that the transports may announce.
  Protocol speaks() const { return std::max(ceiling_, ProtocolRequiredBy(known())); }
  // Under a ceiling, the process passes for an earlier release.
  Format newest() const { return NewestFormatOf(speaks()); }
  bool MeetsRetiredFormat() const { return !is_running() && met_since_.has_value(); }
  // Names a peer of a retired format, and says what to do. Requires MeetsRetiredFormat().
  std::string Objection() const;
  // Whether the process has to end, with that objection.
  bool HasGivenUp() const { return MeetsRetiredFormat() && has_given_up_; }

 private:
  struct Peer {
    Protocol speaks = 0;
    bool has_told = false;
    bool runs_retired_format = false;
    Instant heard_at;
  };
  struct Refused {
    Instant next_notice;
    Instant next_warning;
  };

  bool IsQuiet() const { return ring_.HasRunningFormat(); }
  bool OwesRegionNews() const { return IsQuiet() && ring_.format() < known(); }
  bool Polls(ProcessId process, const Peer& peer) const;
  std::vector<ProcessId> OthersOfRegion() const;
  Peer& Meet(Moment now, const Message& message);
  void JudgePeers(Moment now);
  FormatNotice Notice(bool wants_answer) const;
  void Tell(ProcessId process, bool wants_answer);
  void Refuse(Moment now, ProcessId from);
  void OnNotice(ProcessId from, const FormatNotice& notice);
  void OnCall(ProcessId from, const FormatCall& call);
  std::optional<ProcessId> NextHop(ProcessId to, Protocol needed);
  FormatCall AnswerTo(const FormatCall& question) const;

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  const Protocol ceiling_;
  AdminGossip* admin_ = nullptr;
  Format learned_ = kNoFormat;
  bool is_new_system_ = false;
  std::map<ProcessId, Peer> peers_;
  std::optional<Instant> met_since_;  // Some peer of a retired format is heard ever since.
  bool has_given_up_ = false;
  std::vector<FormatCall> answers_;
  std::map<ProcessId, Refused> refused_;
  std::uint64_t refused_messages_ = 0;
  std::uint64_t relayed_ = 0;
  Instant next_notice_{};
};

}  // namespace meridian::local

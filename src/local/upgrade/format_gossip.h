// What a node or gateway knows of its system's format, and how that spreads.
//
//     none ──> 2 ──> 3      It only rises. An empty disk and a new gateway begin with none.
//
// Until the format is the newest, a process tells it each second to the peers that speak protocol 3
// or later, and takes the higher of what it knows and what it hears. A peer of the previous release
// is proof of format 2. Once the format is the newest, a process only answers, so a finalized
// system pays nothing for this. It then also drops all messages of the previous release.
//
// The format that is in force in a region is that of its view, which follows (upgrade.h).

#pragma once

#include <map>
#include <optional>

#include "api/report.h"
#include "base/turn.h"
#include "local/messages/upgrade_messages.h"
#include "topology/ring.h"

namespace meridian::local {

class FormatGossip {
 public:
  // The references must outlive this object. `ceiling` is the newest protocol that the process
  // speaks until the upgrade is finalized; below 3, it passes for the previous release.
  FormatGossip(const topology::Ring& ring, Turn& turn, Log& log, Protocol ceiling);

  // Call this with every message. If it returns false, the message must be dropped.
  bool Admit(Moment now, const Message& message);
  // Raises what is known. The view's format counts without this.
  void Learn(Format format) { learned_ = std::max(learned_, format); }
  void OnNotice(ProcessId from, const FormatNotice& notice);
  // Answers or relays the call. Returns an answer that is for this process.
  std::optional<FormatCall> OnCall(ProcessId from, const FormatCall& call);
  // Sends the call one hop toward its receiver. Returns the answer if it is known here already.
  std::optional<FormatCall> Send(const FormatCall& call);

  void Tick(Moment now);
  Instant NextDeadline() const { return is_final() || peers_.empty() ? kNever : next_notice_; }
  void Describe(api::Report& report) const;

  Format known() const;
  bool is_final() const { return known() == kNewestFormat; }
  // The newest protocol that the transports may announce.
  Protocol speaks() const { return std::max(ceiling_, ProtocolRequiredBy(known())); }
  // The newest format that this process can take part in.
  Format newest() const { return speaks() >= kFormatProtocol ? kNewestFormat : kOldestFormat; }

 private:
  void Refuse(Moment now, ProcessId from);
  std::optional<ProcessId> NextHop(ProcessId to);

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  Protocol ceiling_;
  Format learned_ = kNoFormat;
  struct Peer {
    bool is_new = false;  // Its last message came with protocol 3 or later.
    Instant heard_at;
  };
  std::map<ProcessId, Peer> peers_;
  struct Refused {
    Instant next_notice;
    Instant next_warning;
  };
  std::map<ProcessId, Refused> refused_;
  std::uint64_t refused_messages_ = 0;
  std::uint64_t relayed_ = 0;
  Instant next_notice_{};
};

}  // namespace meridian::local

// Spreads revoked tokens, the audit log, and which nodes have held a home, to every node and
// gateway (docs/adr/0046-audit-log.md).
//
//     push           origin ──> its region;  gateway ──> its region and all other gateways
//     anti-entropy   AdminDigests ──> AdminPull, if they differ ──> AdminRecords
//
// Pushing makes it fast, and anti-entropy reliable. Neither needs a quorum or the deciding region.
// A process that holds no record sends nothing, and none does before format 3.

#pragma once

#include <vector>

#include "local/admin/record_set.h"
#include "topology/ring.h"

namespace meridian::local {

class AdminGossip {
 public:
  static constexpr std::size_t kEventsKept = 10'000;

  // The references must outlive this object.
  AdminGossip(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  // Adds a record that was made here, and pushes it.
  void Publish(AdminSet set, const Bytes& key, const Bytes& value);
  // Sends all but the events to a process that is starting, so that it has them before it serves.
  void Greet(ProcessId peer);
  // These two carry the same records in a notice of the format (upgrade/format_gossip.h).
  StartRecords StartRecordsFor(ProcessId peer) const;
  void Learn(ProcessId from, const StartRecords& records);

  void On(Moment now, ProcessId from, const AdminDigests& digests);
  void On(Moment now, ProcessId from, const AdminPull& pull);
  void On(Moment now, ProcessId from, const AdminRecords& received);
  // Handles the message and returns true if it is one of those three.
  bool Take(Moment now, const Message& message);

  void Tick(Moment now);
  Instant NextDeadline() const;

  bool IsOn() const { return ring_.IsKnown(); }
  RecordSet& Of(AdminSet set);
  const RecordSet& events() const { return events_; }
  const RecordSet& revocations() const { return revocations_; }
  const RecordSet& held_homes() const { return held_homes_; }

 private:
  bool Trusts(RegionId region) const;
  bool IsGateway() const { return ring_.self().role == Role::kGateway; }
  // The processes of this role to which this one has a connection.
  std::vector<ProcessId> Peers(Role role) const;
  void SendToAll(const Bytes& body);
  std::uint64_t Draw(Moment now);

  const topology::Ring& ring_;
  Turn& turn_;
  RecordSet revocations_{"revoked", SIZE_MAX};
  RecordSet events_{"event", kEventsKept};
  RecordSet held_homes_{"home_held", SIZE_MAX};
  Instant next_round_{};
  std::uint64_t draws_ = 0;
};

}  // namespace meridian::local

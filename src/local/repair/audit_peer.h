// The answering side of an audit: compares sums, lists rows, and sends or takes whole rows. It
// keeps no state between messages.
//
// An answer is sent only when the data that it describes is durable.

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "local/messages/audit_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

using CountByCause = std::array<std::uint64_t, kAuditCauses>;

struct AuditPeerCounters {
  CountByCause repairs{};        // of this node's copies
  std::uint64_t overtaken = 0;   // repairs that came when the copy had changed already
  std::uint64_t bytes_sent = 0;  // in messages of the audit
};

class AuditPeer {
 public:
  // All of these must outlive this object.
  AuditPeer(const topology::Ring& ring, Turn& turn, Replica& replica)
      : ring_(ring), turn_(turn), replica_(replica) {}

  // Listings tell this time, in milliseconds since 1970.
  void SetClock(std::uint64_t now_ms) { now_ms_ = now_ms; }

  void OnRoots(NodeId from, const AuditRoots& roots);
  void OnLeaves(NodeId from, const AuditLeaves& leaves);
  void OnList(NodeId from, const AuditList& list);
  void OnMend(const AuditMend& mend);
  void OnRestore(NodeId from, const AuditRestore& restore);
  // Puts one copy right with a row of `source`, a name for people. False when the copy is not the
  // one that was judged any more.
  bool Take(const Restored& one, const std::string& source);

  // The same list as OnList answers with, for the copies of the auditing node itself.
  AuditRows List(const AuditList& list) const;
  // One page of such a list. Requires that its partition is held.
  PageRows ListOne(const LeafPage& page, crdt::TtlScope ttl, std::size_t bytes_max) const;
  // Sends this node's rows to one whose copies are wrong.
  void Give(NodeId to, const std::vector<Mend>& rows);
  // Recomputes the leaf's sum from its rows.
  void Recount(const LeafName& leaf);
  void Send(NodeId to, Bytes message);

  // One line for people about each thing that was put right.
  std::vector<std::string> TakeLines() { return std::exchange(lines_, {}); }
  const AuditPeerCounters& counters() const { return counters_; }

 private:
  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  std::uint64_t now_ms_ = 0;
  AuditPeerCounters counters_;
  std::vector<std::string> lines_;
};

}  // namespace meridian::local

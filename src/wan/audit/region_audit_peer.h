// The answering side of an audit between regions: reads its region's copies and compares them with
// what the other gateway sent (wan/messages/region_audit_messages.h). It keeps no state between
// messages.
//
// A question that cannot be answered wholly, since nodes are silent, is answered with what there
// is; the asker knows what it asked for. One that comes again while it is being answered is one.

#pragma once

#include "wan/audit/ring_copies.h"

namespace meridian::wan {

// Equal when all of the roots are, in whatever order.
Fixed64 DigestOfRoots(const std::vector<local::PartitionRoot>& roots);

class RegionAuditPeer {
 public:
  // All of these must outlive this object.
  RegionAuditPeer(Turn& turn, RingCopies& copies) : turn_(turn), copies_(copies) {}

  void OnRoots(Moment now, ProcessId from, const RootsRequest& ask);
  void OnSums(Moment now, ProcessId from, const SumsRequest& ask);
  // Marks, mends and wanted rows come in messages of their own; of a mixed one the first counts.
  void OnCopies(Moment now, ProcessId from, CopiesRequest ask);

 private:
  using Name = std::pair<ProcessId, std::uint64_t>;

  void Compare(Moment now, ProcessId from, const CopiesRequest& ask);
  template <class Answer>
  void Reply(ProcessId to, const Answer& answer);

  Turn& turn_;
  RingCopies& copies_;
  std::set<Name> under_way_;
};

}  // namespace meridian::wan

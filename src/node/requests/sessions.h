// Sessions: a user who moves between regions is shown what he has written, and nothing older than
// what he was shown before.
//
//     us-east answers a put        session = us-east until 12:00:03.120
//     eu-west is asked next        holds all that us-east had acknowledged until 12:00:02.900
//                                  -> MissingFrom: {us-east}: it is read there as well
//     two seconds later            until 12:00:04.900 -> nothing: this region's answer is enough
//
// What of each other region is here, gateways tell (local::RegionMarks). Clocks are compared only
// with themselves: a token names moments of the region that gave it out, and the marks speak of the
// same region's. Within a region all nodes go by the clock of the gateway that is ahead of the
// others, since gateways make the marks; kSlack covers the way of a message.
//
// What a third region wrote, and an answer showed, counts by the stamps of the rows.
// Source: Terry et al., "Session guarantees for weakly consistent replicated data", 1994.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "crdt/row.h"
#include "local/messages/feed_messages.h"
#include "node/requests/session_token.h"
#include "topology/ring.h"

namespace meridian::node {

class Sessions {
 public:
  static constexpr std::uint64_t kSlackMs = 250;        // between processes of a region
  static constexpr std::uint64_t kRegionSlackMs = 500;  // between clocks of different regions

  // The ring must outlive this object.
  explicit Sessions(const topology::Ring& ring) : ring_(ring) {}

  void OnMarks(Moment now, ProcessId gateway, const local::RegionMarks& marks);

  // The regions that have served the session, hold the placement, and have something for it that
  // may not be here yet. Regions that were removed have nothing any more.
  std::vector<RegionId> MissingFrom(Moment now, const SessionToken& token,
                                    PlacementId placement) const;
  // "us-east, up to 3.2 s of it": for people.
  std::string LagText(Moment now, const SessionToken& token,
                      const std::vector<RegionId>& missing) const;

  // The session after an answer of this node, which showed this row; null: it may have shown
  // anything.
  SessionToken After(Moment now, SessionToken token, const crdt::Row* shown) const;

 private:
  struct Told {
    Instant at;
    local::RegionMarks marks;
  };
  static bool IsFresh(Moment now, const Told& told);
  std::uint64_t ClockNow(Moment now) const;
  // 0: unknown.
  std::uint64_t CompleteUntil(Moment now, RegionId region) const;
  bool IsHere(Moment now, const SessionToken::Served& served,
              const std::vector<RegionId>& writers) const;
  // Whether everything that this region may have served is held here, too.
  bool HoldsAllOf(RegionId region) const;
  std::vector<RegionId> Neighbours() const;

  const topology::Ring& ring_;
  std::map<std::uint32_t, Told> told_;  // by gateway
};

}  // namespace meridian::node

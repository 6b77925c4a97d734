// What the log adds to one run of a client's request: a check before it, and an entry after it.

#pragma once

#include <optional>
#include <string>

#include "homelog/member.h"
#include "node/standbys/copy_rows.h"
#include "types/home/home_slot.h"

namespace meridian::node {

class LoggedRequest {
 public:
  // The references must outlive this object.
  LoggedRequest(const homelog::Member& member, local::LocalRows& rows,
                const topology::Topology& topology, PlacementId placement)
      : member_(member), placement_(placement), rows_(rows, topology, placement), copy_(rows_) {}

  enum class Showing : std::uint8_t {
    kNever,
    kSoon,  // It only lacks entries of the client, which are on their way.
    kNow,
  };
  // Says when this region can answer a nearest read as a standby.
  Showing ShowingFor(Moment now, const api::Transact& step);
  // Returns nothing if this region may run the request.
  std::optional<api::ClientAnswer> Refusal(Moment now);
  // Adds the slot's rows to the decision if the step writes, and with them their entry.
  void Log(Moment now, const std::string& space, types::HomeSlot& slot, const api::Transact& step,
           local::RangeDecision& decided);

 private:
  bool HasWritesFor(const api::Transact& step);

  const homelog::Member& member_;
  const PlacementId placement_;
  CopyRows rows_;
  homelog::Copy copy_;
};

}  // namespace meridian::node

#include "api/region_rules.h"

#include "api/request_rules.h"
#include "base/overloaded.h"

namespace meridian::api {

std::optional<ClientAnswer> RegionObjection(const topology::Ring& ring,
                                            const topology::Namespace& space, Access access) {
  const auto region = [&] { return "region " + ring.region().name; };
  if (ring.removed() != Epoch{}) {
    return Refused(Status::kUnavailable, region() + " was removed from the system at epoch " +
                                             std::to_string(ring.removed().value) +
                                             "; ask another region");
  }
  if (access.reads && ring.IsJoining(space.placement)) {
    return Refused(Status::kUnavailable,
                   region() + " does not hold all of namespace '" + space.name +
                       "' yet: it is bootstrapping; ask another region until then");
  }
  if (access.writes && ring.region().state == topology::RegionState::kLeaving) {
    return Refused(Status::kUnavailable,
                   region() + " is leaving and takes no writes; write to another region");
  }
  return std::nullopt;
}

ClientAnswer NotHeldHere(const topology::Ring& ring, const topology::Namespace& space) {
  const topology::Placement& placement = *ring.topology().FindPlacement(space.placement);
  ClientAnswer answer =
      Refused(Status::kBadRequest, "namespace '" + space.name + "' is not held in region " +
                                       ring.region().name + "; ask a region of placement '" +
                                       placement.name + "'");
  for (const auto& [region, copies] : placement.Staying()) {
    answer.values.push_back(ring.topology().FindRegion(region)->name);
    answer.message += (answer.values.size() == 1 ? ": " : ", ") + answer.values.back();
  }
  return answer;
}

ClientAnswer OnlyForRedis(const std::string& space) {
  return Refused(Status::kBadRequest,
                 "namespace '" + space + "' is in a home, which serves only the Redis port");
}

std::optional<ClientAnswer> AwayObjection(const topology::Topology& topology,
                                          const topology::Namespace& space) {
  for (const auto& [region, copies] : topology.FindPlacement(space.placement)->replicas) {
    if (!topology.IsAway(region)) continue;
    return Refused(Status::kUnavailable,
                   "region " + topology.FindRegion(region)->name +
                       " is away; read at local_quorum until it has caught up");
  }
  return std::nullopt;
}

Access AccessOf(const KeyCommand& command) {
  return Visit(Overloaded{
                   [](const Get&) { return Access{.reads = true}; },
                   [](const GetConflicts&) { return Access{.reads = true}; },
                   [](const List&) { return Access{.reads = true}; },
                   [](const GetCounter&) { return Access{.reads = true}; },
                   [](const Put&) { return Access{.writes = true}; },
                   [](const Increment&) { return Access{.writes = true}; },
                   [](const Delete&) {
                     return Access{true, true};
                   },
                   [](const Clear&) {
                     return Access{true, true};
                   },
                   [](const WriteIf&) {
                     return Access{true, true};
                   },
                   [](const Transact& transact) {
                     return Access{true, transact.writes};
                   },
                   [](const Expire&) {
                     return Access{true, true};
                   },
               },
               command);
}

}  // namespace meridian::api

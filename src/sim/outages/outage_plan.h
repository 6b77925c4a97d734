// Faults that last, and that are no clean failures. The plan also says what the manual promises
// while they do.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/faults/member_plan.h"
#include "sim/outages/steady_clients.h"

namespace meridian::sim {

struct Outage {
  enum class Kind : std::uint8_t {
    kLowDisks,
    kScarceDisks,
    kFullDisks,
    kHungReads,
    kHungSyncs,
    kDeadNodes,
    kEmptyBesideDead,  // The first node is down, and the second has started on an empty disk.
    kSaturatedLinks,
    kEditedStandbys,
    kWipedRegion,  // Clocks step meanwhile, and nodes join and leave.
    kMuteNode,     // Nothing that it sends arrives.
    kDeafNode,     // Nothing arrives at it.
    kMuteRegion,
    kDeafRegion,
    kMuteLink,  // What the region sends to the next one is lost, and nothing says so.
    kLossyLinks,
    kBrokenPair,  // What the first node sends to the second is lost.
    kClockAhead,
  };

  Kind kind = Kind::kLowDisks;
  RegionId region{};
  std::vector<ProcessId> nodes{};
  bool is_everywhere = false;  // It strikes the nodes of all regions.

  bool IsOfSpace() const { return kind <= Kind::kFullDisks; }
  bool IsOneWay() const { return kind == Kind::kMuteNode || kind == Kind::kDeafNode; }
  bool CutsOffRegion() const { return kind == Kind::kMuteRegion || kind == Kind::kDeafRegion; }
  // Whether all nodes and their disks work.
  bool SparesNodes() const { return kind >= Kind::kMuteRegion; }
  bool CostsReplicas() const {
    return (kind >= Kind::kHungReads && kind <= Kind::kEmptyBesideDead) || IsOneWay();
  }
  bool Strikes(RegionId id) const { return is_everywhere || id == region; }
  // Status has to have these words when this fails clients.
  const char* Cause() const;
};

class OutagePlan {
 public:
  // The cluster must outlive this object. It draws one outage, or two. With `of_links`, that is
  // mostly one that spares the nodes.
  OutagePlan(SimCluster& cluster, Random random, bool of_links);

  void Strike();
  void Heal();

  const std::vector<Outage>& outages() const { return outages_; }
  // Whether the client may go on failing until the healing, and whether it may even after that.
  bool MayFail(const SteadyClient& client) const;
  bool NeedsOperator(const SteadyClient& client) const;
  std::string ToString() const;

 private:
  Outage Draw(Outage::Kind last);
  Outage DrawOfLinks();
  void StrikeLinks(const Outage& outage);
  bool MayFailAtLevel(const SteadyClient& client) const;
  void StrikeNode(const Outage& outage, ProcessId node);
  void CutOneWay(ProcessId node, bool is_mute);
  void KeepBusy(ProcessId node);
  void Flood(RegionId region);
  void EditStandbys();
  void Wipe(RegionId region);
  bool HomeOutlasts(RegionId region) const;
  const topology::Placement& home() const;

  SimCluster& cluster_;
  Random random_;
  MemberPlan members_;
  std::vector<Outage> outages_;
  bool is_healed_ = false;
};

}  // namespace meridian::sim

#include "sim/outages/outage_plan.h"

#include <algorithm>
#include <memory>

#include "sim/faults/faults.h"
#include "sim/world/sim_topology.h"
#include "topology/topology_writer.h"

namespace meridian::sim {
namespace {

// The flood wants twice what a link carries.
constexpr std::uint64_t kSaturatedBytesPerSecond = 200'000;
constexpr std::size_t kFloodValueBytes = 50'000;
constexpr Duration kBetweenFloodValues = std::chrono::milliseconds(250);
constexpr Duration kWrongClockLead = std::chrono::hours(5);

}  // namespace

const char* Outage::Cause() const {
  switch (kind) {
    case Kind::kLowDisks:
    case Kind::kScarceDisks: return "nearly full";
    case Kind::kFullDisks: return "is full";
    case Kind::kHungReads: return "hangs in a read";
    case Kind::kHungSyncs: return "hangs in a sync";
    case Kind::kDeadNodes: return "is down";
    case Kind::kEmptyBesideDead: return "lack a quorum";
    case Kind::kSaturatedLinks: return "link";
    case Kind::kMuteNode: return "reaches none of them";
    case Kind::kDeafNode: return "hears no other node";
    case Kind::kBrokenPair: return "gets nothing from";
    case Kind::kMuteRegion:
    case Kind::kDeafRegion: return "home";
    default: break;
  }
  return "`meridian ";
}

OutagePlan::OutagePlan(SimCluster& cluster, Random random, bool of_links)
    : cluster_(cluster),
      random_(random),
      members_(cluster, {std::chrono::seconds(6)}, random_.Fork()) {
  if (of_links && !random_.OneIn(4)) {
    outages_ = {DrawOfLinks()};
    return;
  }
  // A home without standbys is lost with its region.
  outages_ = {Draw(home().replicas.size() > 1 ? Outage::Kind::kWipedRegion
                                              : Outage::Kind::kEditedStandbys)};
  if (outages_.front().kind != Outage::Kind::kWipedRegion && random_.OneIn(4))
    outages_.push_back(Draw(Outage::Kind::kDeadNodes));
  Outage& first = outages_.front();
  const bool kills =
      first.kind == Outage::Kind::kDeadNodes || first.kind == Outage::Kind::kEmptyBesideDead;
  if (!kills || home().replicas.at(home().home) != 3 || random_.OneIn(2)) return;
  first.kind = random_.OneIn(2) ? Outage::Kind::kMuteNode : Outage::Kind::kDeafNode;
  first.nodes.resize(1);
}

const topology::Placement& OutagePlan::home() const {
  return *cluster_.topology().FindPlacement(kHomePlacement);
}

Outage OutagePlan::Draw(Outage::Kind last) {
  Outage outage{static_cast<Outage::Kind>(random_.Between(0, static_cast<std::uint64_t>(last))),
                random_.OneIn(2) ? home().home : random_.Pick(cluster_.topology().regions).id};
  if (!outage.IsOfSpace() && !outage.CostsReplicas()) return outage;
  outage.is_everywhere = outage.IsOfSpace() && random_.OneIn(5);
  outage.nodes = cluster_.nodes();
  if (outage.is_everywhere) return outage;
  std::erase_if(outage.nodes, [&](ProcessId node) { return node.region != outage.region; });
  random_.Shuffle(outage.nodes);
  if (outage.kind == Outage::Kind::kEmptyBesideDead && outage.nodes.size() == 1)
    outage.kind = Outage::Kind::kHungReads;
  outage.nodes.resize(
      outage.kind == Outage::Kind::kEmptyBesideDead ? 2 : random_.Between(1, outage.nodes.size()));
  return outage;
}

Outage OutagePlan::DrawOfLinks() {
  Outage outage{static_cast<Outage::Kind>(
                    random_.Between(static_cast<std::uint64_t>(Outage::Kind::kMuteRegion),
                                    static_cast<std::uint64_t>(Outage::Kind::kClockAhead))),
                random_.OneIn(2) ? home().home : random_.Pick(cluster_.topology().regions).id};
  if (outage.kind < Outage::Kind::kBrokenPair) return outage;
  outage.nodes = cluster_.nodes();
  std::erase_if(outage.nodes, [&](ProcessId node) { return node.region != outage.region; });
  random_.Shuffle(outage.nodes);
  if (outage.nodes.size() == 1) outage.kind = Outage::Kind::kClockAhead;
  outage.nodes.resize(outage.kind == Outage::Kind::kBrokenPair ? 2 : 1);
  return outage;
}

void OutagePlan::StrikeLinks(const Outage& outage) {
  using std::chrono::microseconds;
  using std::chrono::milliseconds;
  SimNetwork& network = cluster_.network();
  if (outage.kind == Outage::Kind::kBrokenPair) {
    if (random_.OneIn(2)) KeepBusy(outage.nodes.back());
    return network.Cut(outage.nodes.front(), outage.nodes.back());
  }
  if (outage.kind == Outage::Kind::kClockAhead)
    return cluster_.at(outage.nodes.front()).StepWallClock(kWrongClockLead);
  if (outage.kind == Outage::Kind::kLossyLinks) {
    network.SetRate(kSaturatedBytesPerSecond);
    return network.SetQuality(
        {microseconds(100), microseconds(600)},
        {milliseconds(100), milliseconds(200), 0.01, 0, 0.02, milliseconds(800)});
  }
  const RegionId next{static_cast<std::uint16_t>(outage.region.value % 3 + 1)};
  for (const ProcessId own : cluster_.gateways()) {
    for (const ProcessId other : cluster_.gateways()) {
      if (own.region != outage.region || other.region == own.region) continue;
      if (outage.kind == Outage::Kind::kDeafRegion) {
        network.Cut(other, own);
      } else if (outage.kind == Outage::Kind::kMuteRegion || other.region == next) {
        network.Cut(own, other);
      }
    }
  }
}

void OutagePlan::Strike() {
  if (outages_.front().SparesNodes()) return StrikeLinks(outages_.front());
  for (const Outage& outage : outages_) {
    for (const ProcessId node : outage.nodes) StrikeNode(outage, node);
    if (outage.kind == Outage::Kind::kSaturatedLinks) Flood(outage.region);
    if (outage.kind == Outage::Kind::kEditedStandbys) EditStandbys();
    if (outage.kind == Outage::Kind::kWipedRegion) Wipe(outage.region);
  }
}

void OutagePlan::StrikeNode(const Outage& outage, ProcessId node) {
  SimProcess& process = cluster_.at(node);
  switch (outage.kind) {
    case Outage::Kind::kLowDisks: return process.SetRoom(DiskRoom::kLow);
    case Outage::Kind::kScarceDisks: return process.SetRoom(DiskRoom::kScarce);
    case Outage::Kind::kFullDisks: return process.SetRoom(DiskRoom::kNone);
    case Outage::Kind::kHungReads: return process.SetReadsHang(true);
    case Outage::Kind::kHungSyncs: return process.SetStalled(true);
    case Outage::Kind::kMuteNode: return CutOneWay(node, true);
    case Outage::Kind::kDeafNode: return CutOneWay(node, false);
    default: break;
  }
  if (process.up()) cluster_.Crash(node, false);
  if (outage.kind != Outage::Kind::kEmptyBesideDead || node == outage.nodes.front()) return;
  cluster_.LoseDisk(node);
  cluster_.Start(node);
}

void OutagePlan::CutOneWay(ProcessId node, bool is_mute) {
  for (const auto* const all : {&cluster_.nodes(), &cluster_.gateways()}) {
    for (const ProcessId other : *all) {
      if (other != node) cluster_.network().Cut(is_mute ? node : other, is_mute ? other : node);
    }
  }
}

// Its peers then hear from it all the time.
void OutagePlan::KeepBusy(ProcessId node) {
  if (is_healed_) return;
  cluster_.Ask(node, api::Put{{"last", std::to_string(random_.Below(8))}, "busy"},
               [](const api::ClientAnswer&) {});
  cluster_.queue().After(std::chrono::milliseconds(50), [this, node] { KeepBusy(node); });
}

// Large values leave the home's region, as merged rows and as answers to a distant reader.
void OutagePlan::Flood(RegionId region) {
  if (is_healed_) return;
  cluster_.network().SetRate(kSaturatedBytesPerSecond);
  const Bytes value(kFloodValueBytes, 'v');
  cluster_.Ask(NodeProcess(home().home, {1}),
               api::Put{{"last", std::to_string(random_.Below(8))}, value},
               [](const api::ClientAnswer&) {});
  if (const ProcessId reader = NodeProcess(region, {1}); cluster_.IsUp(reader)) {
    const RedisConnectionOptions options{.has_usual_room = true, .spaces = {"jobs"}};
    std::make_shared<RedisConnection>(cluster_, reader, options)
        ->Send({{"EVAL_RO", "return string.rep('v', ARGV[1])", "0", std::to_string(value.size())}},
               [](std::size_t, const Bytes&) {});
  }
  cluster_.queue().After(kBetweenFloodValues, [this, region] { Flood(region); });
}

// It adds a standby, drops one, or swaps one for another.
void OutagePlan::EditStandbys() {
  topology::Topology next = cluster_.topology();
  ++next.epoch.value;
  topology::Placement& edited = next.placements.back();
  const auto members = static_cast<std::uint16_t>(edited.replicas.size());
  if (members < 3)
    edited.replicas[{static_cast<std::uint16_t>(members + 1)}] = edited.replicas.at(edited.home);
  if (members == 3 || (members == 2 && random_.OneIn(2)))
    edited.replicas.erase({edited.home == RegionId{1} ? std::uint16_t{2} : std::uint16_t{1}});
  if (members == 1)
    edited.survives = random_.OneIn(2) ? topology::Survives::kNode : topology::Survives::kRegion;
  cluster_.Ask(NodeProcess({1}, {1}),
               api::ApplyTopology{next.epoch.value, topology::WriteTopology(next)},
               [](const api::ClientAnswer&) {});
}

// An empty region has only its clocks to tell which incarnations it has used, so those never go
// back.
void OutagePlan::Wipe(RegionId region) {
  for (const auto* const all : {&cluster_.nodes(), &cluster_.gateways()}) {
    for (const ProcessId process : *all) {
      const Duration step =
          random_.OneIn(3) ? DrawBetween(random_, {}, std::chrono::seconds(90)) : Duration{};
      cluster_.at(process).StepWallClock(process.region == region || random_.OneIn(2) ? step
                                                                                      : -step);
      if (process.region != region) continue;
      cluster_.Crash(process, false);
      if (process.role == Role::kNode) cluster_.LoseDisk(process);
      cluster_.queue().After(DrawBetween(random_, std::chrono::seconds(1), std::chrono::seconds(3)),
                             [this, process] { cluster_.Start(process); });
    }
  }
  members_.Start();
}

void OutagePlan::Heal() {
  is_healed_ = true;
  members_.Stop();
  cluster_.network().SetRate(0);
  cluster_.network().HealAll();
  if (const Outage& outage = outages_.front(); outage.kind == Outage::Kind::kClockAhead)
    cluster_.at(outage.nodes.front()).StepWallClock(-kWrongClockLead);
  for (const ProcessId node : cluster_.nodes()) {
    SimProcess& process = cluster_.at(node);
    process.SetRoom(DiskRoom::kPlenty);
    process.SetStalled(false);
    process.SetReadsHang(false);
    if (!process.up()) cluster_.Start(node);
  }
}

bool OutagePlan::HomeOutlasts(RegionId region) const {
  if (!home().replicas.contains(region)) return true;
  return home().survives == topology::Survives::kRegion ? home().replicas.size() == 3
                                                        : region != home().home;
}

// Returns whether the client's level needs more than a plain write, and the outage takes that away.
bool OutagePlan::MayFailAtLevel(const SteadyClient& client) const {
  using Door = SteadyClient::Door;
  return std::ranges::any_of(outages_, [&](const Outage& outage) {
    if (outage.SparesNodes()) {
      if (outage.kind == Outage::Kind::kBrokenPair)
        return client.door == Door::kAll && std::ranges::count(outage.nodes, client.node) != 0;
      const bool needs_region = client.door == Door::kGlobal && outage.Strikes(client.node.region);
      return outage.CutsOffRegion() && (client.door == Door::kEach || needs_region);
    }
    const bool is_of_wan = client.door == Door::kEach || client.door == Door::kGlobal;
    if (outage.kind == Outage::Kind::kSaturatedLinks) return is_of_wan;
    if (outage.kind == Outage::Kind::kEditedStandbys) return false;
    if (client.door == Door::kAll) return outage.Strikes(client.node.region);
    const bool is_minority = outage.nodes.size() == 1 && home().replicas.at(home().home) == 3;
    return is_of_wan && (outages_.size() > 1 || (client.door == Door::kEach && !is_minority));
  });
}

bool OutagePlan::MayFail(const SteadyClient& client) const {
  const bool is_of_home = client.door == SteadyClient::Door::kHome;
  if (MayFailAtLevel(client)) return true;
  if (const Outage& outage = outages_.front(); outage.SparesNodes()) {
    return is_of_home && outage.CutsOffRegion() &&
           (outage.Strikes(client.node.region) || !HomeOutlasts(outage.region));
  }
  const auto strikes = [&](const Outage& one) { return one.Strikes(client.node.region); };
  if (outages_.size() > 1) return is_of_home || std::ranges::any_of(outages_, strikes);
  const Outage& outage = outages_.front();
  if (outage.IsOneWay()) return client.node == outage.nodes.front();
  const bool is_minority = outage.nodes.size() == 1 && home().replicas.at(home().home) == 3;
  if (is_minority || outage.kind == Outage::Kind::kEditedStandbys) return false;
  if (outage.kind == Outage::Kind::kSaturatedLinks)
    return is_of_home && client.node.region != home().home;
  if (outage.kind > Outage::Kind::kScarceDisks)
    return strikes(outage) || (is_of_home && !HomeOutlasts(outage.region));
  if (client.act != SteadyClient::Act::kWrite) return false;
  if (!is_of_home || outage.is_everywhere) return strikes(outage);
  // The home moves to a standby with room, but that may need the scarce region as its own standby.
  const bool needs_it =
      home().replicas.size() == 1 ||
      (outage.kind == Outage::Kind::kScarceDisks && home().survives == topology::Survives::kRegion);
  return needs_it && !HomeOutlasts(outage.region);
}

bool OutagePlan::NeedsOperator(const SteadyClient& client) const {
  const Outage& outage = outages_.front();
  return outage.kind == Outage::Kind::kWipedRegion && client.door == SteadyClient::Door::kHome &&
         !HomeOutlasts(outage.region);
}

std::string OutagePlan::ToString() const {
  static constexpr const char* kNames[] = {"low disks",
                                           "scarce disks",
                                           "full disks",
                                           "hung reads",
                                           "hung syncs",
                                           "dead nodes",
                                           "a dead and an empty node",
                                           "saturated links",
                                           "edited standbys",
                                           "wiped disks",
                                           "a node that cannot send",
                                           "a node that cannot hear",
                                           "a region that cannot send",
                                           "a region that cannot hear",
                                           "a mute link from",
                                           "lossy links, drawn for",
                                           "a broken link",
                                           "a clock that is ahead"};
  std::string text;
  for (const Outage& outage : outages_) {
    text.append("; ").append(kNames[static_cast<int>(outage.kind)]);
    if (outage.nodes.empty()) text.append(" r").append(std::to_string(outage.region.value));
    for (const ProcessId node : outage.nodes) text.append(" ").append(meridian::ToString(node));
  }
  return text;
}

}  // namespace meridian::sim

#include "sim/faults/region_plan.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "topology/merge_settings.h"
#include "topology/merged_databases.h"
#include "topology/region_change.h"
#include "topology/topology_writer.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* kComerName = "comer";
constexpr int kWritesOfComer = 6;

// The ring's own topology with the region that the cluster has besides.
topology::Topology WithComer(const SimCluster& cluster, RegionId comer) {
  topology::Topology next = cluster.ring({1}).topology();
  ++next.epoch.value;
  next.regions.push_back(*cluster.topology().FindRegion(comer));
  for (topology::Placement& placement : next.placements) {
    const auto& copies = cluster.topology().FindPlacement(placement.id)->replicas;
    if (const auto at = copies.find(comer); at != copies.end()) placement.replicas.insert(*at);
  }
  return next;
}

// A system with Redis ports takes a region only once its file says how keys merge, and the file
// can say so only after an upgrade is finalized. Until then, this asks for that and returns
// nothing.
std::optional<topology::Topology> WithChoiceOfMerge(SimCluster& cluster, topology::Topology next) {
  if (!topology::HasRedisPort(next)) return next;
  if (!cluster.ring({1}).Supports(Capability::kMergeChoice)) {
    cluster.Ask(cluster.nodes().front(), api::FinalizeUpgrade{}, [](const api::ClientAnswer&) {});
    return std::nullopt;
  }
  for (topology::Namespace& space : next.namespaces) {
    if (topology::IsMergedDatabase(next, space) && space.merge != topology::Merge::kStrict)
      space.merge = topology::Merge::kLoose;
  }
  return next;
}

// As all simulated ones are: the writer of topologies gives them some.
void WithoutAddresses(topology::Region& region) {
  for (topology::Node& node : region.nodes) node.http = node.ring = node.client = {};
  for (topology::Gateway& gateway : region.gateways) gateway.http = gateway.ring = gateway.wan = {};
}

bool ShowsOn(const SimStorage& disk, const Bytes& value) {
  bool shows = false;
  OrStop(disk.Scan(Column::kData, {}, {}, [&](const Entry& entry) {
    const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
    shows = std::ranges::any_of(
        row.versions, [&](const crdt::Version& version) { return version.value == value; });
    return !shows;
  }));
  return shows;
}

bool HasRowsOf(const SimStorage& disk, PlacementId placement) {
  bool has = false;
  for (const Column column : {Column::kData, Column::kHint}) {
    OrStop(disk.Scan(column, {}, {}, [&](const Entry& entry) {
      has = has || OrStop(crdt::ParseStorageKey(entry.key)).placement == placement;
      return !has;
    }));
  }
  return has;
}

}  // namespace

RegionChanges DrawRegionChanges(Random& random) {
  if (!random.OneIn(6)) return {};
  RegionChanges changes{milliseconds(random.Between(200, 18'000)), RegionChanges::Then::kStays};
  if (random.OneIn(2)) return changes;
  changes.then = random.OneIn(2) ? RegionChanges::Then::kLeaves : RegionChanges::Then::kDies;
  if (changes.then == RegionChanges::Then::kLeaves && random.OneIn(2)) {
    changes.then = RegionChanges::Then::kGivesUp;
  }
  return changes;
}

std::string RegionChanges::ToString() const {
  if (!is_on()) return {};
  constexpr const char* kThen[] = {"", ", and leaves", ", dies and is rescued",
                                   ", gives a placement up and leaves"};
  return "; a region joins after " + std::to_string(Milliseconds(*joins_after)) + "ms" +
         kThen[static_cast<std::size_t>(then)];
}

void RegionPlan::Start() {
  if (changes_.is_on()) cluster_.queue().After(*changes_.joins_after, [this] { Begin(); });
}

void RegionPlan::Begin() {
  const topology::Topology& present = cluster_.ring({1}).topology();
  const std::string& like = present.regions[random_.Below(present.regions.size())].name;
  auto next = topology::WithRegion(present, {kComerName, like, {}});
  MERIDIAN_CHECK(next.has_value());
  WithoutAddresses(next->regions.back());
  comer_ = next->regions.back().id;
  cluster_.JoinRegion(*next, comer_);
  Step();
}

void RegionPlan::Step() {
  phase_ = Next();
  if (phase_ != Phase::kOver) cluster_.queue().After(seconds(1), [this] { Step(); });
}

RegionPlan::Phase RegionPlan::Next() {
  switch (phase_) {
    case Phase::kComing: return Come();
    case Phase::kServing: return Serve();
    case Phase::kGivingUp: return GiveUp();
    case Phase::kErasing: return Erase();
    case Phase::kLeaving: return Leave();
    case Phase::kDead: return Return();
    case Phase::kReturned: return Rescue();
    case Phase::kGone: return Forget();
    case Phase::kOver: return Phase::kOver;
  }
  return Phase::kOver;
}

RegionPlan::Phase RegionPlan::Come() {
  if (cluster_.ring({1}).topology().FindRegion(comer_) == nullptr) {
    if (!held_elsewhere_) held_elsewhere_ = HeldBy(cluster_, {1});
    if (auto next = WithChoiceOfMerge(cluster_, WithComer(cluster_, comer_))) Apply(*next);
    return Phase::kComing;
  }
  const topology::Ring& ring = cluster_.ring(comer_);
  if (ring.view() < 2 || ring.IsJoining()) return Phase::kComing;
  CheckItIsWhole();
  return changes_.then == RegionChanges::Then::kStays ? Phase::kOver : Phase::kServing;
}

// Reads are open there from now on.
void RegionPlan::CheckItIsWhole() {
  const auto held = HeldBy(cluster_, comer_);
  if (!held_elsewhere_ || !held) return;
  // A crash may have taken writes that were seen there but not yet synced.
  for (const auto& [key, dots] : HeldBy(cluster_, {1}).value_or(HeldDots())) {
    const auto earlier = held_elsewhere_->find(key);
    if (earlier != held_elsewhere_->end()) earlier->second = earlier->second.Common(dots);
  }
  if (const auto lack = LackIn(*held, *held_elsewhere_)) {
    violations_.Add("early: the region that joined answers reads, and " + *lack);
  }
}

// Some values of its own, which it may be the only one to have when it goes.
void RegionPlan::Write() {
  const ProcessId node = random_.Pick(Processes());
  if (node.role != Role::kNode) return;
  api::OnKey on;
  on.space = "default";
  on.key = "comer-" + std::to_string(++writes_);
  on.options.timeout_ms = 1000;
  const Bytes value = "of the comer, " + std::to_string(writes_);
  cluster_.Ask(node, api::Put{on, value, {}}, [this, value](const api::ClientAnswer& answer) {
    if (answer.status == api::Status::kOk) promised_.insert(value);
  });
}

RegionPlan::Phase RegionPlan::Serve() {
  if (writes_ < kWritesOfComer) {
    for (int i = 0; i < 3; ++i) Write();
    return Phase::kServing;
  }
  if (changes_.then == RegionChanges::Then::kLeaves) return Phase::kLeaving;
  if (changes_.then == RegionChanges::Then::kGivesUp) return GiveUp();
  for (const ProcessId process : Processes()) {
    if (cluster_.IsUp(process)) cluster_.Crash(process, false);
  }
  return Phase::kDead;
}

RegionPlan::Phase RegionPlan::GiveUp() {
  topology::Topology next = cluster_.ring({1}).topology();
  topology::Placement& placement = next.placements.front();
  if (placement.HasReleased(comer_)) return Phase::kErasing;
  Write();
  if (placement.leaving == comer_) return Phase::kGivingUp;
  placement.replicas.erase(comer_);
  ++next.epoch.value;
  Apply(next);
  return Phase::kGivingUp;
}

// It ends when no row and no hint of the placement is left in the region.
RegionPlan::Phase RegionPlan::Erase() {
  const PlacementId placement = cluster_.topology().placements.front().id;
  const bool is_left = std::ranges::any_of(Processes(), [&](ProcessId process) {
    return process.role == Role::kNode && HasRowsOf(cluster_.at(process).disk(), placement);
  });
  return is_left ? Phase::kErasing : Phase::kLeaving;
}

RegionPlan::Phase RegionPlan::Leave() {
  const topology::Topology& present = cluster_.ring({1}).topology();
  if (present.IsRemoved(comer_)) return Phase::kGone;
  if (present.FindRegion(comer_)->state != topology::RegionState::kLeaving) {
    ApplyRemoval(false);
    return Phase::kLeaving;
  }
  const auto life = Life();
  const bool has_left = life && life->phase == wan::RegionPhase::kLeaving && life->IsDone();
  if (has_left) ApplyRemoval(true);
  return Phase::kLeaving;
}

RegionPlan::Phase RegionPlan::Return() {
  if (!cluster_.ring({1}).topology().IsRemoved(comer_)) {
    ApplyRemoval(true);
    return Phase::kDead;
  }
  for (const ProcessId process : Processes()) {
    if (!cluster_.IsUp(process)) cluster_.Start(process);
  }
  return Phase::kReturned;
}

RegionPlan::Phase RegionPlan::Rescue() {
  const auto life = Life();
  if (life && life->phase == wan::RegionPhase::kRescuing && life->IsDone()) return Phase::kGone;
  for (const ProcessId gateway : Processes()) {
    if (gateway.role != Role::kGateway || !cluster_.IsUp(gateway)) continue;
    cluster_.Ask(gateway, api::RescueRegion{}, [](const api::ClientAnswer&) {});
  }
  return Phase::kReturned;
}

RegionPlan::Phase RegionPlan::Forget() {
  if (!is_healed_) return Phase::kGone;
  cluster_.Forget(comer_);
  return Phase::kOver;
}

// A change that was taken back may have returned a node whose made-up ports the comer has too.
void RegionPlan::Apply(topology::Topology next) {
  for (topology::Region& region : next.regions) WithoutAddresses(region);
  const topology::Region& first = cluster_.ring({1}).region();
  cluster_.Ask(NodeProcess(first.id, first.nodes[random_.Below(first.nodes.size())].id),
               api::ApplyTopology{next.epoch.value, topology::WriteTopology(next)},
               [](const api::ClientAnswer&) {});
}

void RegionPlan::ApplyRemoval(bool for_good) {
  const auto next = topology::WithoutRegion(cluster_.ring({1}).topology(), kComerName, for_good);
  if (next) Apply(*next);
}

// Nodes first.
std::vector<ProcessId> RegionPlan::Processes() const {
  std::vector<ProcessId> processes;
  for (const auto* all : {&cluster_.nodes(), &cluster_.gateways()}) {
    std::ranges::copy_if(*all, std::back_inserter(processes),
                         [&](ProcessId process) { return process.region == comer_; });
  }
  return processes;
}

std::optional<wan::RegionLifeFigures> RegionPlan::Life() const {
  const ProcessId gateway = Processes().back();
  if (!cluster_.IsUp(gateway)) return std::nullopt;
  return cluster_.gateway(gateway).life();
}

std::optional<std::string> RegionPlan::Complaint() const {
  if (changes_.then != RegionChanges::Then::kStays && phase_ != Phase::kOver) {
    return "the region that came has not gone, phase " + std::to_string(static_cast<int>(phase_));
  }
  for (const topology::Region& region : cluster_.topology().regions) {
    const topology::Ring& ring = cluster_.ring(region.id);
    if (comer_ == region.id && ring.view() < 2) return "region " + region.name + " has no view";
    if (ring.IsJoining()) return "region " + region.name + " is not complete";
  }
  return std::nullopt;
}

void RegionPlan::Check() {
  if (changes_.then == RegionChanges::Then::kStays || cluster_.DisksReplaced(comer_) != 0) return;
  const ProcessId node = cluster_.nodes().front();
  for (const Bytes& value : promised_) {
    const bool is_kept = std::ranges::any_of(cluster_.nodes(), [&](ProcessId one) {
      return one.region == node.region && ShowsOn(cluster_.at(one).disk(), value);
    });
    if (is_kept) continue;
    violations_.Add("gone with its region: '" + value + "' was acknowledged there");
  }
}

}  // namespace meridian::sim

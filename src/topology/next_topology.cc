#include "topology/next_topology.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "topology/databases.h"
#include "topology/key_moves.h"
#include "topology/merge_settings.h"
#include "topology/placement_holders.h"
#include "topology/region_change.h"
#include "topology/stored_ids.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

void KeepWhatHappened(const Topology& present, const TopologyFile& file, Topology& next) {
  for (Region& region : next.regions) {
    const Region* was = present.FindRegion(region.id);
    if (was == nullptr) continue;
    const bool stays_drained =
        was->state == RegionState::kDrained && !file.with_state.contains(region.id);
    if (stays_drained) region.state = RegionState::kDrained;
    if (!file.with_away.contains(region.id)) region.away = was->away;
  }
  const Region* decided = present.DecidingRegion();
  if (next.decided_by != RegionId{} || decided == nullptr) return;
  const Region* still = next.FindRegion(decided->id);
  if (still == nullptr || !Topology::Serves(*still)) return;
  // A new region with a lower id would otherwise take its place.
  if (present.decided_by == decided->id || next.DecidingRegion() != still) {
    next.decided_by = decided->id;
  }
}

// False when no id is left.
bool KeepRecords(const Topology& present, Topology& next) {
  if (!AssignStoredIds(present, next)) return false;
  KeepDatabases(present, next);
  RetireMissing(present, next);
  return true;
}

template <class Item>
void NoteStoredIds(const std::string& kind, const std::vector<Item>& before,
                   const std::vector<Item>& after, TopologyPlan& plan) {
  for (const Item& item : after) {
    const bool is_new = std::ranges::find(before, item.id, &Item::id) == before.end();
    if (!is_new || item.file_id.value == 0) continue;
    plan.notes.push_back(kind + ' ' + item.name + " is stored under id " +
                         std::to_string(item.id.value) + ", because other rows may have id " +
                         std::to_string(item.file_id.value) + "; a file may give either");
  }
}

void JudgeRecords(const Topology& present, const Topology& next, TopologyPlan& plan) {
  NoteStoredIds("placement", present.placements, next.placements, plan);
  NoteStoredIds("namespace", present.namespaces, next.namespaces, plan);
  for (const Namespace& space : next.namespaces) {
    const auto retired = std::ranges::find(present.retired, space.id, &Namespace::id);
    // A move empties its target first.
    const bool is_target = space.database && std::ranges::count(present.namespaces, space.database,
                                                                &Namespace::database) != 0;
    const bool returns = retired != present.retired.end() && !is_target;
    if (returns && retired->placement != space.placement) {
      plan.notes.push_back("namespace " + space.name +
                           " was there before in another placement, whose rows do not move; give "
                           "it another id if it is to be empty");
    } else if (returns) {
      plan.notes.push_back("namespace " + space.name +
                           " was there before, and has its rows again; give it another id if it "
                           "is to be empty");
    }
    if (space.database.value_or(0) > kDatabaseMax) {
      plan.refusals.push_back("no new Redis database is left for namespace " + space.name +
                              "; give it an unused one with `database`");
    }
  }
}

// A range is easily copied from a sample, so it never displaces a namespace that keeps silent.
void JudgeRanges(const Topology& present, const TopologyFile& file, const Topology& next,
                 TopologyPlan& plan) {
  for (const auto& [id, number] : DatabaseNumbersOf(present)) {
    const Namespace* const space = next.FindNamespace(id);
    if (space == nullptr || !file.in_ranges.contains(number)) continue;
    if (file.topology.FindNamespace(space->name)->database) continue;
    plan.refusals.push_back("Redis database " + std::to_string(number) + " is namespace " +
                            space->name + "; leave it out of the range in `databases`, or give " +
                            space->name + " another `database`");
  }
}

bool SaysAllOf(const Topology& topology, const Bytes& text) {
  const auto parsed = ParseTopology(text);
  const Topology* said = std::get_if<Topology>(&parsed);
  return said != nullptr && said->epoch == topology.epoch &&
         Compare(topology, *said).changes.empty();
}

}  // namespace

PlannedFile PlanFile(const Layout& present, const TopologyFile& file) {
  const Topology& before = present.topology;
  Topology next = file.topology;
  if (next.epoch == Epoch{}) next.epoch = {before.epoch.value + 1};
  const Epoch stated = next.epoch;
  if (IsNextEpoch(before, stated)) next.epoch = {before.epoch.value + 1};
  KeepWhatHappened(before, file, next);
  if (!KeepRecords(before, next)) {
    TopologyPlan refused;
    refused.refusals.emplace_back(
        "the system has no ids left to choose from for new namespaces and placements");
    return {file.topology, std::move(refused)};
  }
  TopologyPlan refused;
  refused.refusals = KeepLeavingHolders(before, next);
  if (refused.refusals.empty()) {
    KeepMerging(before, next);
    refused.refusals = PlanKeyMove(before, next);
  }
  if (!refused.refusals.empty()) {
    refused.changes = Compare(before, next).changes;
    return {std::move(next), std::move(refused)};
  }
  if (next.key_move || stated != next.epoch) next.last_edit = {stated, next.epoch};
  TopologyPlan plan = PlanChange(before, present.tables, next);
  RefuseMissingChoices(before, next, plan);
  JudgeRecords(before, next, plan);
  JudgeRanges(before, file, next, plan);
  return {std::move(next), std::move(plan)};
}

Topology AsUnderstood(const Topology& file, const Topology& in_force) {
  TopologyFile stated{file, {}, {}};
  for (const Region& region : file.regions) {
    if (region.state != RegionState::kServing) stated.with_state.insert(region.id);
    if (region.away) stated.with_away.insert(region.id);
  }
  Topology understood = file;
  understood.epoch = in_force.epoch;
  KeepWhatHappened(in_force, stated, understood);
  if (in_force.UsesFormat3() && !KeepRecords(in_force, understood)) return file;
  KeepReleased(in_force, understood);
  KeepMerging(in_force, understood);
  if (Topology kept = understood; in_force.key_move && PlanKeyMove(in_force, kept).empty())
    understood = std::move(kept);
  understood.epoch = file.epoch;
  return understood;
}

Bytes CompleteText(const Topology& topology, const Bytes& text) {
  if (SaysAllOf(topology, text)) return text;
  Bytes numbered = "epoch: " + std::to_string(topology.epoch.value) + '\n' + text;
  return SaysAllOf(topology, numbered) ? std::move(numbered) : WriteTopology(topology);
}

Topology WithoutFormat3(Topology topology) {
  topology.retired.clear();
  topology.global_pubsub = false;
  topology.links.clear();
  topology.key_move.reset();
  topology.committed_moves = 0;
  topology.last_edit.reset();
  topology.redis_sharded = false;
  for (Region& region : topology.regions) {
    region.filled_from = {};
    region.shards = 1;
    for (Node& node : region.nodes) node.sentinel = {};
  }
  for (Placement& placement : topology.placements) {
    placement.restricted = false;
    placement.home = {};
    placement.survives = {};
    placement.evict_above = 0;
    placement.file_id = {};
    placement.replicas = placement.Staying();
    placement.leaving = {};
    placement.released.clear();
  }
  for (Namespace& space : topology.namespaces) {
    space.write_level = WriteLevel::kLocalQuorum;
    space.read_level = ReadLevel::kLocalQuorum;
    space.file_id = {};
    space.database.reset();
    space.linearizable = false;
    space.allow_flush = false;
    space.keyspace_events.clear();
    space.merge = Merge::kUnset;
    space.prefixes.clear();
    space.is_leaving = false;
  }
  return topology;
}

}  // namespace meridian::topology

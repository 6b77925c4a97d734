#include "topology/key_moves.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "base/check.h"
#include "base/database_routing.h"
#include "topology/databases.h"
#include "topology/prefix_settings.h"

namespace meridian::topology {
namespace {

using Routes = std::map<Bytes, NamespaceId>;
using RoutesOfDatabases = std::map<std::uint16_t, Routes>;

RoutesOfDatabases Grouped(const std::vector<KeyRoute>& routes) {
  RoutesOfDatabases grouped;
  for (const KeyRoute& route : routes) grouped[route.database][route.prefix] = route.space;
  return grouped;
}

std::vector<KeyRoute> Flattened(const RoutesOfDatabases& grouped) {
  std::vector<KeyRoute> routes;
  for (const auto& [database, own] : grouped) {
    for (const auto& [prefix, space] : own) routes.push_back({database, prefix, space});
  }
  return routes;
}

std::set<NamespaceId> SpacesIn(const Routes& routes) {
  std::set<NamespaceId> spaces;
  for (const auto& [prefix, space] : routes) spaces.insert(space);
  return spaces;
}

std::vector<MovedKeys> KeysBetween(std::uint16_t database, const Routes& was, const Routes& is) {
  Routes both = was;
  both.insert(is.begin(), is.end());
  const PrefixMap before(was);
  const PrefixMap after(is);
  std::vector<MovedKeys> moved;
  for (const auto& [prefix, space] : both) {
    if (before.Find(prefix) != after.Find(prefix))
      moved.push_back({database, prefix, before.Find(prefix), after.Find(prefix)});
  }
  return moved;
}

// A move leaves its namespace without a number, so that it is known to be empty.
bool MayHaveKeys(const Topology& present, NamespaceId space) {
  const auto retired = std::ranges::find(present.retired, space, &Namespace::id);
  if (retired == present.retired.end()) return present.FindNamespace(space) != nullptr;
  return retired->database || !ServesRedis(*retired);
}

// A database without prefixes moves whole if a new namespace in another placement replaces its own.
bool MovesWhole(const Topology& present, const Topology& next, NamespaceId from, NamespaceId to) {
  const Namespace& source = *present.FindNamespace(from);
  return next.FindNamespace(from) == nullptr && next.FindNamespace(source.name) == nullptr &&
         !MayHaveKeys(present, to) && ServesRedis(source) && ServesRedis(*next.FindNamespace(to)) &&
         source.placement != next.FindNamespace(to)->placement;
}

// The keys of a placement go with its last region.
bool IsLostIn(const Topology& next, const Namespace& space) {
  const Placement* const placement = next.FindPlacement(space.placement);
  return placement == nullptr || placement->replicas.empty();
}

class MovePlanner {
 public:
  MovePlanner(const Topology& present, Topology& next)
      : present_(present),
        next_(next),
        was_(Grouped(StatedRoutesOf(present))),
        is_(Grouped(StatedRoutesOf(next))) {}

  std::vector<std::string> Plan() {
    present_.key_move ? GoOn(*present_.key_move) : Begin();
    if (refusals_.empty() && next_.key_move) KeepLeaving(*next_.key_move);
    if (!refusals_.empty()) next_.key_move.reset();
    return refusals_;
  }

 private:
  const std::string& NameOfSpace(NamespaceId id) const {
    const Namespace* const space = next_.FindNamespace(id);
    return (space != nullptr ? space : present_.FindNamespace(id))->name;
  }

  // Returns the routes before of the databases whose keys the file would move.
  RoutesOfDatabases Changed() {
    RoutesOfDatabases changed;
    for (const auto& [database, is] : is_) {
      const auto is_same = [&is](const auto& one) { return one.second == is; };
      if (std::ranges::any_of(was_, is_same)) continue;  // At most its number changes.
      const Routes was = was_.contains(database) ? WithoutLost(was_.at(database), is) : Routes();
      if (was.size() <= 1 && is.size() == 1 && !WasDivided(is.at({}))) {
        if (!was.empty() && MovesWhole(present_, next_, was.at({}), is.at({})))
          changed[database] = was;
        continue;
      }
      JudgeMembers(database, was, is);
      if (!was.empty() && was != is) changed[database] = was;
    }
    return changed;
  }

  bool WasDivided(NamespaceId space) const {
    return std::ranges::any_of(was_, [&](const auto& one) {
      return one.second.size() > 1 && SpacesIn(one.second).contains(space);
    });
  }

  // Keys that are lost need not move.
  Routes WithoutLost(Routes was, const Routes& is) const {
    const PrefixMap after(is);
    for (auto& [prefix, space] : was) {
      if (IsLostIn(next_, *present_.FindNamespace(space))) space = after.Find(prefix);
    }
    return was;
  }

  // Keys that a namespace has from elsewhere would be hidden, and then erased as old copies.
  void JudgeMembers(std::uint16_t database, const Routes& was, const Routes& is) {
    const std::string number = std::to_string(database);
    const std::set<NamespaceId> before = SpacesIn(was);
    const std::set<NamespaceId> after = SpacesIn(is);
    for (const NamespaceId space : after) {
      if (before.contains(space) || !MayHaveKeys(present_, space)) continue;
      if (was.empty() && space == is.at({}) && !WasDivided(space)) {
        refusals_.push_back("namespace " + NameOfSpace(space) + " would become database " + number +
                            " and lose keys to prefixes at once; make two changes of it");
      } else {
        refusals_.push_back("namespace " + NameOfSpace(space) + " may have keys of its own, so " +
                            "it cannot take keys of database " + number + "; add a new namespace");
      }
    }
    for (const NamespaceId space : before) {
      if (after.contains(space) || next_.FindNamespace(space) == nullptr) continue;
      refusals_.push_back("namespace " + NameOfSpace(space) + " would leave database " + number +
                          " with its keys; take it out of the file to move them");
    }
  }

  void Begin() {
    const RoutesOfDatabases changed = Changed();
    if (changed.empty() || !refusals_.empty()) return;
    if (next_.redis_sharded && changed.contains(0))
      refusals_.emplace_back("database 0 cannot move under `redis_cluster: sharded`");
    next_.key_move = {KeyMove::Stage::kCopying, Flattened(changed), 0, next_.epoch.value};
  }

  // A hold is given up, because this change may bring processes that have not confirmed it.
  void GoOn(const KeyMove& move) {
    RoutesOfDatabases former = Grouped(move.former);
    RoutesOfDatabases abandoned;
    bool is_kept = true;
    bool is_taken_back = move.stage != KeyMove::Stage::kErasing;
    for (auto& [database, routes] : former) {
      const Routes is = is_.contains(database) ? is_.at(database) : Routes();
      if (is.empty()) return RefuseSecond();
      routes = WithoutLost(routes, is);
      abandoned[database] = WithoutLost(was_.at(database), is);
      is_kept = is_kept && abandoned[database] == is;
      is_taken_back = is_taken_back && routes == is;
      was_[database] = is;
    }
    if ((!is_kept && !is_taken_back) || !Changed().empty()) return RefuseSecond();
    KeyMove next{KeyMove::Stage::kErasing, Flattened(is_kept ? former : abandoned), move.mover,
                 next_.epoch.value};
    if (is_kept && move.stage != KeyMove::Stage::kErasing) next.stage = KeyMove::Stage::kCopying;
    next_.key_move = next;
  }

  void RefuseSecond() {
    const bool is_committed = present_.key_move.value().stage == KeyMove::Stage::kErasing;
    refusals_.push_back(
        std::string("keys are moving, so prefixes cannot change again until `meridian topology "
                    "status` says that this is over") +
        (is_committed ? "" : "; to take the move back, apply the prefixes that were there before"));
  }

  void KeepLeaving(const KeyMove& move) {
    for (const KeyRoute& route : move.former) {
      if (next_.FindNamespace(route.space) != nullptr) continue;
      Namespace leaving = *present_.FindNamespace(route.space);
      if (next_.FindNamespace(leaving.name) != nullptr) {
        refusals_.push_back("namespace " + leaving.name + " keeps its name until its keys have " +
                            "moved; give the new one another");
        return;
      }
      leaving.database = route.database;
      leaving.prefixes.clear();
      leaving.is_leaving = true;
      std::erase_if(next_.retired, [&](const Namespace& one) { return one.id == route.space; });
      next_.namespaces.insert(
          std::ranges::upper_bound(next_.namespaces, route.space, {}, &Namespace::id), leaving);
    }
    JudgeMover(move);
  }

  // A node of the deciding region reads and writes the keys.
  void JudgeMover(const KeyMove& move) {
    const Region* const decides = next_.DecidingRegion();
    if (decides == nullptr || TakeOversBefore(next_.epoch) != TakeOversBefore(present_.epoch))
      return;
    std::set<NamespaceId> spaces;
    for (const auto& [database, was] : Grouped(move.former)) {
      for (const MovedKeys& keys : KeysBetween(database, was, is_.at(database)))
        spaces.insert({keys.from, keys.to});
    }
    for (const NamespaceId id : spaces) {
      const Namespace& space = *next_.FindNamespace(id);
      const Placement& placement = *next_.FindPlacement(space.placement);
      if (placement.IsHome() ? next_.MayEnter(placement.id, decides->id)
                             : placement.IsServedIn(decides->id))
        continue;
      refusals_.push_back("region " + decides->name + " decides, and so would move the keys of " +
                          "namespace " + space.name + ", which it cannot use; name one that can " +
                          "in `decided_by`, by a change of its own");
    }
  }

  const Topology& present_;
  Topology& next_;
  RoutesOfDatabases was_;
  const RoutesOfDatabases is_;
  std::vector<std::string> refusals_;
};

std::string WhatTargetRefuses(const Topology& next, const Namespace& target) {
  const std::string apart = "a transaction or script with keys of two namespaces";
  if (next.HomeOf(target) != nullptr) return "HTTP and native requests, and " + apart;
  const std::string merged = "lists, streams, blocking commands, a script on several slots, ";
  if (target.merge != Merge::kStrict) return merged + "and " + apart;
  return merged + "a MULTI on several slots, and " + apart +
         ". If several regions write, so are conditions, pops, renames, WATCH and scripts that " +
         "write";
}

void DescribeTarget(const Topology& next, const Namespace& source, const Namespace& target,
                    TopologyPlan& plan) {
  const Placement& from = *next.FindPlacement(source.placement);
  const Placement& to = *next.FindPlacement(target.placement);
  const std::string keys = "the keys that move from " + source.name + " to " + target.name;
  plan.notes.push_back(keys + " need a token that covers " + target.name + ". Refused there are " +
                       WhatTargetRefuses(next, target));
  if (to.IsShared() && !from.IsShared()) {
    plan.risks.push_back(
        keys + " begin to merge between regions, so INCR can return one number " + "twice" +
        (target.merge == Merge::kStrict ? "" : ", and two regions can win a lock"));
  }
  if (to.IsCache() && !from.IsCache()) plan.risks.push_back(keys + " may be evicted there");
  if (from.HasLog() && to.replicas.size() == 1)
    plan.risks.push_back(keys + " are then in one region only");
  const auto is_new = [&](const Region& region) {
    return next.MayEnter(to.id, region.id) && !next.MayEnter(from.id, region.id);
  };
  if (std::ranges::any_of(next.regions, is_new))
    plan.risks.push_back(keys + " leave the regions to which " + from.name + " is restricted");
}

}  // namespace

std::vector<MovedKeys> MovedKeysOf(const Topology& topology) {
  std::vector<MovedKeys> moved;
  if (!topology.key_move) return moved;
  const RoutesOfDatabases stated = Grouped(StatedRoutesOf(topology));
  for (const auto& [database, was] : Grouped(topology.key_move->former))
    std::ranges::move(KeysBetween(database, was, stated.at(database)), std::back_inserter(moved));
  return moved;
}

std::vector<MovedKeys> PendingKeysOf(const Topology& topology) {
  const bool is_pending = topology.key_move && topology.key_move->stage != KeyMove::Stage::kErasing;
  return is_pending ? MovedKeysOf(topology) : std::vector<MovedKeys>();
}

std::string MovedKeysText(const Topology& topology, const MovedKeys& keys) {
  return (keys.prefix.empty() ? "the rest" : "prefix " + PrefixText(keys.prefix)) +
         " of database " + std::to_string(keys.database) + " moves from namespace " +
         topology.FindNamespace(keys.from)->name + " to " + topology.FindNamespace(keys.to)->name;
}

const char* NameOf(KeyMove::Stage stage) {
  if (stage == KeyMove::Stage::kCopying) return "copying";
  return stage == KeyMove::Stage::kHolding ? "holding" : "erasing";
}

// Both other cases follow the last edit, and have missed only epochs that the system has made.
bool IsNextEpoch(const Topology& present, Epoch epoch) {
  if (epoch.value == present.epoch.value + 1) return true;
  const std::optional<LastEdit>& edit = present.last_edit;
  return edit && (epoch.value == edit->stated.value + 1 ||
                  (epoch > edit->applied && epoch <= present.epoch));
}

std::vector<std::string> PlanKeyMove(const Topology& present, Topology& next) {
  for (const Namespace& space : next.namespaces) {
    if (std::string why = ObjectionToPrefixes(next, space); !why.empty()) return {why};
  }
  next.committed_moves = present.committed_moves;
  return MovePlanner(present, next).Plan();
}

void CompareKeyRoutes(const Topology& present, const Topology& next, TopologyPlan& plan) {
  for (const Namespace& is : next.namespaces) {
    const Namespace* const was = present.FindNamespace(is.id);
    if (was == nullptr) continue;
    if (is.is_leaving && !was->is_leaving) {
      plan.changes.push_back("namespace " + is.name + " is removed once its keys have moved");
    } else if (is.prefixes != was->prefixes || is.is_leaving != was->is_leaving) {
      plan.changes.push_back("namespace " + is.name + " has other prefixes");
    }
  }
  if (present.key_move) {
    if (next.key_move && !PendingKeysOf(present).empty() && PendingKeysOf(next).empty())
      plan.changes.emplace_back("the move of keys is taken back");
    return;
  }
  std::set<std::pair<NamespaceId, NamespaceId>> described;
  for (const MovedKeys& keys : PendingKeysOf(next)) {
    plan.changes.push_back(MovedKeysText(next, keys));
    if (described.emplace(keys.from, keys.to).second)
      DescribeTarget(next, *next.FindNamespace(keys.from), *next.FindNamespace(keys.to), plan);
  }
}

void KeepKeyMove(const Topology& latest, Topology& earlier) {
  earlier.last_edit = latest.last_edit;
  if (!latest.key_move && !earlier.key_move && latest.committed_moves == earlier.committed_moves)
    return;
  earlier.namespaces = latest.namespaces;
  earlier.retired = latest.retired;
  earlier.key_move = latest.key_move;
  earlier.committed_moves = latest.committed_moves;
}

Topology WithMoveAt(const Topology& present, KeyMove::Stage stage, std::uint64_t mover) {
  MERIDIAN_CHECK(present.key_move.has_value());
  Topology next = present;
  KeyMove& move = next.key_move.value();
  const bool commits = stage == KeyMove::Stage::kErasing && move.stage != stage;
  // Only the mover that began a hold can commit it, and a commit is for good.
  MERIDIAN_CHECK(!commits || (move.stage == KeyMove::Stage::kHolding && move.mover == mover));
  MERIDIAN_CHECK(move.stage != KeyMove::Stage::kErasing || stage == move.stage);
  next.committed_moves += commits ? 1 : 0;
  move.stage = stage;
  move.mover = mover;
  move.term = ++next.epoch.value;
  return next;
}

Topology WithMoveEnded(const Topology& present) {
  MERIDIAN_CHECK(present.key_move && present.key_move->stage == KeyMove::Stage::kErasing);
  Topology next = present;
  ++next.epoch.value;
  next.key_move.reset();
  for (Namespace space : present.namespaces) {
    if (!std::exchange(space.is_leaving, false)) continue;
    space.database.reset();
    next.retired.push_back(std::move(space));
  }
  std::ranges::sort(next.retired, {}, &Namespace::id);
  std::erase_if(next.namespaces, [](const Namespace& space) { return space.is_leaving; });
  return next;
}

}  // namespace meridian::topology

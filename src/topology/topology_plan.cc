#include "topology/topology_plan.h"

#include <algorithm>
#include <set>

#include "topology/cache_settings.h"
#include "topology/databases.h"
#include "topology/key_moves.h"
#include "topology/links.h"
#include "topology/merge_settings.h"
#include "topology/shard_settings.h"
#include "topology/shared_hosts.h"
#include "topology/size_settings.h"

namespace meridian::topology {
namespace {

std::string QuotedName(const std::string& name) {
  return '"' + name + '"';
}

template <class Item, class Id>
const Item* ById(const std::vector<Item>& items, Id id) {
  const auto found = std::ranges::find(items, id, &Item::id);
  return found == items.end() ? nullptr : &*found;
}

bool Same(const Address& a, const Address& b) {
  return a.host == b.host && a.port == b.port;
}

// Tells of what came, went and changed between two lists of named things with ids.
template <class Item, class Compare>
void CompareLists(const std::string& kind, const std::vector<Item>& before,
                  const std::vector<Item>& after, TopologyPlan& plan, Compare compare) {
  for (const Item& item : before) {
    if (ById(after, item.id) == nullptr)
      plan.changes.push_back(kind + ' ' + item.name + " is removed");
  }
  for (const Item& item : after) {
    const Item* former = ById(before, item.id);
    if (former == nullptr) {
      plan.changes.push_back(kind + ' ' + item.name + " is added");
    } else {
      if (former->name != item.name) {
        plan.changes.push_back(kind + ' ' + former->name + " is renamed to " + item.name);
      }
      compare(*former, item);
    }
  }
}

void CompareNodes(const Region& before, const Region& after, TopologyPlan& plan) {
  CompareShards(before, after, plan);
  CompareLists("node", before.nodes, after.nodes, plan, [&](const Node& was, const Node& is) {
    if (was.weight != is.weight) {
      plan.changes.push_back("node " + is.name + " has weight " + std::to_string(is.weight) +
                             ", had " + std::to_string(was.weight));
    }
    if (was.rack != is.rack) {
      plan.changes.push_back("node " + is.name + " is in rack " + is.rack + ", was in " + was.rack);
    }
    if (!Same(was.http, is.http) || !Same(was.ring, is.ring) || !Same(was.client, is.client) ||
        !Same(was.redis, is.redis) || !Same(was.sentinel, is.sentinel)) {
      plan.changes.push_back("node " + is.name + " has other addresses");
    }
  });
  CompareLists(
      "gateway", before.gateways, after.gateways, plan, [&](const Gateway& was, const Gateway& is) {
        if (!Same(was.http, is.http) || !Same(was.ring, is.ring) || !Same(was.wan, is.wan)) {
          plan.changes.push_back("gateway " + is.name + " has other addresses");
        }
      });
}

const char* NameOf(RegionState state) {
  constexpr const char* kNames[] = {"serving", "drained", "leaving", "removed"};
  return kNames[static_cast<std::size_t>(state)];
}

// A region comes by being named, and goes in two steps: what it is told last, it must be told.
void CompareStates(const Region& was, const Region& is, TopologyPlan& plan) {
  if (was.state == is.state) return;
  plan.changes.push_back("region " + is.name + " is " + NameOf(is.state) + ", was " +
                         NameOf(was.state));
  if (was.state == RegionState::kRemoved) {
    plan.refusals.push_back("region " + QuotedName(is.name) +
                            " was removed permanently: its nodes would bring back what has been "
                            "deleted since; let its machines join under another name and id");
  } else if (is.state == RegionState::kLeaving) {
    plan.notes.push_back("region " + is.name +
                         " refuses writes from then on, and keeps replicating what it has; "
                         "`meridian region status` says when the others hold all of it");
  } else if (is.state == RegionState::kRemoved) {
    plan.risks.push_back(
        "region " + is.name + " is removed permanently: what only it has " +
        (was.state == RegionState::kLeaving
             ? "is lost, unless `meridian region status` says that the others hold all of it"
             : "stays on its disks; `meridian region rescue` brings it in if they return"));
  }
}

// Only the region itself can tell that it has caught up.
void CompareAway(const Region& was, const Region& is, TopologyPlan& plan) {
  if (was.away == is.away || is.state == RegionState::kRemoved) return;
  plan.changes.push_back("region " + is.name + (is.away ? " is away" : " is no longer away"));
  if (is.away) {
    plan.notes.push_back("garbage collection no longer waits for " + is.name +
                         "; reads at each_quorum are refused until it has caught up");
  } else {
    plan.refusals.push_back(
        "region " + QuotedName(is.name) +
        " is away, and comes back by itself when it has caught up; leave `away` out of the file");
  }
}

// A removed region takes no part in a home's log, so it neither undoes nor lists anything.
void WarnOfDiscards(const Topology& present, const Region& removed, TopologyPlan& plan) {
  for (const Placement& home : present.placements) {
    if (!home.HasLog() || !home.replicas.contains(removed.id)) continue;
    plan.risks.push_back("writes of home " + home.name + " that a failover has left behind in " +
                         removed.name +
                         " cannot be rescued, and `meridian home discarded` no longer lists them");
  }
}

void CompareRegions(const Topology& present, const Topology& next, TopologyPlan& plan) {
  CompareLists("region", present.regions, next.regions, plan,
               [&](const Region& was, const Region& is) {
                 CompareStates(was, is, plan);
                 if (is.state == RegionState::kRemoved) WarnOfDiscards(present, is, plan);
                 CompareAway(was, is, plan);
                 CompareNodes(was, is, plan);
               });
  for (const Region& region : present.regions) {
    if (next.FindRegion(region.id) != nullptr) continue;
    plan.refusals.push_back("region " + QuotedName(region.name) +
                            " would be removed without being notified; keep it in the file with "
                            "`state: leaving`, and later with `state: removed`");
  }
  for (const Region& region : next.regions) {
    if (present.FindRegion(region.id) != nullptr) continue;
    if (region.state != RegionState::kServing) {
      plan.refusals.push_back("region " + QuotedName(region.name) + " is new, and cannot be " +
                              NameOf(region.state));
    }
  }
  const Region* decided = present.DecidingRegion();
  const Region* decides = next.DecidingRegion();
  if (decides == nullptr) {
    plan.refusals.push_back("no region would be left that serves");
  } else if (decided != nullptr && decided->id != decides->id) {
    plan.changes.push_back("changes are decided in region " + decides->name + ", were in " +
                           decided->name);
  }
}

// Rows that not all regions hold may be where they are for a reason.
void JudgeWidening(const Topology& present, const Placement& was, const Placement& is,
                   const Region& comer, TopologyPlan& plan) {
  if (was.restricted && is.restricted) {
    plan.refusals.push_back("placement " + is.name + " is restricted, so region " + comer.name +
                            " cannot be given its rows; if it may have them, take `restricted` "
                            "out for this change and put it back in the next");
    return;
  }
  const bool is_everywhere = std::ranges::all_of(present.regions, [&](const Region& region) {
    return region.state == RegionState::kRemoved || was.replicas.contains(region.id);
  });
  if (is_everywhere) return;
  plan.risks.push_back("placement " + is.name + " is not held by all regions, and all its rows " +
                       "are copied to " + comer.name);
}

void CompareRestriction(const Placement& was, const Placement& is, TopologyPlan& plan) {
  if (was.restricted == is.restricted) return;
  plan.changes.push_back("placement " + is.name +
                         (is.restricted ? " is restricted" : " is no longer restricted"));
  if (is.restricted) return;
  plan.risks.push_back("placement " + is.name +
                       " is no longer restricted: its rows may reach other regions");
}

void CompareSurvival(const Placement& was, const Placement& is, TopologyPlan& plan) {
  if (was.survives == is.survives) return;
  const std::string home = "home " + is.name;
  plan.changes.push_back(home + " is to survive the loss of a " +
                         (is.survives == Survives::kRegion ? "region" : "node"));
  if (!is.HasLog()) {
    plan.refusals.push_back(home + " has a log, which says where it is; keep `survives: node`");
  } else if (!was.HasLog()) {
    plan.notes.push_back(home + " begins a log: its commands wait for a moment");
  } else if (is.survives == Survives::kNode) {
    plan.risks.push_back(home + " no longer waits for a second region: with its own it can lose " +
                         "answered writes, and it no longer fails over by itself");
  }
}

// The first home of a log matters no more, and is replaced only because it has to be a member.
void CompareHomes(const Placement& was, const Placement& is, TopologyPlan& plan) {
  if (was.IsHome() && is.IsHome()) CompareSurvival(was, is, plan);
  if (was.home == is.home || (was.HasLog() && is.IsHome() && !is.IsServedIn(was.home))) return;
  plan.changes.push_back("placement " + is.name + " has another home");
  if (was.IsHome() && is.HasLog()) {
    plan.refusals.push_back("the \"home\" of placement " + is.name + " only says where it began; " +
                            "keep that, and move it with `meridian home move`");
    return;
  }
  plan.refusals.push_back("placement " + is.name + " would " +
                          (!was.IsHome()  ? "become a home"
                           : !is.IsHome() ? "stop being a home"
                                          : "move its home") +
                          ", and its keys cannot be converted in place; add a placement and a "
                          "namespace, and copy them with `meridian export`");
}

void JudgeHomes(const Topology& present, const Topology& next, TopologyPlan& plan) {
  for (const Placement& placement : next.placements) {
    if (!placement.IsHome()) continue;
    const Region& region = *next.FindRegion(placement.home);
    const bool is_used =
        std::ranges::count(next.namespaces, placement.id, &Namespace::placement) != 0;
    const auto serving = std::ranges::count_if(placement.Staying(), [&](const auto& holder) {
      return Topology::Serves(*next.FindRegion(holder.first));
    });
    if (is_used && serving == 1 && placement.survives == Survives::kRegion) {
      plan.refusals.push_back("home " + placement.name + " would stop with only one serving " +
                              "region; first add another, or make it `survives: node`");
    } else if (is_used && serving == 0) {
      plan.refusals.push_back(region.name + " is the home of placement " + placement.name +
                              ", so it has to go on serving until that has no namespaces");
    } else if (ById(present.placements, placement.id) == nullptr) {
      plan.notes.push_back("placement " + placement.name + " is a home in " + region.name +
                           ": it serves only Redis clients, and " +
                           (placement.replicas.size() > 1 ? "it begins once all of its regions run"
                                                          : "no other region has a replica of it"));
    }
  }
}

// Which regions hold a placement: who comes is filled by the others, who goes hands its rows over.
void CompareHolders(const Topology& present, const Topology& next, const Placement& was,
                    const Placement& is, TopologyPlan& plan) {
  for (const auto& [region, copies] : was.Staying()) {
    if (is.IsServedIn(region) || next.IsRemoved(region)) continue;
    const Region* holder = next.FindRegion(region);
    if (holder == nullptr) continue;  // refused for that
    if (is.leaving != region) {
      plan.refusals.push_back("placement " + is.name + " would leave region " + holder->name +
                              " without handing its rows over");
      continue;
    }
    plan.changes.push_back("region " + holder->name + " gives up placement " + is.name);
    plan.risks.push_back("region " + holder->name + " gives up placement " + is.name +
                         (is.HasLog() ? ": it hands the home over if it has that, and erases its "
                                        "copy when the others no longer need it"
                                      : ": it sends its clients elsewhere at once, and erases its "
                                        "rows when all other holders have them") +
                         "; that takes one more epoch");
  }
  for (const auto& [region, copies] : is.Staying()) {
    if (was.leaving == region) {
      plan.notes.push_back("region " + next.FindRegion(region)->name + " keeps placement " +
                           is.name + " after all");
    }
    if (was.replicas.contains(region)) continue;
    JudgeWidening(present, was, is, *next.FindRegion(region), plan);
    plan.notes.push_back("region " + next.FindRegion(region)->name + " is to hold placement " +
                         is.name +
                         (is.HasLog() ? ": it is a standby once it has copied the home, which "
                                        "`meridian home status` shows"
                                      : ": it refuses reads there until it has bootstrapped, and "
                                        "fails /ready/region meanwhile"));
  }
}

// A placement is left without replicas when the last region that held it is removed.
void CompareVacant(const Topology& present, const Topology& next, const Placement& was,
                   const Placement& is, TopologyPlan& plan) {
  if (was.replicas.empty() && is.replicas.empty()) return;
  if (was.replicas.empty()) {
    plan.changes.push_back("placement " + is.name + " has replicas again");
    plan.refusals.push_back("placement " + is.name +
                            " went with the last region that held it; keep it as it is, and add "
                            "a placement with another name and id");
    return;
  }
  plan.changes.push_back("placement " + is.name + " has no replicas any more");
  plan.risks.push_back("placement " + is.name +
                       " loses its last replicas: the keys of the namespaces that it had are gone "
                       "for good, and `meridian region rescue` does not bring them in");
  CompareHolders(present, next, was, is, plan);
}

void CompareSettings(const Namespace& was, const Namespace& is, TopologyPlan& plan) {
  if (was.keyspace_events != is.keyspace_events) {
    plan.changes.push_back("namespace " + is.name + " sends other keyspace notifications");
  }
  if (was.changes_s != is.changes_s) {
    plan.changes.push_back("namespace " + is.name + " keeps its changes for " +
                           std::to_string(is.changes_s) + " s");
  }
  if (was.grow_only != is.grow_only) {
    plan.changes.push_back("namespace " + is.name +
                           (is.grow_only ? " only grows from now on" : " may shrink"));
  }
  if (was.allow_flush != is.allow_flush) {
    plan.changes.push_back(
        "namespace " + is.name +
        (is.allow_flush ? " allows FLUSHDB from now on" : " refuses FLUSHDB from now on"));
  }
  if (was.linearizable != is.linearizable) {
    plan.changes.push_back("namespace " + is.name +
                           (is.linearizable ? " is linearizable from now on"
                                            : " is no longer linearizable during failures"));
  }
  if (was.read_level != is.read_level) {
    plan.changes.push_back(
        "namespace " + is.name +
        (is.read_level == ReadLevel::kOne
             ? " lets Redis clients read the nearest copy, which may be stale"
             : " lets Redis clients read in order, unless they choose otherwise"));
  }
  if (was.write_level == is.write_level) return;
  const bool is_global = is.write_level == WriteLevel::kGlobalQuorum;
  plan.changes.push_back("namespace " + is.name + " writes at " +
                         (is_global ? "global_quorum" : "local_quorum"));
  if (is_global) return;
  plan.risks.push_back("namespace " + is.name +
                       " does not wait for other regions any more: the loss of one may lose writes "
                       "that were acknowledged");
}

// Clients of Redis know a namespace by its number only.
void CompareDatabases(const Topology& present, const Topology& next, TopologyPlan& plan) {
  const std::vector<const Namespace*> before = DatabasesOf(present);
  const std::vector<const Namespace*> after = DatabasesOf(next);
  const auto numbers = DatabaseNumbersOf(present);
  const bool has_clients = HasRedisPort(present);
  for (std::size_t number = 0; number < after.size(); ++number) {
    const Namespace* is = after[number];
    const Namespace* was = number < before.size() ? before[number] : nullptr;
    if (is == nullptr || !ServesRedis(*is) || (was != nullptr && was->id == is->id)) continue;
    const auto is_of_it = [&](const KeyRoute& route) { return route.database == number; };
    if (next.key_move && std::ranges::any_of(next.key_move->former, is_of_it)) continue;
    const std::string what =
        "namespace " + is->name + " is Redis database " + std::to_string(number);
    const auto had = numbers.find(is->id);
    const std::string moved = had == numbers.end() ? "" : ", was " + std::to_string(had->second);
    if (!moved.empty()) plan.changes.push_back(what + moved);
    if (!has_clients) continue;
    if (was != nullptr) {
      plan.risks.push_back(what + ": clients that select it for " + was->name +
                           " then read and write other keys");
    } else {
      (moved.empty() ? plan.notes : plan.risks).push_back(what + moved);
    }
  }
}

// A majority of two is both.
void NoteWriteLevels(const Topology& next, TopologyPlan& plan) {
  for (const Namespace& space : next.namespaces) {
    if (space.write_level != WriteLevel::kGlobalQuorum) continue;
    if (next.FindPlacement(space.placement)->Staying().size() != 2) continue;
    plan.notes.push_back("warning: namespace " + space.name +
                         " writes at global_quorum and is held by two regions, so it needs both: "
                         "its writes fail while either is unreachable");
  }
}

void ComparePlacements(const Topology& present, const Topology& next, TopologyPlan& plan) {
  for (const Placement& placement : present.placements) {
    if (ById(next.placements, placement.id) != nullptr) continue;
    plan.refusals.push_back(
        "placement " + placement.name +
        " would be removed; keep it, because it costs nothing without namespaces");
  }
  CompareLists(
      "placement", present.placements, next.placements, plan,
      [&](const Placement& was, const Placement& is) {
        if (was.replicas.empty() || is.replicas.empty())
          return CompareVacant(present, next, was, is, plan);
        CompareRestriction(was, is, plan);
        CompareHomes(was, is, plan);
        CompareEviction(was, is, plan);
        if (was.Staying() == is.Staying()) return;
        const bool keeps_regions = std::ranges::equal(
            was.Staying(), is.Staying(),
            [](const auto& one, const auto& other) { return one.first == other.first; });
        plan.changes.push_back("placement " + is.name +
                               (keeps_regions ? " has a different replication factor"
                                              : " has a different set of regions"));
        CompareHolders(present, next, was, is, plan);
        for (const auto& [region, copies] : is.replicas) {
          const auto former = was.replicas.find(region);
          if (former == was.replicas.end() || former->second == copies) continue;
          plan.risks.push_back("N of placement " + is.name + " changes from " +
                               std::to_string(former->second) + " to " + std::to_string(copies) +
                               ": quorums change with it, so applications that give R or W as "
                               "numbers must be reviewed");
        }
      });
}

void CompareNamespaces(const Topology& present, const Topology& next, TopologyPlan& plan) {
  CompareLists(
      "namespace", present.namespaces, next.namespaces, plan,
      [&](const Namespace& was, const Namespace& is) {
        if (was.placement != is.placement) {
          plan.changes.push_back("namespace " + is.name + " has another placement");
          plan.refusals.push_back("namespace " + is.name +
                                  " would change its placement, and its rows stay where they are; "
                                  "add a namespace and copy. A Redis database moves by itself if a "
                                  "namespace with another name and id replaces this one");
        }
        if (was.policy != is.policy) {
          plan.changes.push_back("namespace " + is.name + " has another policy");
          plan.risks.push_back("namespace " + is.name +
                               " changes its policy: readers are shown all concurrent values or "
                               "only the last, and writes replace other versions than before");
        }
        if (was.durability != is.durability) {
          plan.changes.push_back("namespace " + is.name + " has another durability");
        }
        if (was.durability == Durability::kSync && is.durability == Durability::kOs) {
          plan.risks.push_back("namespace " + is.name +
                               " does not wait for disks any more: a power failure may lose writes "
                               "that were acknowledged");
        }
        CompareSettings(was, is, plan);
        if (was.name != is.name) {
          plan.risks.push_back("namespace " + was.name + " is renamed to " + is.name +
                               ": its rows are inaccessible under the former name, and they show "
                               "up under the new one; give it another id if it is to be empty");
        }
      });
  for (const Namespace& space : present.namespaces) {
    if (ById(next.namespaces, space.id) == nullptr) {
      plan.risks.push_back("namespace " + space.name +
                           " is removed: its rows stay on disk but become inaccessible");
    }
  }
}

void RefuseOtherEpoch(const Topology& present, const Topology& next, TopologyPlan& plan) {
  if (next.epoch.value == present.epoch.value + 1) return;
  const Region* decides = next.DecidingRegion();
  if (decides != nullptr && next.epoch == TakeOverEpoch(present.epoch, decides->id)) return;
  plan.refusals.push_back("the file is epoch " + std::to_string(next.epoch.value) +
                          " and the system runs epoch " + std::to_string(present.epoch.value) +
                          "; the next is " + std::to_string(present.epoch.value + 1));
}

void CompareSystems(const Topology& present, const Topology& next, TopologyPlan& plan) {
  if (present.system != next.system) {
    plan.refusals.push_back("the file is of system " + QuotedName(next.system) + ", and this is " +
                            QuotedName(present.system));
  }
  if (present.partition_bits != next.partition_bits) {
    plan.changes.push_back(std::to_string(next.partitions()) + " partitions instead of " +
                           std::to_string(present.partitions()));
    plan.refusals.push_back(
        "the number of partitions is fixed for the lifetime of the system: keep " +
        std::to_string(present.partitions()));
  }
  if (present.limits != next.limits) plan.changes.push_back("limits differ");
  if (std::string why = ObjectionToSizes(next); !why.empty())
    plan.refusals.push_back(std::move(why));
  if (std::string note = NoteOnBudget(next.limits);
      !note.empty() && present.limits.value_bytes != next.limits.value_bytes) {
    plan.notes.push_back(std::move(note));
  }
  if (present.cors != next.cors) {
    plan.changes.push_back("the allowed origins change (\"cors\")");
  }
  if (present.redis_cluster != next.redis_cluster) {
    plan.changes.push_back(std::string("Redis clients are ") +
                           (next.redis_cluster ? "told" : "no longer told") +
                           " the slot map (\"redis_cluster\")");
  }
  if (present.redis_sharded != next.redis_sharded) {
    plan.changes.push_back(std::string("SCAN, KEYS and DBSIZE cover ") +
                           (next.redis_sharded ? "only the slots of a node" : "the whole region"));
  }
  if (present.global_pubsub != next.global_pubsub) {
    const char* const why = next.omits_pubsub ? ", as the file has no \"pubsub: regional\"" : "";
    plan.changes.push_back(std::string("Pub/Sub becomes ") +
                           (next.global_pubsub ? "global" : "regional") + why);
  }
  CompareRegions(present, next, plan);
  ComparePlacements(present, next, plan);
  JudgeHomes(present, next, plan);
  CompareLinks(present, next, plan);
  CompareNamespaces(present, next, plan);
  CompareDatabases(present, next, plan);
  CompareMerging(present, next, plan);
  CompareKeyRoutes(present, next, plan);
}

// Whose copies of one partition go to whom, in the order of the lists. If it changes its shard, the
// nodes that keep it copy it too.
void AddMoves(crdt::PartitionKey key, const PreferenceList* before, const PreferenceList* after,
              bool changes_shard, std::vector<Move>& moves) {
  std::vector<NodeId> leaving;
  std::vector<NodeId> coming;
  const std::vector<NodeId> none;
  const std::vector<NodeId> was = before == nullptr ? none : before->Primaries();
  const std::vector<NodeId> is = after == nullptr ? none : after->Primaries();
  const auto missing = [](const std::vector<NodeId>& from, const std::vector<NodeId>& in) {
    std::vector<NodeId> those;
    for (const NodeId node : from) {
      if (std::ranges::find(in, node) == in.end()) those.push_back(node);
    }
    return those;
  };
  for (const NodeId node : is) {
    if (changes_shard && std::ranges::count(was, node) != 0) moves.push_back({key, node, node});
  }
  leaving = missing(was, is);
  coming = missing(is, was);
  for (std::size_t i = 0; i < std::max(leaving.size(), coming.size()); ++i) {
    moves.push_back({key, i < leaving.size() ? leaving[i] : NodeId{},
                     i < coming.size() ? coming[i] : NodeId{}});
  }
}

std::size_t RacksOf(const Region& region) {
  std::set<std::string> racks;
  for (const Node& node : region.nodes) {
    if (node.weight > 0) racks.insert(node.rack);
  }
  return racks.size();
}

class RegionPlanner {
 public:
  RegionPlanner(const Topology& next, const Region* was, const Region& is)
      : next_(next), is_(is), shards_before_(was == nullptr ? is.shards : was->shards) {
    plan_.id = is.id;
    plan_.name = is.name;
    plan_.racks_before = was == nullptr ? 0 : RacksOf(*was);
    plan_.racks_after = RacksOf(is);
    if (was != nullptr) {
      for (const Node& node : was->nodes) {
        shares_[node.id].name = node.name;
        racks_before_[node.id] = node.rack;
      }
    }
    for (const Node& node : is.nodes) {
      racks_after_[node.id] = node.rack;
      shares_[node.id].name = node.name;
      shares_[node.id].weight = node.weight;
    }
  }

  RegionPlan Plan(const PartitionTable& before, const PartitionTable& after,
                  const std::set<PlacementId>& placements) {
    for (const PlacementId placement : placements) {
      for (std::uint32_t p = 0; p < next_.partitions(); ++p) {
        const crdt::PartitionKey key{placement, {static_cast<std::uint16_t>(p)}};
        Add(key, before.ListOf(placement, key.partition), after.ListOf(placement, key.partition));
      }
    }
    std::uint64_t weights = 0;
    for (const Node& node : is_.nodes) weights += node.weight;
    for (auto& [id, share] : shares_) {
      share.id = id;
      share.by_weight = weights == 0 ? 0
                                     : static_cast<double>(plan_.copies) * share.weight /
                                           static_cast<double>(weights);
      plan_.shares.push_back(share);
    }
    return std::move(plan_);
  }

 private:
  void Add(crdt::PartitionKey key, const PreferenceList* before, const PreferenceList* after) {
    AddMoves(key, before, after,
             ShardOfPartition(key.partition, shards_before_) !=
                 ShardOfPartition(key.partition, is_.shards),
             plan_.moves);
    if (before != nullptr) {
      for (const NodeId node : before->Primaries()) ++shares_[node].before;
      if (IsBadlySpread(*before, racks_before_)) ++plan_.badly_spread_before;
    }
    if (after == nullptr) return;
    for (const NodeId node : after->Primaries()) {
      ++shares_[node].after;
      ++plan_.copies;
    }
    if (IsBadlySpread(*after, racks_after_)) ++plan_.badly_spread;
  }
  static bool IsBadlySpread(const PreferenceList& list, std::map<NodeId, std::string>& rack_of) {
    std::set<std::string> racks;
    for (const NodeId node : list.Primaries()) racks.insert(rack_of[node]);
    return racks.size() < list.primaries;
  }

  const Topology& next_;
  const Region& is_;
  const unsigned shards_before_;
  RegionPlan plan_;
  std::map<NodeId, NodeShare> shares_;
  std::map<NodeId, std::string> racks_before_;
  std::map<NodeId, std::string> racks_after_;
};

// A node holds whole partitions, so with few of them equal nodes get unequal loads.
void NoteFewPartitions(const Region& region, const Topology& next,
                       std::vector<std::string>& notes) {
  constexpr std::uint64_t kPerNodeMin = 8;
  const auto nodes = static_cast<std::uint64_t>(
      std::ranges::count_if(region.nodes, [](const Node& node) { return node.weight > 0; }));
  for (const Placement& placement : next.placements) {
    const auto copies = placement.replicas.find(region.id);
    if (copies == placement.replicas.end()) continue;
    const std::uint64_t all = std::uint64_t{next.partitions()} * copies->second;
    if (all >= kPerNodeMin * nodes || copies->second == nodes) continue;
    notes.push_back(
        "warning: " + std::to_string(next.partitions()) + " partitions are too few for the " +
        std::to_string(nodes) + " nodes of " + region.name + ": some hold only " +
        std::to_string(all / nodes) + " of placement " + placement.name +
        ", so load cannot be spread evenly; the count is fixed for the lifetime of the system");
  }
}

// What was so before the change is no risk of it: who has one rack only would have to agree to
// every change, and soon would not read what to.
void AddRisksAndNotes(const RegionPlan& region, const Topology& next, TopologyPlan& plan) {
  if (region.badly_spread > 0) {
    const bool is_new = region.badly_spread > region.badly_spread_before;
    (is_new ? plan.risks : plan.notes)
        .push_back(
            region.name + ": " + std::to_string(region.badly_spread) +
            " partitions would span fewer racks than they have replicas, because there are " +
            std::to_string(region.racks_after) + " racks; the loss of one takes several replicas");
  }
  for (const Placement& placement : next.placements) {
    const auto copies = placement.replicas.find(region.id);
    if (copies == placement.replicas.end()) continue;
    const std::string what = region.name + ": placement " + placement.name + " has N = ";
    if (copies->second < 3) {
      plan.notes.push_back(what + std::to_string(copies->second) +
                           ": a quorum needs every replica, so one node that is down stops writes");
    }
  }
  for (const NodeShare& share : region.shares) {
    if (share.before > 0 && share.after == 0) {
      plan.notes.push_back("node " + share.name + " gives up all it holds, " +
                           std::to_string(share.before) +
                           " partition replicas; it must run until it has transferred them");
    }
  }
}

// What a region is given by others has no former layout to take the change back to.
void RefuseTwoAtOnce(const Topology& present, const RegionPlan& region, TopologyPlan& plan) {
  if (present.FindRegion(region.id) == nullptr) return;
  const auto is_new = [&](const Move& move) {
    const Placement* before = present.FindPlacement(move.key.placement);
    return before != nullptr && !before->replicas.contains(region.id);
  };
  const auto comes = std::ranges::count_if(region.moves, is_new);
  if (comes == 0 || comes == std::ssize(region.moves)) return;
  plan.refusals.push_back("region " + region.name +
                          " would be given a placement and move partitions at once; make two "
                          "changes of it");
}

}  // namespace

bool TopologyPlan::MovesAnything() const {
  return std::ranges::any_of(regions, [](const RegionPlan& plan) { return !plan.moves.empty(); });
}

std::vector<std::string> WarningsOfFewPartitions(const Topology& topology) {
  std::vector<std::string> warnings;
  for (const Region& region : topology.regions) NoteFewPartitions(region, topology, warnings);
  return warnings;
}

TopologyPlan Compare(const Topology& present, const Topology& next) {
  TopologyPlan plan;
  CompareSystems(present, next, plan);
  return plan;
}

TopologyPlan PlanChange(const Topology& present, const Tables& tables, const Topology& next) {
  TopologyPlan plan;
  RefuseOtherEpoch(present, next, plan);
  CompareSystems(present, next, plan);
  NoteWriteLevels(next, plan);
  JudgeSharedHosts(present, next, plan);
  if (present.partition_bits != next.partition_bits) return plan;
  std::set<PlacementId> placements;
  for (const Placement& placement : present.placements) placements.insert(placement.id);
  for (const Placement& placement : next.placements) placements.insert(placement.id);
  const Tables next_tables = NextTables(present, tables, next);
  for (const Region& region : next.regions) {
    const Region* const was = present.FindRegion(region.id);
    const auto table = tables.find(region.id);
    const PartitionTable before =
        was == nullptr || table == tables.end() ? PartitionTable() : table->second.ByNode(*was);
    RegionPlanner planner(next, was, region);
    plan.regions.push_back(
        planner.Plan(before, next_tables.at(region.id).ByNode(region), placements));
    AddRisksAndNotes(plan.regions.back(), next, plan);
    NoteFewPartitions(region, next, plan.notes);
    RefuseTwoAtOnce(present, plan.regions.back(), plan);
  }
  return plan;
}

}  // namespace meridian::topology

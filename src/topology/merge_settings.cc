#include "topology/merge_settings.h"

#include <algorithm>

#include "topology/merged_databases.h"
#include "topology/yaml_map.h"

namespace meridian::topology {
namespace {

constexpr std::size_t kSpacesNamed = 3;

// Returns the names of the databases of the topology for which the test holds.
template <class Test>
std::vector<std::string> MergedDatabasesWhere(const Topology& topology, const Test& holds) {
  std::vector<std::string> names;
  for (const Namespace& space : topology.namespaces) {
    if (IsMergedDatabase(topology, space) && holds(space)) names.push_back(space.name);
  }
  return names;
}

// Returns null unless the namespace was a database without a home there.
const Namespace* AsDatabaseOf(const Topology& topology, const Namespace& space) {
  const Namespace* const same = topology.FindNamespace(space.id);
  return same != nullptr && IsMergedDatabase(topology, *same) ? same : nullptr;
}

bool HasSharedDatabase(const Topology& topology) {
  return std::ranges::any_of(topology.namespaces, [&](const Namespace& space) {
    return IsSharedDatabase(topology, space);
  });
}

bool GainsWriter(const Topology& present, const Topology& next, const Namespace& space) {
  const Namespace* const was = AsDatabaseOf(present, space);
  if (was == nullptr || !HasRedisPort(present)) return true;
  const Placement& before = *present.FindPlacement(was->placement);
  return std::ranges::any_of(next.FindPlacement(space.placement)->Staying(),
                             [&](const auto& one) { return !before.replicas.contains(one.first); });
}

std::optional<std::string> MissingChoice(const Topology& present, const Topology& next) {
  const std::vector<std::string> names = MergedDatabasesWhere(next, [&](const Namespace& space) {
    return IsSharedDatabase(next, space) && MergeText(space.merge).empty() &&
           GainsWriter(present, next, space);
  });
  if (names.empty() || !HasRedisPort(next)) return std::nullopt;
  return "several regions would take Redis commands for " + NamesOfSpaces(names) +
         ", and could then give one lock or id twice. Either use a placement with a `home`, which "
         "acts as one Redis server, or let the regions merge: `merge: strict` refuses commands "
         "that promise one winner, and `merge: loose` gives each region its own";
}

}  // namespace

Merge ReadMerge(YamlMap& map) {
  if (map.Find("merge") == nullptr) return Merge::kUnset;
  return map.Choice("merge", {"strict", "loose"}, 0) == 0 ? Merge::kStrict : Merge::kLoose;
}

void ReadMergeOfNamespace(YamlMap& map, const Topology& topology, Merge of_file, Namespace& space) {
  space.merge = ReadMerge(map);
  if (space.merge == Merge::kUnset) {
    if (IsMergedDatabase(topology, space)) space.merge = of_file;
  } else if (topology.HomeOf(space) != nullptr) {
    map.Complain(map.LineOf("merge"),
                 "its placement is a home, where nothing merges; leave \"merge\" out");
  }
}

// A file without any `merge` may be that of a system of an earlier format, whose regions have to
// compute the same first view from it as before.
void ReadPubSub(YamlMap& top, Topology& topology) {
  topology.omits_pubsub = top.Find("pubsub") == nullptr;
  topology.global_pubsub =
      top.Choice("pubsub", {"regional", "global"}, topology.HasMerging() ? 1 : 0) == 1;
}

std::string MergeText(Merge merge) {
  if (merge == Merge::kStrict) return "strict";
  return merge == Merge::kLoose ? "loose" : "";
}

std::string NamesOfSpaces(const std::vector<std::string>& names) {
  std::string text = names.size() == 1 ? "namespace " : "namespaces ";
  for (std::size_t i = 0; i < std::min(names.size(), kSpacesNamed); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() <= kSpacesNamed) return text;
  return text + " and " + std::to_string(names.size() - kSpacesNamed) + " more";
}

bool HasRedisPort(const Topology& topology) {
  return std::ranges::any_of(topology.regions, [](const Region& region) {
    return std::ranges::any_of(region.nodes, [](const Node& node) { return node.redis.port != 0; });
  });
}

std::optional<std::string> ObjectionToNewSystem(const Topology& topology) {
  return MissingChoice({}, topology);
}

// Until regions share a database, nobody has had a reason to keep its messages from them.
void KeepMerging(const Topology& present, Topology& next) {
  for (Namespace& space : next.namespaces) {
    const Namespace* const was = present.FindNamespace(space.id);
    if (space.merge == Merge::kUnset && was != nullptr) space.merge = was->merge;
  }
  if (!next.omits_pubsub) return;
  const bool begins_sharing =
      HasSharedDatabase(next) && !HasSharedDatabase(present) && next.HasMerging();
  next.global_pubsub = present.global_pubsub || begins_sharing;
}

void MarkUndecided(const Topology& present, Topology& next) {
  for (Namespace& space : next.namespaces) {
    const bool is_new = IsMergedDatabase(next, space) && AsDatabaseOf(present, space) == nullptr;
    if (is_new && space.merge == Merge::kUnset) space.merge = Merge::kUndecided;
  }
}

void CompareMerging(const Topology& present, const Topology& next, TopologyPlan& plan) {
  const auto note = [&](std::vector<std::string>& lines, const char* text, const auto& holds) {
    const auto names = MergedDatabasesWhere(next, [&](const Namespace& is) {
      const Namespace* const was = AsDatabaseOf(present, is);
      return was != nullptr && holds(*was, is);
    });
    if (!names.empty()) lines.push_back(NamesOfSpaces(names) + ": " + text);
  };
  const auto becomes = [](Merge merge) {
    return [merge](const Namespace& was, const Namespace& is) {
      return is.merge == merge && was.merge != merge;
    };
  };
  note(plan.changes, "`merge` becomes strict", becomes(Merge::kStrict));
  note(plan.changes, "`merge` becomes loose", becomes(Merge::kLoose));
  note(plan.changes, "`merge` is left out", [](const Namespace& was, const Namespace& is) {
    return !MergeText(was.merge).empty() && MergeText(is.merge).empty();
  });
  if (!HasRedisPort(present)) return;
  note(plan.risks,
       "the keys begin to merge between regions, so INCR can return one number twice. `strict` "
       "then refuses locks, pops and scripts that write, and under `loose` each region has its "
       "own winner. Keep ids and locks in a home",
       [&](const Namespace& was, const Namespace& is) {
         return !IsSharedDatabase(present, was) && IsSharedDatabase(next, is);
       });
  note(plan.risks,
       "`strict` refuses a MULTI on several slots, and where several regions write also "
       "conditions, pops, renames, WATCH and scripts that write",
       [](const Namespace& was, const Namespace& is) {
         return is.merge == Merge::kStrict &&
                (was.merge == Merge::kUnset || was.merge == Merge::kLoose);
       });
  note(plan.risks,
       "under `loose` a MULTI is atomic only for each slot, and two regions can win one lock",
       [](const Namespace& was, const Namespace& is) {
         return is.merge == Merge::kLoose && was.merge == Merge::kStrict;
       });
}

void RefuseMissingChoices(const Topology& present, const Topology& next, TopologyPlan& plan) {
  if (auto why = MissingChoice(present, next)) plan.refusals.push_back(*std::move(why));
}

}  // namespace meridian::topology

#include "api/restore_plan.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "topology/next_topology.h"
#include "topology/placement_holders.h"
#include "topology/topology_plan.h"

namespace meridian::api {
namespace {

Failure NoRestore(std::string why) {
  return Fail(ErrorCode::kInvalidArgument, std::move(why));
}

// A backup without names is read by the ids of the system that bears its name.
Result<const topology::Topology*> NamesOf(const SavedRegion& saved,
                                          const topology::Topology& target) {
  const topology::Topology& names = saved.topology ? *saved.topology : target;
  if (names.system == saved.system && names.partitions() == saved.partitions) return &names;
  return NoRestore(
      "the backup is of system " + saved.system + " with " + std::to_string(saved.partitions) +
      " partitions, " +
      (saved.topology ? "and --saved-topology describes another system"
                      : "and this is another. It has no names: give the topology file that it was "
                        "made under as --saved-topology"));
}

// Dots are numbered within a partition, and are shipped by the id of the region that issued them.
bool CanTakeDots(const topology::Topology& saved, const topology::Topology& target) {
  return saved.system == target.system && saved.partition_bits == target.partition_bits &&
         std::ranges::all_of(saved.regions, [&](const topology::Region& region) {
           return target.FindRegion(region.id) != nullptr;
         });
}

// Whether the target looks like what has become of the saved system since.
bool IsSuccessor(const topology::Topology& saved, const topology::Topology& target) {
  return CanTakeDots(saved, target) && target.epoch > std::max(saved.epoch, Epoch{1});
}

// The first region that could receive rows of a restricted placement which does not list it. A
// later epoch of the same placement speaks for itself.
const topology::Region* ForbiddenRegion(const topology::Topology& saved,
                                        const topology::Topology& target,
                                        const NamespaceMatch& match) {
  const topology::Placement& was = *saved.FindPlacement(match.saved.placement);
  if (!was.restricted || (match.has_same_ids && IsSuccessor(saved, target))) return nullptr;
  for (const topology::Region& region : target.regions) {
    if (target.IsRemoved(region.id) || !target.MayEnter(match.target.placement, region.id))
      continue;
    const topology::Region* namesake = saved.FindRegion(region.name);
    if (namesake == nullptr || !was.replicas.contains(namesake->id)) return &region;
  }
  return nullptr;
}

Result<NamespaceMatch> MatchByName(const topology::Topology& saved,
                                   const topology::Topology& target,
                                   const topology::Namespace& space) {
  const topology::Namespace* const namesake = target.FindNamespace(space.name);
  if (namesake == nullptr) {
    return NoRestore("the topology has no namespace '" + space.name + "'; --renamed " + space.name +
                     "=NAME gives it another");
  }
  if (const bool is_home = target.HomeOf(*namesake) != nullptr;
      is_home != (saved.HomeOf(space) != nullptr)) {
    return NoRestore("namespace " + space.name + (is_home ? " is" : " is not") +
                     " in a home here, unlike the saved one; --renamed " + space.name +
                     "=NAME chooses another");
  }
  const bool reads_alike = space.policy == namesake->policy || IsSuccessor(saved, target);
  const NamespaceMatch match{space, *namesake,
                             CanTakeDots(saved, target) && space.id == namesake->id &&
                                 space.placement == namesake->placement && reads_alike};
  if (const topology::Region* outside = ForbiddenRegion(saved, target, match)) {
    return NoRestore("namespace " + space.name + " was restricted to regions other than " +
                     outside->name + "; give it a restricted placement without that region");
  }
  return match;
}

bool HoldsMatch(const topology::Topology& target, RegionId region, const NamespaceMatch& match) {
  return target.FindPlacement(match.target.placement)->replicas.contains(region);
}

Failure NotHeldIn(const topology::Region& region, const NamespaceMatch& match) {
  return NoRestore(region.name + " does not hold namespace " + match.target.name +
                   "; to keep its rows, first restore into a region that does, with --region");
}

Result<const topology::Region*> RegionToRestore(const topology::Topology& target,
                                                const std::string& name) {
  const topology::Region* const region = target.FindRegion(name);
  if (region != nullptr && !target.IsRemoved(region->id)) return region;
  return NoRestore((region == nullptr ? "the topology has no region '" + name + "'"
                                      : "region " + name + " was removed") +
                   "; choose one with --region");
}

// The match of a namespace in a restore of the whole region.
Result<NamespaceMatch> MatchIn(const topology::Topology& saved, const topology::Topology& target,
                               const topology::Region& region, const topology::Namespace& space) {
  Result<NamespaceMatch> match = MatchByName(saved, target, space);
  if (!match) return match;
  if (!HoldsMatch(target, region.id, *match)) return NotHeldIn(region, *match);
  // New writes would replace whatever the other regions have stored under the name since.
  if (!match->has_same_ids && IsSuccessor(saved, target)) {
    return NoRestore("namespace " + space.name + " is not the one that was saved, because it has " +
                     "other ids; --namespace writes the saved values into it");
  }
  return match;
}

// No file names a region that is giving a placement up, and its backup may have the only copy of a
// write. So it stays a holder until it has handed that over.
void GoOnWithExits(const topology::Topology& saved, topology::Topology& restored) {
  topology::Topology exits = saved;
  std::erase_if(exits.placements, [](const auto& one) { return one.leaving == RegionId{}; });
  topology::Topology with_leavers = restored;
  if (KeepLeavingHolders(exits, with_leavers).empty()) restored = std::move(with_leavers);
}

// Collects what stands in the way, unless the operator has left it out.
class RestoreObstacles {
 public:
  explicit RestoreObstacles(const RestoreRequest& request) : request_(request) {}

  void Add(const std::string& name, const std::string& why) {
    if (request_.without.contains(name)) return;
    text_ += "\n  " + why + " (--without " + name + " leaves it out)";
  }
  const std::string& text() const { return text_; }

 private:
  const RestoreRequest& request_;
  std::string text_;
};

void AddUnknownIds(const SavedRegion& saved, const topology::Topology& names,
                   RestoreObstacles& obstacles) {
  if (saved.has_own_topology) return;
  for (const auto& [id, placement] : saved.filled) {
    const topology::Namespace* const space = names.FindNamespace(id);
    if (space != nullptr && space->placement == placement) continue;
    obstacles.Add(std::to_string(id.value),
                  "the topology has no namespace with id " + std::to_string(id.value) +
                      " in a placement with id " + std::to_string(placement.value));
  }
}

// A name must be one that could have been an obstacle. Rows cannot be left out at will, because the
// dots of a partition are restored together.
Result<Done> CheckLeftOut(const SavedRegion& saved, const topology::Topology& names,
                          const RestoreRequest& request, const RestorePlan& plan) {
  for (const std::string& name : request.without) {
    const auto is_id = [&](const auto& one) { return std::to_string(one.first.value) == name; };
    const auto is_matched = [&](const NamespaceMatch& match) {
      return match.saved.name == name && plan.method == RestoreMethod::kRows;
    };
    if (std::ranges::any_of(plan.matches, is_matched)) {
      return NoRestore("namespace " + name + " can be restored, and is not left out: the rows of " +
                       "a placement are restored together. --namespace restores one alone");
    }
    if (names.FindNamespace(name) == nullptr && std::ranges::none_of(saved.filled, is_id))
      return NoRestore("the backup has no namespace '" + name + "' to leave out");
  }
  return Done{};
}

// The ids of namespaces that are removed on either side. Their rows must not show up under another
// name, so the target must know each id by the same one.
std::set<NamespaceId> RetiredButKnown(const topology::Topology& names,
                                      const topology::Topology& target) {
  std::set<NamespaceId> ids;
  const auto add = [&](const auto& retired, const auto& known) {
    for (const topology::Namespace& space : retired) {
      const auto same_id = std::ranges::find(known, space.id, &topology::Namespace::id);
      if (same_id != known.end() && same_id->name == space.name) ids.insert(space.id);
    }
  };
  add(target.retired, names.namespaces);
  add(names.retired, target.retired);
  add(names.retired, target.namespaces);
  return ids;
}

// A namespace whose rows are left out while the target shows their ids under another name, or null.
// It may have been renamed. Then its dots would tell the other regions that its rows were deleted.
const topology::Namespace* LeftOutButInUse(const SavedRegion& saved,
                                           const topology::Topology& names,
                                           const topology::Topology& target,
                                           const RestorePlan& plan) {
  for (const auto& [id, placement] : saved.filled) {
    const topology::Namespace* const user = target.FindNamespace(id);
    if (user == nullptr || user->placement != placement) continue;
    const topology::Namespace* const was = names.FindNamespace(id);
    if (was != nullptr && plan.Covers(placement) && !plan.Keeps(placement, id)) return was;
  }
  return nullptr;
}

}  // namespace

topology::Topology TopologyFromNothing(const topology::Topology& file, const SavedRegion& backup) {
  topology::Topology result = file;
  result.epoch = std::max(file.epoch, Epoch{1});
  if (!backup.has_own_topology || backup.system != file.system ||
      backup.partitions != file.partitions())
    return result;
  const topology::Topology& saved = *backup.topology;
  result = topology::AsUnderstood(result, saved);
  for (const topology::Region& region : saved.regions) {
    if (saved.IsRemoved(region.id) && file.FindRegion(region.id) == nullptr &&
        file.FindRegion(region.name) == nullptr)
      result.regions.push_back(region);
  }
  std::ranges::sort(result.regions, {}, &topology::Region::id);
  GoOnWithExits(saved, result);
  if (topology::Compare(saved, result).changes.empty())
    result.epoch = std::max(result.epoch, saved.epoch);
  return result;
}

bool RestorePlan::Covers(PlacementId saved) const {
  return std::ranges::any_of(
      matches, [&](const NamespaceMatch& match) { return match.saved.placement == saved; });
}

bool RestorePlan::Keeps(PlacementId placement, NamespaceId space) const {
  return retired.contains(space) || std::ranges::any_of(matches, [&](const NamespaceMatch& match) {
           return match.saved.id == space && match.saved.placement == placement;
         });
}

Result<Done> RenameSaved(SavedRegion& saved, const std::vector<std::string>& renames,
                         const std::string& only) {
  if (renames.empty()) return Done{};
  if (!saved.topology)
    return NoRestore("the backup has no names; --renamed needs --saved-topology");
  const topology::Topology before = *saved.topology;
  std::vector<topology::Namespace>& spaces = saved.topology->namespaces;
  for (const std::string& rename : renames) {
    const std::size_t sign = rename.find('=');
    const topology::Namespace* const was = before.FindNamespace(rename.substr(0, sign));
    if (sign == std::string::npos || sign + 1 == rename.size() || was == nullptr)
      return NoRestore("--renamed " + rename +
                       ": give OLD=NEW, where the backup has namespace OLD");
    std::ranges::find(spaces, was->id, &topology::Namespace::id)->name = rename.substr(sign + 1);
  }
  if (std::ranges::count(spaces, only, &topology::Namespace::name) > 1) {
    for (topology::Namespace& space : spaces) {
      if (space.name == only && before.FindNamespace(space.id)->name == only)
        space.name += " (left out)";
    }
  }
  for (const topology::Namespace& space : spaces) {
    if (std::ranges::count(spaces, space.name, &topology::Namespace::name) > 1)
      return NoRestore("--renamed gives two namespaces of the backup the name " + space.name +
                       "; to restore one in the place of the other, use --namespace " + space.name);
  }
  return Done{};
}

Result<RestorePlan> PlanRegionRestore(const SavedRegion& saved, const topology::Topology& target,
                                      const RestoreRequest& request) {
  if (saved.system != target.system) {
    return NoRestore("the backup is of system " + saved.system + ", and this is " + target.system +
                     "; --namespace restores one namespace into another system");
  }
  const auto names = NamesOf(saved, target);
  if (!names) return names.failure();
  const auto region =
      RegionToRestore(target, request.region.empty() ? saved.region : request.region);
  if (!region) return region.failure();
  RestorePlan plan{RestoreMethod::kRows, (*region)->id, {}, RetiredButKnown(**names, target)};
  RestoreObstacles obstacles(request);
  AddUnknownIds(saved, **names, obstacles);
  for (const topology::Namespace& space : (*names)->namespaces) {
    if ((*names)->HomeOf(space) != nullptr) continue;
    const bool is_filled = saved.filled.contains(space.id);
    Result<NamespaceMatch> match = MatchIn(**names, target, **region, space);
    if (!match && is_filled) obstacles.Add(space.name, match.error().message);
    if (!match) continue;
    // A namespace without values may have deletes, which only rows carry.
    if (!match->has_same_ids && (!is_filled || request.without.contains(space.name))) continue;
    if (!match->has_same_ids) plan.method = RestoreMethod::kWrites;
    plan.matches.push_back(std::move(*match));
  }
  if (!obstacles.text().empty())
    return NoRestore("not all of the backup can be restored:" + obstacles.text());
  if (const topology::Namespace* const was = LeftOutButInUse(saved, **names, target, plan)) {
    const std::string& user = target.FindNamespace(was->id)->name;
    if (IsSuccessor(**names, target)) {
      return NoRestore("namespace " + user + " has the id of " + was->name +
                       ". If it was renamed, " + "pass --renamed " + was->name + '=' + user +
                       "; otherwise use --namespace");
    }
    plan.method = RestoreMethod::kWrites;
  }
  if (const auto named = CheckLeftOut(saved, **names, request, plan); !named)
    return named.failure();
  if (plan.method == RestoreMethod::kRows) return plan;
  std::erase_if(plan.matches, [&](const NamespaceMatch& match) {
    return !saved.filled.contains(match.saved.id) || request.without.contains(match.saved.name);
  });
  if (request.all_regions_answer) return plan;
  return NoRestore(
      "this topology has other ids or partitions than the backup's, so its values must be "
      "rewritten. That needs every region to answer, because one that does not may hold newer "
      "data");
}

Result<RestorePlan> PlanNamespaceRestore(const SavedRegion& saved, const topology::Topology& target,
                                         const std::string& space, const std::string& region) {
  const auto names = NamesOf(saved, target);
  if (!names) return names.failure();
  const topology::Namespace* const was = (*names)->FindNamespace(space);
  if (was == nullptr) {
    return NoRestore(std::string(saved.topology ? "the backup" : "the topology") +
                     " has no namespace '" + space + "'");
  }
  if ((*names)->HomeOf(*was) != nullptr)
    return NoRestore("namespace " + space + " is in a home, of which this backup holds nothing");
  Result<NamespaceMatch> match = MatchByName(**names, target, *was);
  if (!match) return match.failure();
  const auto chosen = RegionToRestore(target, region.empty() ? saved.region : region);
  if (chosen && target.FindPlacement(match->target.placement)->IsServedIn((*chosen)->id))
    return RestorePlan{RestoreMethod::kWrites, (*chosen)->id, {*match}, {}};
  if (!region.empty()) return chosen ? NotHeldIn(**chosen, *match) : chosen.failure();
  const RegionId holder = target.FindPlacement(match->target.placement)->Staying().begin()->first;
  return RestorePlan{RestoreMethod::kWrites, holder, {*match}, {}};
}

Result<std::vector<NamespaceMatch>> PlanHomeRestore(const SavedRegion& saved,
                                                    const topology::Topology& target,
                                                    const HomeRestoreRequest& request) {
  std::vector<NamespaceMatch> matches;
  std::vector<NamespaceMatch> empty;
  for (const topology::Namespace& space : saved.topology.value().namespaces) {
    if (space.placement != request.placement || request.without.contains(space.name)) continue;
    if (!request.only.empty() && space.name != request.only) continue;
    const bool is_needed = request.filled.contains(space.id) || !request.only.empty();
    const Result<NamespaceMatch> match = MatchByName(*saved.topology, target, space);
    if (match) (is_needed ? matches : empty).push_back(*match);
    if (match || !is_needed) continue;
    return NoRestore(match.error().message +
                     (request.only.empty() ? " (--without " + space.name + " leaves it out)" : ""));
  }
  if (matches.empty() && empty.empty()) return matches;
  const PlacementId home = (matches.empty() ? empty : matches).front().target.placement;
  const auto is_there = [&](const NamespaceMatch& match) { return match.target.placement == home; };
  if (!std::ranges::all_of(matches, is_there))
    return NoRestore("its namespaces are in several homes here; restore each with --namespace");
  std::ranges::copy_if(empty, std::back_inserter(matches), is_there);
  return matches;
}

}  // namespace meridian::api

#include "topology/links.h"

#include <algorithm>
#include <set>
#include <utility>

namespace meridian::topology {
namespace {

std::string RegionNameIn(const Topology& topology, RegionId id) {
  const Region* const region = topology.FindRegion(id);
  return region == nullptr ? std::to_string(id.value) : region->name;
}

bool CrossesLink(const Placement& placement, const Link& link) {
  return placement.IsSharedWith(link.one) && placement.IsSharedWith(link.other);
}

// The placements of `present` whose rows other regions have to send to that one.
std::vector<const Placement*> PlacementsGained(const Topology& present, const Topology& next,
                                               RegionId region) {
  std::vector<const Placement*> gained;
  for (const Placement& was : present.placements) {
    const Placement* const is = next.FindPlacement(was.id);
    if (is != nullptr && is->IsSharedWith(region) && !was.replicas.contains(region))
      gained.push_back(&was);
  }
  return gained;
}

template <class Item, class Test>
std::string NamesWhere(const std::vector<Item>& items, Test is_wanted) {
  std::string names;
  for (const Item& item : items) {
    if (is_wanted(item)) names.append(names.empty() ? "" : ", ").append(item.name);
  }
  return names;
}

std::string HeldBudgetWarning(const Limits& limits) {
  if (limits.held_bytes == 0 && limits.held_percent == 0) {
    return "without a bound, because limits.held_percent is 0";
  }
  return "until they reach " +
         (limits.held_bytes != 0
              ? "limits.held_bytes (" + std::to_string(limits.held_bytes) + ')'
              : "limits.held_percent (" + std::to_string(limits.held_percent) + " % of a disk)") +
         "; then a region can be marked away, and fails /ready/region until it has caught up";
}

void TellWhatWaits(const Topology& next, const Link& link, TopologyPlan& plan) {
  const std::string name = LinkName(next, link);
  const std::string placements =
      NamesWhere(next.placements, [&](const Placement& one) { return CrossesLink(one, link); });
  if (placements.empty()) {
    plan.notes.push_back("no rows wait for the " + name +
                         ": its regions share no merged placement");
    return;
  }
  const std::string global = NamesWhere(next.namespaces, [&](const Namespace& space) {
    return space.write_level == WriteLevel::kGlobalQuorum &&
           CrossesLink(*next.FindPlacement(space.placement), link);
  });
  plan.notes.insert(
      plan.notes.end(),
      {"these wait for the " + name + ", while heartbeats, topology changes and homes pass:",
       "  the merged rows of placement " + placements + ", and their comparison and repair",
       "  each_quorum writes, and sessions that move from one of the two regions to the other",
       "  global_quorum writes whose majority needs both regions" +
           (global.empty() ? "" : " (the default of namespace " + global + ')'),
       "  garbage collection of those placements, in all regions",
       "  either region, if it joins, loads after losing its disks, is drained or leaves"});
  plan.risks.push_back(
      "while the " + name +
      " is paused, writes that wait can be lost with their region, and logs grow " +
      HeldBudgetWarning(next.limits));
}

void WarnOfHeldUpRegion(const Topology& present, const Topology& next, const Link& link,
                        RegionId end, TopologyPlan& plan) {
  const Region* const region = next.FindRegion(end);
  if (region == nullptr) return;
  const bool joins = std::ranges::any_of(
      PlacementsGained(present, next, end),
      [&](const Placement* was) { return CrossesLink(*next.FindPlacement(was->id), link); });
  const bool leaves = std::ranges::any_of(next.placements, [&](const Placement& one) {
    return CrossesLink(one, link) && (one.leaving == end || region->state == RegionState::kLeaving);
  });
  if (!joins && !leaves) return;
  plan.notes.push_back("warning: region " + region->name + " may not finish " +
                       (joins ? "joining" : "handing its rows over") + " while the " +
                       LinkName(next, link) + " is paused");
}

void CompareLink(const Topology& next, const Link& was, const Link& is, TopologyPlan& plan) {
  const std::string name = "the " + LinkName(next, is);
  if (was.cap_bits_per_second != is.cap_bits_per_second) {
    const std::string before = was.cap_bits_per_second == 0
                                   ? ""
                                   : ", was " + MbitText(was.cap_bits_per_second) + " Mbit/s";
    plan.changes.push_back(is.cap_bits_per_second == 0
                               ? name + " has no cap but that of --link-mbit" + before
                               : name + " is capped at " + MbitText(is.cap_bits_per_second) +
                                     " Mbit/s" + before);
  }
  if (was.paused == is.paused) return;
  plan.changes.push_back(name + (is.paused ? " is paused" : " is resumed"));
  if (is.paused) TellWhatWaits(next, is, plan);
}

void CompareSource(const Topology& present, const Topology& next, const Region& region,
                   TopologyPlan& plan) {
  if (auto objection = ObjectionToSource(present, next, region))
    plan.refusals.push_back(std::move(*objection));
  const Region* const was = present.FindRegion(region.id);
  if (region.filled_from == (was == nullptr ? RegionId{} : was->filled_from)) return;
  plan.changes.push_back("region " + region.name + " is filled from " +
                         (region.filled_from == RegionId{}
                              ? "the nearest region"
                              : RegionNameIn(next, region.filled_from)) +
                         " when it joins");
}

}  // namespace

std::string MbitText(std::uint64_t bits_per_second) {
  std::string fraction = std::to_string(kBitsInMbit + bits_per_second % kBitsInMbit).substr(1);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return std::to_string(bits_per_second / kBitsInMbit) + (fraction.empty() ? "" : '.' + fraction);
}

std::string LinkName(const Topology& topology, const Link& link) {
  return "link between " + RegionNameIn(topology, link.one) + " and " +
         RegionNameIn(topology, link.other);
}

void SortLinks(std::vector<Link>& links) {
  std::ranges::sort(links, {}, [](const Link& link) { return std::pair(link.one, link.other); });
}

void DropLinksOfRemoved(Topology& topology) {
  std::erase_if(topology.links, [&](const Link& link) {
    return topology.IsRemoved(link.one) || topology.IsRemoved(link.other);
  });
  for (Region& region : topology.regions) {
    if (topology.IsRemoved(region.id) || topology.IsRemoved(region.filled_from))
      region.filled_from = {};
  }
}

std::optional<std::string> ObjectionToSource(const Topology& present, const Topology& next,
                                             const Region& region) {
  if (region.filled_from == RegionId{}) return std::nullopt;
  const std::vector<const Placement*> gained = PlacementsGained(present, next, region.id);
  const auto lacking = std::ranges::find_if(
      gained, [&](const Placement* was) { return !was->IsServedIn(region.filled_from); });
  if (lacking == gained.end()) return std::nullopt;
  return "region " + region.name + " cannot be filled from " +
         RegionNameIn(next, region.filled_from) + ", which does not hold placement " +
         (*lacking)->name + "; name another source, or none";
}

std::vector<RegionId> SourcesOfFill(const Topology& present, const Topology& next,
                                    const Region& region) {
  std::set<RegionId> holders;
  for (const Placement* const was : PlacementsGained(present, next, region.id)) {
    for (const auto& [holder, copies] : was->replicas) {
      if (!next.IsRemoved(holder) && !next.LinkBetween(holder, region.id).paused)
        holders.insert(holder);
    }
  }
  if (holders.contains(region.filled_from)) return {region.filled_from};
  return {holders.begin(), holders.end()};
}

void CompareLinks(const Topology& present, const Topology& next, TopologyPlan& plan) {
  for (const Region& region : next.regions) {
    if (region.state == RegionState::kRemoved) continue;
    CompareSource(present, next, region, plan);
    for (const Region& other : next.regions) {
      if (other.id <= region.id || other.state == RegionState::kRemoved) continue;
      const Link link = next.LinkBetween(region.id, other.id);
      CompareLink(next, present.LinkBetween(region.id, other.id), link, plan);
      if (!link.paused) continue;
      for (const RegionId end : {link.one, link.other})
        WarnOfHeldUpRegion(present, next, link, end, plan);
    }
  }
}

}  // namespace meridian::topology

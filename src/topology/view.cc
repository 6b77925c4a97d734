#include "topology/view.h"

#include <algorithm>

#include "topology/stored_ids.h"

#include "base/capability.h"
#include "topology/key_moves.h"
#include "topology/links.h"
#include "topology/merge_settings.h"
#include "topology/placement_holders.h"

namespace meridian::topology {
namespace {

const PartitionTable& TableIn(const Layout& layout, RegionId region) {
  static const PartitionTable kNone;
  const auto found = layout.tables.find(region);
  return found == layout.tables.end() ? kNone : found->second;
}

}  // namespace

const char* NameOf(Stage stage) {
  constexpr const char* kNames[] = {"stable", "staging", "transitional"};
  return kNames[static_cast<std::size_t>(stage)];
}

bool Layout::IsComplete(RegionId region) const {
  return topology.FindRegion(region) != nullptr && TableIn(*this, region).Fits(topology, region);
}

void Layout::LimitFallbacks() {
  for (auto& [id, table] : tables) {
    if (const Region* const region = topology.FindRegion(id)) table.LimitFallbacks(*region);
  }
}

View FirstView(Topology topology, Bytes text, Format format) {
  View view;
  view.format = format;
  view.number = 1;
  for (const Region& region : topology.regions) {
    view.layout.tables.emplace(region.id, PartitionTable::Build(topology, region.id));
  }
  view.layout.topology = std::move(topology);
  view.layout.text = std::move(text);
  // Otherwise release 0.2 must be able to compute the same view.
  if (Supports(format, Capability::kShortFallbackLists) || view.layout.topology.UsesFormat3())
    view.layout.LimitFallbacks();
  return view;
}

View FirstViewOfComer(Layout layout) {
  constexpr std::uint64_t kViewsAnEpoch = 1000;  // more than one change can take
  View view;
  view.number = layout.epoch().value * kViewsAnEpoch;
  for (const Placement& placement : layout.topology.placements) {
    if (placement.IsShared()) view.joining.push_back(placement.id);
  }
  view.layout = std::move(layout);
  return view;
}

View ViewWhenJoined(const View& view) {
  View after = view;
  ++after.number;
  after.joining.clear();
  return after;
}

View ViewWithFormat(const View& view, Format format, bool is_new_system) {
  View after = view;
  ++after.number;
  after.format = format;
  // Any later epoch was decided elsewhere, and is taken as it is.
  if (is_new_system && Supports(format, Capability::kMergeChoice) &&
      view.layout.epoch() == Epoch{1})
    MarkUndecided({}, after.layout.topology);
  if (!Supports(format, Capability::kShortFallbackLists) ||
      Supports(view.format, Capability::kShortFallbackLists))
    return after;
  after.layout.LimitFallbacks();
  if (after.former) after.former->LimitFallbacks();
  after.lists_since = after.number;
  return after;
}

View ViewWithLeftOut(const View& view, NodeId node, bool is_left_out) {
  View after = view;
  ++after.number;
  std::erase(after.left_out, node);
  if (is_left_out) after.left_out.insert(std::ranges::lower_bound(after.left_out, node), node);
  return after;
}

const Layout& ServingLayout(const View& view) {
  return view.stage == Stage::kStaging ? *view.former : view.layout;
}

// Nodes that were not there before: they vote from the next change on, so they must be.
bool AnyComes(const Layout& next, const Layout& serving, RegionId region) {
  const Region& before = *serving.topology.FindRegion(region);
  return std::ranges::any_of(next.topology.FindRegion(region)->Members(),
                             [&](NodeId member) { return !before.HasMember(member); });
}

// Regions that came with the change, their links, and what regions hold since.
void TakeRegionsOver(const Layout& from, Layout& to) {
  for (const Link& link : from.topology.links) {
    if (to.topology.FindRegion(link.one) == nullptr ||
        to.topology.FindRegion(link.other) == nullptr)
      to.topology.links.push_back(link);
  }
  SortLinks(to.topology.links);
  for (const Region& region : from.topology.regions) {
    auto& regions = to.topology.regions;
    const auto known = std::ranges::find(regions, region.id, &Region::id);
    if (known != regions.end()) {
      known->state = region.state;
      known->away = region.away;
      continue;
    }
    regions.push_back(region);
    std::ranges::sort(regions, {}, &Region::id);
    to.tables.emplace(region.id, PartitionTable());
  }
  for (Placement& placement : to.topology.placements) {
    const Placement* latest = from.topology.FindPlacement(placement.id);
    if (latest == nullptr) continue;
    placement.home = latest->home;
    placement.survives = latest->survives;
    for (const auto& [region, copies] : latest->replicas) {
      if (!placement.replicas.emplace(region, copies).second) continue;
      to.tables.at(region).TakeOver(placement.id, from.tables.at(region));
    }
  }
  DropFormerHolders(from.topology, to);
  DropLinksOfRemoved(to.topology);
}

Layout PresentLayout(const View& view) {
  Layout present = ServingLayout(view);
  present.topology.epoch = view.layout.epoch();
  present.topology.decided_by = view.layout.topology.decided_by;
  if (view.stage == Stage::kStaging) {
    TakeRegionsOver(view.layout, present);
    KeepKeyMove(view.layout.topology, present.topology);
  }
  if (!Supports(view.format, Capability::kChosenIds) && !view.layout.topology.UsesFormat3())
    return present;
  // A namespace that came with a change that is given up may have rows already. One that went with
  // the last change before the upgrade was finalized is known only by the former layout.
  RetireMissing(view.layout.topology, present.topology);
  if (view.former) RetireMissing(view.former->topology, present.topology);
  return present;
}

// What the region is to hold by `next` and does not hold yet. A placement that nobody had has no
// rows anywhere.
std::vector<PlacementId> JoiningIn(const View& view, RegionId region, const Layout& next) {
  std::vector<PlacementId> joining;
  for (const Placement& placement : next.topology.placements) {
    if (!placement.replicas.contains(region) || !placement.IsShared()) continue;
    const Placement* before = ServingLayout(view).topology.FindPlacement(placement.id);
    const bool comes = before != nullptr && !before->replicas.contains(region);
    const bool is_joining = std::ranges::find(view.joining, placement.id) != view.joining.end();
    // An epoch that this region has missed may have released it, and the others collected since.
    const bool returns = before != nullptr && before->leaving == region &&
                         placement.leaving != region &&
                         next.epoch().value != view.layout.epoch().value + 1;
    if (comes || is_joining || returns) joining.push_back(placement.id);
  }
  return joining;
}

// A placement that nobody had begins in both layouts.
void BeginPlacement(const Placement& placement, const Layout& next, Layout& serving) {
  serving.topology.placements.push_back(placement);
  std::ranges::sort(serving.topology.placements, {}, &Placement::id);
  for (const auto& [region, copies] : placement.replicas) {
    const auto table = serving.tables.find(region);
    if (table != serving.tables.end()) table->second.TakeOver(placement.id, TableIn(next, region));
  }
}

// `serving` as if the region had held the placements already that it is to hold now. No node of it
// has rows of these to fill others from, so they need not move: other regions fill them.
Layout WithComers(Layout serving, RegionId region, const Layout& next) {
  for (const Placement& placement : next.topology.placements) {
    const auto copies = placement.replicas.find(region);
    const auto before =
        std::ranges::find(serving.topology.placements, placement.id, &Placement::id);
    if (before == serving.topology.placements.end()) {
      BeginPlacement(placement, next, serving);
    } else if (copies != placement.replicas.end() && before->replicas.insert(*copies).second) {
      serving.tables.at(region).TakeOver(placement.id, TableIn(next, region));
    }
  }
  return serving;
}

Result<View> ViewForLayout(const View& view, RegionId region, Layout next) {
  if (next.topology.IsRemoved(region)) {
    View last = view;
    ++last.number;
    last.removed = next.epoch();
    return last;
  }
  if (view.stage == Stage::kTransitional) {
    return Fail(ErrorCode::kInvalidArgument,
                "the change to epoch " + std::to_string(view.layout.epoch().value) +
                    " has moved reads already; wait until it is complete");
  }
  View after;
  after.number = view.number + 1;
  after.format = view.format;
  after.left_out = view.left_out;
  if (Supports(view.format, Capability::kShortFallbackLists)) {
    next.LimitFallbacks();
    const bool has_same_lists = TableIn(next, region) == TableIn(view.layout, region);
    after.lists_since =
        has_same_lists && view.stage == Stage::kStable ? view.lists_since : after.number;
  }
  Layout serving = WithComers(ServingLayout(view), region, next);
  DropFormerHolders(next.topology, serving);
  const bool moves =
      TableIn(next, region) != TableIn(serving, region) || AnyComes(next, serving, region);
  after.stage = moves ? Stage::kStaging : Stage::kStable;
  // Who is given up hands on what it has: it stays a peer while nobody else has to.
  after.former = moves ? serving : view.layout;
  after.joining = JoiningIn(view, region, next);
  after.layout = std::move(next);
  return after;
}

bool IsUsableIn(const View& view, RegionId region) {
  const bool knows_former =
      view.former ? view.former->IsComplete(region) : view.stage == Stage::kStable;
  return view.number != 0 && view.layout.IsComplete(region) && knows_former;
}

View NextStep(const View& view) {
  View after = view;
  ++after.number;
  after.stage = view.stage == Stage::kStaging ? Stage::kTransitional : Stage::kStable;
  if (Supports(view.format, Capability::kShortFallbackLists)) after.lists_since = after.number;
  return after;
}

}  // namespace meridian::topology

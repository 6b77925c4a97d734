#include "cli/migrate/old_system.h"

#include <algorithm>
#include <numeric>

namespace meridian::cli {
namespace {

using OldNodeId = std::pair<RegionId, NodeId>;

struct SurveyedDisk {
  const OldDirectory* directory = nullptr;
  format1::DiskFacts facts;
  std::optional<OldNodeId> node;
  bool region_is_certain = true;
};
using SurveyedDisks = std::vector<SurveyedDisk>;

// Returns the newest view on any disk, or on the disks of one region. Null if there is none.
const format1::View* NewestView(const SurveyedDisks& disks, std::optional<RegionId> region = {}) {
  const format1::View* newest = nullptr;
  for (const SurveyedDisk& disk : disks) {
    const auto& view = disk.facts.view;
    if (!view || (region && (!disk.node || disk.node->first != *region))) continue;
    if (newest == nullptr || std::pair(newest->layout.topology.epoch, newest->number) <
                                 std::pair(view->layout.topology.epoch, view->number)) {
      newest = &*view;
    }
  }
  return newest;
}

bool TopologiesConflict(const format1::DiskFacts& one, const format1::DiskFacts& other) {
  if (!one.view || !other.view) return false;
  const format1::Topology& a = one.view->layout.topology;
  const format1::Topology& b = other.view->layout.topology;
  return a.partition_bits != b.partition_bits || (a.epoch == b.epoch && Encode(a) != Encode(b));
}

template <class T>
bool HaveCommonElement(const std::set<T>& one, const std::set<T>& other) {
  return std::ranges::any_of(one, [&](const T& element) { return other.contains(element); });
}

// An incarnation is the second at which a node started, so only disks of one system share any.
std::set<std::pair<NodeId, std::uint32_t>> StartsKnownTo(const SurveyedDisk& disk) {
  std::set<std::pair<NodeId, std::uint32_t>> starts;
  for (const Actor actor : disk.facts.writers) starts.emplace(actor.node(), actor.incarnation());
  for (const auto& [node, age] : disk.facts.peers) starts.emplace(node, age.first);
  if (disk.node) starts.emplace(disk.node->second, disk.facts.age.first);
  return starts;
}

Result<Done> RequireOneSystem(const SurveyedDisks& disks) {
  std::vector<std::size_t> group(disks.size());
  std::iota(group.begin(), group.end(), std::size_t{0});
  for (std::size_t i = 0; i < disks.size(); ++i) {
    const auto starts = StartsKnownTo(disks[i]);
    for (std::size_t j = 0; j < i; ++j) {
      const std::size_t merged = group[i];
      const std::size_t into = group[j];
      if (merged != into && HaveCommonElement(starts, StartsKnownTo(disks[j]))) {
        std::ranges::replace(group, merged, into);
      }
    }
  }
  for (std::size_t i = 0; i < disks.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      const bool conflict = TopologiesConflict(disks[i].facts, disks[j].facts);
      const bool strangers = group[i] != group[j] && HaveCommonElement(disks[i].facts.placements,
                                                                       disks[j].facts.placements);
      if (!conflict && !strangers) continue;
      return Fail(ErrorCode::kInvalidArgument,
                  disks[j].directory->path + " and " + disks[i].directory->path +
                      " are of different systems: " +
                      (conflict ? "their topologies differ" : "they have no history in common") +
                      "; migrate one system at a time, or pass --same-system if they are one");
    }
  }
  return Done{};
}

// A disk remembers other nodes of its region, never its own. Returns the free nodes that it fits.
std::vector<OldNodeId> CandidatesFor(const SurveyedDisk& disk, const SurveyedDisks& disks) {
  std::vector<OldNodeId> candidates;
  if (disk.node || !disk.facts.view) return candidates;
  for (const format1::Region& region : disk.facts.view->layout.topology.regions) {
    const bool has_all_peers = std::ranges::all_of(disk.facts.peers, [&](const auto& peer) {
      return std::ranges::count(region.nodes, peer.first, &format1::Node::id) != 0;
    });
    for (const format1::Node& node : region.nodes) {
      const OldNodeId id{region.id, node.id};
      if (has_all_peers && !disk.facts.peers.contains(node.id) &&
          std::ranges::count(disks, id, &SurveyedDisk::node) == 0) {
        candidates.push_back(id);
      }
    }
  }
  return candidates;
}

void IdentifyByName(SurveyedDisk& disk) {
  if (!disk.facts.view) return;
  const format1::View& view = *disk.facts.view;
  for (const format1::Layout* layout : {&view.layout, &view.Serving()}) {
    for (const format1::Region& region : layout->topology.regions) {
      for (const format1::Node& node : region.nodes) {
        if (node.name == disk.directory->name && !disk.facts.peers.contains(node.id)) {
          disk.node = {region.id, node.id};
        }
      }
    }
  }
}

// Regions may use the same node ids. If there are as many distinct disks as nodes that they fit,
// all of those nodes are present, whichever is which. Returns whether any disk was identified.
bool IdentifyByPeers(SurveyedDisks& disks) {
  std::map<std::vector<OldNodeId>, std::vector<SurveyedDisk*>> fitting;
  for (SurveyedDisk& disk : disks) {
    const auto is_original = [&](const SurveyedDisk& other) {
      return &other != &disk && (other.node || &other < &disk) &&
             other.facts.age == disk.facts.age && other.facts.peers == disk.facts.peers &&
             other.facts.writers == disk.facts.writers;
    };
    if (std::ranges::none_of(disks, is_original)) {
      fitting[CandidatesFor(disk, disks)].push_back(&disk);
    }
  }
  for (const auto& [candidates, unnamed] : fitting) {
    if (candidates.size() != unnamed.size()) continue;
    for (std::size_t i = 0; i < unnamed.size(); ++i) {
      unnamed[i]->node = candidates[i];
      unnamed[i]->region_is_certain = candidates.size() == 1;
    }
    return true;
  }
  return false;
}

bool IsOutdated(const SurveyedDisk& disk, const SurveyedDisks& disks) {
  return disk.region_is_certain && std::ranges::any_of(disks, [&](const SurveyedDisk& peer) {
           if (!peer.node || !peer.region_is_certain || peer.node->first != disk.node->first) {
             return false;
           }
           const auto heard = peer.facts.peers.find(disk.node->second);
           return heard != peer.facts.peers.end() && (heard->second.first > disk.facts.age.first ||
                                                      heard->second.second > disk.facts.age.second);
         });
}

using CurrentDisks = std::map<OldNodeId, const format1::DiskFacts*>;

bool HasTooFewCopies(RegionId region, crdt::PartitionKey partition,
                     const format1::PreferenceList& list, const CurrentDisks& current) {
  std::size_t lacking = 0;
  for (std::size_t i = 0; i < list.nodes.size(); ++i) {
    const auto disk = current.find({region, list.nodes[i]});
    if (disk == current.end() ||
        (i < list.primaries && disk->second->filling.contains(partition))) {
      ++lacking;
    }
  }
  return lacking > list.primaries / 2;
}

// Returns "0-3, 7" for these ascending numbers.
std::string PartitionRanges(const std::vector<std::size_t>& numbers) {
  std::string text;
  for (std::size_t first = 0, last = 0; first < numbers.size(); first = ++last) {
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    text += (text.empty() ? "" : ", ") + std::to_string(numbers[first]);
    if (last != first) text += '-' + std::to_string(numbers[last]);
  }
  return text;
}

void JudgeRegion(const format1::Layout& layout, const format1::Region& region,
                 const CurrentDisks& current, OldSystem& system) {
  const auto table = layout.tables.find(region.id);
  if (table == layout.tables.end()) return;
  std::string missing;
  for (const format1::Node& node : region.nodes) {
    if (!current.contains({region.id, node.id}))
      missing += (missing.empty() ? "" : ", ") + node.name;
  }
  const std::size_t gaps_before = system.gaps.size();
  for (const format1::Placement& placement : layout.topology.placements) {
    const auto lists = table->second.find(placement.id);
    if (lists == table->second.end()) continue;
    std::vector<std::size_t> uncovered;
    for (std::size_t p = 0; p < lists->second.size(); ++p) {
      const crdt::PartitionKey partition{placement.id, {static_cast<std::uint16_t>(p)}};
      if (HasTooFewCopies(region.id, partition, lists->second[p], current)) uncovered.push_back(p);
    }
    if (uncovered.empty()) continue;
    system.gaps.push_back("too few replicas of partitions " + PartitionRanges(uncovered) +
                          " of placement '" + placement.name + "' in " + region.name + ": " +
                          (missing.empty() ? "their nodes were still being rebuilt"
                                           : "no current directory of " + missing));
  }
  if (!missing.empty() && system.gaps.size() == gaps_before) {
    system.notes.push_back("no current directory of " + missing +
                           "; the others hold every write that a quorum acknowledged");
  }
}

void JudgeCoverage(const SurveyedDisks& disks, const format1::View& newest, OldSystem& system) {
  CurrentDisks current;
  for (const SurveyedDisk& disk : disks) {
    if (!disk.node) {
      system.notes.push_back(disk.directory->path +
                             " is read, but not counted as a replica because its node is unknown; "
                             "name the node with NODE=DIR");
    } else if (IsOutdated(disk, disks)) {
      system.notes.push_back(
          disk.directory->path +
          " is read, but not counted as a replica because its peers remember a later state of it");
    } else {
      current.emplace(*disk.node, &disk.facts);
    }
  }
  for (const format1::Region& listed : newest.layout.topology.regions) {
    const format1::View* const own = NewestView(disks, listed.id);
    const format1::Layout& layout = (own == nullptr ? newest : *own).Serving();
    for (const format1::Region& region : layout.topology.regions) {
      if (region.id == listed.id) JudgeRegion(layout, region, current, system);
    }
  }
}

}  // namespace

Result<OldSystem> SurveyOldSystem(const std::vector<OldDirectory>& directories, bool same_system) {
  SurveyedDisks disks;
  for (const OldDirectory& directory : directories) {
    Result<format1::DiskFacts> facts = format1::ReadDiskFacts(*directory.disk);
    if (!facts) return Fail(facts.error().code, directory.path + ": " + facts.error().message);
    disks.push_back({&directory, std::move(*facts), std::nullopt});
    IdentifyByName(disks.back());
  }
  while (IdentifyByPeers(disks)) {
  }
  const format1::View* const newest = NewestView(disks);
  if (newest == nullptr) {
    return Fail(ErrorCode::kInvalidArgument,
                "none of the directories holds a topology; give those of nodes that have served");
  }
  if (!same_system) {
    if (const auto one = RequireOneSystem(disks); !one) return one.failure();
  }
  OldSystem system;
  system.namespaces = newest->layout.topology.namespaces;
  JudgeCoverage(disks, *newest, system);
  return system;
}

}  // namespace meridian::cli

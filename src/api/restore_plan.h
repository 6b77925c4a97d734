// Decides where the namespaces of a backup go, and how, before anything is written.
//
//     kRows     the stored rows with their dots, into one region. It undoes nothing and can be
//               repeated. It needs the ids and the partition count that the rows were saved under
//     kWrites   ordinary writes, which replicate. They need only a namespace of the same name
//
// Namespaces are matched by name. A plan covers every namespace that the backup has values of,
// except those that the operator has left out; otherwise there is no plan. See docs/adr/0033.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "topology/topology.h"

namespace meridian::api {

// What is known of a backup.
struct SavedRegion {
  std::string system;
  std::string region;
  std::uint32_t partitions = 0;
  // Nothing for a backup of release 0.2, unless the operator has supplied its file.
  std::optional<topology::Topology> topology;
  // Whether `topology` was saved with the rows. Then an id that it lacks is of a namespace that had
  // been removed; otherwise it may be the wrong topology.
  bool has_own_topology = false;
  // The namespaces of which it has values, and the placements that these are stored under.
  std::map<NamespaceId, PlacementId> filled;
};

struct RestoreRequest {
  std::string region;             // Empty: the one that was saved.
  std::set<std::string> without;  // Names, or ids of namespaces whose name is not known.
  // Whether a node of every region has answered, so that the target topology is the newest.
  bool all_regions_answer = true;
};

struct NamespaceMatch {
  topology::Namespace saved;
  topology::Namespace target;
  // Whether the target may be the very namespace that was saved, so that it can take its rows.
  bool has_same_ids = false;
};

enum class RestoreMethod : std::uint8_t { kRows, kWrites };

struct RestorePlan {
  RestoreMethod method = RestoreMethod::kRows;
  RegionId region;
  std::vector<NamespaceMatch> matches;
  // With kRows, also namespaces that are removed on either side, whose rows other regions store.
  std::set<NamespaceId> retired;

  bool Covers(PlacementId saved) const;
  // With kRows: whether a row that was saved under these ids is restored.
  bool Keeps(PlacementId placement, NamespaceId space) const;
};

// What a region is to go by when no node has a view: the operator's file, with what only the system
// knew, such as the ids that rows are stored under. It gets the backup's epoch only if it says the
// same, so that it cannot displace the topology of a region that was merely out of reach.
topology::Topology TopologyFromNothing(const topology::Topology& file, const SavedRegion& backup);

// Gives saved namespaces the names that they have now. Each rename has the form OLD=NEW. If `only`
// that namespace is to be restored, the backup may have another of that name.
Result<Done> RenameSaved(SavedRegion& saved, const std::vector<std::string>& renames,
                         const std::string& only = {});

// For the whole backup. Fails with kInvalidArgument and a line for each obstacle.
Result<RestorePlan> PlanRegionRestore(const SavedRegion& saved, const topology::Topology& target,
                                      const RestoreRequest& request);

// For one namespace, always by writes, into any system. Without a `region` it chooses one that
// holds the namespace. `saved.filled` is not used.
Result<RestorePlan> PlanNamespaceRestore(const SavedRegion& saved, const topology::Topology& target,
                                         const std::string& space, const std::string& region);

struct HomeRestoreRequest {
  PlacementId placement{};         // This is its id in the backup.
  std::set<NamespaceId> filled{};  // The snapshot has keys of these.
  std::set<std::string> without{};
  std::string only{};  // If this is set, it names the only namespace.
};

// For the snapshot of a home, which requires the saved topology. All matches lead into one home.
Result<std::vector<NamespaceMatch>> PlanHomeRestore(const SavedRegion& saved,
                                                    const topology::Topology& target,
                                                    const HomeRestoreRequest& request);

}  // namespace meridian::api

// What is in force in a region's ring: who is there, who holds what, and how far a change has come.
//
//     view 1  epoch 1  stable        made from the topology file of a new system
//     view 2  epoch 2  staging       writes go to both layouts, reads to the former one
//     view 3  epoch 2  transitional  writes to both, reads to the new one
//     view 4  epoch 2  stable        the former layout is over
//
// A region that comes into a running system begins with view 1000 * epoch and holds nothing: the
// others fill it. Until it has everything its view says which placements are joining.
//
// An epoch is the topology's number, the same in the whole system; views number the steps of one
// region. Each is decided by the nodes of the one before (local/membership/paxos.h), so all who
// know a number know the same of it. Steps that follow each other agree on where a read finds what
// a write left: nothing is taken from a message of another view unless it may come late.

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/format.h"
#include "base/ids.h"
#include "topology/partition_table.h"

namespace meridian::topology {

// Encoded: a message between regions takes 8 MiB.
inline constexpr std::size_t kLayoutBytesMax = std::size_t{7} << 20;

enum class Stage : std::uint8_t { kStable, kStaging, kTransitional };

// "stable", "staging", "transitional".
const char* NameOf(Stage stage);

// A topology as it was applied, and who holds what in each region by it.
struct Layout {
  Topology topology;
  Bytes text;  // the file, for people; empty when it is not known
  Tables tables;

  Epoch epoch() const { return topology.epoch; }
  // Whether a process of `region` can make its ring from this.
  bool IsComplete(RegionId region) const;
  // Applies PartitionTable::LimitFallbacks to every region, as format 3 does with each layout.
  void LimitFallbacks();
  template <class Archive>
  void serialize(Archive& archive) {
    archive(topology, text, tables);
  }
};

struct View {
  std::uint64_t number = 0;  // 0: a process that has not been told yet
  Stage stage = Stage::kStable;
  Layout layout;
  std::optional<Layout> former;  // before the change to `layout`
  // Placements that this region does not hold all rows of yet, ascending: nobody reads them here.
  std::vector<PlacementId> joining;
  // The epoch at which this region was removed from the system; 0: it was not. The layout is then
  // the last one that it was part of, for its rows stay where they are.
  Epoch removed;
  Format format = kOldestFormat;  // It never falls from one view to the next.
  // Dead nodes that garbage collection does not wait for, ascending. Only from format 3 on.
  std::vector<NodeId> left_out;
  // The view that last changed this region's preference lists, or 0 if none has. Only from format 3
  // on (local/collection/possible_holders.h).
  std::uint64_t lists_since = 0;

  // The format shares a number with the stage. So a view of format 2 has the bytes that it always
  // had, and a release of that format refuses any later one.
  template <class Archive>
  void serialize(Archive& archive) {
    constexpr unsigned kStages = 16;
    const unsigned own =
        static_cast<unsigned>(stage) + kStages * (format - unsigned{kOldestFormat});
    unsigned both = own;
    archive(number, both, layout, former, joining, removed);
    codec::Require(both % kStages <= static_cast<unsigned>(Stage::kTransitional), "unknown stage");
    codec::Require(IsKnownFormat(kOldestFormat + both / kStages), "a newer format");
    if (both >= kStages) archive(left_out, lists_since);
    if (both == own) return;  // It is being written, or has its defaults.
    stage = static_cast<Stage>(both % kStages);
    format = static_cast<Format>(kOldestFormat + both / kStages);
  }
};

// View 1, in which all processes begin that were given the same topology file of a new system.
View FirstView(Topology topology, Bytes text, Format format = kOldestFormat);
// The first view of a region that comes into a running system by this layout. Later epochs give
// higher numbers, so that two that were made for one region do not pass for the same.
View FirstViewOfComer(Layout layout);
// The view after `view` when the region has been given all that it was to hold.
View ViewWhenJoined(const View& view);
// The view after `view` when an upgrade is finalized, or when a new system takes its format.
View ViewWithFormat(const View& view, Format format, bool is_new_system = false);
// The view after `view` when garbage collection stops waiting for a node, or waits for it again.
View ViewWithLeftOut(const View& view, NodeId node, bool is_left_out);
// The layout that serves reads and has all rows: the former one while the view is staging.
const Layout& ServingLayout(const View& view);
// What the next change is made from, under the present epoch: where the rows are, and all regions
// as they were decided last. A change that is given up takes nodes and partitions back, but no
// region.
Layout PresentLayout(const View& view);
// The view after `view` when `next` is applied to it in `region`. A change that is filling is given
// up for it: reads go by the serving layout before and after, and every write is in that one as
// well. kInvalidArgument once reads have moved, until the change is complete.
Result<View> ViewForLayout(const View& view, RegionId region, Layout next);
// Whether a process of the region can make its ring from it.
bool IsUsableIn(const View& view, RegionId region);
// The next step of a change that is under way.
View NextStep(const View& view);

}  // namespace meridian::topology

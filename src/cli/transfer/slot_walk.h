// One step of a scan through a Meridian whose nodes each list only their own slots.
//
// Each database has its own slot map, and a node gives the slots of a peer that it does not hear to
// another one. So a scan meets every key only if all its pages come from one map. The cursor names
// that map, and the scan starts over under any other.
//
//     cursor := hash of the map '/' number of the master '/' that master's cursor

#pragma once

#include <vector>

#include "cli/transfer/cluster_nodes.h"
#include "cli/transfer/key_store.h"

namespace meridian::cli {

class SlotWalk {
 public:
  // `nodes` is a reply to CLUSTER NODES in the database that is scanned.
  SlotWalk(ByteView nodes, const Bytes& cursor);

  static bool IsItsCursor(ByteView cursor) { return cursor.find('/') != ByteView::npos; }

  bool has_masters() const { return !masters_.empty(); }
  bool starts_over() const { return starts_over_; }
  // These say whom to ask for what. They require masters.
  const ClusterPrimary& master() const { return masters_[place_]; }
  const Bytes& master_cursor() const { return master_cursor_; }

  bool HasMap(ByteView nodes) const { return SlotWalk(nodes, "0").map_ == map_; }
  // Turns the master's page into one of the whole scan.
  KeyPageOfStore Continue(KeyPageOfStore page) const;

 private:
  Bytes PrefixOf(std::size_t place) const { return map_ + '/' + std::to_string(place) + '/'; }

  std::vector<ClusterPrimary> masters_;
  Bytes map_;
  std::size_t place_ = 0;
  Bytes master_cursor_ = "0";
  bool starts_over_;
};

}  // namespace meridian::cli

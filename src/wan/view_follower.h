// How a gateway follows the views of its region, and carries layouts between regions.
//
//     a node's ViewNotice is newer ──> ViewRequest ──> ViewTold: adopted
//     another region's Heartbeat is of a newer epoch ──> LayoutRequest ──> LayoutAnswer
//         ──> LayoutTold to one node after the other, until the own region is at that epoch
//
// It has no vote and no disk, so a new process goes by nothing until a node has told it what is in
// force. Its file only says where the nodes are: it may have been edited since it was applied.
// Nodes that have no view either, of a region that joins, get their first one in the same way.

#pragma once

#include <optional>

#include "base/turn.h"
#include "local/messages/message.h"
#include "topology/ring.h"
#include "topology/start_file.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

class ViewFollower {
 public:
  static topology::Ring RingAtStart(const topology::Topology& file, ProcessId self);

  // All of these must outlive this object. The ring is as it was at the start.
  ViewFollower(topology::Ring& ring, Turn& turn, Log& log);

  // True when the message was about views.
  bool Take(const local::RingMessage& message, ProcessId from);
  bool Take(const WanMessage& message, ProcessId from);
  void OnHeartbeat(ProcessId from, const Heartbeat& beat);
  // A region that was removed is told so, whenever it speaks.
  void OnRemoved(ProcessId from);
  // Once a second.
  // Returns the layout if other regions are to get it at once, because commands may be waiting for
  // a move of keys.
  std::optional<LayoutAnswer> UrgentLayout() const;
  void Beat();

  // True once after each new view.
  bool TakeAdopted() { return std::exchange(adopted_, false); }

 private:
  // 0 until a node has told: the file's own epoch may not be known to the nodes either.
  // To a region that was removed nothing is new any more.
  std::uint64_t KnownEpoch() const {
    if (ring_.removed() != Epoch{}) return UINT64_MAX;
    return ring_.IsKnown() ? ring_.topology().epoch.value : 0;
  }
  void Adopt(const topology::View& view);
  void CompareFile(bool nodes_had_time);

  topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  std::optional<topology::View> view_;     // of the own region, once a node has told
  std::optional<topology::Layout> newer_;  // of another region
  topology::StartFile start_file_;
  std::size_t beats_ = 0;
  bool adopted_ = false;
};

}  // namespace meridian::wan

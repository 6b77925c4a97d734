// Which moving keys have changed at this node, so that the mover copies them again.
//
// A key of a home is noted where a command changes it, and a key of merged data wherever one of its
// rows is written. The notes are in memory. If any may be missing, the tracking gets a new number,
// and the mover begins anew.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "base/random.h"
#include "local/messages/key_move_messages.h"
#include "local/replica/replica.h"
#include "topology/ring.h"

namespace meridian::node {

class ChangeTracker {
 public:
  static constexpr std::size_t kBytesMax = std::size_t{32} << 20;

  // Both must outlive this object. `start` differs at each start of the process.
  ChangeTracker(const topology::Ring& ring, local::Replica& replica, std::uint64_t start)
      : ring_(ring), replica_(replica), chance_(start) {}

  // Call this before the node writes anything, and after each view. Returns whether the move has
  // entered another term.
  bool FollowView();
  // Without a key, all of the namespace has changed.
  void Note(NamespaceId space, std::optional<ByteView> key);
  // The home has rows that no command here has written: it was restored, or has moved.
  void OnOtherRows(PlacementId home);

  // Gives the report a batch of keys. It is the same one until a call says that the mover has it.
  void HandOver(const local::KeyMoveCall& call, local::KeyMoveReport& report);

 private:
  void NoteRow(const Bytes& storage_key);
  void BeginAnew();

  const topology::Ring& ring_;
  local::Replica& replica_;
  Random chance_;
  std::uint64_t term_ = 0;
  std::uint64_t mover_ = 0;
  std::uint64_t tracking_ = 0;   // This is 0 while nothing is noted.
  std::set<PlacementId> homes_;  // Keys move to or from these.
  std::set<local::ChangedKey> noted_;
  std::size_t bytes_ = 0;
  std::uint64_t batch_ = 0;
  std::vector<local::ChangedKey> handed_;
};

}  // namespace meridian::node

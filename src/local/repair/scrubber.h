// Reads every row from disk at a bounded rate and compares the rows with the Merkle trees in
// memory. It finds data that the disk has altered by itself, which the sums in memory cannot show.
//
//     position ──>  row row row | row row | row ...      some rows a step, so that turns stay short
//                   leaf 17       leaf 18
//     leaf's sum from disk != the tree's, or a row that cannot be read  ──> the leaf deviates
//
// Reading a leaf may take several turns. A change to a row that has been read already is added to
// the leaf's sum, so the comparison is exact under load as well. After a pass over all partitions
// the next one begins. When partitions come or go, the pass keeps its place, and skips a partition
// that is gone. A long pass also keeps its place through a restart:
//
//     meta   "scrub"   ->   version | partition | leaf

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "base/time.h"
#include "local/messages/audit_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct RebuildOptions {
  // Rows read in each interval at the usual pace; at full speed, the rows of one step.
  std::size_t rows_per_step = 1000;
  std::size_t bytes_per_step = 1024 * 1024;
  Duration interval = std::chrono::seconds(1);
  std::size_t rows_between_saves = 30'000;
  // Passes begin at least so far apart, or a small store would be read again and again.
  Duration pass_interval = std::chrono::minutes(1);
};

class Scrubber {
 public:
  // All of these must outlive this object.
  Scrubber(const topology::Ring& ring, Turn& turn, Replica& replica, RebuildOptions options);

  // Is called with every row that has several versions, for whoever has something to look for.
  using OnRow = std::function<void(const Bytes& storage_key, const crdt::Row& row)>;
  void Watch(OnRow on_row) { on_row_ = std::move(on_row); }

  void Start(Moment now);
  // Starts a pass from the first row on, at full speed.
  void Hurry(Moment now);
  bool hurries() const { return hurries_; }

  void Tick(Moment now);
  Instant NextDeadline() const { return gate_.IsWaiting(turn_) ? kNever : next_step_; }

  // The leaves that were found to differ from their tree since the last call.
  std::vector<LeafName> TakeDeviating() { return std::exchange(deviating_, {}); }

  std::uint64_t rows_read() const { return rows_read_; }
  std::uint64_t passes() const { return passes_; }
  // How many partitions the present pass has completed.
  std::size_t partitions_done() const { return partition_; }

 private:
  struct Step {
    std::size_t rows = 0;
    std::size_t bytes = 0;
    bool cut = false;
  };
  void OnChange(crdt::PartitionKey key, std::size_t leaf, ByteView storage_key, crdt::Sums change);
  void MoveTo(std::size_t partition);
  void FindPlace();
  void SavePlace();
  void EndPass();
  // Returns false if the rows are not in memory yet.
  bool ReadSome(crdt::PartitionKey key, Step& step);
  void ReadRow(crdt::PartitionKey key, const Entry& entry);
  void CloseLeavesBelow(crdt::PartitionKey key, std::size_t leaf);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  RebuildOptions options_;
  OnRow on_row_;
  std::size_t partition_ = 0;                  // index of what is being read
  std::optional<crdt::PartitionKey> reading_;  // its name; none: at the end of all
  Bytes position_;                             // rows of the partition below this are in the sums
  std::size_t leaf_ = 0;                       // the one whose sum is being made
  crdt::Sums sums_;
  bool unreadable_ = false;  // the leaf has such a row
  bool hurries_ = false;
  Instant next_step_ = kNever;
  Instant pass_began_{};
  ReadGate gate_;
  Step step_;  // A step goes on after a prefetch.
  std::vector<LeafName> deviating_;
  std::uint64_t rows_read_ = 0;
  std::uint64_t passes_ = 0;
  std::uint64_t saved_at_ =
      0;  // So many rows had been read at the last save, or the end of a pass.
  bool has_saved_ = false;
};

}  // namespace meridian::local

// One pass over a partition, from one source: what to ask next, and what its answers mean here.
//
//     FillPass pass(key);
//     send pass.Request(id, log), then pass.Take(replica, answer); again while answer.more
//
// A page says more than its rows. What its source had seen and does not show was replaced, or
// deleted and collected, and this disk or a late message may still have it. So a page replaces its
// range, and keeps such things out for as long as this object lives (Replica::Passed). What the
// source has not seen stays: nothing is lost that only this node has.
//
// Trimmed dots are marked as seen with the last answer, and only those that the source had seen at
// its first page. A pass that is given up, or cut short by a crash, leaves them lacking.

#pragma once

#include <memory>

#include "local/messages/fill_messages.h"
#include "local/replica/replica.h"
#include "local/transfer/page_range.h"

namespace meridian::local {

// Joins the rows with the stored ones. Returns the bytes of those that were taken, roughly.
std::uint64_t ApplyAll(Replica& replica, std::vector<crdt::RowUpdate>& rows);

class FillPass {
 public:
  // When the pass is over. Far from a busy source, only the second is sure to come.
  enum class Until { kNothingLacks, kFirstPageIsCovered };
  explicit FillPass(crdt::PartitionKey key, Until until = Until::kNothingLacks)
      : key_(key), until_(until) {}

  // Both require that the partition is held here.
  FillRequest Request(std::uint64_t id, const PartitionLog& log);
  // Takes the answer to the last request, and returns what ApplyAll does.
  std::uint64_t Take(Replica& replica, FillRows& answer) {
    return Take(replica, answer, Scan(replica, answer));
  }
  // These do the same in two steps of one turn. The first makes all reads, and may be rehearsed.
  std::optional<PageRange> Scan(Replica& replica, const FillRows& answer) const;
  std::uint64_t Take(Replica& replica, FillRows& answer, std::optional<PageRange> range);

  // Returns the sums by which the source may skip leaves (leaf_skipping.h).
  std::vector<OfferedLeaf> LeavesToSkip(const Replica& replica);
  // The next page begins behind this key.
  const Bytes& after() const { return after_; }
  bool has_all_pages() const { return pages_came_; }
  // The dots that the source had at its first page, and this copy had not.
  const crdt::SeenVector& brought() const { return brought_; }
  // False when a page had a row that the source could not read.
  bool is_whole() const { return is_whole_; }
  // How much of the partition the pages have covered, from 0 to 1.
  double Share(unsigned partition_bits) const;

 private:
  void Begin(Replica& replica, const FillPage& first);
  void TakePage(Replica& replica, PageRange& range, const FillPage& page);
  void NoteWithheld(const FillPage& page);
  // What the pages have accounted for, so that no log has to.
  crdt::SeenVector BelowFloor() const { return floor_.Common(passed_->seen); }

  crdt::PartitionKey key_;
  Until until_;
  Bytes after_;  // where the last page ended
  bool pages_came_ = false;
  bool is_whole_ = true;
  crdt::SeenVector seen_;      // here, when the pages began
  crdt::SeenVector floor_;     // of the source, and what else it has trimmed
  crdt::SeenVector withheld_;  // of rows too large for a page: they come from logs
  crdt::SeenVector brought_;
  LeafBaseline baseline_;
  bool has_baseline_ = false;
  std::shared_ptr<Replica::Passed> passed_;  // null before the first page
};

}  // namespace meridian::local

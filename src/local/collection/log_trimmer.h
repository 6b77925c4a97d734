// Takes log rows away that nobody needs any more: those of mutations that were overwritten.
//
//     milk = 1, milk = 2, milk = 3        log: A:1 A:2 A:3     A:1 and A:2 are not shown
//     the stable cut holds A:1 .. A:3     everybody has what overwrote them
//                                         log: A:3
//
// What a node does not show at some moment may go when the stable cut (stable_cut.h) covers all
// that this node had seen at that moment: then everybody holds what replaced it, too. Who asks for
// such a dot later is told that it was trimmed, and marks it as seen. What is shown keeps its log
// row. So a log is as long as the data and what has changed lately, however much was written, and
// everything that there is can still be read from logs. What shows nothing but that it was deleted
// goes with its log rows (row_collector.h).
//
// Replicas note what they overwrite. After a start, and when more was overwritten than is kept in
// mind, the log is looked through instead, a page at a time. The partitions take turns, and a
// restart goes on where the last run had come to:
//
//     meta   "trim"   ->   version | partition | the last log key that was looked at

#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "local/collection/expiry_pruner.h"
#include "local/collection/row_collector.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/replica/seen_snapshot.h"

namespace meridian::local {

struct LogTrimmerOptions {
  Duration interval = std::chrono::milliseconds(20);  // while there is something to do
  std::size_t erased_at_once = 1000;
  // Rows that log rows point at: as many random reads. There is no hurry.
  std::size_t looked_at_once = 20;
  // Rows that show nothing. While it is behind the writes, a turn takes up to five times as many.
  std::size_t collected_at_once = 100;
  std::size_t looked_between_saves = 30'000;
};

struct LogTrimmerFigures {
  std::uint64_t trimmed = 0;    // log rows
  std::uint64_t looked_at = 0;  // rows that were compared with their log rows
};

class LogTrimmer final : public Part {
 public:
  // Both must outlive this object.
  LogTrimmer(Turn& turn, Replica& replica, LogTrimmerOptions options)
      : turn_(turn),
        replica_(replica),
        collector_(turn, replica),
        pruner_(turn, replica),
        options_(options) {}

  // Every primary of every region that has the partition holds these dots durably, and its clock
  // has passed that moment, in milliseconds since 1970.
  void OnCut(Moment now, crdt::PartitionKey key, const crdt::SeenVector& cut,
             std::uint64_t passed_ms);

  // Looks at the partition's expired values again, from the first.
  void LookAtExpired(Moment now, crdt::PartitionKey key);

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return std::min(pruner_.NextDeadline(),
                    collector_.gate().Wake(turn_, look_gate_.Wake(turn_, next_)));
  }
  void Describe(Moment now, api::Report& report) const override;

  // Returns how many notes of overwritten and deleted dots the node keeps in memory.
  std::size_t CountNotes() const;
  const LogTrimmerFigures& figures() const { return figures_; }
  RowCollector& collector() { return collector_; }

 private:
  struct Trimming {
    std::vector<crdt::Dot> waiting;  // not shown when all of `until` had been seen
    SeenSnapshot until;
    std::vector<crdt::Dot> ripe;
    std::vector<crdt::Dot> dead;    // of rows that show nothing
    std::vector<crdt::Dot> held;    // of those that have to stay until the cut has grown
    bool looks_at_expired = false;  // from that note on
    Bytes expired_from;
    bool looks = true;  // through the log
    bool looks_again = false;
    Bytes looked_to;
  };
  struct Place {
    crdt::PartitionKey partition;
    Bytes looked_to;  // It is empty if that partition's pass has ended.

    template <class Archive>
    void serialize(Archive& archive) {
      archive(partition, looked_to);
    }
  };
  Trimming& TrimmingOf(crdt::PartitionKey key);
  // True when there is more that may be looked at.
  bool LookOn();
  // Returns how many rows this turn may collect.
  std::size_t TakeCollectionBudget();
  void Advance(crdt::PartitionKey key, Trimming& trimming);
  void RecountNotes();
  void TakeNoted(crdt::PartitionKey key, Trimming& trimming);
  // True when there is more that may be looked at.
  bool LookThrough(crdt::PartitionKey key, Trimming& trimming, std::size_t& budget);
  // False when it is not known yet why the row is absent.
  bool Note(crdt::PartitionKey key, const Bytes& storage_key, const std::optional<Bytes>& stored,
            const std::vector<crdt::Dot>& dots);

  Turn& turn_;
  Replica& replica_;
  RowCollector collector_;
  ExpiryPruner pruner_;
  LogTrimmerOptions options_;
  std::map<crdt::PartitionKey, Trimming> trimmings_;
  std::optional<Place> place_;
  std::optional<Place> resumed_;  // This is the place of the run before, until it is taken up.
  bool has_loaded_ = false;
  std::uint64_t saved_at_ = 0;  // So many rows had been looked at when the place was stored.
  std::uint64_t applied_ = 0;   // So many rows had been applied at the last tick.
  std::size_t credit_ = 0;      // Recent writes entitle it to collect so many rows sooner.
  Instant next_ = kNever;
  Instant next_look_{};
  ReadGate look_gate_;
  BatchId erased_in_;  // the last batch that erased anything
  LogTrimmerFigures figures_;
};

}  // namespace meridian::local

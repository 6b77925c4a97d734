// One comparison of this region's data with another's, from the roots of the trees to rows put
// right.
//
//     roots      a digest of all; equal: that was it, in one round trip
//     sums       branches and leaves of the partitions that differ, several groups at a time
//     -- twice the lag later: most of it was on its way, and is gone --
//     leaves     the same ones again
//     rows       marks, then dots and hashes of those that differ; JudgeRegions decides
//     mends      rows as they are, with their dots, over the wrong copies, by quorum
//
// Each step goes on for itself when the one before it is answered, so that all groups are under way
// together; `round_trips` is the longest chain of them. A region that falls silent, and nodes that
// do, leave the comparison incomplete and nothing else: it holds nothing that may not be lost.
//
// Versions with a TTL are compared if the nodes of both regions cover them; otherwise the roots are
// asked for again without them. The first look adds the recent erasures, and later looks do not.
//
// Must not go before is_done(): its questions, here and there, still come back to it.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "wan/audit/region_verdict.h"
#include "wan/audit/ring_copies.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

struct ComparisonOrder {
  RegionId with;
  PlacementId placement;             // 0: all that both regions hold
  std::optional<NamespaceId> space;  // rows of others are left alone
  Bytes prefix;                      // and of other keys
  bool mends = true;
  std::uint64_t bytes_per_second = 0;  // of all messages of this comparison; 0: no bound
  std::uint32_t share = 0;             // of the partitions
  std::uint32_t shares = 1;
};

struct DifferingRow {
  crdt::RowKey key;
  RegionId wrong;
  local::AuditCause cause = local::AuditCause::kMissingRow;
  bool mended = false;
};

struct ComparisonFigures {
  bool complete = true;     // until a part of it could not be compared
  bool ttl_values = false;  // Versions with a TTL were compared as well.
  std::uint64_t partitions = 0;
  std::uint64_t partitions_done = 0;
  std::uint64_t leaves = 0;  // that differed, each time that they did
  std::uint64_t leaves_done = 0;
  std::uint64_t rows_differing = 0;
  std::uint64_t rows_mended = 0;
  std::uint64_t left_to_ring = 0;  // replicas of one region differ: its own audit mends them
  std::uint64_t bytes = 0;         // of messages between the regions, before compression
  std::uint64_t round_trips = 0;
};

class Comparison {
 public:
  // Sends to a gateway of the other region.
  using Send = std::function<void(Moment, const WanMessage&)>;

  // Both must outlive this object. `first_id`: the ids of its questions are above it, and differ
  // from those of every other comparison of this process and the ones before. `settle`: twice the
  // lag between the regions.
  Comparison(const topology::Ring& ring, RingCopies& copies, ComparisonOrder order,
             std::uint64_t first_id, Duration settle, Send send);
  Comparison(const Comparison&) = delete;
  Comparison& operator=(const Comparison&) = delete;

  void Start(Moment now);
  // Ignored if it is no answer to a question of this.
  void OnAnswer(Moment now, WanMessage& answer);
  // The regions have caught up, so it need not wait for as long as it meant to.
  void LimitSettle(Duration most);
  void Tick(Moment now);
  Instant NextDeadline() const;
  // Ends as soon as what is under way in this region is answered; then it is incomplete.
  void Abort(Moment now);

  bool is_done() const { return steps_ == 0; }
  const ComparisonOrder& order() const { return order_; }
  const ComparisonFigures& figures() const { return figures_; }
  // In the order in which they were found; the first hundred thousand.
  const std::vector<DifferingRow>& rows() const { return rows_; }

 private:
  using Answered = std::function<void(Moment, WanMessage&)>;
  struct Question {
    WanMessage message;
    Answered then;
    Instant sent_at;
    int tries = 0;  // 0: it waits to be sent
  };
  struct Later {
    Instant due;
    std::function<void(Moment)> then;
  };
  struct Mend {
    Bytes storage_key;
    RegionFinding finding;
  };
  using Mends = std::vector<Mend>;
  using Leaves = std::vector<local::LeafName>;
  using Pages = std::vector<local::LeafPage>;
  // How often its leaves were looked at before, and how many round trips it took to get here.
  struct Path {
    int looks = 0;
    std::uint64_t depth = 0;

    Path Next() const { return {looks, depth + 1}; }
  };
  // The copies that a region tells of, with what their nodes had seen.
  struct Side {
    const PageCopies* page = nullptr;
    std::map<NodeId, const local::ListedSeen*> seen;

    std::vector<local::Copy> CopiesOf(const RowCopies* row) const;
  };

  // A step in this region, which is over when `then` has been called.
  template <class Function>
  auto Step(Function then) {
    ++steps_;
    return [this, then = std::move(then)](Moment now, auto&& value) {
      if (!aborted_) then(now, std::forward<decltype(value)>(value));
      --steps_;
    };
  }
  void Ask(Moment now, Path path, WanMessage message, Answered then);
  void After(Moment now, Duration time, std::function<void(Moment)> then);
  void SendNext(Moment now);
  void Count(Moment now, const WanMessage& message);
  void GiveUp(std::map<std::uint64_t, Question>::iterator question);

  void ReadRoots(Moment now, crdt::TtlScope ttl);
  // Takes the scope of sums that came after the roots.
  void CheckScope(crdt::TtlScope told);
  void CompareRoots(Moment now, const std::vector<local::PartitionRoot>& mine);
  void CompareBranches(Moment now, const std::vector<crdt::PartitionKey>& keys, Path path);
  void CompareLeaves(Moment now, const SumsAnswer& theirs, std::size_t partitions, Path path);
  // After twice the lag.
  void LookAgain(Moment now, const Leaves& leaves, Path path);
  void CompareAgain(Moment now, const Leaves& leaves, Path path);
  // In turn, lest nodes have more to list than they can in time.
  void List(Moment now, const Pages& pages, Path path);
  void ListNext(Moment now);
  void CompareRows(Moment now, const Pages& pages, const NodeAnswers& answers, Path path);
  void JudgePages(Moment now, const std::vector<PageCopies>& mine, const NodeAnswers& answers,
                  const CopiesAnswer& theirs, Path path);
  Mends JudgePage(const Side& mine, const Side& theirs);
  void JudgeRow(const Bytes& storage_key, const std::vector<local::Copy>& mine,
                const std::vector<local::Copy>& theirs, Mends& mends);
  bool IsWanted(const crdt::RowKey& key) const;
  void Note(const crdt::RowKey& key, const Bytes& storage_key, const RegionFinding& finding);
  // With rows of this region, or of the other.
  void MendThere(Moment now, const Mends& mends, Path path);
  void MendHere(Moment now, const Mends& mends, Path path);
  void MarkMended(RegionId region, const std::set<Bytes>& keys);

  const topology::Ring& ring_;
  RingCopies& copies_;
  ComparisonOrder order_;
  Duration settle_;
  Send send_;
  std::uint64_t last_id_;
  std::map<std::uint64_t, Question> questions_;
  std::deque<std::uint64_t> waiting_;  // ids of questions that were not sent yet
  std::vector<Later> later_;
  std::size_t under_way_ = 0;  // questions that were sent
  std::deque<std::pair<Pages, Path>> to_list_;
  std::size_t listings_ = 0;  // begun, and not judged yet
  Instant free_at_;           // by bytes_per_second
  std::size_t steps_ = 0;     // that are not over
  bool aborted_ = false;
  crdt::TtlScope ttl_;
  ComparisonFigures figures_;
  std::vector<DifferingRow> rows_;
  std::map<std::pair<RegionId, Bytes>, std::size_t> known_;  // where a row is in rows_
};

}  // namespace meridian::wan

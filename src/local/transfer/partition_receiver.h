// Fills partitions of this node from nodes that hold them, at a bounded rate.
//
//     Add(partition 7, from {2, 3}, 2)
//        ask 2 ─> rows ─> ask 2 ─> rows ... done: 2 is passed
//        ask 3 ─> what 2 had not ......... done: 3 is passed ──> TakeFilled() says 7
//
// A source is passed when it says that this node has everything it has. A partition is filled when
// as many sound sources are passed as the caller asked for, or when all of them are, sound or not.
// (A source that is being filled itself is not sound: it may lack what was lost, so it counts only
// when no better one is left.) Sources that are silent or not sound are asked again after a pause.
//
// It opens a pass for each source, and page_scheduler.h runs those.
//
// The progress is kept in memory: after a restart the caller, partition_bootstrap, adds the
// partitions again, and rows that are here already are not sent again.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "local/messages/fill_messages.h"
#include "local/part.h"
#include "local/repair/page_choice.h"
#include "local/replica/replica.h"
#include "local/transfer/page_scheduler.h"

namespace meridian::local {

struct PartitionReceiverOptions {
  std::uint64_t bytes_per_second = 100'000'000;
  std::uint64_t bytes_per_second_gently = 24'000'000;
  std::size_t bytes_per_answer = kUsualPageBytes;
  std::size_t streams_per_node = 2;
  std::size_t streams_in_all = 4;
  std::size_t gentle_streams_in_all = 16;  // Their answers are an eighth of the size.
  Duration ask_timeout = std::chrono::seconds(1);
  Duration pause = std::chrono::seconds(2);  // before a silent or unsound node is asked again
};

struct ReceiveProgress {
  std::size_t partitions = 0;  // of the fill that runs, or of the last one
  std::size_t filled = 0;
  std::uint64_t rows = 0;      // that came in it
  std::uint64_t rows_new = 0;  // of these, that brought something
  std::uint64_t bytes = 0;
  double share = 1;              // of the whole, 0 to 1
  Duration elapsed{};            // since the fill began, or from its begin to its end
  std::optional<Duration> left;  // unknown at the beginning, and while nothing comes
};

// "filled: 85 partitions, 1000000 rows, ... in ... ms"
std::string Summary(const ReceiveProgress& done);

class PartitionReceiver final : public Part, private PagePolicy {
 public:
  // All of these must outlive this object.
  PartitionReceiver(Replica& replica, PageScheduler& pages, PartitionReceiverOptions options)
      : replica_(replica), pages_(pages), options_(options) {
    pages.Add(*this);
  }

  // Begins to fill a partition, which the log must hold. Adding it again starts from the beginning.
  // Without sources, or when none is needed, the partition counts as filled at once. `gently` is
  // for partitions of which the ring has enough copies meanwhile: each source has one such request
  // at a time. If it answers more slowly than its best twice in a row, it is busy, and is left
  // alone for eight times the smaller difference.
  void Add(Moment now, crdt::PartitionKey key, std::vector<NodeId> nodes, std::size_t sound_needed,
           bool gently = false);
  // The partition's fill does not end before it has been added again.
  void KeepOpen(crdt::PartitionKey key) { jobs_.at(key).is_kept_open = true; }
  void Drop(crdt::PartitionKey key) override;
  bool IsReceiving(crdt::PartitionKey key) const { return jobs_.contains(key); }
  bool idle() const { return jobs_.empty(); }

  // Takes the rows of a node that leaves. Their reads must have been rehearsed.
  void OnHandedOn(Moment now, FillRows rows);
  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_tick_; }
  void Describe(Moment now, api::Report& report) const override;

  // The partitions that were filled since the last call. Their last rows are in the open turn at
  // the latest.
  std::vector<crdt::PartitionKey> TakeFilled() { return std::exchange(filled_, {}); }
  ReceiveProgress Progress(Moment now) const;

 private:
  struct Source {
    NodeId node;
    PagePass* pass = nullptr;  // It is null unless one has begun.
    bool passed = false;
    bool sound = false;
    Instant not_before{};
  };
  struct Job {
    NodeId node() const { return sources[at].node; }
    PagePass& pass() const { return *sources[at].pass; }

    std::vector<Source> sources;
    std::size_t sound_needed = 0;
    bool gently = false;
    bool is_kept_open = false;
    std::size_t at = 0;  // the source that is asked
  };
  // How a source is asked gently.
  struct Pace {
    Duration quickest = Duration::max();
    Duration last_delay{};
    Instant rest_until{};
  };
  using Jobs = std::map<crdt::PartitionKey, Job>;

  bool UsesWindow(const PagePass& pass) const override;
  Instant NotBefore() const override;
  void OnFullPage(Moment now, const PagePass& pass) override;
  void OnTaken(Moment now, PagePass& pass, const TakenPage& page) override;

  void EndPasses(crdt::PartitionKey key);
  void Count(Moment now, std::size_t rows, std::uint64_t bytes, bool gently);
  void Pump(Moment now);
  bool IsSilent(Moment now, NodeId node) const;
  // Returns the sources that may be asked gently now.
  std::set<NodeId> RestedSources(Moment now) const;
  bool Choose(Moment now, Job& job, const std::set<NodeId>& rested) const;
  void Rest(Moment now, NodeId source, Duration took);
  void Ask(Moment now, crdt::PartitionKey key, Job& job);
  void OnPassed(Moment now, Source& source, bool sound);
  bool EndIfFilled(Moment now, Jobs::iterator job);
  std::size_t StreamsFrom(NodeId node) const;

  Replica& replica_;
  PageScheduler& pages_;
  PartitionReceiverOptions options_;
  Jobs jobs_;
  std::vector<crdt::PartitionKey> asking_;  // These await answers. The oldest is first.
  std::map<NodeId, Instant> silent_until_;
  Instant not_before_{};  // when the rate allows the next answer
  std::map<NodeId, Pace> paces_;
  Instant next_tick_ = kNever;
  std::vector<crdt::PartitionKey> filled_;
  std::size_t added_ = 0;
  std::size_t ended_ = 0;
  std::uint64_t rows_ = 0;
  std::uint64_t rows_new_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t earlier_rows_ = 0;  // These two are of the fills before this one.
  std::uint64_t earlier_bytes_ = 0;
  Instant began_{};
  Instant ended_at_{};
};

}  // namespace meridian::local

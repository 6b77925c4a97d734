// Brings a copy up to date that logs cannot catch up any more: it is below another node's floor.
//
//     this region is away           the others delete milk, and collect the tombstone B:7
//     it returns, and lacks B:7     Trimmed: no log has that any more
//     a pass from that node         its page does not show milk: milk goes here, and B:7 is seen
//
// To believe "trimmed" without the pages would keep milk for ever. The source is a node of this
// ring, or of another region by way of the gateways. The copy serves meanwhile, as any that lags.
// Nothing of this is on disk: who still lacks the dots is told so again.
//
// A large backlog comes the same way (repair/page_choice.h). One replica takes a partition from
// another region, and then offers it to its peers.
//
// The sources of each region share a FillWindow. The oldest passes get all the credit that they can
// use, so few partitions are under way at once.

#pragma once

#include <list>
#include <map>

#include "local/messages/collection_messages.h"
#include "local/messages/feed_messages.h"
#include "local/part.h"
#include "local/repair/catch_up.h"
#include "local/transfer/page_stream.h"

namespace meridian::local {

// So long the audit may not put back what a pass has spoken of: it may have judged before that.
inline constexpr Duration kRepairsWaitAfterRefill = std::chrono::seconds(20);

class PartitionRefill final : public Part, public PagesUnderWay {
 public:
  // Both references must outlive this object.
  PartitionRefill(Turn& turn, Replica& replica, PageIntake intake = {})
      : turn_(turn), replica_(replica), intake_(std::move(intake)) {}

  // Call this each time the node begins.
  void Start(Actor actor);
  // In both, `from` is the source itself, or a gateway that leads to it.
  void OnTrimmed(Moment now, ProcessId from, const Trimmed& trimmed);
  // Returns false if the rows are not awaited.
  bool OnRows(Moment now, ProcessId from, ProcessId source, FillRows& rows);

  // These three keep logs from sending what pages are about to. They say nothing before format 5,
  // or of passes that are stuck.
  RefillReport Report(Moment now) const;
  bool ComesFromPeer(Moment now, crdt::PartitionKey key) const override;
  const crdt::SeenVector* Arriving(Moment now, crdt::PartitionKey key) const override;

  void FollowView(Moment) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  struct Job {
    crdt::PartitionKey key;
    ProcessId source;
    ProcessId way;  // the source, or a gateway
    PageStream stream;
    int repeats = 0;
    Instant waits_since{};
    std::size_t intervals = 0;  // The partition's seen vector had so many after the last page.
  };
  // The way to the sources of one region.
  struct Route {
    FillWindow window;
    ProcessId gateway = {};  // This one was heard last.
    ProcessId last_source = {};
    std::size_t usual_pages = 1;
    Instant heard_at = {};
    Instant answered_until = {};  // The newest request that has been answered left then.
  };
  using Jobs = std::list<Job>;
  using Offers = std::map<crdt::PartitionKey, crdt::SeenVector>;

  bool IsWhole(crdt::PartitionKey key) const;
  bool IsPeer(ProcessId source) const { return source.region == replica_.ring().self().region; }
  // Counts the source's passes whose request has been repeated at least so often.
  std::size_t CountRepeating(ProcessId source, int repeats) const;
  bool IsMoving(Moment now, ProcessId source) const;
  bool GivesWay(crdt::PartitionKey key, ProcessId present, ProcessId offered) const;
  void Drop(crdt::PartitionKey key);
  void TakeNext(Moment now);
  void Finish(Moment now, const Job& job);
  void Pump(Moment now);
  void Pump(Moment now, RegionId region, Route& route);
  Job* NextToAsk(RegionId region, Route& route, bool is_urgent);
  Job* Begin(RegionId region, Route& route);
  void Send(const Job& job, FillRequest request);
  bool IsOverdue(Moment now, const Job& job) const;
  void RepeatOverdue(Moment now);

  Turn& turn_;
  Replica& replica_;
  PageIntake intake_;                                // All windows share its bytes.
  std::map<crdt::PartitionKey, ProcessId> sources_;  // Each of these is either offered or a job.
  std::map<ProcessId, Offers> offers_;
  Jobs jobs_;                                                         // The oldest is first.
  std::map<crdt::PartitionKey, std::pair<Instant, FillPass>> ended_;  // kept until then
  std::map<RegionId, Route> routes_;
  std::uint64_t last_id_ = 0;
  std::uint64_t refilled_ = 0;
  std::uint64_t remote_bytes_ = 0;
  Instant moved_at_{};
  Instant next_ = kNever;
  Instant next_request_ = kNever;
};

}  // namespace meridian::local

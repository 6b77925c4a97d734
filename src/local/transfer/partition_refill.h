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

#pragma once

#include <map>

#include "local/messages/collection_messages.h"
#include "local/messages/feed_messages.h"
#include "local/part.h"
#include "local/repair/catch_up.h"
#include "local/transfer/page_scheduler.h"

namespace meridian::local {

// So long the audit may not put back what a pass has spoken of: it may have judged before that.
inline constexpr Duration kRepairsWaitAfterRefill = std::chrono::seconds(20);

class PartitionRefill final : public Part, public PagesUnderWay, private PagePolicy {
 public:
  // The references must outlive this object.
  PartitionRefill(Turn& turn, Replica& replica, PageScheduler& pages)
      : turn_(turn), replica_(replica), pages_(pages) {
    pages.Add(*this);
  }

  // Call this each time the node begins.
  void Start();
  // `from` is the source itself, or a gateway that leads to it.
  void OnTrimmed(Moment now, ProcessId from, const Trimmed& trimmed);

  // These three keep logs from sending what pages are about to. They say nothing of passes that are
  // stuck.
  RefillReport Report(Moment now) const;
  bool ComesFromPeer(Moment now, crdt::PartitionKey key) const override;
  const crdt::SeenVector* Arriving(Moment now, crdt::PartitionKey key) const override;

  void FollowView(Moment) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_; }
  void Describe(Moment now, api::Report& report) const override;

 private:
  using Offers = std::map<crdt::PartitionKey, crdt::SeenVector>;

  bool UsesWindow(const PagePass& pass) const override;
  PagePass* Begin(RegionId region) override;
  void OnTaken(Moment now, PagePass& pass, const TakenPage& page) override;
  void Drop(crdt::PartitionKey key) override;

  // Returns null unless the partition's pass is this policy's.
  PagePass* PassOf(crdt::PartitionKey key) const;
  bool IsWhole(crdt::PartitionKey key) const;
  bool IsPeer(ProcessId source) const { return source.region == replica_.ring().self().region; }
  // Counts the source's passes whose request has been repeated at least so often.
  std::size_t CountRepeating(ProcessId source, int repeats) const;
  bool IsMoving(Moment now, ProcessId source) const;
  bool GivesWay(crdt::PartitionKey key, ProcessId present, ProcessId offered) const;
  void Finish(Moment now, const PagePass& ended);
  void RepeatOverdue(Moment now);

  Turn& turn_;
  Replica& replica_;
  PageScheduler& pages_;
  std::map<crdt::PartitionKey, ProcessId> sources_;  // Each of these is either offered or a pass.
  std::map<ProcessId, Offers> offers_;
  std::map<crdt::PartitionKey, std::pair<Instant, FillPass>> ended_;  // kept until then
  std::map<RegionId, ProcessId> last_sources_;
  std::uint64_t refilled_ = 0;
  std::uint64_t remote_bytes_ = 0;
  Instant moved_at_{};
  Instant next_ = kNever;
};

}  // namespace meridian::local

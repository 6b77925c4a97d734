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
// A pass has one request out at a time. Two passes always run, and from another region as many as
// its FillWindow allows. Those that have begun go first, and pause when the window shrinks.

#pragma once

#include <algorithm>
#include <map>

#include "local/messages/collection_messages.h"
#include "local/part.h"
#include "local/transfer/fill_pass.h"
#include "local/transfer/fill_window.h"

namespace meridian::local {

// So long the audit may not put back what a pass has spoken of: it may have judged before that.
inline constexpr Duration kRepairsWaitAfterRefill = std::chrono::seconds(20);

class PartitionRefill final : public Part {
 public:
  // Both must outlive this object.
  PartitionRefill(Turn& turn, Replica& replica) : turn_(turn), replica_(replica) {}

  // Call this each time the node begins.
  void Start(Actor actor);
  // `from` is the source itself, or a gateway that leads to it.
  void OnTrimmed(Moment now, ProcessId from, const Trimmed& trimmed);
  // Makes the reads of a page that answers a request of this object.
  void RehearsePage(const FillRows& rows) const;
  // False, with the rows untouched, when they answer no request of this object.
  bool OnRows(Moment now, ProcessId source, FillRows& rows);

  void FollowView(Moment) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return std::min(next_, next_request_); }
  void Describe(Moment now, api::Report& report) const override;

 private:
  struct Job {
    ProcessId source;
    ProcessId way;  // the source, or a gateway
    FillPass pass;
    std::uint64_t id = 0;  // of the request that is out; 0: it waits for its turn
    int tries = 0;
    Instant ask_again{};
    bool has_begun = false;
    FillWindow::Request request{};
    std::size_t intervals = 0;  // The partition's seen vector had so many after the last page.
  };
  bool IsWhole(crdt::PartitionKey key) const;
  void DropJobsOfSilentSources(Moment now);
  void Pump(Moment now);
  void Ask(Moment now, Job& job);

  Turn& turn_;
  Replica& replica_;
  std::map<crdt::PartitionKey, Job> jobs_;
  std::map<crdt::PartitionKey, std::pair<Instant, FillPass>> ended_;  // kept until then
  std::map<RegionId, FillWindow> windows_;
  std::uint64_t last_id_ = 0;
  std::uint64_t refilled_ = 0;
  Instant next_ = kNever;
  Instant next_request_ = kNever;
};

}  // namespace meridian::local

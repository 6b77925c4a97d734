// Runs all page streams that this node reads: shares out the credit, and takes the pages in.
//
//     PartitionReceiver ──┐                     ┌─> a peer
//                         ├─> PageScheduler ────┤
//     PartitionRefill ────┘                     └─> a gateway ─> a node of another region
//
// A policy says which partition comes from which source, and what follows from a page or a silence.
// The sources of each region share a FillWindow, and all windows share the node's memory. The
// oldest passes get all the credit that they can use, so few partitions are under way at once.

#pragma once

#include <functional>
#include <list>
#include <map>
#include <vector>

#include "local/part.h"
#include "local/transfer/page_stream.h"

namespace meridian::local {

// What a node can take in.
struct PageIntake {
  std::size_t window_bytes = FillWindow::kBytesMax;
  std::function<bool()> is_stalled = [] { return false; };  // Then pages wait.
};

class PagePolicy;

// One partition on its way from one source.
struct PagePass {
  PagePolicy* policy = nullptr;
  crdt::PartitionKey key;
  ProcessId source;
  ProcessId way;  // This is the source, or a gateway.
  PageStream stream;
  int repeats = 0;  // Its next request has been repeated so often.
  Instant waits_since{};
  std::size_t intervals = 0;  // The partition's seen vector had so many after the last page.
};

struct TakenPage {
  std::size_t rows = 0;
  std::uint64_t new_rows = 0;  // These have brought something.
  std::size_t bytes = 0;
  bool is_sound = false;  // The source is not being filled itself.
};

class PagePolicy {
 public:
  // Whether the pass gets its credit from the window. Otherwise the policy asks for each page.
  virtual bool UsesWindow(const PagePass& pass) const = 0;
  // Before this, its passes get no credit, and their pages wait.
  virtual Instant NotBefore() const { return {}; }
  // The region's window has room that no pass can use. Returns a new pass, or null.
  virtual PagePass* Begin(RegionId /*region*/) { return nullptr; }
  // A page that is not the last has come. It may have to wait for its turn.
  virtual void OnFullPage(Moment /*now*/, const PagePass& /*pass*/) {}
  virtual void OnTaken(Moment now, PagePass& pass, const TakenPage& page) = 0;
  // Ends the partition's passes.
  virtual void Drop(crdt::PartitionKey key) = 0;

 protected:
  ~PagePolicy() = default;
};

class PageScheduler final : public Part {
 public:
  // Both references must outlive this object.
  PageScheduler(Turn& turn, Replica& replica, PageIntake intake = {})
      : turn_(turn), replica_(replica), intake_(std::move(intake)) {}

  // The policy must outlive the last call of this object.
  void Add(PagePolicy& policy) { policies_.push_back(&policy); }
  // Call this each time the node begins, before the policies start.
  void Start(Actor actor) { last_id_ = FirstIdOf(actor); }

  // A source keeps one cursor for a partition, so another policy has to drop that first.
  PagePass& Open(PagePolicy& policy, crdt::PartitionKey key, ProcessId source,
                 PageStream::Copy copy);
  void End(const PagePass& pass);
  // Returns the partition's oldest pass, or null.
  PagePass* Find(crdt::PartitionKey key);
  // The oldest is first.
  std::list<PagePass>& passes() { return passes_; }

  // `way` is a source of the region, or a gateway that leads to it. Call Pump in the same turn.
  void NoteWay(RegionId region, ProcessId way) { RouteTo(region).way = way; }
  // Gives what credit the windows allow.
  void Pump(Moment now);
  // Asks for one more page, whatever the window says.
  void Ask(Moment now, PagePass& pass);
  // Whether the pass's next page is late by what is known of its link.
  bool IsOverdue(Moment now, const PagePass& pass) const;
  // After a silence, the first asks again, and the second awaits no answer any more.
  void Repeat(Moment now, PagePass& pass);
  void Suspend(PagePass& pass);

  // `from` is the source itself, or a gateway. Returns false if the rows are not awaited.
  bool OnRows(Moment now, ProcessId from, ProcessId source, FillRows& rows);
  void Tick(Moment now) override;
  Instant NextDeadline() const override;

 private:
  // The way to the sources of one region.
  struct Route {
    FillWindow window;
    ProcessId way = {};  // This one was heard last.
    std::size_t usual_pages = 1;
    Instant heard_at = {};
    Instant answered_until = {};  // The newest request that has been answered left then.
  };

  bool IsPeer(ProcessId source) const { return source.region == replica_.ring().self().region; }
  bool TakesPages() const { return replica_.TakesCopies() && !intake_.is_stalled(); }
  Route& RouteTo(RegionId region);
  void Send(const PagePass& pass, FillRequest request);
  void TakeNext(Moment now);
  void Pump(Moment now, RegionId region, Route& route);
  PagePass* NextToAsk(Moment now, RegionId region, const Route& route, bool is_urgent);

  Turn& turn_;
  Replica& replica_;
  PageIntake intake_;
  std::vector<PagePolicy*> policies_;
  std::list<PagePass> passes_;
  std::map<RegionId, Route> routes_;
  std::uint64_t last_id_ = 0;
  Instant next_request_ = kNever;
};

}  // namespace meridian::local

// The sums of a node's counters that have many cells, so that a read need not add them up again.
//
//     sums.Count(counter)      reads some more of its cells, until it has read them all
//     sums.Find(counter)       its tally, once that is complete
//
// A counter is named by the storage key that its cells begin with. Readers do the counting, and
// every change of a cell then updates the sum. After a change that cannot be followed, the counter
// is counted again, if possible from its live cells alone. Sums live in memory only.

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>

#include "local/replica/key_summaries.h"
#include "local/replica/live_cells.h"
#include "types/counter_tally.h"

namespace meridian::local {

class CounterSums {
 public:
  // Both must outlive this object.
  CounterSums(const Turn& turn, KeySummaries& summaries) : turn_(turn), summaries_(summaries) {}

  // Returns how many rows it has counted. That is 0 if the sum is complete, if a row cannot be
  // read, and in a rehearsal that has missed.
  std::size_t Count(const Bytes& counter);
  // Returns the tally as of now, or null. It is valid until anything else is called.
  const types::CounterTally* Find(const Bytes& counter);
  // Returns null unless the counter has many deleted cells, and the others are known. The result
  // is valid until the next change or count.
  const LiveCells* LiveCellsOf(ByteView counter) const;
  // Takes a storage key among the cells of a counter, and does what a NextLiveCell does.
  std::optional<Bytes> NextLive(ByteView storage_key) const;
  bool empty() const { return kept_.empty(); }

  // Visits the complete tallies, each as of its own instant.
  void VisitAll(const std::function<void(const Bytes&, const types::CounterTally&)>& visit) const;
  // Visits the lists that LiveCellsOf would return.
  void VisitLists(const std::function<void(const Bytes&, const LiveCells&)>& visit) const;

  void OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after);
  void OnErase(ByteView storage_key);
  void OnRepair(ByteView storage_key);

 private:
  struct Kept {
    bool HasSum() const { return tally && next.empty() && tally->HasValue(); }
    bool IsOfUse() const { return tally || next.empty(); }

    std::optional<types::CounterTally> tally;  // Without this, only `live` is of use.
    LiveCells live;
    Bytes next{};  // The counting goes on at this element. It is empty when that has ended.
  };
  using KeptMap = std::map<Bytes, Kept, std::less<>>;

  bool HasList(const Kept& kept) const;
  // Drops a tally that cannot advance to the present.
  KeptMap::iterator FindCurrent(ByteView counter);
  // Visits each counter that the row means something to, and drops it unless `follow` returns true.
  void Follow(ByteView storage_key, const std::function<bool(Kept&)>& follow);
  // Forgets a list that is longer than what it lets a reader step over.
  // Returns false if that leaves the list worthless.
  bool TrimList(Kept& kept) const;
  // Bounds the number of sums, and the length of all lists together.
  void MakeRoom(KeptMap::iterator spared);
  void BoundLists();

  const Turn& turn_;
  KeySummaries& summaries_;
  KeptMap kept_;
  std::size_t cells_met_ = 0;  // This counts since the lists were last measured.
};

}  // namespace meridian::local

// Keeps the counts that a mark has deleted from coming back with a concurrent increment.
//
//     DEL sees      {n 3, sum 12}                      its mark names this version
//     then arrives  {n 4, sum 13}                      this replaces it, and no mark names it
//     so we write   {n 4, sum 13, n0 3, sum0 12}       worth 1
//
// Only a replica that still held the marked version knows what it counted. So each replica stores a
// note of it in the batch that replaces it, and keeps the note until the row shows the delete.
//
//     meta   "cover" | storage key | actor (8) | sequence (8)   ->   version | expiry | row
//
// A mark that is being voted on counts too. The sequencer asks for votes in the turn in which it
// has read the versions, so none is replaced unnoticed. Such a note waits until the mark is
// written.

#pragma once

#include <cstdint>

#include "local/coordinator/coordinator.h"
#include "local/ordered/partition_voter.h"
#include "local/part.h"
#include "local/replica/replica.h"

namespace meridian::local {

class MarkedCounters final : public Part {
 public:
  // All of these must outlive this object. `now` is the machine's latest event.
  MarkedCounters(Turn& turn, Replica& replica, Coordinator& coordinator,
                 const PartitionVoter& voter, const Moment& now);

  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_; }

 private:
  struct Note {
    std::uint64_t doubted_until_ms = 0;  // Unless this is 0, the mark has not been seen here yet.
    Bytes row;                           // It is encoded, and has only the replaced version.

    template <class Archive>
    void serialize(Archive& archive) {
      archive(doubted_until_ms, row);
    }
  };

  crdt::SeenVector StoredMarkOf(const crdt::RowKey& key) const;
  void OnChange(const Bytes& storage_key, const crdt::Row& before, const crdt::Row& after);
  // Returns whether the note must stay.
  bool Settle(const Bytes& note_key, Note note);

  Turn& turn_;
  ReadGate gate_;
  Replica& replica_;
  Coordinator& coordinator_;
  const PartitionVoter& voter_;
  const Moment& now_;
  Instant next_{};         // The first pass finds the notes from before a restart.
  Bytes from_;             // The pass goes on at this key. It is empty between passes.
  bool has_kept_ = false;  // This pass has left a note in place.
  BatchId began_in_;       // The pass began in this batch.
  BatchId news_in_;        // The last note or mark came in this one.
};

}  // namespace meridian::local

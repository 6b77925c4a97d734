// Deletes values that have lost against a later one, in namespaces of policy `lww`.
//
//     x  [ A:1 "milk" at 12:00:01   B:1 "bread" at 12:00:02 ]    written concurrently
//     a day later                                                "milk" is deleted, nothing else
//
// Readers are never shown a loser, but it is kept for people to look at (/conflicts), and would be
// there for ever when nobody writes the key again. So the first primary of its partition in the
// first region deletes it, naming only that version: a write like every other one. Where the
// winner has expired, at once: that one has to stay as long as there is something that it hides.
//
// That node may have erased the winner before the loser came: from a region that was away, or under
// release 0.2. So once all clocks have passed the expiry, every primary deletes what it hides.
//
// Rows are noted as the scrubber (local/repair/scrubber.h) passes by, or as they expire.

#pragma once

#include <deque>

#include "local/coordinator/coordinator.h"
#include "local/part.h"
#include "local/replica/replica.h"

namespace meridian::local {

bool IsLww(const topology::Topology& topology, const Bytes& storage_key);

// The version that a row of policy `lww` shows, if there are others that it hides; else null.
const crdt::Version* WinnerOverOthers(const topology::Topology& topology, const Bytes& storage_key,
                                      const crdt::Row& row);

// Whether this node deletes what nobody needs of the partition: one node in one region does.
bool IsSweeper(const topology::Ring& ring, crdt::PartitionKey key);

struct LoserSweeperOptions {
  Duration kept = std::chrono::hours(24);       // since the winner was written
  Duration interval = std::chrono::seconds(1);  // while there is something to do
  std::size_t deleted_at_once = 100;
  std::size_t noted_most = 10'000;  // rows; of more the next pass of the scrubber tells
};

class LoserSweeper final : public Part {
 public:
  // All of these must outlive this object.
  LoserSweeper(const topology::Ring& ring, Replica& replica, Coordinator& coordinator,
               LoserSweeperOptions options)
      : ring_(ring), replica_(replica), coordinator_(coordinator), options_(options) {}

  // A row that is stored here.
  void OnRow(const Bytes& storage_key, const crdt::Row& row);

  void Tick(Moment now) override;
  Instant NextDeadline() const override { return gate_.Wake(replica_.turn(), next_); }
  void Describe(Moment now, api::Report& report) const override;

 private:
  void Sweep(Moment now, const Bytes& storage_key);

  const topology::Ring& ring_;
  Replica& replica_;
  Coordinator& coordinator_;
  LoserSweeperOptions options_;
  std::deque<Bytes> noted_;
  Instant next_ = kNever;
  ReadGate gate_;
  std::uint64_t swept_ = 0;
};

}  // namespace meridian::local

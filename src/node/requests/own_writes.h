// What a copy has to hold before it may answer a nearest read for this node's clients, so that they
// see the writes that they were told of (docs/adr/0078-nearest-reads.md).
//
//     a step, at another node      its answer names all that the sequencer held then
//     a write on this node's copy  nothing is needed, as long as this node reads that copy
//     any other write              its slot is read in order, until such a read has named its dots
//
// The rows of a step usually arrive before its answer, and then nothing is kept. All clients of a
// node share this, so a pool of connections sees its writes too.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "crdt/partition_map.h"
#include "local/replica/replica.h"

namespace meridian::node {

class OwnWrites {
 public:
  // A write, or a nearest read that may come to run in order.
  struct Request {
    crdt::PartitionKey partition;
    std::uint16_t slot = 0;
    bool writes = false;
    bool is_step = false;
    std::uint64_t view = 0;
    std::uint64_t began = 0;
  };

  // `replica` must outlive this object.
  explicit OwnWrites(const local::Replica& replica) : replica_(replica) {}

  Request Begin(crdt::PartitionKey partition, std::uint16_t slot, bool writes, bool is_step) const {
    return {partition, slot, writes, is_step, replica_.ring().view(), clock_};
  }
  // These two are for a request that has succeeded, at this node or at another.
  void OnRanHere(const Request& request);
  void OnAnswered(const Request& request, std::optional<crdt::SeenVector> needs);

  bool HasFilledCopy(crdt::PartitionKey partition) const;
  // Whether this node's copy shows them. Requires that it has one.
  bool AreHeld(crdt::PartitionKey partition, std::uint16_t slot) const;
  // Returns what another node's copy needs, if that is known.
  std::optional<crdt::SeenVector> NeedsOf(crdt::PartitionKey partition, std::uint16_t slot) const;
  void FollowView();

 private:
  struct Needs {
    crdt::SeenVector dots;
    std::uint64_t changed_at = 0;
    // The dots cover what this node wrote on its own copy before this view.
    std::uint64_t view = 0;
    std::map<std::uint16_t, std::uint64_t> unnamed_at;  // A write without dots ended then.
  };

  const local::Replica& replica_;
  std::uint64_t clock_ = 0;  // It counts the changes of all needs.
  crdt::PartitionMap<Needs> needs_;
};

}  // namespace meridian::node

// Pages for nodes of another region (local/transfer/partition_refill.h) that wait for the link.
//
//     queue.Add(now, page);
//     while (const auto message = queue.Next(now, has_room)) send(*message);
//
// They take the room that rows leave, and one goes each second in any case. A page that is asked
// for again while it waits is kept once. What does not fit is dropped: its node asks again.

#pragma once

#include <deque>
#include <optional>

#include "base/time.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

class PageQueue {
 public:
  void Add(Instant now, const RegionFillRows& page);
  // The oldest one, packed, if it may go.
  std::optional<Bytes> Next(Instant now, bool has_room);
  bool empty() const { return waiting_.empty(); }

 private:
  struct Waiting {
    NodeId to;
    crdt::PartitionKey key;
    Bytes message;
  };
  std::deque<Waiting> waiting_;
  Instant overdue_{};
};

}  // namespace meridian::wan

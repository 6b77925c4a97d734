// A part of a node that works in the background: what its machine (node/ring_node.h) tells every
// part, and asks of it.
//
//     class CatchUp final : public Part {
//       void Tick(Moment now) override;               each second: compares with the peers
//       Instant NextDeadline() const override;
//       ...
//     };
//
// A part has those that it needs. The machine goes through the list of its parts, so a new one is
// written in its room and named in that list.

#pragma once

#include <cstdint>
#include <vector>

#include "api/report.h"
#include "base/ids.h"
#include "base/time.h"

namespace meridian::local {

class Part {
 public:
  // The ring is another one: what was made from the one before is made anew.
  virtual void FollowView(Moment) {}
  // Every batch up to and including this one is on stable storage.
  virtual void OnDurable(Moment, BatchId) {}
  // These prefetches have ended.
  virtual void OnPrefetched(Moment, const std::vector<std::uint64_t>& /*ids*/) {}
  // Does what is due.
  virtual void Tick(Moment) {}
  // When Tick is next worth calling.
  virtual Instant NextDeadline() const { return kNever; }
  // Adds what operators may want to know of it.
  virtual void Describe(Moment, api::Report&) const {}

 protected:
  ~Part() = default;
};

}  // namespace meridian::local

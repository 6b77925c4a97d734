// The reads that a machine has handed to other threads, and whether its disk keeps up with them.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "base/ports.h"

namespace meridian {

// Makes the read. It visits one entry beyond its limits, as a reader of pages does.
Result<Done> Skim(const Storage& storage, const ReadAhead& read,
                  const std::function<void(const Entry&)>& visit = {});

class Prefetches {
 public:
  // `now` is the machine's latest event, and must outlive this object.
  void SetClock(const Moment* now) { now_ = now; }

  // Returns the id of the new prefetch.
  std::uint64_t Order(std::vector<ReadAhead> reads);
  // Adds to a prefetch that was ordered in the open turn. Does nothing to an earlier one.
  void Extend(std::uint64_t id, std::vector<ReadAhead> reads);
  // Takes a prefetch of the open turn back, if it is the last one.
  void Cancel(std::uint64_t id);
  bool IsOpen(std::uint64_t id) const { return id != 0 && open_.contains(id); }
  void End(std::uint64_t id) { open_.erase(id); }

  // While this is true, requests that need the disk are refused.
  bool IsOverloaded() const;
  // Whether one more read would probably be back soon.
  bool IsKeepingUp() const;

  // Marks the open turn as one of the rare ones that may wait for the disk (docs/internals.md lists
  // them). The simulator fails a run in which any other does.
  void AllowBlocking() { may_block_ = true; }

  void MoveTo(Output& output);

  std::size_t open() const { return open_.size(); }
  // Returns the id of the one that has been open for longest, or 0.
  std::uint64_t oldest() const { return open_.empty() ? 0 : open_.begin()->first; }
  std::uint64_t ordered() const { return last_id_; }

 private:
  Instant Now() const { return now_ == nullptr ? Instant{} : now_->monotonic; }

  const Moment* now_ = nullptr;
  std::map<std::uint64_t, Instant> open_;  // This says when each was ordered.
  std::vector<Prefetch> of_turn_;
  std::uint64_t last_id_ = 0;
  bool may_block_ = false;
};

}  // namespace meridian

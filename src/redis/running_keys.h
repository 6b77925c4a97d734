// Which keys the commands of a connection are at work on: a client sees its own in their order.
//
//     RunningKeys keys;
//     keys.Take(Use::kWrites, {"a"})     true
//     keys.Take(Use::kReads, {"a"})      false: begin it when the other has ended
//     keys.Take(Use::kReads, {"b"})      true
//
// A command without keys waits for all that have some. Whoever could not take its keys waits, and
// all that come after it.

#pragma once

#include <set>
#include <vector>

#include "base/bytes.h"
#include "redis/command_table.h"

namespace meridian::redis {

class RunningKeys {
 public:
  bool Take(Use use, const std::vector<Bytes>& keys);
  // As they were taken.
  void GiveBack(const std::vector<Bytes>& keys);
  bool IsIdle() const { return running_ == 0; }

 private:
  std::set<Bytes> keys_;
  std::size_t running_ = 0;
  bool all_ = false;  // somebody reads whatever there is
};

}  // namespace meridian::redis

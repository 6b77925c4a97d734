// Which keys the commands of a connection are at work on: a client sees its own in their order.
//
//     RunningKeys keys;
//     keys.Take(Use::kWrites, {1})     true
//     keys.Take(Use::kReads, {1})      false: begin it when the other has ended
//     keys.Take(Use::kReads, {2})      true
//
// A command without keys waits for all that have some. Whoever could not take its keys waits, and
// all that come after it.

#pragma once

#include <vector>

#include "redis/call.h"
#include "redis/command_table.h"

namespace meridian::redis {

class RunningKeys {
 public:
  // Many lanes are taken sooner if they ascend.
  bool Take(Use use, const std::vector<Lane>& lanes);
  // As they were taken.
  void GiveBack(const std::vector<Lane>& lanes);
  bool IsIdle() const { return running_ == 0; }

 private:
  std::vector<Lane> lanes_;  // They ascend.
  std::size_t running_ = 0;
  bool all_ = false;  // somebody reads whatever there is
};

}  // namespace meridian::redis

// Which keys the commands of a connection are at work on: a client sees its own in their order.
//
//     RunningKeys keys;
//     keys.Take(Use::kWrites, {"a"})     true
//     keys.Take(Use::kReads, {"a"})      false: begin it when the write has ended
//     keys.Take(Use::kReads, {"b"})      true
//
// A command without keys waits for all that have some. Whoever could not take its keys waits, and
// all that come after it.

#pragma once

#include <map>
#include <vector>

#include "base/bytes.h"
#include "redis/command_table.h"

namespace meridian::redis {

class RunningKeys {
 public:
  bool Take(Use use, const std::vector<Bytes>& keys);
  // As they were taken.
  void GiveBack(Use use, const std::vector<Bytes>& keys);

 private:
  static constexpr int kWritten = -1;

  std::map<Bytes, int> keys_;  // how many read it
  std::size_t running_ = 0;
  bool all_ = false;  // somebody reads whatever there is
};

}  // namespace meridian::redis

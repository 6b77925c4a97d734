// The writes of a command that runs in parts, as rounds of quorum requests.
//
//     RENAME a b      erase b  |  put each member of b  |  give b its TTL  |  erase a
//
// Consecutive operations of one sort go side by side. Another sort waits until they are done, so a
// failure on the way leaves a prefix of what the command meant to do.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "api/answer.h"
#include "api/command.h"

namespace meridian::redis {

struct WriteRound {
  // A clear goes on, page after page, until it is complete.
  void Add(api::Command request);
  // Adds a look at one copy of a counter or a collection, and the clear to follow if it finds any.
  void AddClearIfFound(api::KeyCommand look, api::Clear clear);
  // Returns what is left to do after these answers to the requests.
  WriteRound Rest(const std::vector<api::ClientAnswer>& answers) const;

  struct Sequel {
    api::Clear clear;
    bool follows_look = false;
  };

  std::vector<api::Command> requests{};
  std::map<std::size_t, Sequel> sequels{};  // These are keyed by the place of their request.
};

class QuorumWrites {
 public:
  enum class Sort : std::uint8_t { kPut, kRemove, kExpire, kReplace, kErase };

  // Each run of operations of one sort has these two rounds, one after the other.
  WriteRound& Early(Sort sort) { return rounds_[Open(sort)]; }
  WriteRound& Late(Sort sort) { return rounds_[Open(sort) + 1]; }

  // A TTL counts from when its request is served, so only a few puts with one go side by side.
  void AddPut(api::Put put);

  std::deque<WriteRound> Take() { return std::move(rounds_); }

 private:
  // Returns the place of the early round.
  std::size_t Open(Sort sort);

  std::deque<WriteRound> rounds_;
  Sort sort_ = Sort::kPut;
};

}  // namespace meridian::redis

// The answers that a home has sent to this standby before their entries were committed.
//
//     home ── entry 7 ─────────────────> the standby's sequencer decides it
//     home ── answer, held until 7 ────> and then passes the answer on to the client's node
//
// The home and one voting standby are a majority, so the answer need not wait for a second round
// trip. The home also answers once it has heard of the commit, so any of these may be dropped.

#pragma once

#include <deque>
#include <vector>

#include "homelog/memory.h"
#include "local/messages/home_messages.h"

namespace meridian::node {

class EarlyAnswers {
 public:
  // A larger answer crosses the link only once, after the commit.
  static constexpr std::size_t kAnswerBytesMax = std::size_t{256} << 10;

  void Add(Instant now, local::HomeAnswer answer);
  // Appends those whose entries this region knows to be committed, as ordinary answers.
  void Release(Instant now, const homelog::Memory& memory, std::vector<local::HomeAnswer>& due);

 private:
  struct Waiting {
    local::HomeAnswer answer;
    homelog::Position awaits;
    Instant until;
  };

  std::deque<Waiting> waiting_;
  std::size_t bytes_ = 0;
};

}  // namespace meridian::node

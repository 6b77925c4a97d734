// Holds the requests to homes and their answers back while a link has no room for them.
//
// In the link's own queue they would delay a home's log until its lease had ended. Here the log and
// all other messages overtake them. Their senders repeat them, so one is dropped if the same waits
// already, or if too much does.

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "base/link_gauge.h"
#include "base/ports.h"

namespace meridian::wan {

class ClientTraffic {
 public:
  // So much passes a link without room, so that a few clients need not wait for a backlog of rows.
  static constexpr std::size_t kAllowanceBytes = std::size_t{64} << 10;
  static constexpr std::size_t kWaitingBytesMax = std::size_t{16} << 20;  // This is for each link.

  // Takes what has to wait out of `messages`, and adds what may leave now.
  void Pace(Instant now, const LinkGauge& links, std::vector<Outgoing>& messages);
  Instant NextDeadline() const { return next_; }

 private:
  // These are the kind of message, the client's node, and its number of the request.
  using Name = std::tuple<char, ProcessId, std::uint64_t>;
  struct Waiting {
    Outgoing outgoing;
    Name name;
    Instant since;
  };
  struct Lane {
    std::size_t allowance = kAllowanceBytes;
    std::deque<Waiting> waiting;
    std::set<Name> names;
    std::size_t bytes = 0;
  };

  static void Hold(Instant now, Lane& lane, Outgoing outgoing);
  static void Release(Instant now, Lane& lane, std::vector<Outgoing>& messages);

  std::map<ProcessId, Lane> lanes_;
  Instant next_ = kNever;
};

}  // namespace meridian::wan

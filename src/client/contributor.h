// Names a client's increments, so that each counts once, however often and wherever it is sent.
//
//     Contributor contributor("9f3a66d04c1b2e57");
//     contributor.Begin(five)    five = {by 5, "0.9f3a66d04c1b2e57", nth 1, total 5}
//     contributor.Begin(two)     two  = {by 2, "0.9f3a66d04c1b2e57", nth 2, total 7}
//     contributor.End(two, answer)
//
// Of each contributor a counter keeps the total of the highest `nth`, so a later increment carries
// those before it. One that was refused is therefore `maybe` if another was begun after it.
// Whatever was told to be `maybe` stays in the total: the next increment that is done brings it, so
// nobody has to repeat it. What was refused for certain is taken out again.
//
// Amounts below 0 go under a name of their own: a namespace that only grows refuses them, and with
// them all that carry them.
//
// So many counters are remembered, and those that have increments under way never forgotten. One
// that was goes on under a new name.

#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "api/answer.h"
#include "api/command.h"
#include "base/bytes.h"
#include "base/result.h"

namespace meridian::client {

class Contributor {
 public:
  static constexpr std::size_t kCountersMax = 10'000;

  // Requires that no other client has this name.
  explicit Contributor(Bytes name) : name_(std::move(name)) {}

  // This client's clock, in seconds since 1970. Names are changed every five minutes, long before
  // they could be refused; what was `maybe` is not carried into the next name. After a refusal they
  // go by the clock of the node.
  void SetClock(std::uint64_t seconds);

  // Fills in the contributor, `nth` and the total. kInvalidArgument if the amount is too large;
  // kOverloaded if increments that are under way have to end first.
  Result<Done> Begin(api::Increment& increment);
  // Of one that Begin has filled in, once: the answer says `maybe` if a later one may carry it.
  void End(const api::Increment& increment, api::ClientAnswer& answer);

 private:
  struct Counter {
    std::string space;
    Bytes key;
    Bytes element;
    bool goes_down = false;
    std::uint64_t generation = 0;
    auto operator<=>(const Counter&) const = default;
  };
  static Counter CounterOf(const api::Increment& increment, std::uint64_t generation) {
    return {increment.space, increment.key, increment.element, increment.by < 0, generation};
  }
  struct Part {
    Bytes name;
    std::uint64_t begun = 0;  // the last `nth`
    std::int64_t total = 0;
    std::size_t under_way = 0;
  };
  using PartMap = std::map<Counter, Part>;

  // Makes room for one more; false if all have increments under way.
  bool ForgetEnded();
  Bytes PresentName(bool goes_down) const;

  Bytes name_;
  std::uint64_t names_ = 1;  // used so far
  std::uint64_t generation_ = 0;
  std::uint64_t clock_s_ = 0;
  std::uint64_t behind_s_ = 0;  // modulo 2^64
  PartMap parts_;
};

}  // namespace meridian::client

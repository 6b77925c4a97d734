// How much the checkers of a home had to judge in a run. One that judged nothing would pass any.

#pragma once

#include <cstddef>

namespace meridian::sim {

struct HomeCoverage {
  std::size_t sent = 0;       // These are operations.
  std::size_t judged = 0;     // Their replies were compared with the model.
  std::size_t unknown = 0;    // These are writes whose clients never learned the outcome.
  std::size_t histories = 0;  // These groups of keys were searched for an order.
  std::size_t undecided = 0;  // For these the search gave up.
  std::size_t delivered = 0;  // These are elements of queues.
  std::size_t redelivered = 0;
  std::size_t stream_entries = 0;  // These were read by a group.
  std::size_t pages = 0;           // The home had so many after the healing.
  std::size_t publications = 0;    // These were heard in another region, counted by receiver.
  std::size_t gaps = 0;
};

}  // namespace meridian::sim

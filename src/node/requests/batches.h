// Batches whose commands are under way: says which commands may begin, collects an answer for each,
// and tells when all have come.
//
//     Begin(7, tag, 3)   Queue({7, 0, get}) ...   TakeNext() ...
//     Add(7, 1, ...)   Add(7, 0, ...)   Add(7, 2, ...)  ──> the three, in order
//
// Commands begin in their order. Nobody knows how much a read will answer, so a batch begins a few
// reads, and more at a time while their answers are small.
//
// What all answers of a batch hold together is bounded, and so is that of all batches. A read whose
// answer would exceed that is told so, and a write that may have been done says so.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "api/command.h"
#include "base/bytes.h"
#include "base/ports.h"

namespace meridian::node {

class Batches {
 public:
  struct Ended {
    RequestTag tag;
    Bytes answer;
    BatchId after;
  };
  struct Next {
    std::uint64_t batch = 0;
    std::size_t place = 0;
    api::KeyCommand command;
    Instant queued_at{};
  };

  explicit Batches(std::size_t all_bytes_max = SIZE_MAX) : all_bytes_max_(all_bytes_max) {}

  using Revise = void (*)(std::vector<Bytes>& answers);

  // `count` is at least 1. If there is a `revise`, it gets all answers before they are sent.
  void Begin(std::uint64_t id, RequestTag tag, std::size_t count, Revise revise = nullptr);
  void Queue(Next next);
  // Returns a queued command that may begin now, if there is one.
  std::optional<Next> TakeNext();
  bool MayHaveNext() const { return !to_look_at_.empty(); }
  // The answer of the command at `place`; the whole when it was the last one.
  std::optional<Ended> Add(std::uint64_t id, std::size_t place, Bytes answer, BatchId after);

 private:
  enum class Use : std::uint8_t { kNone, kRead, kWrite };
  struct Batch {
    std::size_t ReadsAtOnce() const;

    RequestTag tag;
    std::vector<Bytes> answers;
    std::vector<Use> uses;
    std::size_t awaited = 0;
    std::size_t bytes = 0;
    BatchId after{};
    std::deque<Next> queued{};
    std::size_t reads_running = 0;
    std::size_t reads_answered = 0;
    std::size_t largest_answer = 1;
    Revise revise = nullptr;
  };

  // Returns the answer, or a refusal in its place if there is no room for it.
  Bytes Fitted(const Batch& batch, std::size_t place, Bytes answer) const;

  const std::size_t all_bytes_max_;
  std::size_t all_bytes_ = 0;
  std::map<std::uint64_t, Batch> batches_;
  std::set<std::uint64_t> to_look_at_;
};

}  // namespace meridian::node

// Decides which requests of a connection may go to the node, and how much room each is given for
// its answer (docs/adr/0062-memory-budget.md).
//
//     GET a, room 1 KiB   ──>   "needs 900 kB, nothing was done"
//     GET a, room 1.1 MB  ──>   the value          this waits until there is so much room
//
// The room follows the sizes of the connection's recent answers, so few requests are sent twice.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace meridian::redis {

// What the node can spare for one connection at present.
struct MemoryShare {
  // The connection reads and asks ahead of its client for no more than this.
  std::size_t ahead_bytes = std::size_t{4} << 20;
  std::size_t free_bytes = SIZE_MAX;      // It may take so much more for replies.
  std::size_t sendable_bytes = SIZE_MAX;  // The node takes so much more of large requests.
  std::size_t unwritten_bytes = 0;        // These replies were taken, and are not written yet.
  std::size_t command_bytes_max = std::size_t{64} << 20;  // This limits the answers to one command.
  std::size_t least_room = 1024;
};

struct Reservation {
  std::size_t request_bytes = 0;
  std::size_t room = 0;
};

class ReplyRoom {
 public:
  // A connection may always use so much: their number is bounded.
  static constexpr std::size_t kAlwaysGranted = std::size_t{64} << 10;
  static constexpr std::size_t kSmallRequest = 4096;

  enum class Verdict : std::uint8_t { kGranted, kAwaitsOwn, kAwaitsOthers };

  void Allow(const MemoryShare& share) { share_ = share; }
  const MemoryShare& share() const { return share_; }

  // Returns the room for one of so many requests that wait, unless it is known to need more.
  std::size_t RoomForOneOf(std::size_t requests) const;
  // `unsent` are the bytes of replies that have to be written before this one. The oldest command
  // may exceed the share with one request at a time.
  Verdict Reserve(const Reservation& wanted, std::size_t unsent, bool is_oldest);
  void Release(const Reservation& reservation, std::size_t answer_bytes);
  // The oldest command gets no more room until it can have so much, which is then kept for it.
  void WantAtOnce(std::size_t bytes) {
    wanted_ = bytes;
    kept_ = 0;
  }
  // That command now holds an answer of this size.
  void Draw(std::size_t answer_bytes) { kept_ -= std::min(kept_, answer_bytes); }

  std::size_t reserved_bytes() const { return std::max(rooms_, kept_); }
  std::size_t large_request_bytes() const { return large_requests_; }

 private:
  MemoryShare share_;
  std::size_t rooms_ = 0;
  std::size_t large_requests_ = 0;
  std::size_t expected_ = 0;
  std::size_t wanted_ = 0;
  std::size_t kept_ = 0;
};

// Returns the room for an answer of this size, which may have grown a little meanwhile.
constexpr std::size_t RoomFor(std::size_t answer_bytes) {
  return answer_bytes + answer_bytes / 8;
}

}  // namespace meridian::redis

// What makes a request to a home run once, however often and by whatever way it arrives.

#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/ids.h"

namespace meridian::api {

enum class HomeUse : std::uint8_t {
  kNone,
  kPlain,
  kBlocking,  // The home may hold its answer back for up to kHomeHoldMs.
};

inline constexpr std::uint32_t kHomeHoldMs = 1000;

// A node has one request at a time in each of its lanes. The home keeps a receipt of the last one.
struct HomeTicket {
  ProcessId sender{};
  std::uint32_t lane = 0;
  std::uint64_t number = 0;     // It ascends, also over the sender's restarts.
  std::uint64_t start = 0;      // This differs at each of them.
  std::uint64_t delivered = 0;  // A client has got the pops of the lane's request with this number.
  std::uint64_t room = 0;       // The replies may have so many bytes, or any number for 0.
  // A nearest read needs a copy that has reached this HomeNote::log_end, unless it is empty.
  Bytes needs{};

  bool empty() const { return number == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(sender, lane, number, start, delivered, room);
    codec::Trailing(archive, needs);
  }
};

}  // namespace meridian::api

// How a node that has lost its disk finds out whether its region still knows what it held. Both
// messages are new in protocol 4.
//
//     to a node      "do you have what you acknowledged?"
//     to a gateway   "does this region hold what the others had when you first heard this nonce?"

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "local/messages/message.h"

namespace meridian::local {

struct LoadingQuestion {
  static constexpr std::uint8_t kNumber = 158;
  static constexpr Needs kNeeds{};

  std::uint64_t nonce = 0;  // It differs at every start.
  bool is_loading = false;  // The sender refuses ordered requests.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, is_loading);
  }
};

struct LoadingAnswer {
  static constexpr std::uint8_t kNumber = 159;
  static constexpr Needs kNeeds{};

  std::uint64_t nonce = 0;
  bool holds_all = false;
  std::uint64_t clock_ms = 0;  // This is the sender's, since 1970.
  // A gateway also tells why not.
  std::uint64_t missing = 0;       // So many mutations of the other regions are not here.
  std::vector<RegionId> silent{};  // These have not told what they hold.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, holds_all, clock_ms, missing, silent);
  }
};

}  // namespace meridian::local

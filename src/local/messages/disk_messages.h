// How a node learns at its start whether its disk is the one it had: from what its peers remember.
//
//     1 each second to 2, 3:  IncarnationMark(incarnation 7, mark 41)       they write it down
//     ... 1 comes back, on a disk of mark 20 ...
//     1 to 2:                 DiskRequest(nonce)
//     2 to 1:                 DiskKnown(nonce, incarnation 7, mark 41)   so the disk is an old one

#pragma once

#include <cstdint>

#include "base/codec.h"
#include "base/trailing_flag.h"
#include "local/messages/message.h"

namespace meridian::local {

// Far above what starts ever reach, so that there are always numbers above what a peer tells.
constexpr std::uint32_t kIncarnationTold = UINT32_MAX - (1U << 24);
constexpr std::uint64_t kMarkTold = UINT64_MAX / 2;

// "What do you remember of me?" The nonce tells answers to an earlier start apart. `first` to
// `last` are the incarnations of this start, which the answer leaves out; 0 while it has none.
struct DiskRequest {
  static constexpr std::uint8_t kNumber = 38;
  static constexpr Needs kNeeds{};

  std::uint64_t nonce = 0;
  std::uint32_t first = 0;
  std::uint32_t last = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, first, last);
  }
};
struct DiskKnown {
  static constexpr std::uint8_t kNumber = 39;
  static constexpr Needs kNeeds{};

  std::uint64_t nonce = 0;
  std::uint32_t incarnation = 0;  // the highest ever heard of, those asked for apart; 0: none
  std::uint64_t mark = 0;         // likewise
  bool empty = false;             // the sender itself holds nothing at all
  TrailingFlag has_loaded{};      // The sender's disk is not an empty one that is still loading.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, incarnation, mark, empty);
    codec::Trailing(archive, has_loaded);
    if constexpr (Archive::is_loading::value) {
      codec::Require(incarnation <= kIncarnationTold && mark <= kMarkTold, "no such life");
    }
  }
};

// "My disk has come as far as this", once it has durably.
struct IncarnationMark {
  static constexpr std::uint8_t kNumber = 40;
  static constexpr Needs kNeeds{};

  std::uint32_t incarnation = 0;
  std::uint64_t mark = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(incarnation, mark);
    if constexpr (Archive::is_loading::value) {
      codec::Require(incarnation <= kIncarnationTold && mark <= kMarkTold, "no such life");
    }
  }
};

}  // namespace meridian::local

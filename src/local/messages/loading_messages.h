// How a node that has started finds out whether its region still knows what it held, and holds what
// it has missed. Both messages are new in protocol 4, and their details in protocol 6.
//
//     to a node      "do you have what you acknowledged?"
//     to a gateway   "does this region hold what the others had when you first heard this nonce?"

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "local/messages/disk_messages.h"
#include "local/messages/message.h"

namespace meridian::local {

struct LoadingDetails {
  // The node that sends this does not doubt its disk, and only waits for what its region has
  // missed.
  bool is_returning = false;
  // The gateway that sends this lacks only what it cannot get now. That suffices for such a node.
  bool has_given_up = false;
  // In an answer, this is the asker's highest among the known dots of shared placements, or 0.
  std::uint32_t incarnation = 0;
  // Nodes tell each other these three (node/lost_homes.h).
  bool has_disk = false;            // The sender is not loading after a start on an empty one.
  bool has_predecessor = false;     // The region had a life before the sender's disk.
  std::vector<NamespaceId> lost{};  // The region has once lost its copy of these databases.
  // The sender has begun or ended loading so often since its start. This tells a late question.
  std::uint32_t changes = 0;

  friend bool operator==(const LoadingDetails&, const LoadingDetails&) = default;
  bool empty() const { return *this == LoadingDetails{}; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(is_returning, has_given_up, incarnation, has_disk, has_predecessor, lost, changes);
    if constexpr (Archive::is_loading::value) {
      codec::Require(incarnation <= kIncarnationTold, "no such life");
    }
  }
};

struct LoadingQuestion {
  static constexpr std::uint8_t kNumber = 158;
  static constexpr Needs kNeeds{};

  std::uint64_t nonce = 0;  // It differs at every start.
  bool is_loading = false;  // The sender refuses ordered requests.
  LoadingDetails details{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, is_loading);
    codec::Trailing(archive, details);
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
  LoadingDetails details{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, holds_all, clock_ms, missing, silent);
    codec::Trailing(archive, details);
  }
};

}  // namespace meridian::local

// What the nodes of a region say to agree on the next view, and to spread it.
//
//     PaxosCall    the votes of local/membership/paxos.h, all of one form
//     ViewNotice    to everybody, and repeated: "this is my view, and so far am I with it"
//     ViewRequest, ViewTold    who sees a newer number asks; who sees an older one tells at once
//     LayoutTold    from a gateway: another region has a newer epoch
//     AllHeld       from a gateway: the region has been given all that it was to hold
//     RegionReturn  a part of RegionStanding: whether the region holds what the others do
//     RegionStanding    in its place from format 3 on, with what is known of the others
//     CaughtUp      from a gateway: a region that is away holds what the others do again

#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/codec.h"
#include "local/messages/message.h"
#include "topology/view.h"

namespace meridian::local {

struct Ballot {
  std::uint64_t round = 0;  // 0: none
  NodeId node;

  friend auto operator<=>(const Ballot&, const Ballot&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(round, node);
  }
};

enum class PaxosCallKind : std::uint8_t {
  kPrepare,   // "vote for nothing below this ballot"
  kPromise,   // "I will not; `accepted` and `value` are what I voted for last"
  kAccept,    // "vote for this value"
  kAccepted,  // "I have"
  kRefuse,    // "I have promised `accepted` to another"
};

struct PaxosCall {
  static constexpr std::uint8_t kNumber = 42;
  static constexpr Needs kNeeds{.checked_disk = true};

  PaxosCallKind kind = PaxosCallKind::kPrepare;
  std::uint64_t slot = 0;
  Ballot ballot;
  Ballot accepted;
  Bytes value;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, slot, ballot, accepted, value);
    codec::Require(kind <= PaxosCallKind::kRefuse, "unknown call");
  }
};

struct ViewNotice {
  static constexpr std::uint8_t kNumber = 43;
  static constexpr Needs kNeeds{};

  std::uint64_t number = 0;
  bool filled = false;     // all that I am to be given I hold and know, and it was verified
  bool handed_on = false;  // nothing is left here that is not mine

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, filled, handed_on);
  }
};

// A node without a view runs the shards that its own file names. Those beyond the first take bytes,
// and need format 6.
struct FurtherShards {
  std::uint32_t count = 0;

  bool empty() const { return count == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(count);
  }
};

struct ViewRequest {
  static constexpr std::uint8_t kNumber = 44;
  static constexpr Needs kNeeds{};

  std::uint64_t number = 0;  // what the asker has
  FurtherShards further_shards{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number);
    codec::Trailing(archive, further_shards);
  }
};

struct ViewTold {
  static constexpr std::uint8_t kNumber = 45;
  static constexpr Needs kNeeds{};

  topology::View view;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(view);
  }
};

struct LayoutTold {
  static constexpr std::uint8_t kNumber = 46;
  static constexpr Needs kNeeds{};

  topology::Layout layout;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(layout);
  }
};

struct AllHeld {
  static constexpr std::uint8_t kNumber = 58;
  static constexpr Needs kNeeds{};

  std::uint64_t view = 0;  // of which placements were joining

  template <class Archive>
  void serialize(Archive& archive) {
    archive(view);
  }
};

struct RegionReturn {
  static constexpr std::uint8_t kNumber = 59;
  static constexpr Needs kNeeds{};

  bool holds_all = false;     // that the other regions held when they were asked
  std::uint64_t missing = 0;  // mutations; of no meaning when it holds all

  template <class Archive>
  void serialize(Archive& archive) {
    archive(holds_all, missing);
  }
};

struct RegionStanding {
  static constexpr std::uint8_t kNumber = 123;
  static constexpr Needs kNeeds{};

  RegionReturn returned;
  bool hears_others = false;
  std::uint64_t lag_ms = 0;  // behind the regions that it hears
  // The least lag among the other regions that it hears and that invite clients.
  std::optional<std::uint64_t> least_lag_elsewhere_ms;
  // Regions that have all their quorums, and a node that is down or being filled.
  std::vector<RegionId> missing_a_node;
  // From format 6 on, while no region hears this one: those that say that they serve with others.
  std::vector<RegionId> serving_without_it{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(returned, hears_others, lag_ms, least_lag_elsewhere_ms, missing_a_node);
    codec::Trailing(archive, serving_without_it);
  }
};

// From a gateway of the deciding region: the other holders have all that `region` had of it.
struct HandedOver {
  static constexpr std::uint8_t kNumber = 124;
  static constexpr Needs kNeeds{};

  RegionId region;
  Epoch epoch;  // at which it found that; it says nothing about another one
  PlacementId placement;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, epoch, placement);
  }
};

struct CaughtUp {
  static constexpr std::uint8_t kNumber = 112;
  static constexpr Needs kNeeds{};

  RegionId region;
  Epoch epoch;  // at which it found that; it says nothing about another one

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, epoch);
  }
};

}  // namespace meridian::local

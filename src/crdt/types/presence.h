// Which rows of a key show something, for whoever goes through them in their order.
//
//     Presence presence(policy, now_ms);
//     presence.Shows(LifeElement(Kind::kSet), life)     false, and the set has ended
//     presence.Shows(MemberElement("milk"), row)        false, though the row has a value
//
// Lives and folds lie before the rows that they hide, so one pass is enough.

#pragma once

#include <array>

#include "crdt/element.h"
#include "crdt/policy.h"
#include "crdt/types/fold.h"

namespace meridian::crdt {

class Presence {
 public:
  Presence() = default;
  Presence(Policy policy, std::uint64_t now_ms) : policy_(policy), now_ms_(now_ms) {}

  bool Shows(ByteView element, const Row& row);

 private:
  Policy policy_ = Policy::kSiblings;
  std::uint64_t now_ms_ = 0;
  std::array<std::uint64_t, 4> horizons_ms_{};  // by kind
  Bytes counter_;                               // whose fold was met last
  Fold fold_;
};

}  // namespace meridian::crdt

// Which keys of a cache were read, so that all regions keep the same ones.
//
//     KeysUsed  ─> the keys' primaries in this region
//               ─> a gateway ─> one of each other region ─> the primaries there
//
// Nobody answers it. One that is lost may cost the cache a key.

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "local/messages/message.h"

namespace meridian::local {

struct KeysUsed {
  static constexpr std::uint8_t kNumber = 160;
  static constexpr Needs kNeeds{};

  PlacementId placement;
  std::vector<Fixed64> tokens;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(placement, tokens);
  }
};

}  // namespace meridian::local

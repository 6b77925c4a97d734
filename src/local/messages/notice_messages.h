// What is told to the clients of all nodes of a region at once.
//
//     Notify  ─>  Notified, with what the server for these clients has answered

#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "base/codec.h"
#include "local/messages/message.h"

namespace meridian::local {

struct Notify {
  static constexpr std::uint8_t kNumber = 108;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  Bytes body;  // of api::Broadcast

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, body);
  }
};

struct Notified {
  static constexpr std::uint8_t kNumber = 109;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  Bytes body;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, body);
  }
};

}  // namespace meridian::local

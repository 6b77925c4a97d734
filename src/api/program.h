// What an api::Transact carries, and what it is answered with: Redis commands, and their replies.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/codec.h"

namespace meridian::api {

struct ClientAnswer;

// A step may have to wait for many others of its slot.
inline constexpr std::uint32_t kStepTimeoutMs = 5000;

struct Program {
  std::string space{};
  bool is_resp3 = false;
  std::vector<Bytes> watched{};
  std::vector<std::uint64_t> digests{};  // The watched keys must have these, or nothing is run.
  std::vector<std::vector<Bytes>> commands{};
  bool may_publish = false;
  // If the replies have more bytes than this, nothing is done. With 0 there is no such limit. It is
  // encoded last and only if it is set.
  std::uint64_t room = 0;

  // The two flags share a byte.
  template <class Archive>
  void serialize(Archive& archive) {
    auto flags = static_cast<std::uint8_t>((is_resp3 ? 1U : 0U) | (may_publish ? 2U : 0U));
    archive(space, flags, watched, digests, commands);
    codec::Require(flags < 4, "unknown flags");
    is_resp3 = (flags & 1U) != 0;
    may_publish = (flags & 2U) != 0;
    if constexpr (requires { archive.empty(); }) {
      if (archive.empty()) return;
      archive(room);
      codec::Require(room != 0, "no limit takes no byte");
    } else if (room != 0) {
      archive(room);
    }
  }
};

// This is the size of its encoding without a room.
std::size_t SizeOf(const Program& program);
// Requires a program without a room of its own.
Bytes EncodeProgram(const Program& program, std::uint64_t room);

struct ProgramResult {
  std::vector<std::uint64_t> digests{};  // These are of the watched keys.
  std::vector<Bytes> replies{};
  std::vector<Bytes> messages{};  // Its scripts have published these.
  // If the replies have more bytes than the program's room, the result has nothing but their size.
  std::optional<std::uint64_t> wanted_room{};
};

Bytes EncodeResult(const ProgramResult& result);
// A damaged answer gives an empty result.
ProgramResult ResultIn(ClientAnswer answer);

std::optional<std::size_t> RoomWantedBy(const ClientAnswer& answer);
// A sequencer of release 0.3 cannot read a program that names its room. It does nothing, and its
// result is empty.
bool HasEmptyResult(const ClientAnswer& answer);

}  // namespace meridian::api

// Tells whether encoded bytes are a certain command, or one of a group.

#pragma once

#include <type_traits>

#include "api/command.h"

namespace meridian::api {

// The byte after the version names the command, which saves decoding a large value.
template <class Command>
bool Encodes(ByteView bytes, std::type_identity<Command>) {
  return bytes.size() >= 2 && static_cast<std::uint8_t>(bytes[1]) == Command::kNumber;
}

template <class... Commands>
bool Encodes(ByteView bytes, std::type_identity<std::variant<Commands...>>) {
  return (Encodes(bytes, std::type_identity<Commands>()) || ...);
}

}  // namespace meridian::api

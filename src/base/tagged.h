// Messages as bytes: one byte that says which message it is, then the encoding of its fields.
//
//     struct Ping {
//       static constexpr std::uint8_t kNumber = 20;     that byte
//       ...
//     };
//     using RingMessage = TaggedUnion<Ping, ...>;        all that a receiver may meet
//
// A message says its number itself, so the order of such a list means nothing, and a message that
// is added or goes changes the number of no other. Two of one number do not compile.
//
// Encoding and decoding take the compiler long, so that is done once for each message: its .cc
// includes base/tagged_codec.h and says `template struct TaggedCodec<Ping>;`.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/bytes.h"
#include "base/result.h"
#include "base/tagged_union.h"

namespace meridian {

template <class Message>
struct TaggedCodec {
  static Bytes Pack(const Message& message);
  // What is wrong with `fields`; else nothing, and `message` has them.
  static std::optional<Error> Unpack(ByteView fields, Message& message);
};

namespace tagged {

template <class Message, class List>
inline constexpr bool kIsIn = false;
template <class Message, class... All>
inline constexpr bool kIsIn<Message, TaggedUnion<All...>> = (std::is_same_v<Message, All> || ...);

// Whether all numbers of a list differ and are from `first` to `last`.
template <class... All>
consteval bool AreNumbered(const TaggedUnion<All...>*, unsigned first, unsigned last) {
  std::array<bool, 256> taken{};
  bool are_numbered = true;
  for (const unsigned number : {unsigned{All::kNumber}...}) {
    are_numbered = are_numbered && !taken[number] && number >= first && number <= last;
    taken[number] = true;
  }
  return are_numbered;
}

template <class List, class Message>
std::optional<Error> UnpackAs(ByteView fields, List& message) {
  return TaggedCodec<Message>::Unpack(fields, message.template Emplace<Message>());
}

template <class List>
using Unpacker = std::optional<Error> (*)(ByteView, List&);

// Number -> what decodes that message; null where there is none.
template <class... All>
consteval auto Unpackers(const TaggedUnion<All...>*) {
  using List = TaggedUnion<All...>;
  std::array<Unpacker<List>, 256> unpackers{};
  ((unpackers[All::kNumber] = &UnpackAs<List, All>), ...);
  return unpackers;
}

}  // namespace tagged

// A message that the list has; what is sent and not listed nobody could read.
template <class Message, class List>
concept ListedIn = tagged::kIsIn<Message, List>;

// The body of one certain message; nothing when it is another one, or damaged.
template <class Message>
std::optional<Message> UnpackIf(ByteView body) {
  if (body.empty() || static_cast<std::uint8_t>(body[0]) != Message::kNumber) return std::nullopt;
  std::optional<Message> message(std::in_place);
  if (TaggedCodec<Message>::Unpack(body.substr(1), *message)) return std::nullopt;
  return message;
}

// Any of a list, whose numbers are from `first` to `last`.
template <class List, std::uint8_t first, std::uint8_t last>
Result<List> UnpackTagged(ByteView body) {
  constexpr const List* kList = nullptr;
  static_assert(tagged::AreNumbered(kList, first, last), "a kNumber is taken, or not in its range");
  static constexpr auto kUnpackers = tagged::Unpackers(kList);
  if (body.empty()) return Fail(ErrorCode::kCorrupt, "empty message");
  const auto unpack = kUnpackers[static_cast<std::uint8_t>(body[0])];
  if (unpack == nullptr) return Fail(ErrorCode::kUnsupportedVersion, "unknown message");
  List message;
  if (std::optional<Error> error = unpack(body.substr(1), message)) return Failure{*error};
  return message;
}

}  // namespace meridian

// A command on keys is one synchronous function.
//
//     void CountMembers(Words words, Slot& slot, Reply& reply) {
//       std::optional<types::Set> set = types::Set::Open(slot, words[1]);
//       set ? reply.Count(set->Size()) : reply.Error(kWrongType);
//     }
//
// It does not know where it runs, and it may be run several times, of which one counts
// (types/slot.h). Its words suit the arity in its row of the command table.

#pragma once

#include <optional>
#include <span>

#include "redis/reply.h"
#include "redis/text.h"
#include "types/keys/collection_key.h"

namespace meridian::redis {

using types::Item;
using types::Shape;
using types::Slot;

// The first word is the command's name.
using Words = std::span<const Bytes>;
using Handler = void (*)(Words words, Slot& slot, Reply& reply);

inline constexpr ByteView kWrongType =
    "WRONGTYPE Operation against a key holding the wrong kind of value";
inline constexpr ByteView kNoInteger = "ERR value is not an integer or out of range";
inline constexpr ByteView kNoFloat = "ERR value is not a valid float";
inline constexpr ByteView kSyntax = "ERR syntax error";

// Several rows of the command table differ from Redis in these ways.
inline constexpr ByteView kOneWins =
    "one client wins in a region; clients in two regions may both win";
inline constexpr ByteView kKeysOfOneSlot = "keys of one slot";
inline constexpr ByteView kCursorOfANode =
    "a cursor works on another node only for clients with write access to all namespaces";

// Returns "'get' command", with which several errors end.
Bytes QuotedCommandOf(Words words);
Bytes WrongArityOf(Words words);

// Replies with the item's text, or with a null.
void ReplyWithItem(Reply& reply, const std::optional<Item>& item);
// `not_an_integer` is the error for a value that cannot be incremented.
void ReplyWithSum(Reply& reply, const types::Incremented& sum, ByteView not_an_integer);

// These handlers serve hashes, sets and sorted sets alike.

template <Shape kShape>
void CountEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Collection> entries = types::Collection::Open(slot, words[1], kShape);
  entries ? reply.Count(entries->Size()) : reply.Error(kWrongType);
}

template <Shape kShape>
void HasEntry(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Collection> entries = types::Collection::Open(slot, words[1], kShape);
  entries ? reply.Flag(entries->Find(words[2]).has_value()) : reply.Error(kWrongType);
}

template <Shape kShape>
void RemoveEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Collection> entries = types::Collection::Open(slot, words[1], kShape);
  if (!entries) return reply.Error(kWrongType);
  reply.Count(entries->Remove({words.begin() + 2, words.end()}));
}

}  // namespace meridian::redis

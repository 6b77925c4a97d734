// What the commands on streams have in common: ids, entries in replies, and subcommands.

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "redis/handler.h"
#include "types/keys/stream_group.h"

namespace meridian::redis {

using types::PendingEntry;
using types::Stream;
using types::StreamConsumer;
using types::StreamEntry;
using types::StreamGroup;
using types::StreamId;
using types::StreamRange;

inline constexpr ByteView kNoStreamId =
    "ERR Invalid stream ID specified as stream command argument";
inline constexpr ByteView kNoSuchStream = "ERR no such key";

// Replies with the error, for a function that then returns nothing.
inline std::nullopt_t RefuseWith(Reply& reply, ByteView error) {
  reply.Error(error);
  return std::nullopt;
}

inline std::uint64_t AtLeastZero(std::int64_t number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

// Reads "5-1", or "5" with this sequence.
std::optional<StreamId> StreamIdIn(ByteView word, std::uint64_t sequence = 0);
// The same, or "-" or "+".
std::optional<StreamId> StreamBoundIn(ByteView word, std::uint64_t sequence = 0);
// Reads ids up to the first word that is none.
std::vector<StreamId> LeadingStreamIdsIn(Words words);
// Either end may be excluded by "(". Returns nothing after it has replied with an error.
std::optional<StreamRange> StreamRangeIn(ByteView start, ByteView end, Reply& reply);

// `where` ends the error.
Bytes NoKeyOrGroupError(ByteView key, ByteView group, ByteView where = "");

void ReplyWithEntry(Slot& slot, Stream& stream, const StreamEntry& entry, Reply& reply);
void ReplyWithEntries(Slot& slot, Stream& stream, std::span<const StreamEntry> entries,
                      Reply& reply);

// A row of the table of XGROUP or XINFO.
struct StreamSubcommand {
  ByteView name;  // This is in lower case.
  int arity;      // It counts as that of a command does.
  Handler handle;
  ByteView arguments;
  ByteView summary;
};
// Runs the row that the second word names. HELP lists the rows.
void RunStreamSubcommand(ByteView command, std::span<const StreamSubcommand> table, Words words,
                         Slot& slot, Reply& reply);
// Opens the key and the group that follow a subcommand's name. `stream` gets what the group refers
// to. Returns nothing after it has replied with an error, which is `no_key` for a missing key.
std::optional<StreamGroup> GroupOfSubcommand(Words words, ByteView no_key, Slot& slot,
                                             std::optional<Stream>& stream, Reply& reply);
// This is the error for words that a subcommand does not take.
Bytes BadSubcommandOptionsError(ByteView command, Words words);

}  // namespace meridian::redis

// The commands on streams, which only homes have: adding, removing and reading entries.

#include <algorithm>
#include <utility>

#include "redis/command_table.h"
#include "redis/stream_group_commands.h"
#include "redis/stream_words.h"

namespace meridian::redis {
namespace {

using types::kHighestStreamId;

constexpr std::uint64_t kTrimmedByDefaultMax = 100 * Stream::kEntriesOfAStep;

// The options of XADD and XTRIM.
struct TrimOptions {
  types::StreamTrim trim{};
  bool has_threshold = false;
  std::optional<std::int64_t> limit{};
  bool makes_stream = true;
  std::size_t end = 2;  // This is the place of the first word that is no option.
};

// Reads MAXLEN or MINID, and leaves `options.end` at its last word. Returns the error, if any.
ByteView ReadThreshold(Words words, TrimOptions& options) {
  if (std::exchange(options.has_threshold, true))
    return "ERR syntax error, MAXLEN and MINID options at the same time are not compatible";
  std::size_t& i = options.end;
  const bool is_size = IsWord(words[i++], "maxlen");
  if (i + 1 < words.size() && (words[i] == "~" || words[i] == "="))
    options.trim.is_approximate = words[i++] == "~";
  if (!is_size) {
    const std::optional<StreamId> id = StreamIdIn(words[i]);
    options.trim.min_id = id.value_or(StreamId{});
    return id ? "" : kNoStreamId;
  }
  const std::optional<std::int64_t> size = IntegerIn(words[i]);
  if (!size || *size < 0) return size ? "ERR The MAXLEN argument must be >= 0." : kNoInteger;
  options.trim.max_size = static_cast<std::uint64_t>(*size);
  return "";
}

std::optional<TrimOptions> TrimOptionsIn(Words words, bool adds, Reply& reply) {
  TrimOptions options;
  for (std::size_t& i = options.end; i < words.size(); ++i) {
    const bool has_value = i + 1 < words.size();
    if (has_value && (IsWord(words[i], "maxlen") || IsWord(words[i], "minid"))) {
      if (const ByteView why = ReadThreshold(words, options); !why.empty())
        return RefuseWith(reply, why);
    } else if (has_value && IsWord(words[i], "limit")) {
      options.limit = IntegerIn(words[++i]);
      if (!options.limit) return RefuseWith(reply, kNoInteger);
      if (*options.limit < 0) return RefuseWith(reply, "ERR The LIMIT argument must be >= 0.");
    } else if (adds && IsWord(words[i], "nomkstream")) {
      options.makes_stream = false;
    } else {
      break;
    }
  }
  if (options.limit.value_or(0) != 0) {
    options.trim.limit = static_cast<std::uint64_t>(*options.limit);
  } else if (!options.limit && options.trim.is_approximate) {
    options.trim.limit = kTrimmedByDefaultMax;
  }
  return options;
}

// Returns the error for options that do not go together, if any.
ByteView ConflictOf(const TrimOptions& options, bool adds) {
  if (!options.has_threshold && options.limit.value_or(0) != 0)
    return "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy";
  if (!options.has_threshold && !adds)
    return "ERR syntax error, XTRIM must be called with a trimming strategy";
  if (options.limit && !options.trim.is_approximate)
    return "ERR syntax error, LIMIT cannot be used without the special ~ option";
  return "";
}

void AddStreamEntry(Words words, Slot& slot, Reply& reply) {
  const std::optional<TrimOptions> options = TrimOptionsIn(words, true, reply);
  if (!options) return;
  const Words rest = words.subspan(options->end);
  const ByteView given = rest.empty() ? "*" : ByteView(rest[0]);
  const bool picks_all = given == "*";
  const bool picks_sequence = given.ends_with("-*") && given.find('-') == given.size() - 2;
  std::optional<StreamId> id =
      picks_all ? StreamId{slot.now_ms(), 0}
                : StreamIdIn(given.substr(0, given.size() - (picks_sequence ? 2 : 0)));
  if (!id) return reply.Error(kNoStreamId);
  if (const ByteView why = ConflictOf(*options, true); !why.empty()) return reply.Error(why);
  if (rest.size() < 3 || rest.size() % 2 == 0) return reply.Error(WrongArityOf(words));
  if (!picks_all && !picks_sequence && id == StreamId{})
    return reply.Error("ERR The ID specified in XADD must be greater than 0-0");
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  if (!stream) return reply.Error(kWrongType);
  if (!stream->Exists() && !options->makes_stream) return reply.Null();
  const std::optional<StreamId> next = stream->head().last_id.Next();
  if (!next)
    return reply.Error(
        "ERR The stream has exhausted the last possible ID, unable to add more items");
  if (picks_all || (picks_sequence && id->ms == next->ms)) id = std::max(*id, *next);
  if (*id < *next) {
    return reply.Error(
        "ERR The ID specified in XADD is equal or smaller than the target stream top item");
  }
  stream->Add(*id, rest.subspan(1));
  stream->Trim(options->trim);
  reply.Text(id->Text());
}

void TrimStream(Words words, Slot& slot, Reply& reply) {
  const std::optional<TrimOptions> options = TrimOptionsIn(words, false, reply);
  if (!options) return;
  if (options->end != words.size()) return reply.Error(kSyntax);
  if (const ByteView why = ConflictOf(*options, false); !why.empty()) return reply.Error(why);
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  stream ? reply.Count(stream->Trim(options->trim)) : reply.Error(kWrongType);
}

void RemoveStreamEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  if (!stream) return reply.Error(kWrongType);
  if (!stream->Exists()) return reply.Integer(0);
  const std::vector<StreamId> ids = LeadingStreamIdsIn(words.subspan(2));
  ids.size() == words.size() - 2 ? reply.Count(stream->Remove(ids)) : reply.Error(kNoStreamId);
}

void SetStreamHistory(Words words, Slot& slot, Reply& reply) {
  const auto refuse_id = [&](ByteView than) {
    reply.Error("ERR The ID specified in XSETID is smaller than " + Bytes(than));
  };
  const std::optional<StreamId> id = StreamIdIn(words[2]);
  if (!id) return reply.Error(kNoStreamId);
  std::optional<std::uint64_t> added;
  std::optional<StreamId> max_deleted = StreamId{};
  for (std::size_t i = 3; i < words.size(); i += 2) {
    if (i + 1 == words.size()) return reply.Error(kSyntax);
    if (IsWord(words[i], "entriesadded")) {
      const std::optional<std::int64_t> number = IntegerIn(words[i + 1]);
      if (!number || *number < 0)
        return reply.Error(number ? "ERR entries_added must be positive" : kNoInteger);
      added = static_cast<std::uint64_t>(*number);
      continue;
    }
    if (!IsWord(words[i], "maxdeletedid")) return reply.Error(kSyntax);
    max_deleted = StreamIdIn(words[i + 1]);
    if (!max_deleted) return reply.Error(kNoStreamId);
    if (id < max_deleted) return refuse_id("the provided max_deleted_entry_id");
  }
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kNoSuchStream : kWrongType);
  const types::StreamHead& head = stream->head();
  if (*id < head.max_deleted_id) return refuse_id("current max_deleted_entry_id");
  if (!stream->Read(StreamRange::After(*id), 1).empty())
    return refuse_id("the target stream top item");
  if (added && *added < stream->Size()) {
    return reply.Error(
        "ERR The entries_added specified in XSETID is smaller than the target stream length");
  }
  stream->SetHistory(*id, added.value_or(head.added),
                     max_deleted == StreamId{} ? head.max_deleted_id : *max_deleted);
  reply.Ok();
}

void CountStreamEntries(Words words, Slot& slot, Reply& reply) {
  const std::optional<Stream> stream = Stream::Open(slot, words[1]);
  stream ? reply.Count(stream->Size()) : reply.Error(kWrongType);
}

template <Direction kDirection>
void ShowStreamRange(Words words, Slot& slot, Reply& reply) {
  const std::optional<StreamRange> range = kDirection == Direction::kForward
                                               ? StreamRangeIn(words[2], words[3], reply)
                                               : StreamRangeIn(words[3], words[2], reply);
  if (!range) return;
  std::optional<std::int64_t> count = INT64_MAX;
  for (std::size_t i = 4; i < words.size(); i += 2) {
    if (!IsWord(words[i], "count") || i + 1 == words.size()) return reply.Error(kSyntax);
    count = IntegerIn(words[i + 1]);
    if (!count) return reply.Error(kNoInteger);
  }
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  if (!stream) return reply.Error(kWrongType);
  if (*count <= 0) return stream->Exists() ? reply.NullArray() : reply.Array(0);
  ReplyWithEntries(slot, *stream,
                   stream->Read(*range, static_cast<std::uint64_t>(*count), kDirection), reply);
}

// The words of XREAD and XREADGROUP.
struct StreamRead {
  std::uint64_t count = UINT64_MAX;
  std::optional<std::uint64_t> timeout_ms{};
  std::optional<Bytes> group{};
  ByteView consumer{};
  bool needs_no_ack = false;
  Words keys{};
  Words ids{};
};

std::optional<std::uint64_t> BlockTimeIn(ByteView word, const Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> ms = IntegerIn(word);
  if (!ms) return RefuseWith(reply, "ERR timeout is not an integer or out of range");
  if (*ms < 0) return RefuseWith(reply, "ERR timeout is negative");
  if (static_cast<std::uint64_t>(*ms) > INT64_MAX - slot.now_ms())
    return RefuseWith(reply, "ERR timeout is out of range");
  return static_cast<std::uint64_t>(*ms);
}

std::optional<StreamRead> StreamReadIn(Words words, bool is_of_group, const Slot& slot,
                                       Reply& reply) {
  StreamRead read;
  for (std::size_t i = 1; i < words.size() && read.keys.empty(); ++i) {
    const Bytes option = Upper(words[i]);
    const std::size_t left = words.size() - i - 1;
    if (option == "BLOCK" && left != 0) {
      read.timeout_ms = BlockTimeIn(words[++i], slot, reply);
      if (!read.timeout_ms) return std::nullopt;
    } else if (option == "COUNT" && left != 0) {
      const std::optional<std::int64_t> count = IntegerIn(words[++i]);
      if (!count) return RefuseWith(reply, kNoInteger);
      read.count = *count <= 0 ? UINT64_MAX : static_cast<std::uint64_t>(*count);
    } else if (option == "STREAMS" && left % 2 != 0) {
      return RefuseWith(reply, Bytes("ERR Unbalanced '") + (is_of_group ? "xreadgroup" : "xread") +
                                   "' list of streams: for each stream key an ID or '" +
                                   (is_of_group ? '>' : '$') + "' must be specified.");
    } else if (option == "STREAMS" && left != 0) {
      read.keys = words.subspan(i + 1, left / 2);
      read.ids = words.last(left / 2);
    } else if (option != "NOACK" && (option != "GROUP" || left < 2)) {
      break;
    } else if (!is_of_group) {
      return RefuseWith(reply, "ERR The " + option +
                                   " option is only supported by XREADGROUP. You called XREAD "
                                   "instead.");
    } else if (option == "NOACK") {
      read.needs_no_ack = true;
    } else {
      read.group = words[++i];
      read.consumer = words[++i];
    }
  }
  if (read.keys.empty()) return RefuseWith(reply, kSyntax);
  if (is_of_group && !read.group)
    return RefuseWith(reply, "ERR Missing GROUP option for XREADGROUP");
  return read;
}

// Returns the id after which a stream is read. For a group, the highest stands for ">".
std::optional<StreamId> ReadPositionIn(const StreamRead& read, std::size_t place, Slot& slot,
                                       Reply& reply) {
  const Bytes& word = read.ids[place];
  std::optional<Stream> stream = Stream::Open(slot, read.keys[place]);
  const bool has_waited = slot.home()->has_waited();
  // Clients know this case by Redis 7.0's words, or by the codes of later releases.
  const Bytes cause =
      has_waited && (!stream || !stream->Exists()) ? ": the stream key no longer exists" : "";
  if (!stream && (read.group || !has_waited)) return RefuseWith(reply, Bytes(kWrongType) + cause);
  if (read.group && !StreamGroup::Open(*stream, *read.group)) {
    return RefuseWith(reply, NoKeyOrGroupError(read.keys[place], *read.group,
                                               " in XREADGROUP with GROUP option" + cause));
  }
  if (read.group && (word == "$" || word == "+")) {
    return RefuseWith(reply, "ERR The " + word +
                                 " ID is meaningless in the context of XREADGROUP: you want to "
                                 "read the history of this consumer by specifying a proper ID, or "
                                 "use the > ID to get new messages. The " +
                                 word + " ID would just return an empty result set.");
  }
  if (word == ">") {
    if (read.group) return kHighestStreamId;
    return RefuseWith(reply,
                      "ERR The > ID can be specified only when calling XREADGROUP using the GROUP "
                      "<group> <consumer> option.");
  }
  if (stream && word == "$") return stream->head().last_id;
  if (stream && word == "+") {
    const std::vector<StreamEntry> last = stream->Read({}, 1, Direction::kBackward);
    return last.empty() ? StreamId{} : last[0].id.Previous().value_or(StreamId{});
  }
  const std::optional<StreamId> id = StreamIdIn(word);
  return id ? id : RefuseWith(reply, kNoStreamId);
}

// The consumer's own pending entries are delivered again.
void ReplyWithHistory(const StreamRead& read, StreamId after, Slot& slot, Stream& stream,
                      StreamGroup& group, Reply& reply) {
  const types::StreamConsumer consumer = group.Meet(read.consumer);
  auto history = group.Pending({StreamRange::After(after), read.count, &consumer});
  reply.Array(history.size());
  for (types::PendingEntry& pending : history) {
    if (const std::optional<StreamEntry> entry = stream.Find(pending.id)) {
      ReplyWithEntry(slot, stream, *entry, reply);
      pending.delivered_ms = slot.now_ms();
      ++pending.deliveries;
      group.Assign(std::move(pending), consumer);
    } else {
      reply.Array(2);
      reply.Text(pending.id.Text());
      reply.NullArray();
    }
  }
}

// Returns whether the stream has a part in the reply.
bool ReadOneStream(const StreamRead& read, ByteView key, StreamId after, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, key);
  auto group = stream && read.group ? StreamGroup::Open(*stream, *read.group) : std::nullopt;
  if (!stream) return false;
  const bool is_history = group && after != kHighestStreamId;
  const std::vector<StreamEntry> entries = stream->Read(
      StreamRange::After(group ? group->position().last_id : after), is_history ? 0 : read.count);
  // A reader that only goes on waiting writes nothing.
  if (group && !is_history && (!entries.empty() || !slot.home()->has_waited())) {
    const types::StreamConsumer consumer = group->Meet(read.consumer);
    if (!entries.empty()) group->Deliver(entries, read.needs_no_ack ? nullptr : &consumer);
  }
  if (entries.empty() && !is_history) return false;
  if (reply.resp() == Resp::k2) reply.Array(2);
  reply.Text(key);
  is_history ? ReplyWithHistory(read, after, slot, *stream, *group, reply)
             : ReplyWithEntries(slot, *stream, entries, reply);
  return true;
}

template <bool kIsOfGroup>
void ReadStreams(Words words, Slot& slot, Reply& reply) {
  const std::optional<StreamRead> read = StreamReadIn(words, kIsOfGroup, slot, reply);
  if (!read) return;
  std::vector<StreamId> positions;
  for (std::size_t i = 0; i < read->keys.size(); ++i) {
    const std::optional<StreamId> position = ReadPositionIn(*read, i, slot, reply);
    if (!position) return;
    positions.push_back(*position);
  }
  Reply parts(reply.resp());
  std::size_t count = 0;
  for (std::size_t i = 0; i < positions.size() && !slot.IsSpoiled(); ++i) {
    if (ReadOneStream(*read, read->keys[i], positions[i], slot, parts)) ++count;
  }
  if (count != 0) {
    reply.resp() == Resp::k3 ? reply.Map(count) : reply.Array(count);
    return reply.Append(parts.bytes());
  }
  reply.NullArray();
  if (!read->timeout_ms) return;
  types::Blocking blocking{{read->keys.begin(), read->keys.end()}, *read->timeout_ms, read->group};
  // While it waits, "$" and "+" keep the meaning that they have now.
  if (!kIsOfGroup) {
    blocking.words.assign(words.begin(), words.end() - std::ssize(positions));
    for (const StreamId position : positions) blocking.words.push_back(position.Text());
  }
  slot.home()->Block(std::move(blocking));
}

// The keys of a blocking read have no fixed place, for they follow the word STREAMS.
constexpr RedisCommand OnStream(ByteView name, int arity, Use use, Handler handler,
                                ByteView summary, int key = 1, ByteView differs = "") {
  const Flags flags = key == 0 ? kNeedsHome | kBlocks : kNeedsHome;
  return {name, arity, use, key, key, key == 0 ? 0 : 1, handler, "stream", summary, differs, flags};
}

constexpr RedisCommand kStreamCommands[] = {
    OnStream("xack", -4, Use::kWrites, AcknowledgeStreamEntries,
             "Removes entries from those pending in a group."),
    OnStream("xadd", -5, Use::kWrites, AddStreamEntry, "Appends an entry to a stream."),
    OnStream("xautoclaim", -6, Use::kWrites, ClaimIdleEntries,
             "Gives a consumer the pending entries that have been idle for long."),
    OnStream("xclaim", -6, Use::kWrites, ClaimNamedEntries,
             "Gives a consumer the pending entries with these ids."),
    OnStream("xdel", -3, Use::kWrites, RemoveStreamEntries, "Removes entries by their ids."),
    OnStream("xgroup", -2, Use::kWrites, ManageStreamGroups,
             "Creates, moves and removes groups and their consumers.", 2),
    OnStream("xinfo", -2, Use::kReads, InspectStream,
             "Describes a stream, its groups or their consumers.", 2,
             "the radix tree's numbers count steps of 100 entries"),
    OnStream("xlen", 2, Use::kReads, CountStreamEntries, "Returns the number of entries."),
    OnStream("xpending", -3, Use::kReads, ShowPendingEntries,
             "Counts or lists the entries that a group has not acknowledged."),
    OnStream("xrange", -4, Use::kReads, ShowStreamRange<Direction::kForward>,
             "Returns the entries between two ids."),
    OnStream("xread", -4, Use::kReads, ReadStreams<false>,
             "Returns the entries after an id, and may wait for them.", 0),
    OnStream("xreadgroup", -7, Use::kWrites, ReadStreams<true>,
             "Delivers entries to a consumer of a group, and may wait for them.", 0),
    OnStream("xrevrange", -4, Use::kReads, ShowStreamRange<Direction::kBackward>,
             "Returns the entries between two ids, the newest first."),
    OnStream("xsetid", -3, Use::kWrites, SetStreamHistory, "Sets the last id of a stream."),
    OnStream("xtrim", -4, Use::kWrites, TrimStream, "Removes the oldest entries."),
};

}  // namespace

std::span<const RedisCommand> StreamCommands() {
  return kStreamCommands;
}

}  // namespace meridian::redis

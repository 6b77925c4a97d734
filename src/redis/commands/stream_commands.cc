// The commands on streams and their consumer groups, which only homes have. They come in this
// order: ids and replies, entries and reading, groups, XINFO, and the table.

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "redis/command_table.h"
#include "types/home/home_slot.h"
#include "types/keys/stream_key.h"

namespace meridian::redis {
namespace {

using types::kHighestStreamId;
using types::PendingEntry;
using types::Stream;
using types::StreamConsumer;
using types::StreamEntry;
using types::StreamGroup;
using types::StreamId;
using types::StreamRange;

constexpr ByteView kNoStreamId = "ERR Invalid stream ID specified as stream command argument";
constexpr ByteView kNoSuchStream = "ERR no such key";

// Replies with the error, for a function that then returns nothing.
std::nullopt_t RefuseWith(Reply& reply, ByteView error) {
  reply.Error(error);
  return std::nullopt;
}

std::uint64_t AtLeastZero(std::int64_t number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

constexpr std::size_t kStreamIdTextMax = 127;
constexpr std::size_t kSubcommandBytesShown = 128;

// Redis takes leading blanks, a plus sign and leading zeros here.
std::optional<std::uint64_t> PartOfStreamIdIn(ByteView text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n\v\f\r"), text.size()));
  if (text.starts_with('+')) text.remove_prefix(1);
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

Bytes SubcommandError(ByteView problem, ByteView command, Words words) {
  return "ERR " + Bytes(problem) + " '" + words[1].substr(0, kSubcommandBytesShown) + "'. Try " +
         Upper(command) + " HELP.";
}

// Reads "5-1", or "5" with this sequence.
std::optional<StreamId> StreamIdIn(ByteView word, std::uint64_t sequence = 0) {
  if (word.size() > kStreamIdTextMax) return std::nullopt;
  const std::size_t dash = word.find('-');
  const std::optional<std::uint64_t> ms = PartOfStreamIdIn(word.substr(0, dash));
  const std::optional<std::uint64_t> second =
      dash == ByteView::npos ? sequence : PartOfStreamIdIn(word.substr(dash + 1));
  return ms && second ? std::optional(StreamId{*ms, *second}) : std::nullopt;
}

// The same, or "-" or "+".
std::optional<StreamId> StreamBoundIn(ByteView word, std::uint64_t sequence = 0) {
  if (word == "-") return StreamId{};
  return word == "+" ? kHighestStreamId : StreamIdIn(word, sequence);
}

// Reads ids up to the first word that is none.
std::vector<StreamId> LeadingStreamIdsIn(Words words) {
  std::vector<StreamId> ids;
  for (const Bytes& word : words) {
    const std::optional<StreamId> id = StreamIdIn(word);
    if (!id) break;
    ids.push_back(*id);
  }
  return ids;
}

// Either end may be excluded by "(". Returns nothing after it has replied with an error.
std::optional<StreamRange> StreamRangeIn(ByteView start, ByteView end, Reply& reply) {
  const auto bound_in = [](ByteView word, std::uint64_t sequence) {
    return word.starts_with('(') ? StreamIdIn(word.substr(1), sequence)
                                 : StreamBoundIn(word, sequence);
  };
  std::optional<StreamId> first = bound_in(start, 0);
  if (!first) return RefuseWith(reply, kNoStreamId);
  if (start.starts_with('(')) first = first->Next();
  if (!first) return RefuseWith(reply, "ERR invalid start ID for the interval");
  std::optional<StreamId> last = bound_in(end, UINT64_MAX);
  if (!last) return RefuseWith(reply, kNoStreamId);
  if (end.starts_with('(')) last = last->Previous();
  if (!last) return RefuseWith(reply, "ERR invalid end ID for the interval");
  return StreamRange{*first, *last};
}

// `where` ends the error.
Bytes NoKeyOrGroupError(ByteView key, ByteView group, ByteView where = "") {
  return "NOGROUP No such key '" + Bytes(key) + "' or consumer group '" + Bytes(group) + '\'' +
         Bytes(where);
}

// A command can name one large entry many times, so the limit on what it reads is no bound.
void ReplyWithEntry(Slot& slot, Stream& stream, const StreamEntry& entry, Reply& reply) {
  if (!slot.home()->MayReturn(reply.size())) return;
  const std::vector<Bytes> fields = stream.FieldsOf(entry);
  reply.Array(2);
  reply.Text(entry.id.Text());
  reply.Array(fields.size());
  for (const Bytes& field : fields) reply.Text(field);
}

void ReplyWithEntries(Slot& slot, Stream& stream, std::span<const StreamEntry> entries,
                      Reply& reply) {
  reply.Array(entries.size());
  for (const StreamEntry& entry : entries) ReplyWithEntry(slot, stream, entry, reply);
}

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
                         Slot& slot, Reply& reply) {
  const Bytes name = Lower(words[1]);
  const auto row = std::ranges::find(table, ByteView(name), &StreamSubcommand::name);
  if (row == table.end() && name != "help")
    return reply.Error(SubcommandError("unknown subcommand", command, words));
  const int arity = row == table.end() ? 2 : row->arity;
  if (arity < 0 ? std::ssize(words) < -arity : std::ssize(words) != arity) {
    return reply.Error("ERR wrong number of arguments for '" + Bytes(command) + '|' + name +
                       "' command");
  }
  if (row != table.end()) return row->handle(words, slot, reply);
  reply.Array(1 + 2 * table.size());
  reply.Simple(Upper(command) + " <subcommand> has these forms:");
  for (const StreamSubcommand& each : table) {
    reply.Simple(Upper(each.name) + ' ' + Bytes(each.arguments));
    reply.Simple("    " + Bytes(each.summary));
  }
}

// Opens the key and the group that follow a subcommand's name. `stream` gets what the group refers
// to. Returns nothing after it has replied with an error, which is `no_key` for a missing key.
std::optional<StreamGroup> GroupOfSubcommand(Words words, ByteView no_key, Slot& slot,
                                             std::optional<Stream>& stream, Reply& reply) {
  stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return RefuseWith(reply, stream ? no_key : kWrongType);
  if (std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[3])) return group;
  return RefuseWith(
      reply, "NOGROUP No such consumer group '" + words[3] + "' for key name '" + words[2] + '\'');
}

// This is the error for words that a subcommand does not take.
Bytes BadSubcommandOptionsError(ByteView command, Words words) {
  return SubcommandError("unknown subcommand or wrong number of arguments for", command, words);
}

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

// Keeps a read without COUNT within the limits of a home, because a reader that is refused would
// never catch up. A script or transaction may rely on getting everything, so it is refused instead.
class StreamReadRoom {
 public:
  StreamReadRoom(const StreamRead& read, types::HomeSlot& slot)
      : read_(read), slot_(slot), is_bounded_(read.count == UINT64_MAX && slot.may_block()) {
    for (const Bytes& key : read.keys) replied_ += key.size() + kFrameOfAStream;
  }

  bool is_full() const { return is_full_; }
  std::uint64_t PendingMax() const {
    const std::size_t left = WorkMax() - std::min(WorkMax(), slot_.rows().work());
    return is_bounded_ ? 1 + left / WorkOfADelivery() : read_.count;
  }

  // Returns whether an entry with these fields fits, beside so much work that is still to be done.
  bool Take(StreamId id, const std::vector<Bytes>& fields, bool is_pending, std::size_t work) {
    const auto framed = [](std::size_t number) { return std::to_string(number).size() + 3; };
    const auto text = [&](const Bytes& word) { return framed(word.size()) + word.size() + 2; };
    replied_ += framed(2) + text(id.Text()) + framed(fields.size()) + (fields.empty() ? 1 : 0);
    for (const Bytes& field : fields) replied_ += text(field);
    if (is_pending) written_ += kBytesOfAPendingEntry + read_.consumer.size();
    const bool fits =
        replied_ <= slot_.limits().home_reply_bytes(slot_.database().unit().may_write) &&
        written_ <= WrittenBytesMax() && slot_.rows().work() + work <= WorkMax();
    is_full_ |= std::exchange(has_any_, true) && is_bounded_ && !fits;
    return !is_full_;
  }

  // Returns how many entries of the stream are to be read after this id.
  std::uint64_t CountAfter(StreamId after, ByteView key, Stream& stream) {
    if (!is_bounded_ || after >= stream.head().last_id) return read_.count;
    const bool is_pending = read_.group && !read_.needs_no_ack;
    const std::size_t work = is_pending ? WorkOfADelivery() : 1;
    types::Tree& entries = slot_.Open(key).entries();
    std::uint64_t count = 0;
    const auto take = [&](std::uint64_t, const types::TreeEntry& stored) {
      const StreamEntry entry{StreamId::AtEndOf(stored.name), stored.value};
      if (Take(entry.id, stream.FieldsOf(entry), is_pending, (count + 1) * work)) ++count;
      return !is_full_;
    };
    entries.Visit(entries.RankOf(StreamRange::After(after).first.Name()), entries.size(),
                  Direction::kForward, take);
    // If the visit has ended at pages that are on disk, asking for more has them fetched together.
    return is_full_ ? count : 2 * count;
  }

 private:
  static constexpr std::size_t kFrameOfAStream = 40;
  static constexpr std::size_t kBytesOfAPendingEntry = 88;

  // The rest of these two limits is for saving the pages.
  std::size_t WorkMax() const { return slot_.limits().home_work() / 10 * 9; }
  std::size_t WrittenBytesMax() const { return slot_.limits().home_written_bytes() / 10 * 9; }
  // The entry is read, sought among the pending ones, and stored there with its consumer's name.
  std::size_t WorkOfADelivery() const { return 3 + read_.consumer.size() / 32; }

  const StreamRead& read_;
  types::HomeSlot& slot_;
  const bool is_bounded_;
  std::size_t replied_ = 0;
  std::size_t written_ = 0;
  bool has_any_ = false;
  bool is_full_ = false;
};

// The consumer's own pending entries are delivered again. Returns how many it has replied with.
std::size_t ReplyWithHistory(const StreamRead& read, StreamId after, Slot& slot, Stream& stream,
                             StreamGroup& group, StreamReadRoom& room, Reply& reply) {
  const types::StreamConsumer consumer = group.Meet(read.consumer);
  std::size_t count = 0;
  for (PendingEntry& pending :
       group.Pending({StreamRange::After(after), room.PendingMax(), &consumer})) {
    const std::optional<StreamEntry> entry = stream.Find(pending.id);
    if (!room.Take(pending.id, entry ? stream.FieldsOf(*entry) : std::vector<Bytes>(), true, 0))
      break;
    ++count;
    if (entry) {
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
  return count;
}

// Returns whether the stream has a part in the reply.
bool ReadOneStream(const StreamRead& read, ByteView key, StreamId after, Slot& slot,
                   StreamReadRoom& room, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, key);
  auto group = stream && read.group ? StreamGroup::Open(*stream, *read.group) : std::nullopt;
  if (!stream) return false;
  const auto begin_part = [&] {
    if (reply.resp() == Resp::k2) reply.Array(2);
    reply.Text(key);
  };
  if (group && after != kHighestStreamId) {
    Reply history(reply.resp());
    const std::size_t count = ReplyWithHistory(read, after, slot, *stream, *group, room, history);
    // An empty part would say that nothing is pending.
    if ((count == 0 && room.is_full()) || !slot.MayReturn(reply.size())) return false;
    begin_part();
    reply.Array(count);
    reply.Append(history.bytes());
    return true;
  }
  if (group) after = group->position().last_id;
  const std::vector<StreamEntry> entries =
      stream->Read(StreamRange::After(after), room.CountAfter(after, key, *stream));
  // A reader that only goes on waiting writes nothing.
  if (group && (!entries.empty() || !slot.home()->has_waited())) {
    const types::StreamConsumer consumer = group->Meet(read.consumer);
    if (!entries.empty()) group->Deliver(entries, read.needs_no_ack ? nullptr : &consumer);
  }
  if (entries.empty()) return false;
  begin_part();
  ReplyWithEntries(slot, *stream, entries, reply);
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
  StreamReadRoom room(*read, *slot.home());
  Reply parts(reply.resp());
  std::size_t count = 0;
  for (std::size_t i = 0; i < positions.size() && !slot.IsSpoiled() && !room.is_full(); ++i) {
    if (ReadOneStream(*read, read->keys[i], positions[i], slot, room, parts)) ++count;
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

constexpr ByteView kGroupNeedsStream =
    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use "
    "the MKSTREAM option to create an empty stream automatically.";
constexpr std::int64_t kAutoclaimedByDefault = 100;
constexpr std::int64_t kAutoclaimedMax = INT64_MAX / 16;
constexpr std::uint64_t kLooksOfAnAutoclaim = 10;  // It looks at so many for each that it may take.

// The second word is the key, and the third the group. `stream` gets what the group refers to.
std::optional<StreamGroup> GroupOfCommand(Words words, Slot& slot, std::optional<Stream>& stream,
                                          Reply& reply) {
  stream = Stream::Open(slot, words[1]);
  if (!stream) return RefuseWith(reply, kWrongType);
  if (std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[2])) return group;
  return RefuseWith(reply, NoKeyOrGroupError(words[1], words[2]));
}

struct GroupOptions {
  bool makes_stream = false;
  std::optional<std::uint64_t> entries_read{};
};

std::optional<GroupOptions> GroupOptionsIn(Words words, bool creates, Reply& reply) {
  GroupOptions options;
  for (std::size_t i = 5; i < words.size(); ++i) {
    if (creates && IsWord(words[i], "mkstream")) {
      options.makes_stream = true;
      continue;
    }
    if (!IsWord(words[i], "entriesread") || i + 1 == words.size())
      return RefuseWith(reply, BadSubcommandOptionsError("xgroup", words));
    const std::optional<std::int64_t> read = IntegerIn(words[++i]);
    if (!read) return RefuseWith(reply, kNoInteger);
    if (*read < -1) return RefuseWith(reply, "ERR value for ENTRIESREAD must be positive or -1");
    options.entries_read = *read == -1 ? std::nullopt : std::optional(AtLeastZero(*read));
  }
  return options;
}

void CreateGroup(Words words, Slot& slot, Reply& reply) {
  const std::optional<GroupOptions> options = GroupOptionsIn(words, true, reply);
  if (!options) return;
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream) return reply.Error(kWrongType);
  if (!stream->Exists() && !options->makes_stream) return reply.Error(kGroupNeedsStream);
  if (words.size() > 8) return reply.Error(BadSubcommandOptionsError("xgroup", words));
  const auto id = words[4] == "$" ? stream->head().last_id : StreamIdIn(words[4]);
  if (!id) return reply.Error(kNoStreamId);
  if (StreamGroup::Open(*stream, words[3]))
    return reply.Error("BUSYGROUP Consumer Group name already exists");
  StreamGroup::Create(*stream, words[3], {*id, options->entries_read});
  reply.Ok();
}

void MoveGroup(Words words, Slot& slot, Reply& reply) {
  const std::optional<GroupOptions> options = GroupOptionsIn(words, false, reply);
  if (!options) return;
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kGroupNeedsStream, slot, stream, reply);
  if (!group) return;
  if (words.size() > 7) return reply.Error(BadSubcommandOptionsError("xgroup", words));
  const auto id = words[4] == "$" ? stream->head().last_id : StreamBoundIn(words[4]);
  if (!id) return reply.Error(kNoStreamId);
  group->MoveTo({*id, options->entries_read}, "xgroup-setid");
  reply.Ok();
}

void DestroyGroup(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kGroupNeedsStream : kWrongType);
  std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[3]);
  if (group) group->Destroy();
  reply.Flag(group.has_value());
}

void CreateConsumer(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kGroupNeedsStream, slot, stream, reply);
  if (!group) return;
  const bool is_new = !group->FindConsumer(words[4]);
  if (is_new) group->Meet(words[4]);
  reply.Flag(is_new);
}

void DeleteConsumer(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kGroupNeedsStream, slot, stream, reply);
  if (!group) return;
  const std::optional<StreamConsumer> consumer = group->FindConsumer(words[4]);
  reply.Count(consumer ? group->RemoveConsumer(*consumer) : 0);
}

constexpr StreamSubcommand kGroupSubcommands[] = {
    {"create", -5, CreateGroup, "<key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]",
     "Adds a group that reads what follows the id. MKSTREAM makes a missing stream."},
    {"createconsumer", 5, CreateConsumer, "<key> <group> <consumer>", "Adds a consumer."},
    {"delconsumer", 5, DeleteConsumer, "<key> <group> <consumer>",
     "Removes a consumer, and forgets its pending entries."},
    {"destroy", 4, DestroyGroup, "<key> <group>", "Removes a group with all its consumers."},
    {"setid", -5, MoveGroup, "<key> <group> <id|$> [ENTRIESREAD <count>]",
     "Has the group go on after this id."},
};

void SummarizePending(StreamGroup& group, Reply& reply) {
  const std::uint64_t count = group.CountPending();
  reply.Array(4);
  reply.Count(count);
  for (const Direction direction : {Direction::kForward, Direction::kBackward}) {
    const std::vector<PendingEntry> end = group.Pending({.count = 1, .direction = direction});
    end.empty() ? reply.Null() : reply.Text(end[0].id.Text());
  }
  if (count == 0) return reply.NullArray();
  const auto owners = group.CountPendingByOwner();
  reply.Array(owners.size());
  for (const auto& [owner, owned] : owners) {
    reply.Array(2);
    reply.Text(owner);
    reply.Text(std::to_string(owned));
  }
}

void ListPending(Words words, Slot& slot, Reply& reply) {
  const bool has_idle = IsWord(words[3], "idle");
  const std::optional<std::int64_t> min_idle_ms = has_idle ? IntegerIn(words[4]) : 0;
  if (!min_idle_ms) return reply.Error(kNoInteger);
  const Words rest = words.subspan(has_idle ? 5 : 3);
  if (rest.size() < 3) return reply.Error(kSyntax);
  const std::optional<std::int64_t> count = IntegerIn(rest[2]);
  if (!count) return reply.Error(kNoInteger);
  const std::optional<StreamRange> range = StreamRangeIn(rest[0], rest[1], reply);
  std::optional<Stream> stream;
  auto group = range ? GroupOfCommand(words, slot, stream, reply) : std::nullopt;
  if (!group) return;
  const auto owner = rest.size() > 3 ? group->FindConsumer(rest[3]) : std::nullopt;
  if (rest.size() > 3 && !owner) return reply.Array(0);
  const std::vector<PendingEntry> entries = group->Pending(
      {*range, AtLeastZero(*count), owner ? &*owner : nullptr, AtLeastZero(*min_idle_ms)});
  reply.Array(entries.size());
  for (const PendingEntry& entry : entries) {
    reply.Array(4);
    reply.Text(entry.id.Text());
    reply.Text(entry.owner);
    reply.Count(entry.IdleMs(slot.now_ms()));
    reply.Count(entry.deliveries);
  }
}

struct ClaimTerms {
  std::uint64_t min_idle_ms = 0;
  std::uint64_t delivered_ms = 0;
  std::optional<std::uint64_t> deliveries{};
  bool forces = false;
  bool is_just_id = false;
  StreamId last_id{};
};

// One XCLAIM or XAUTOCLAIM.
class StreamClaim {
 public:
  StreamClaim(Slot& slot, Stream& stream, StreamGroup& group, ByteView owner, ClaimTerms terms)
      : slot_(slot), stream_(stream), group_(group), owner_(group.Meet(owner)), terms_(terms) {}

  // A pending entry that the stream has lost is dropped instead.
  void Try(StreamId id) {
    std::optional<PendingEntry> pending = group_.FindPending(id);
    if (!pending && !terms_.forces) return;
    const std::optional<StreamEntry> entry = stream_.Find(id);
    if (!entry && pending) {
      group_.Acknowledge(*pending);
      dropped_.push_back(id);
    }
    if (!entry || (pending && pending->IdleMs(slot_.now_ms()) < terms_.min_idle_ms)) return;
    if (!pending) pending = {.id = id, .deliveries = 1};
    pending->delivered_ms = terms_.delivered_ms;
    pending->deliveries =
        terms_.deliveries.value_or(pending->deliveries + (terms_.is_just_id ? 0 : 1));
    group_.Assign(*std::move(pending), owner_);
    claimed_.push_back(*entry);
  }

  // Replies with what was claimed.
  void Finish(Reply& reply) {
    if (!claimed_.empty()) group_.NoteActivity(owner_);
    if (!terms_.is_just_id) return ReplyWithEntries(slot_, stream_, claimed_, reply);
    reply.Array(claimed_.size());
    for (const StreamEntry& entry : claimed_) reply.Text(entry.id.Text());
  }

  std::size_t size() const { return claimed_.size() + dropped_.size(); }
  const std::vector<StreamId>& dropped() const { return dropped_; }

 private:
  Slot& slot_;
  Stream& stream_;
  StreamGroup& group_;
  const StreamConsumer owner_;
  const ClaimTerms terms_;
  std::vector<StreamEntry> claimed_;
  std::vector<StreamId> dropped_;
};

// A time of delivery before 1970 or in the future counts as now.
std::optional<ClaimTerms> ClaimOptionsIn(Words words, std::uint64_t now_ms, Reply& reply) {
  ClaimTerms terms{.delivered_ms = now_ms};
  for (std::size_t i = 0; i < words.size(); ++i) {
    const Bytes option = Upper(words[i]);
    const bool has_value = i + 1 < words.size();
    if (option == "FORCE" || option == "JUSTID") {
      (option == "FORCE" ? terms.forces : terms.is_just_id) = true;
    } else if (has_value && option == "LASTID") {
      const std::optional<StreamId> id = StreamIdIn(words[++i]);
      if (!id) return RefuseWith(reply, kNoStreamId);
      terms.last_id = *id;
    } else if (has_value && (option == "IDLE" || option == "TIME" || option == "RETRYCOUNT")) {
      const std::optional<std::int64_t> number = IntegerIn(words[++i]);
      if (!number)
        return RefuseWith(reply, "ERR Invalid " + option + " option argument for XCLAIM");
      const std::uint64_t amount = AtLeastZero(*number);
      if (option == "RETRYCOUNT") {
        terms.deliveries = *number < 0 ? std::nullopt : std::optional(amount);
      } else if (*number < 0 || amount > now_ms) {
        terms.delivered_ms = now_ms;
      } else {
        terms.delivered_ms = option == "IDLE" ? now_ms - amount : amount;
      }
    } else {
      return RefuseWith(reply, "ERR Unrecognized XCLAIM option '" + words[i] + '\'');
    }
  }
  return terms;
}

void ManageStreamGroups(Words words, Slot& slot, Reply& reply) {
  RunStreamSubcommand("xgroup", kGroupSubcommands, words, slot, reply);
}

void AcknowledgeStreamEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  if (!stream) return reply.Error(kWrongType);
  std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[2]);
  if (!group) return reply.Integer(0);
  const std::vector<StreamId> ids = LeadingStreamIdsIn(words.subspan(3));
  if (ids.size() != words.size() - 3) return reply.Error(kNoStreamId);
  std::uint64_t count = 0;
  for (const StreamId id : ids) {
    const std::optional<PendingEntry> pending = group->FindPending(id);
    if (!pending) continue;
    group->Acknowledge(*pending);
    ++count;
  }
  reply.Count(count);
}

void ShowPendingEntries(Words words, Slot& slot, Reply& reply) {
  if (words.size() >= 6 && words.size() <= 9) return ListPending(words, slot, reply);
  if (words.size() != 3) return reply.Error(kSyntax);
  std::optional<Stream> stream;
  if (auto group = GroupOfCommand(words, slot, stream, reply)) SummarizePending(*group, reply);
}

void ClaimNamedEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  std::optional<StreamGroup> group = GroupOfCommand(words, slot, stream, reply);
  if (!group) return;
  const std::optional<std::int64_t> min_idle_ms = IntegerIn(words[4]);
  if (!min_idle_ms) return reply.Error("ERR Invalid min-idle-time argument for XCLAIM");
  const std::vector<StreamId> ids = LeadingStreamIdsIn(words.subspan(5));
  auto terms = ClaimOptionsIn(words.subspan(5 + ids.size()), slot.now_ms(), reply);
  if (!terms) return;
  terms->min_idle_ms = AtLeastZero(*min_idle_ms);
  if (terms->last_id > group->position().last_id)
    group->MoveTo({terms->last_id, group->position().entries_read}, "");
  StreamClaim claim(slot, *stream, *group, words[3], *terms);
  for (const StreamId id : ids) claim.Try(id);
  claim.Finish(reply);
}

void ClaimIdleEntries(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> min_idle_ms = IntegerIn(words[4]);
  if (!min_idle_ms) return reply.Error("ERR Invalid min-idle-time argument for XAUTOCLAIM");
  const std::optional<StreamRange> range = StreamRangeIn(words[5], "+", reply);
  if (!range) return;
  ClaimTerms terms{AtLeastZero(*min_idle_ms), slot.now_ms()};
  std::int64_t count = kAutoclaimedByDefault;
  for (std::size_t i = 6; i < words.size(); ++i) {
    if (IsWord(words[i], "justid")) {
      terms.is_just_id = true;
      continue;
    }
    if (!IsWord(words[i], "count") || i + 1 == words.size()) return reply.Error(kSyntax);
    count = IntegerIn(words[++i]).value_or(0);
    if (count < 1 || count > kAutoclaimedMax) return reply.Error("ERR COUNT must be > 0");
  }
  std::optional<Stream> stream;
  std::optional<StreamGroup> group = GroupOfCommand(words, slot, stream, reply);
  if (!group) return;
  StreamClaim claim(slot, *stream, *group, words[3], terms);
  const std::uint64_t wanted = AtLeastZero(count);
  std::vector<PendingEntry> next = group->Pending({*range, 1});
  for (std::uint64_t looks = wanted * kLooksOfAnAutoclaim;
       looks != 0 && !next.empty() && claim.size() < wanted; --looks) {
    claim.Try(next[0].id);
    next = group->Pending({StreamRange::After(next[0].id), 1});
  }
  reply.Array(3);
  reply.Text((next.empty() ? StreamId{} : next[0].id).Text());
  claim.Finish(reply);
  reply.Array(claim.dropped().size());
  for (const StreamId id : claim.dropped()) reply.Text(id.Text());
}

constexpr std::uint64_t kInspectedByDefault = 10;

template <class Number>
void ReplyWithNumberOrNull(Reply& reply, std::optional<Number> number) {
  number ? reply.Integer(static_cast<std::int64_t>(*number)) : reply.Null();
}

void ReplyWithNamedCount(Reply& reply, ByteView name, std::uint64_t count) {
  reply.Text(name);
  reply.Count(count);
}

void ReplyWithNamedText(Reply& reply, ByteView name, ByteView text) {
  reply.Text(name);
  reply.Text(text);
}

// These are three pairs of a map.
void DescribeProgress(const StreamGroup& group, Reply& reply) {
  ReplyWithNamedText(reply, "last-delivered-id", group.position().last_id.Text());
  reply.Text("entries-read");
  ReplyWithNumberOrNull(reply, group.position().entries_read);
  reply.Text("lag");
  ReplyWithNumberOrNull(reply, group.Lag());
}

// These are two pairs of a map.
void DescribePending(StreamGroup& group, const StreamConsumer* owner, std::uint64_t count,
                     Reply& reply) {
  ReplyWithNamedCount(reply, "pel-count", group.CountPending(owner));
  reply.Text("pending");
  const std::vector<PendingEntry> entries = group.Pending({.count = count, .owner = owner});
  reply.Array(entries.size());
  for (const PendingEntry& entry : entries) {
    reply.Array(owner == nullptr ? 4 : 3);
    reply.Text(entry.id.Text());
    if (owner == nullptr) reply.Text(entry.owner);
    reply.Count(entry.delivered_ms);
    reply.Count(entry.deliveries);
  }
}

void DescribeGroupInFull(StreamGroup& group, std::uint64_t count, Reply& reply) {
  reply.Map(7);
  ReplyWithNamedText(reply, "name", group.name());
  DescribeProgress(group, reply);
  DescribePending(group, nullptr, count, reply);
  reply.Text("consumers");
  const std::vector<StreamConsumer> consumers = group.Consumers();
  reply.Array(consumers.size());
  for (const StreamConsumer& consumer : consumers) {
    reply.Map(5);
    ReplyWithNamedText(reply, "name", consumer.name);
    ReplyWithNamedCount(reply, "seen-time", consumer.seen_ms);
    reply.Text("active-time");
    consumer.active_ms ? reply.Count(*consumer.active_ms) : reply.Integer(-1);
    DescribePending(group, &consumer, count, reply);
  }
}

// These are seven pairs of a map. Steps stand in for the nodes of Redis' radix tree.
void DescribeHead(Stream& stream, Reply& reply) {
  const types::StreamHead& head = stream.head();
  const std::uint64_t steps = stream.CountSteps();
  ReplyWithNamedCount(reply, "length", stream.Size());
  ReplyWithNamedCount(reply, "radix-tree-keys", steps);
  ReplyWithNamedCount(reply, "radix-tree-nodes", steps + 1);
  ReplyWithNamedText(reply, "last-generated-id", head.last_id.Text());
  ReplyWithNamedText(reply, "max-deleted-entry-id", head.max_deleted_id.Text());
  ReplyWithNamedCount(reply, "entries-added", head.added);
  ReplyWithNamedText(reply, "recorded-first-entry-id", head.first_id.Text());
}

void DescribeStreamInFull(Words words, Slot& slot, Stream& stream, Reply& reply) {
  const bool has_count = words.size() == 6 && IsWord(words[4], "count");
  if (!IsWord(words[3], "full") || (words.size() != 4 && !has_count))
    return reply.Error(BadSubcommandOptionsError("xinfo", words));
  const std::optional<std::int64_t> given = has_count ? IntegerIn(words[5]) : -1;
  if (!given) return reply.Error(kNoInteger);
  const std::uint64_t count = *given < 0    ? kInspectedByDefault
                              : *given == 0 ? UINT64_MAX
                                            : AtLeastZero(*given);
  reply.Map(9);
  DescribeHead(stream, reply);
  reply.Text("entries");
  ReplyWithEntries(slot, stream, stream.Read({}, count), reply);
  reply.Text("groups");
  std::vector<StreamGroup> groups = StreamGroup::AllOf(stream);
  reply.Array(groups.size());
  for (StreamGroup& group : groups) DescribeGroupInFull(group, count, reply);
}

void DescribeStream(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kNoSuchStream : kWrongType);
  if (words.size() > 3) return DescribeStreamInFull(words, slot, *stream, reply);
  reply.Map(10);
  DescribeHead(*stream, reply);
  ReplyWithNamedCount(reply, "groups", StreamGroup::CountOf(*stream));
  for (const Direction direction : {Direction::kForward, Direction::kBackward}) {
    reply.Text(direction == Direction::kForward ? "first-entry" : "last-entry");
    const std::vector<StreamEntry> end = stream->Read({}, 1, direction);
    end.empty() ? reply.Null() : ReplyWithEntry(slot, *stream, end[0], reply);
  }
}

void DescribeGroups(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kNoSuchStream : kWrongType);
  std::vector<StreamGroup> groups = StreamGroup::AllOf(*stream);
  reply.Array(groups.size());
  for (StreamGroup& group : groups) {
    reply.Map(6);
    ReplyWithNamedText(reply, "name", group.name());
    ReplyWithNamedCount(reply, "consumers", group.CountConsumers());
    ReplyWithNamedCount(reply, "pending", group.CountPending());
    DescribeProgress(group, reply);
  }
}

void DescribeConsumers(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kNoSuchStream, slot, stream, reply);
  if (!group) return;
  const auto since = [&](std::uint64_t ms) { return slot.now_ms() - std::min(ms, slot.now_ms()); };
  const std::vector<StreamConsumer> consumers = group->Consumers();
  reply.Array(consumers.size());
  for (const StreamConsumer& consumer : consumers) {
    reply.Map(4);
    ReplyWithNamedText(reply, "name", consumer.name);
    ReplyWithNamedCount(reply, "pending", group->CountPending(&consumer));
    ReplyWithNamedCount(reply, "idle", since(consumer.seen_ms));
    reply.Text("inactive");
    consumer.active_ms ? reply.Count(since(*consumer.active_ms)) : reply.Integer(-1);
  }
}

constexpr StreamSubcommand kInfoSubcommands[] = {
    {"consumers", 4, DescribeConsumers, "<key> <group>", "Lists the consumers of a group."},
    {"groups", 3, DescribeGroups, "<key>", "Lists the groups, and how far each has read."},
    {"stream", -3, DescribeStream, "<key> [FULL [COUNT <count>]]",
     "Describes the stream. FULL adds entries, groups and consumers."},
};

void InspectStream(Words words, Slot& slot, Reply& reply) {
  RunStreamSubcommand("xinfo", kInfoSubcommands, words, slot, reply);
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

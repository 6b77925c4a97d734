#include "redis/stream_words.h"

#include <algorithm>
#include <charconv>

namespace meridian::redis {
namespace {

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

}  // namespace

std::optional<StreamId> StreamIdIn(ByteView word, std::uint64_t sequence) {
  if (word.size() > kStreamIdTextMax) return std::nullopt;
  const std::size_t dash = word.find('-');
  const std::optional<std::uint64_t> ms = PartOfStreamIdIn(word.substr(0, dash));
  const std::optional<std::uint64_t> second =
      dash == ByteView::npos ? sequence : PartOfStreamIdIn(word.substr(dash + 1));
  return ms && second ? std::optional(StreamId{*ms, *second}) : std::nullopt;
}

std::optional<StreamId> StreamBoundIn(ByteView word, std::uint64_t sequence) {
  if (word == "-") return StreamId{};
  return word == "+" ? types::kHighestStreamId : StreamIdIn(word, sequence);
}

std::vector<StreamId> LeadingStreamIdsIn(Words words) {
  std::vector<StreamId> ids;
  for (const Bytes& word : words) {
    const std::optional<StreamId> id = StreamIdIn(word);
    if (!id) break;
    ids.push_back(*id);
  }
  return ids;
}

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

Bytes NoKeyOrGroupError(ByteView key, ByteView group, ByteView where) {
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

std::optional<StreamGroup> GroupOfSubcommand(Words words, ByteView no_key, Slot& slot,
                                             std::optional<Stream>& stream, Reply& reply) {
  stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return RefuseWith(reply, stream ? no_key : kWrongType);
  if (std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[3])) return group;
  return RefuseWith(
      reply, "NOGROUP No such consumer group '" + words[3] + "' for key name '" + words[2] + '\'');
}

Bytes BadSubcommandOptionsError(ByteView command, Words words) {
  return SubcommandError("unknown subcommand or wrong number of arguments for", command, words);
}

}  // namespace meridian::redis

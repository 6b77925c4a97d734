// OBJECT and MEMORY: what tools ask about the way keys are kept.

#include "redis/command_table.h"
#include "types/home/home_slot.h"
#include "types/keys/any_key.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

// This is roughly what a row takes beside its key, name and value.
constexpr std::size_t kOverheadOfARow = 64;

Bytes WrongArityOfSubcommand(ByteView container, ByteView subcommand) {
  return "ERR wrong number of arguments for '" + Bytes(container) + '|' + Lower(subcommand) +
         "' command";
}

Bytes UnknownSubcommandOf(ByteView container, ByteView subcommand) {
  return "ERR unknown subcommand '" + Bytes(subcommand.substr(0, 128)) + "'. Try " +
         Upper(container) + " HELP.";
}

void ReplyWithHelp(Words words, ByteView container, std::initializer_list<ByteView> lines,
                   Reply& reply) {
  if (words.size() != 2) return reply.Error(WrongArityOfSubcommand(container, words[1]));
  reply.Array(lines.size());
  for (const ByteView line : lines) reply.Simple(line);
}

// A collection gets the name of the encoding that Redis uses for large ones, whose costs it has.
ByteView EncodingNameOf(Slot& slot, ByteView key, Shape shape) {
  static constexpr std::size_t kEmbeddedBytesMax = 44;
  if (shape != Shape::kString) return crdt::TraitsOf(shape).encoding;
  const Item string = types::String::Read(slot, key).value_or(Item{});
  if (IntegerIn(string.text())) return "int";
  return string.text().size() <= kEmbeddedBytesMax ? "embstr" : "raw";
}

void InspectObject(Words words, Slot& slot, Reply& reply) {
  const Bytes what = Lower(words[1]);
  if (what == "help") {
    return ReplyWithHelp(words, "object",
                         {"OBJECT ENCODING <key>", "    Names the closest encoding of Redis.",
                          "OBJECT REFCOUNT <key>", "    Returns 1, for no value is shared."},
                         reply);
  }
  if (what != "encoding" && what != "refcount" && what != "idletime" && what != "freq")
    return reply.Error(UnknownSubcommandOf("object", words[1]));
  if (words.size() != 3) return reply.Error(WrongArityOfSubcommand("object", what));
  const types::KeyState state = types::AnyKey(slot, words[2]).State();
  if (!state.Exists()) return reply.Null();
  if (what == "encoding") return reply.Text(EncodingNameOf(slot, words[2], state.shown));
  if (what == "refcount") return reply.Integer(1);
  if (what == "idletime")
    return reply.Error("ERR OBJECT IDLETIME is not offered: access times are not recorded");
  reply.Error(
      "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that "
      "when switching between policies at runtime LRU and LFU data will take some time to adjust.");
}

// A collection is estimated from so many of its entries, or for 0 from all of them.
std::uint64_t StoredBytesOf(Slot& slot, ByteView key, Shape shape, std::int64_t samples) {
  if (types::HomeKey* const of_home = slot.Open(key).home()) return of_home->StoredBytes();
  const auto bytes_of = [&](const Item& item) {
    return kOverheadOfARow + key.size() + item.name.size() + item.text().size();
  };
  if (shape == Shape::kString) return bytes_of(types::String::Read(slot, key).value_or(Item{}));
  std::optional<types::Collection> collection = types::Collection::Open(slot, key, shape);
  if (!collection) return 0;
  const std::vector<Item> entries =
      samples == 0 ? collection->ReadAll() : collection->Draw(samples).entries;
  std::uint64_t bytes = 0;
  for (const Item& entry : entries) bytes += bytes_of(entry);
  return entries.empty() ? 0 : bytes * collection->Size() / entries.size();
}

// While a database keeps its data, the first number stays once it is not 0, and the second never
// falls. Neither a flush nor a failover changes that.
void ReplyWithHistory(Words words, Slot& slot, Reply& reply) {
  if (words.size() != 2) return reply.Error(WrongArityOfSubcommand("memory", words[1]));
  if (slot.home() == nullptr)
    return reply.Error("ERR this subcommand needs a database with a home");
  const types::HomeControl& control = slot.home()->database().control();
  reply.Array(2);
  reply.Count(control.birth);
  reply.Count(control.last_id);
}

void InspectMemory(Words words, Slot& slot, Reply& reply) {
  const Bytes what = Lower(words[1]);
  if (what == "help") {
    return ReplyWithHelp(
        words, "memory",
        {"MEMORY USAGE <key> [SAMPLES <count>]",
         "    Estimates the bytes of one copy of the key, before compression.", "MEMORY HISTORY",
         "    In a home, returns when the database was first written, and how many "
         "keys and pages it has made since."},
        reply);
  }
  if (what == "history") return ReplyWithHistory(words, slot, reply);
  if (what == "doctor" || what == "malloc-stats" || what == "purge" || what == "stats")
    return reply.Error("ERR MEMORY " + Upper(what) + " is not offered: see HTTP /metrics");
  if (what != "usage") return reply.Error(UnknownSubcommandOf("memory", words[1]));
  if (words.size() < 3) return reply.Error(WrongArityOfSubcommand("memory", what));
  std::optional<std::int64_t> samples = 5;
  for (std::size_t i = 3; i < words.size(); i += 2) {
    if (!IsWord(words[i], "samples") || i + 1 == words.size()) return reply.Error(kSyntax);
    samples = IntegerIn(words[i + 1]);
    if (!samples || *samples < 0) return reply.Error(samples ? kSyntax : kNoInteger);
  }
  const types::KeyState state = types::AnyKey(slot, words[2]).State();
  state.Exists() ? reply.Count(StoredBytesOf(slot, words[2], state.shown, *samples)) : reply.Null();
}

constexpr RedisCommand kObjectCommands[] = {
    {"memory", -2, Use::kReads, 2, 2, 1, InspectMemory, "server", "Estimates the size of a key.",
     "only USAGE, which estimates one stored copy before compression, and a home's HISTORY"},
    {"object", -2, Use::kReads, 2, 2, 1, InspectObject, "generic", "Tells how a key is kept.",
     "ENCODING names the closest one of Redis; REFCOUNT is 1; IDLETIME and FREQ are refused"},
};

}  // namespace

std::span<const RedisCommand> ObjectCommands() {
  return kObjectCommands;
}

}  // namespace meridian::redis

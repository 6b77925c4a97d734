// HSET, HGET and their kin: the fields of a map, each a register and a counter (redis/lookups).

#include <algorithm>
#include <map>
#include <utility>

#include "redis/command_table.h"
#include "redis/lookups.h"
#include "redis/scanning.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

using Fields = std::map<Bytes, Bytes>;

std::vector<Bytes> FieldsFrom(const Call& call, std::size_t first) {
  return {call.words.begin() + static_cast<std::ptrdiff_t>(first), call.words.end()};
}

void PutFields(Call& call, const Bytes& key, const Fields& fields, Call::Then then) {
  std::vector<api::Command> puts;
  for (const auto& [field, value] : fields) {
    api::Put put = call.About<api::Put>(key, api::FieldElement(field));
    put.value = value;
    puts.emplace_back(std::move(put));
  }
  call.Ask(std::move(puts), std::move(then));
}

// `then` gets how many of the fields are new. A field that was counted is cleared first: its count
// would be added to the new value. At a sequencer the put does that.
void WriteFields(Call& call, std::function<void(Call&, std::int64_t)> then) {
  if (call.words.size() % 2 != 0) {
    return call.reply.Error("ERR wrong number of arguments for '" +
                            std::string(call.command->name) + "' command");
  }
  Fields fields;
  for (std::size_t i = 2; i < call.words.size(); i += 2) fields[call.words[i]] = call.words[i + 1];
  const Bytes key = call.words[1];
  std::vector<api::Command> lists;
  for (const auto& [field, value] : fields) lists.emplace_back(FieldIn(call, key, field));
  AskUnlessOther(call, key, Shape::kHash, std::move(lists), [=](Call& read) {
    std::vector<api::Clear> clears;
    auto added = static_cast<std::int64_t>(fields.size());
    for (const api::ClientAnswer& answer : read.answers) {
      const std::optional<api::ListedElement> held = OnlyElementIn(answer);
      if (!held || !TextOf(*held)) continue;
      --added;
      if (!held->count || read.KnowsSizes()) continue;
      clears.push_back(ClearOf(read, key, api::Kind::kMap, api::FieldElement(held->name)));
    }
    ClearAll(read, std::move(clears), [=](Call& cleared, const auto&) {
      PutFields(cleared, key, fields, [=](Call& done) { then(done, added); });
    });
  });
}

void SetFields(Call& call) {
  WriteFields(call, [](Call& done, std::int64_t added) { done.reply.Integer(added); });
}
void SetFieldsOldWay(Call& call) {
  WriteFields(call, [](Call& done, std::int64_t) { done.reply.Ok(); });
}

void GetField(Call& call) {
  ReadFields(call, call.words[1], {call.words[2]}, [](Call& read, const Texts& texts) {
    texts[0] ? read.reply.Text(*texts[0]) : read.reply.Null();
  });
}

void GetSomeFields(Call& call) {
  ReadFields(call, call.words[1], FieldsFrom(call, 2), [](Call& read, const Texts& texts) {
    read.reply.Array(texts.size());
    for (const auto& text : texts) text ? read.reply.Text(*text) : read.reply.Null();
  });
}

void HasField(Call& call) {
  ReadFields(call, call.words[1], {call.words[2]},
             [](Call& read, const Texts& texts) { read.reply.Integer(texts[0] ? 1 : 0); });
}

void FieldLength(Call& call) {
  ReadFields(call, call.words[1], {call.words[2]}, [](Call& read, const Texts& texts) {
    read.reply.Integer(texts[0] ? static_cast<std::int64_t>(texts[0]->size()) : 0);
  });
}

void DeleteFields(Call& call) {
  const Bytes key = call.words[1];
  std::vector<Bytes> fields = FieldsFrom(call, 2);
  std::ranges::sort(fields);
  fields.erase(std::ranges::unique(fields).begin(), fields.end());
  std::vector<api::Clear> clears;
  for (const Bytes& field : fields) {
    clears.push_back(ClearOf(call, key, api::Kind::kMap, api::FieldElement(field)));
  }
  ClearAll(call, std::move(clears), [key](Call& done, const auto& removed) {
    ReplyWithRemoved(done, key, Shape::kHash, removed);
  });
}

enum class Part : std::uint8_t { kNames, kValues, kBoth };

void ListFields(Call& call, Part part) {
  CollectPages(call, call.words[1], Shape::kHash, [part](Call& read, const Elements& elements) {
    part == Part::kBoth ? read.reply.Map(elements.size()) : read.reply.Array(elements.size());
    for (const api::ListedElement& field : elements) {
      if (part != Part::kValues) read.reply.Text(field.name);
      if (part != Part::kNames) read.reply.Text(TextOf(field).value_or(Bytes()));
    }
  });
}
void AllFields(Call& call) {
  ListFields(call, Part::kBoth);
}
void FieldNames(Call& call) {
  ListFields(call, Part::kNames);
}
void FieldValues(Call& call) {
  ListFields(call, Part::kValues);
}
void CountFields(Call& call) {
  CountPages(call, call.words[1], Shape::kHash);
}

void IncreaseField(Call& call) {
  const std::optional<std::int64_t> by = IntegerIn(call.words[3]);
  if (!by) return call.reply.Error(kNoInteger);
  const Bytes key = call.words[1];
  const Bytes field = call.words[2];
  AskUnlessOther(call, key, Shape::kHash, {FieldIn(call, key, field)}, [=](Call& read) {
    const api::ListedElement held = OnlyElementIn(read.answers[0]).value_or(api::ListedElement{});
    const Bytes base = held.values.empty() ? "0" : held.values[0];
    if (!IntegerIn(base)) return read.reply.Error("ERR hash value is not an integer");
    const std::optional<std::int64_t> sum = Sum(TextOf(held).value_or("0"), *by);
    if (!sum) return read.reply.Error(kOverflow);
    if (held.expires_in_ms != 0)
      return read.Fail("ERR a field with a TTL of its own cannot be incremented");
    api::Increment increment = read.About<api::Increment>(key, api::FieldElement(field));
    increment.by = *by;
    read.Ask({std::move(increment)}, [=](Call& done) {
      if (!done.KnowsSizes() || ShowsSum(done.answers[0], base, *sum))
        return ReplyWithSum(done, base);
      PutFields(done, key, {{field, std::to_string(*sum)}},
                [sum](Call& written) { written.reply.Integer(*sum); });
    });
  });
}

void ScanFields(Call& call) {
  ScanElements(call, Shape::kHash);
}

constexpr ByteView kFieldByField =
    "regions merge field by field; an update wins over a concurrent delete";

constexpr RedisCommand kHashCommands[] = {
    {"hdel", -3, Use::kWrites, 1, 1, 1, DeleteFields, "hash", "Deletes one or more fields.",
     "a concurrent write in another region survives"},
    {"hexists", 3, Use::kReads, 1, 1, 1, HasField, "hash", "Determines whether a field exists.", "",
     kMayFallBack},
    {"hget", 3, Use::kReads, 1, 1, 1, GetField, "hash", "Returns the value of a field.", "",
     kMayFallBack},
    {"hgetall", 2, Use::kReads, 1, 1, 1, AllFields, "hash", "Returns all fields and values.",
     "up to 64 MiB; sorted by field name", kMayFallBack},
    {"hincrby", 4, Use::kWrites, 1, 1, 1, IncreaseField, "hash",
     "Increments the integer value of a field by a number.", "increments from all regions add up"},
    {"hkeys", 2, Use::kReads, 1, 1, 1, FieldNames, "hash", "Returns all fields.", "up to 64 MiB",
     kMayFallBack},
    {"hlen", 2, Use::kReads, 1, 1, 1, CountFields, "hash", "Returns the number of fields.", "",
     kMayFallBack},
    {"hmget", -3, Use::kReads, 1, 1, 1, GetSomeFields, "hash", "Returns the values of fields.", "",
     kMayFallBack},
    {"hmset", -4, Use::kWrites, 1, 1, 1, SetFieldsOldWay, "hash", "Sets the values of fields.",
     kFieldByField},
    {"hscan", -3, Use::kReads, 1, 1, 1, ScanFields, "hash", "Iterates over fields and values.",
     "a cursor works on another node only for clients with write access to all namespaces",
     kUnsequenced},
    {"hset", -4, Use::kWrites, 1, 1, 1, SetFields, "hash", "Sets the values of fields.",
     kFieldByField},
    {"hstrlen", 3, Use::kReads, 1, 1, 1, FieldLength, "hash", "Returns the length of a value.", "",
     kMayFallBack},
    {"hvals", 2, Use::kReads, 1, 1, 1, FieldValues, "hash", "Returns all values.", "up to 64 MiB",
     kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> HashCommands() {
  return kHashCommands;
}

}  // namespace meridian::redis

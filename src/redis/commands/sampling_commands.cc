// SRANDMEMBER, HRANDFIELD and SPOP: members and fields by chance.

#include "redis/command_table.h"
#include "types/home/home_slot.h"
#include "types/keys/set_key.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kRepeatedMax = 1'000'000;
constexpr std::size_t kSampleBytesMax = std::size_t{64} << 20;

void ReplyWithSample(Words words, const types::Sample& sample, bool is_set, Reply& reply) {
  if (words.size() == 2)
    return sample.order.empty() ? reply.Null() : reply.Text(sample.entries[sample.order[0]].name);
  const bool has_values = words.size() == 4;
  const bool has_pairs = has_values && reply.resp() == Resp::k3;
  const std::size_t entries = sample.order.size() * (has_values && !has_pairs ? 2 : 1);
  is_set ? reply.Set(entries) : reply.Array(entries);
  for (const std::size_t place : sample.order) {
    if (has_pairs) reply.Array(2);
    reply.Text(sample.entries[place].name);
    if (has_values) reply.Text(sample.entries[place].text());
    if (reply.bytes().size() > kSampleBytesMax)
      return reply.Fail(OverLimit("ERR this has more than 64 MiB"));
  }
}

// Nothing, and the client is told, when the words are not right.
std::optional<std::int64_t> SampleSizeOf(Words words, Shape shape, std::int64_t least,
                                         Reply& reply) {
  const bool has_values =
      shape == Shape::kHash && words.size() == 4 && IsWord(words[3], "withvalues");
  const std::optional<std::int64_t> count = words.size() == 2 ? 1 : IntegerIn(words[2]);
  if (count && *count >= least && (words.size() <= 3 || has_values)) return count;
  const bool has_extra_words = shape == Shape::kSet && words.size() > 3;
  if (has_extra_words || (count && *count >= least)) {
    reply.Error(kSyntax);
  } else if (least == 0) {
    reply.Error("ERR value is out of range, must be positive");
  } else {
    reply.Error(count ? "ERR value is out of range" : kNoInteger);
  }
  return std::nullopt;
}

template <Shape kShape>
void ShowSample(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> count = SampleSizeOf(words, kShape, -kRepeatedMax, reply);
  if (!count) return;
  std::optional<types::Collection> entries = types::Collection::Open(slot, words[1], kShape);
  entries ? ReplyWithSample(words, entries->Draw(*count), false, reply) : reply.Error(kWrongType);
}

void PopSample(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> count = SampleSizeOf(words, Shape::kSet, 0, reply);
  if (!count) return;
  std::optional<types::Set> set = types::Set::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const types::Sample sample = set->Draw(*count);
  ReplyWithSample(words, sample, true, reply);
  std::vector<Bytes> names;
  names.reserve(sample.order.size());
  for (const std::size_t place : sample.order) names.push_back(sample.entries[place].name);
  if (slot.home() != nullptr && !names.empty()) {
    std::vector<Bytes> add{"sadd", words[1]};
    add.insert(add.end(), names.begin(), names.end());
    slot.home()->Owe(std::move(add));
  }
  set->Remove(std::move(names));
}

constexpr RedisCommand kSamplingCommands[] = {
    {"hrandfield", -2, Use::kReads, 1, 1, 1, ShowSample<Shape::kHash>, "hash",
     "Returns random fields.", "more than 10,000 at once read the whole key, up to 64 MiB",
     kMayFallBack},
    {"spop", -2, Use::kWrites, 1, 1, 1, PopSample, "set", "Removes and returns random members.",
     "up to 10,000 at once from a larger set; two regions may pop the same one",
     kOneWinner | kOneStep | kPops},
    {"srandmember", -2, Use::kReads, 1, 1, 1, ShowSample<Shape::kSet>, "set",
     "Returns random members.", "more than 10,000 at once read the whole key, up to 64 MiB",
     kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> SamplingCommands() {
  return kSamplingCommands;
}

}  // namespace meridian::redis

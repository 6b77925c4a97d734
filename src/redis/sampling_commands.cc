// SRANDMEMBER, HRANDFIELD and SPOP: members and fields by chance.

#include <algorithm>

#include "redis/command_table.h"
#include "redis/lookups.h"
#include "redis/program.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kRepeatedMax = 1'000'000;
using Sample = std::vector<const api::ListedElement*>;

// Below 0: so many, and each may come several times.
Sample SampleOf(const Call& call, const Elements& elements, std::int64_t count) {
  Random dice = call.Dice();
  Sample sample;
  if (count < 0) {
    while (!elements.empty() && count++ < 0) sample.push_back(&dice.Pick(elements));
    return sample;
  }
  for (const api::ListedElement& element : elements) sample.push_back(&element);
  dice.Shuffle(sample);
  sample.resize(std::min(sample.size(), static_cast<std::size_t>(count)));
  return sample;
}

void ReplyWithSample(Call& call, const Sample& sample) {
  if (call.words.size() == 2)
    return sample.empty() ? call.reply.Null() : call.reply.Text(sample[0]->name);
  const bool has_values = call.words.size() == 4;
  const bool has_pairs = has_values && call.reply.resp() == Resp::k3;
  const std::size_t entries = sample.size() * (has_values && !has_pairs ? 2 : 1);
  call.command->name == "spop" ? call.reply.Set(entries) : call.reply.Array(entries);
  for (const api::ListedElement* const element : sample) {
    if (has_pairs) call.reply.Array(2);
    call.reply.Text(element->name);
    if (has_values) ReplyWithText(call, TextOf(*element));
    if (call.reply.bytes().size() > 64 << 20) return call.Fail("ERR this has more than 64 MiB");
  }
}

// Nothing, and the client is told, when the words are not right.
std::optional<std::int64_t> SampleSizeOf(Call& call, std::int64_t least) {
  const bool has_values = call.command->group == "hash" && call.words.size() == 4 &&
                          IsWord(call.words[3], "withvalues");
  const std::optional<std::int64_t> count = call.words.size() == 2 ? 1 : IntegerIn(call.words[2]);
  if (count && *count >= least && (call.words.size() <= 3 || has_values)) return count;
  const bool has_extra_words = call.command->group == "set" && call.words.size() > 3;
  if (has_extra_words || (count && *count >= least)) {
    call.Fail(kSyntax);
  } else if (least == 0) {
    call.Fail("ERR value is out of range, must be positive");
  } else {
    call.Fail(count ? "ERR value is out of range" : kNoInteger);
  }
  return std::nullopt;
}

void ShowSample(Call& call) {
  const std::optional<std::int64_t> count = SampleSizeOf(call, -kRepeatedMax);
  if (!count) return;
  CollectPages(call, call.words[1], call.command->group == "hash" ? Shape::kHash : Shape::kSet,
               [count](Call& read, const Elements& all) {
                 ReplyWithSample(read, SampleOf(read, all, *count));
               });
}

void PopSample(Call& call) {
  const std::optional<std::int64_t> count = SampleSizeOf(call, 0);
  if (!count || SendInOrder(call)) return;
  CollectPages(call, call.words[1], Shape::kSet, [count](Call& read, const Elements& all) {
    const Sample sample = SampleOf(read, all, *count);
    ReplyWithSample(read, sample);
    std::vector<api::Command> removes;
    for (const api::ListedElement* const member : sample) {
      removes.emplace_back(
          ClearOf(read, read.words[1], api::Kind::kSet, api::MemberElement(member->name)));
    }
    read.Ask(std::move(removes),
             [](Call& done) { ForgetEndIfEmpty(done, done.words[1], Shape::kSet, [](Call&) {}); });
  });
}

constexpr RedisCommand kSamplingCommands[] = {
    {"hrandfield", -2, Use::kReads, 1, 1, 1, ShowSample, "hash", "Returns random fields.",
     "reads all of it, up to 64 MiB"},
    {"spop", -2, Use::kWrites, 1, 1, 1, PopSample, "set", "Removes and returns random members.",
     "of up to 20,000 members; two regions may pop the same one"},
    {"srandmember", -2, Use::kReads, 1, 1, 1, ShowSample, "set", "Returns random members.",
     "reads all of it, up to 64 MiB"},
};

}  // namespace

std::span<const RedisCommand> SamplingCommands() {
  return kSamplingCommands;
}

}  // namespace meridian::redis

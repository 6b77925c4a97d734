// SRANDMEMBER, HRANDFIELD and SPOP: members and fields by chance.

#include <algorithm>
#include <functional>
#include <set>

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
  call.command->use == Use::kWrites ? call.reply.Set(entries) : call.reply.Array(entries);
  for (const api::ListedElement* const element : sample) {
    if (has_pairs) call.reply.Array(2);
    call.reply.Text(element->name);
    if (has_values) ReplyWithText(call, TextOf(*element));
    if (call.reply.bytes().size() > 64 << 20) return call.Fail("ERR this has more than 64 MiB");
  }
}

// Nothing, and the client is told, when the words are not right.
std::optional<std::int64_t> SampleSizeOf(Call& call, Shape shape, std::int64_t least) {
  const bool has_values =
      shape == Shape::kHash && call.words.size() == 4 && IsWord(call.words[3], "withvalues");
  const std::optional<std::int64_t> count = call.words.size() == 2 ? 1 : IntegerIn(call.words[2]);
  if (count && *count >= least && (call.words.size() <= 3 || has_values)) return count;
  const bool has_extra_words = shape == Shape::kSet && call.words.size() > 3;
  if (has_extra_words || (count && *count >= least)) {
    call.Fail(kSyntax);
  } else if (least == 0) {
    call.Fail("ERR value is out of range, must be positive");
  } else {
    call.Fail(count ? "ERR value is out of range" : kNoInteger);
  }
  return std::nullopt;
}

using SampleThen = std::function<void(Call&, const Sample&)>;

// Drawing a name costs about as much as reading some dozen. Returns nothing where all had better be
// read, or drawing has failed.
std::optional<std::vector<Bytes>> DrawNames(Call& call, Shape shape, std::int64_t count) {
  constexpr std::uint64_t kReadsOfADraw = 32;
  constexpr std::uint64_t kDrawnMax = 10'000;
  if (!call.KnowsSizes()) return std::nullopt;
  const std::uint64_t size = call.transaction->SizeOf(call.words[1], KindOf(shape));
  const auto wanted = static_cast<std::uint64_t>(std::abs(count));
  const bool is_few = wanted == 1 || wanted * (size > kDrawnMax ? 2 : kReadsOfADraw) < size;
  if (size == 0 || wanted > kDrawnMax || !is_few) return std::nullopt;
  Random dice = call.Dice();
  std::vector<Bytes> names;
  for (std::set<Bytes> drawn; names.size() < wanted;) {
    std::optional<Bytes> name = call.transaction->DrawName(call.words[1], KindOf(shape), dice);
    if (!name) return std::nullopt;
    if (count < 0 || drawn.insert(*name).second) names.push_back(*std::move(name));
  }
  return names;
}

void TakeSample(Call& call, Shape shape, std::int64_t count, const SampleThen& then) {
  const std::optional<std::vector<Bytes>> names = DrawNames(call, shape, count);
  if (!names) {
    return CollectPages(call, call.words[1], shape, [count, then](Call& read, const Elements& all) {
      then(read, SampleOf(read, all, count));
    });
  }
  std::vector<api::Command> fields;
  for (const Bytes& name : *names) {
    if (shape == Shape::kHash) fields.emplace_back(FieldIn(call, call.words[1], name));
  }
  call.Ask(std::move(fields), [names, then](Call& read) {
    Elements drawn;
    for (std::size_t i = 0; i < names->size(); ++i) {
      const auto field = i < read.answers.size() ? OnlyElementIn(read.answers[i]) : std::nullopt;
      drawn.push_back(field.value_or(api::ListedElement{(*names)[i]}));
    }
    Sample sample;
    for (const api::ListedElement& element : drawn) sample.push_back(&element);
    then(read, sample);
  });
}

template <Shape kShape>
void ShowSample(Call& call) {
  const std::optional<std::int64_t> count = SampleSizeOf(call, kShape, -kRepeatedMax);
  if (!count) return;
  TakeSample(call, kShape, *count, ReplyWithSample);
}

void PopSample(Call& call) {
  const std::optional<std::int64_t> count = SampleSizeOf(call, Shape::kSet, 0);
  if (!count || SendInOrder(call)) return;
  TakeSample(call, Shape::kSet, *count, [](Call& read, const Sample& sample) {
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
    {"hrandfield", -2, Use::kReads, 1, 1, 1, ShowSample<Shape::kHash>, "hash",
     "Returns random fields.", "more than 10,000 at once read the whole key, up to 64 MiB",
     kMayFallBack},
    {"spop", -2, Use::kWrites, 1, 1, 1, PopSample, "set", "Removes and returns random members.",
     "up to 10,000 at once from a larger set; two regions may pop the same one"},
    {"srandmember", -2, Use::kReads, 1, 1, 1, ShowSample<Shape::kSet>, "set",
     "Returns random members.", "more than 10,000 at once read the whole key, up to 64 MiB",
     kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> SamplingCommands() {
  return kSamplingCommands;
}

}  // namespace meridian::redis

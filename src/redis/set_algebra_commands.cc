// SINTER, SUNION, SDIFF and their kin. The sets are read whole, one after the other.

#include <algorithm>

#include "redis/command_table.h"
#include "redis/deleting.h"
#include "redis/lookups.h"
#include "redis/program.h"
#include "redis/set_operation.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

using Members = std::vector<Bytes>;  // ascending
using MembersThen = std::function<void(Call&, const Members&)>;

Members Combined(SetOperation operation, const Members& one, const Members& other) {
  Members result;
  const auto out = std::back_inserter(result);
  if (operation == SetOperation::kIntersection) std::ranges::set_intersection(one, other, out);
  if (operation == SetOperation::kUnion) std::ranges::set_union(one, other, out);
  if (operation == SetOperation::kDifference) std::ranges::set_difference(one, other, out);
  return result;
}

// The sets that the words from `word` on name, before `end`.
void CombineSets(Call& call, SetOperation operation, std::size_t word, std::size_t end,
                 const MembersThen& then, const std::shared_ptr<const Members>& so_far = nullptr) {
  if (word == end) return then(call, *so_far);
  CollectPages(call, call.words[word], Shape::kSet, [=](Call& read, const Elements& elements) {
    constexpr std::size_t kBytesMax = 128 << 20;
    Members members;
    for (const api::ListedElement& one : elements) members.push_back(one.name);
    if (so_far) members = Combined(operation, *so_far, members);
    std::size_t bytes = 0;
    for (const Bytes& member : members) bytes += sizeof member + member.size();
    if (bytes > kBytesMax)
      return read.Fail("ERR the result is too large; go through the sets with SSCAN");
    CombineSets(read, operation, word + 1, end, then,
                std::make_shared<Members>(std::move(members)));
  });
}

template <SetOperation kOperation>
void ShowCombined(Call& call) {
  CombineSets(call, kOperation, 1, call.words.size(),
              [](Call& done, const Members& members) { ReplyWithAll(done, members, true); });
}

template <SetOperation kOperation>
void StoreCombined(Call& call) {
  if (SendInOrderIfOneSlot(call)) return;
  CombineSets(call, kOperation, 2, call.words.size(), [](Call& read, const Members& members) {
    DeleteAll(read, {read.words[1]}, [members](Call& emptied, std::int64_t) {
      std::vector<api::Command> adds;
      for (const Bytes& member : members)
        adds.emplace_back(PutOf(emptied, emptied.words[1], api::MemberElement(member)));
      emptied.Ask(std::move(adds),
                  [](Call& done) { done.reply.Integer(std::ssize(done.answers)); });
    });
  });
}

void CountCommon(Call& call) {
  const std::int64_t keys = IntegerIn(call.words[1]).value_or(0);
  if (keys < 1) return call.Fail("ERR numkeys should be greater than 0");
  if (keys > std::ssize(call.words) - 2)
    return call.Fail("ERR Number of keys can't be greater than number of args");
  const std::size_t end = 2 + static_cast<std::size_t>(keys);
  std::int64_t limit = 0;
  for (std::size_t i = end; i < call.words.size(); i += 2) {
    if (i + 1 == call.words.size() || !IsWord(call.words[i], "limit")) return call.Fail(kSyntax);
    limit = IntegerIn(call.words[i + 1]).value_or(-1);
    if (limit < 0) return call.Fail("ERR LIMIT can't be negative");
  }
  CombineSets(call, SetOperation::kIntersection, 2, end,
              [limit](Call& done, const Members& members) {
                done.reply.Integer(std::min(std::ssize(members), limit == 0 ? INT64_MAX : limit));
              });
}

constexpr ByteView kReadsWhole = "reads each set whole, up to 64 MiB";

constexpr RedisCommand kSetAlgebraCommands[] = {
    {"sdiff", -2, Use::kReads, 1, -1, 1, ShowCombined<SetOperation::kDifference>, "set",
     "Returns the difference of sets.", kReadsWhole, kMayFallBack},
    {"sdiffstore", -3, Use::kWrites, 1, -1, 1, StoreCombined<SetOperation::kDifference>, "set",
     "Stores the difference of sets.", kStepByStep, kStores},
    {"sinter", -2, Use::kReads, 1, -1, 1, ShowCombined<SetOperation::kIntersection>, "set",
     "Returns the intersection of sets.", kReadsWhole, kMayFallBack},
    {"sintercard", -3, Use::kReads, 2, 0, 1, CountCommon, "set",
     "Returns the size of the intersection of sets.", kReadsWhole, kMayFallBack},
    {"sinterstore", -3, Use::kWrites, 1, -1, 1, StoreCombined<SetOperation::kIntersection>, "set",
     "Stores the intersection of sets.", kStepByStep, kStores},
    {"sunion", -2, Use::kReads, 1, -1, 1, ShowCombined<SetOperation::kUnion>, "set",
     "Returns the union of sets.", kReadsWhole, kMayFallBack},
    {"sunionstore", -3, Use::kWrites, 1, -1, 1, StoreCombined<SetOperation::kUnion>, "set",
     "Stores the union of sets.", kStepByStep, kStores},
};

}  // namespace

std::span<const RedisCommand> SetAlgebraCommands() {
  return kSetAlgebraCommands;
}

}  // namespace meridian::redis

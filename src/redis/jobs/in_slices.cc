#include "redis/jobs/in_slices.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "api/perhaps_done.h"
#include "base/cluster_slot.h"
#include "base/double_text.h"
#include "redis/command_table.h"
#include "redis/jobs/steps.h"
#include "redis/text.h"
#include "types/counter.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kItemsOfASlice = 2000;

// Removes the first members of a range. Ranks are those from before the members that are done.
// The sequencers of every release can run a script, and it finds and removes them in one step.
constexpr ByteView kSliceOfRange = R"(
local key, name, from, to = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
local most, done = tonumber(ARGV[4]), tonumber(ARGV[5])
if name ~= 'zremrangebyrank' then
  local members = redis.call('z' .. name:sub(5), key, from, to, 'limit', 0, most)
  return #members == 0 and 0 or redis.call('zrem', key, unpack(members))
end
local size = redis.call('zcard', key)
from, to = tonumber(from), tonumber(to)
from = from < 0 and math.max(size + done + from, 0) or from
to = to < 0 and size + to or to - done
return from > to and 0 or redis.call(name, key, from, math.min(to, from + most - 1))
)";

bool IsTooLarge(const api::ClientAnswer& answer) {
  return answer.status == api::Status::kTooLarge && !answer.maybe;
}

// Returns nothing, and ends the call, if the slice has failed.
std::optional<Bytes> ReplyOfSlice(Call& call, bool is_first) {
  api::ClientAnswer answer = std::move(call.answers[0]);
  if (api::HasFailed(answer.status)) return call.FailWith(answer), std::nullopt;
  std::vector<Bytes> replies = ResultIn(std::move(answer)).replies;
  if (replies.size() != 1) return call.FailWith(DamagedResult()), std::nullopt;
  if (!replies[0].starts_with('-')) return std::move(replies[0]);
  const Bytes line = replies[0].substr(1, replies[0].find('\r') - 1);
  is_first || !call.may_have_written
      ? call.Fail(line)
      : call.FailWith({.status = api::Status::kBadRequest, .message = line});
  return std::nullopt;
}

std::int64_t NumberInFirstLine(const Bytes& reply) {
  return IntegerIn(reply.substr(1, reply.find('\r') - 1)).value_or(0);
}

// Deletes the rows slice by slice, and then goes on. A slice that fails ends the call.
void DeleteRowsInSlices(Call& call, const std::string& space, const Bytes& key,
                        types::ElementRange rows, std::size_t most, Call::Then then) {
  const api::Transact step = TransactOf(
      space, {.commands = {{Bytes(kDeleteSlice), key, rows.from, rows.to, std::to_string(most)}}});
  call.takes_failures = true;
  call.Ask({step}, [space, key, rows = std::move(rows), most, then = std::move(then)](Call& asked) {
    if (IsTooLarge(asked.answers[0]) && most > 1)
      return DeleteRowsInSlices(asked, space, key, rows, most / 2, then);
    const std::optional<Bytes> reply = ReplyOfSlice(asked, false);
    if (!reply) return;
    Bytes rest =
        reply->substr(reply->find('\n') + 1, static_cast<std::size_t>(NumberInFirstLine(*reply)));
    asked.takes_failures = false;
    if (rest.empty()) return then(asked);
    DeleteRowsInSlices(asked, space, key, {std::move(rest), rows.to}, most, then);
  });
}

class SlicedCommand : public std::enable_shared_from_this<SlicedCommand> {
 public:
  SlicedCommand(std::size_t first, std::size_t words_per_item, std::int64_t count)
      : first_(first), words_per_item_(words_per_item), next_(first), count_(count) {}

  void Send(Call& call) {
    const Words words(call.words);
    const auto may_join = [&](std::size_t place) {
      return !call.command->Has(kSplitsBySlot) || SlotOf(words[place]) == SlotOf(words[next_]);
    };
    end_ = next_;
    while (end_ < words.size() && items() < items_max_ && may_join(end_)) end_ += words_per_item_;
    Unit unit;
    std::vector<Bytes>& slice =
        unit.commands.emplace_back(words.begin(), words.first(first_).end());
    slice.insert(slice.end(), words.first(next_).end(), words.first(end_).end());
    call.takes_failures = true;
    call.Ask({TransactOf(call, std::move(unit))},
             [self = shared_from_this()](Call& done) { self->OnStep(done); });
  }

 private:
  std::size_t items() const { return (end_ - next_) / words_per_item_; }

  void OnStep(Call& call) {
    if (IsTooLarge(call.answers[0]) && items() > 1) {
      items_max_ = items() / 2;
      return Send(call);
    }
    if (IsTooLarge(call.answers[0]) && call.command->Has(kDeletesItems) && !has_deleted_increments_)
      return DeleteIncrementsOfItem(call);
    const std::optional<Bytes> reply = ReplyOfSlice(call, next_ == first_ && count_ == 0);
    if (!reply) return;
    // An item that had nothing but increments is gone already.
    count_ += has_deleted_increments_ ? 1 : NumberInFirstLine(*reply);
    if (std::exchange(has_deleted_increments_, false)) items_max_ = kItemsOfASlice;
    elements_.append(*reply, reply->find('\n') + 1);
    if (elements_.size() > call.answer_bytes_max)
      return call.FailWith(TooMuchAtOnce(call.answer_bytes_max));
    next_ = end_;
    if (next_ < call.words.size()) return Send(call);
    if (reply->starts_with('+')) return call.reply.Ok();
    call.reply.Adopt(reply->front() + std::to_string(count_) + "\r\n" + elements_);
  }

  void DeleteIncrementsOfItem(Call& call) {
    const Bytes& item = call.words[next_];
    const auto go_on = [self = shared_from_this()](Call& cleared) { self->Send(cleared); };
    has_deleted_increments_ = true;
    if (first_ == 1) return DeleteIncrementsOfKey(call, call.database, item, go_on);
    const Bytes field = api::ElementOfName(types::KindOf(Shape::kHash), item);
    DeleteRowsInSlices(call, call.database.space, call.words[1], types::CellsOf(field),
                       kItemsOfASlice, go_on);
  }

  const std::size_t first_;  // Each slice repeats the words before this one.
  const std::size_t words_per_item_;
  std::size_t next_;  // The present slice has the words from here to `end_`.
  std::size_t end_ = 0;
  std::size_t items_max_ = kItemsOfASlice;
  bool has_deleted_increments_ = false;  // This is about the present item.
  std::int64_t count_;                   // This adds up the integers, or the lengths of the arrays.
  Bytes elements_;
};

// The step is not the client's script, so no rule about scripts applies to it.
void RemoveRangeInSlices(Call& call, std::int64_t most, std::int64_t done) {
  Unit unit;
  unit.commands.push_back({"eval", Bytes(kSliceOfRange), "1", call.words[1],
                           Bytes(call.command->name), call.words[2], call.words[3],
                           std::to_string(most), std::to_string(done)});
  call.takes_failures = true;
  call.Ask({TransactOf(call.database.space, std::move(unit))}, [most, done](Call& asked) {
    if (IsTooLarge(asked.answers[0]) && most > 1) return RemoveRangeInSlices(asked, most / 2, done);
    const std::optional<Bytes> reply = ReplyOfSlice(asked, done == 0);
    if (!reply) return;
    const std::int64_t removed = NumberInFirstLine(*reply);
    removed < most ? asked.reply.Integer(done + removed)
                   : RemoveRangeInSlices(asked, most, done + removed);
  });
}

}  // namespace

bool RunInSlices(Call& call, std::int64_t count) {
  const RedisCommand& command = *call.command;
  if (command.Has(kRemovesRange)) return RemoveRangeInSlices(call, kItemsOfASlice, 0), true;
  std::size_t first = 1;
  auto words_per_item = static_cast<std::size_t>(command.key_step);
  if (!command.Has(kSplitsBySlot)) {
    if (!command.Has(kHasItems)) return false;
    words_per_item = static_cast<std::size_t>(-command.arity - 2);
    first = 2;
    while (command.Has(kOptionsBeforeNumber) && first < call.words.size() &&
           !DoubleIn(call.words[first]))
      ++first;
  }
  if (first == call.words.size() || (call.words.size() - first) % words_per_item != 0) return false;
  std::make_shared<SlicedCommand>(first, words_per_item, count)->Send(call);
  return true;
}

void DeleteIncrementsOfKey(Call& call, const Database& database, const Bytes& key,
                           Call::Then then) {
  DeleteRowsInSlices(call, database.space, key,
                     {api::CounterElement(), Bytes(crdt::kEndOfElements)}, kItemsOfASlice,
                     std::move(then));
}

}  // namespace meridian::redis

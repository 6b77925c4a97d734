#include "redis/jobs/in_slices.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "api/perhaps_done.h"
#include "base/double_text.h"
#include "redis/command_table.h"
#include "redis/jobs/steps.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kItemsOfASlice = 2000;

class SlicedCommand : public std::enable_shared_from_this<SlicedCommand> {
 public:
  SlicedCommand(std::size_t first, std::size_t words_per_item)
      : first_(first), words_per_item_(words_per_item), next_(first) {}

  void Send(Call& call) {
    const Words words(call.words);
    const Words items =
        words.subspan(next_, std::min(items_ * words_per_item_, words.size() - next_));
    Unit unit;
    std::vector<Bytes>& slice =
        unit.commands.emplace_back(words.begin(), words.first(first_).end());
    slice.insert(slice.end(), items.begin(), items.end());
    std::vector<api::Command> step;
    step.emplace_back(TransactOf(call, std::move(unit)));
    call.takes_failures = true;
    call.Ask(std::move(step), [self = shared_from_this()](Call& done) { self->OnStep(done); });
  }

 private:
  void OnStep(Call& call) {
    api::ClientAnswer answer = std::move(call.answers[0]);
    if (answer.status == api::Status::kTooLarge && !answer.maybe && items_ > 1) {
      items_ /= 2;
      return Send(call);
    }
    if (api::HasFailed(answer.status)) return call.FailWith(answer);
    std::vector<Bytes> replies = ResultIn(std::move(answer)).replies;
    if (replies.size() != 1) return call.FailWith(DamagedResult());
    const Bytes& reply = replies[0];
    const Bytes line = reply.substr(1, reply.find('\r') - 1);
    if (reply.starts_with('-')) {
      return next_ == first_ || !call.may_have_written
                 ? call.Fail(line)
                 : call.FailWith({.status = api::Status::kBadRequest, .message = line});
    }
    count_ += IntegerIn(line).value_or(0);
    elements_.append(reply, reply.find('\n') + 1);
    if (elements_.size() > call.answer_bytes_max)
      return call.FailWith(TooMuchAtOnce(call.answer_bytes_max));
    next_ += items_ * words_per_item_;
    if (next_ < call.words.size()) return Send(call);
    if (reply.starts_with('+')) return call.reply.Ok();
    call.reply.Adopt(reply.front() + std::to_string(count_) + "\r\n" + elements_);
  }

  const std::size_t first_;  // Each slice repeats the words before this one.
  const std::size_t words_per_item_;
  std::size_t next_;
  std::size_t items_ = kItemsOfASlice;
  std::int64_t count_ = 0;  // This adds up the integers, or the lengths of the arrays.
  Bytes elements_;
};

}  // namespace

bool RunInSlices(Call& call) {
  const RedisCommand& command = *call.command;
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
  if ((call.words.size() - first) % words_per_item != 0) return false;
  std::make_shared<SlicedCommand>(first, words_per_item)->Send(call);
  return true;
}

}  // namespace meridian::redis

// WATCH and EXEC. What is queued for keys of one slot is one ordered step, and commands without
// keys follow it. For several slots, which need `merge: loose`, each slot's commands are a step,
// and the steps run side by side as those of a pipeline do. Any other command waits for the steps
// before it. In a home, all commands on keys are one step.

#include "redis/jobs/multi_commands.h"

#include <algorithm>
#include <map>
#include <utility>

#include "api/perhaps_done.h"
#include "base/cluster_slot.h"
#include "redis/activity.h"
#include "redis/command_table.h"
#include "redis/jobs/dispatch.h"
#include "redis/jobs/home_steps.h"
#include "redis/jobs/steps.h"
#include "redis/multi.h"
#include "redis/routing.h"
#include "redis/script_cache.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

void WatchKeys(Call& call) {
  std::vector<api::Command> looks;
  for (const auto& one : call.queued->watched)
    looks.emplace_back(TransactOf(call, {.watched = {one->key}}));
  call.Ask(std::move(looks), [](Call& done) {
    for (std::size_t i = 0; i < done.answers.size(); ++i) {
      const ProgramResult result = ResultIn(done.answers[i]);
      if (!result.digests.empty()) done.queued->watched[i]->digest = result.digests[0];
    }
    done.reply.Ok();
  });
}

class Execution : public std::enable_shared_from_this<Execution> {
 public:
  explicit Execution(const Call& call, std::vector<Bytes> replies = {})
      : commands_(call.queued->commands), replies_(std::move(replies)) {
    if (replies_.empty()) replies_ = call.queued->replies;
    replies_.resize(commands_.size());
  }

  void RunAsOne(Call& call, const Unit& watching) {
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      if (replies_[i].empty() && SlotAt(i)) places.push_back(i);
    }
    places.empty() && watching.watched.empty() ? GoOn(call) : Send(call, watching, {places});
  }

  // With the first command that has no reply yet.
  void GoOn(Call& call) {
    for (; next_ < commands_.size() && !replies_[next_].empty(); ++next_)
      bytes_ += replies_[next_].size();
    if (bytes_ > kRepliesBytesMax)
      return GiveUp(call, OverLimit("ERR the replies have more than 64 MiB"));
    if (next_ == commands_.size()) {
      for (const Bytes& reply : replies_) {
        if (ReportIfOverLimit(call, reply)) break;
      }
      return End(call);
    }
    call.takes_failures = true;
    if (std::vector<Places> steps = NextSteps(call.database); !steps.empty()) {
      return Send(call, {}, std::move(steps));
    }
    inner_ = call.Inner(commands_[next_]);
    Dispatch(inner_);
    AskForInner(call);
  }

 private:
  static constexpr std::size_t kRepliesBytesMax = 64 << 20;

  using Places = std::vector<std::size_t>;  // of the commands of one step

  // Nothing when the command has no keys, or keys of several slots.
  std::optional<std::uint16_t> SlotAt(std::size_t place) const {
    const std::vector<ByteView> keys = KeysOf(*FindCommand(commands_[place][0]), commands_[place]);
    return keys.empty() || !IsOneSlot(keys) ? std::nullopt : std::optional(SlotOf(keys[0]));
  }

  std::vector<Places> NextSteps(const Database& database) const {
    std::vector<Places> steps;
    std::map<std::uint16_t, std::size_t> step_of_slot;
    for (std::size_t i = next_; i < commands_.size(); ++i) {
      if (!replies_[i].empty()) continue;
      const std::optional<std::uint16_t> slot = SlotAt(i);
      if (!slot || (database.is_linearizable && !steps.empty() && !step_of_slot.contains(*slot)))
        break;
      const auto [step, is_new] = step_of_slot.try_emplace(*slot, steps.size());
      if (is_new) steps.emplace_back();
      steps[step->second].push_back(i);
    }
    return steps;
  }

  void Send(Call& call, const Unit& watching, std::vector<Places> steps) {
    std::vector<api::Command> transactions;
    std::size_t script_bytes = 0;  // beyond the limit the node refuses all of it
    for (const Places& places : steps) {
      Unit unit = watching;
      for (const std::size_t place : places) {
        unit.commands.push_back(commands_[place]);
        if (call.around->scripts == nullptr || script_bytes > kLargestLimits.word_bytes()) continue;
        call.around->scripts->Resolve(unit.commands.back(), IsReadOnly(*call.client));
        script_bytes += unit.commands.back()[1].size();
      }
      transactions.emplace_back(TransactOf(call, std::move(unit)));
      if (script_bytes > kLargestLimits.word_bytes()) break;  // The other steps follow later.
    }
    call.Ask(std::move(transactions),
             [self = shared_from_this(), steps = std::move(steps),
              digests = watching.digests](Call& done) { self->OnSteps(done, steps, digests); });
  }

  // Only the commands of a failed step can have an unknown outcome. Later ones are never sent.
  void OnSteps(Call& call, const std::vector<Places>& steps,
               const std::vector<std::uint64_t>& digests) {
    std::string why_not_run;
    std::vector<Bytes> messages;
    std::optional<api::ClientAnswer> misrouted;
    for (std::size_t step = 0; step < call.answers.size(); ++step) {
      api::ClientAnswer& answer = call.answers[step];
      const Places& places = steps[step];
      if (!answer.maybe && MisroutingIn(answer.message) != Misrouting::kNone) {
        misrouted = answer;
        continue;
      }
      if (api::HasFailed(answer.status)) {
        call.NoteFailure(answer.status);
        const std::string error = ErrorOf(answer, *call.command);
        Reply failure;
        failure.Error(error);
        for (const std::size_t place : places) replies_[place] = failure.bytes();
        why_not_run =
            answer.maybe ? "ERR not run, because an earlier command failed; try again" : error;
        continue;
      }
      ProgramResult result = ResultIn(std::move(answer));
      if (result.digests != digests) return call.reply.NullArray();
      if (result.replies.size() != places.size()) return call.FailWith(DamagedResult());
      for (std::size_t i = 0; i < places.size(); ++i) {
        replies_[places[i]] = std::move(result.replies[i]);
      }
      std::ranges::move(result.messages, std::back_inserter(messages));
    }
    PublishAll(call, std::move(messages),
               [self = shared_from_this(), why_not_run, misrouted](Call& told) {
                 if (!why_not_run.empty()) return self->GiveUp(told, why_not_run);
                 misrouted ? self->RouteAgain(told, *misrouted) : self->GoOn(told);
               });
  }

  // What has run keeps its reply, and the rest follows its keys.
  void RouteAgain(Call& call, const api::ClientAnswer& refusal) {
    if (!std::ranges::all_of(replies_, &Bytes::empty)) call.queued->replies = replies_;
    call.may_have_written = false;
    call.FailWith(refusal);
  }

  void AskForInner(Call& call) {
    call.Ask(std::exchange(inner_.asked, {}), [self = shared_from_this()](Call& asked) {
      Call& inner = self->inner_;
      if (!inner.then && inner.misrouting != Misrouting::kNone && !inner.carried)
        return self->RouteAgain(asked, api::Refused(api::Status::kBadRequest, Bytes(kHeldForMove)));
      if (!inner.then) {
        AddEarlierResults(inner);
        self->replies_[self->next_] = inner.reply.bytes().empty() ? "+OK\r\n" : inner.reply.Take();
        return self->GoOn(asked);
      }
      inner.answers = std::move(asked.answers);
      inner.answers_may_have_written = asked.answers_may_have_written;
      inner.now = asked.now;
      inner.Resume();
      self->AskForInner(asked);
    });
  }

  // What was done keeps its reply.
  void GiveUp(Call& call, ByteView error) {
    Reply failure;
    failure.Error(error);
    std::ranges::replace(replies_, Bytes(), failure.bytes());
    End(call);
  }

  void End(Call& call) {
    call.reply.Array(replies_.size());
    call.reply.EndWith(std::move(replies_));
  }

  const std::vector<std::vector<Bytes>>& commands_;
  std::vector<Bytes> replies_;
  std::size_t next_ = 0;
  std::size_t bytes_ = 0;
  Call inner_;
};

void Execute(Call& call) {
  Unit watching;
  for (const auto& one : call.queued->watched) {
    if (one->committed_moves != call.database.committed_moves) return call.reply.NullArray();
    if (one->space != call.database.space)
      return call.Fail("EXECABORT keys of another database are watched");
    if (!one->digest) return call.reply.NullArray();
    watching.watched.push_back(one->key);
    watching.digests.push_back(*one->digest);
  }
  if (call.database.is_home) return RunAtHome(call);
  const auto execution = std::make_shared<Execution>(call);
  if (IsOneSlot(call.queued->Keys())) return execution->RunAsOne(call, watching);
  const bool is_cluster = call.around->is_cluster && call.around->is_cluster();
  const Database& database = call.database;
  const bool needs_one_slot = is_cluster || !watching.watched.empty() || database.merge.is_strict ||
                              (database.is_linearizable && !MaySpanSlots(call));
  needs_one_slot ? call.Fail(kCrossSlot) : execution->GoOn(call);
}

// redis/multi.h has done it.
void Confirm(Call& call) {
  call.reply.Ok();
}

constexpr ByteView kOneSlot = "see Transactions";

constexpr RedisCommand kMultiCommands[] = {
    {"discard", 1, Use::kConnection, 0, 0, 0, Confirm, "transactions", "Discards a transaction.",
     "", 0, MultiRole::kDiscard},
    {"exec", 1, Use::kNoKeys, 0, 0, 0, Execute, "transactions",
     "Executes all commands in a transaction.", kOneSlot, 0, MultiRole::kExecute},
    {"multi", 1, Use::kConnection, 0, 0, 0, Confirm, "transactions", "Starts a transaction.",
     kOneSlot, 0, MultiRole::kOpen},
    {"unwatch", 1, Use::kConnection, 0, 0, 0, Confirm, "transactions",
     "Forgets about watched keys.", "", 0, MultiRole::kUnwatch},
    {"watch", -2, Use::kReads, 1, -1, 1, WatchKeys, "transactions",
     "Makes a transaction depend on keys being unchanged.", kOneSlot, kOneWinner | kUnsequenced,
     MultiRole::kWatch},
};

}  // namespace

void FinishTransaction(Call& call, std::vector<Bytes> replies) {
  std::make_shared<Execution>(call, std::move(replies))->GoOn(call);
}

std::span<const RedisCommand> MultiCommands() {
  return kMultiCommands;
}

}  // namespace meridian::redis

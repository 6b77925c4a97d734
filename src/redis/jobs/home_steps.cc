#include "redis/jobs/home_steps.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "api/perhaps_done.h"
#include "redis/jobs/cluster_commands.h"
#include "redis/jobs/multi_commands.h"
#include "redis/jobs/steps.h"
#include "redis/multi.h"
#include "redis/script_cache.h"
#include "redis/subscriptions.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kHomeStepBytes = std::size_t{2} << 20;  // No further unit is added then.
constexpr std::size_t kRoomOfAUnit = 2048;
constexpr std::uint32_t kProbePatienceMs = 5000;

// A PUBLISH travels with its neighbours, so that it is sent once they are committed.
bool RunsAtHome(const RedisCommand& command, const Call& call) {
  return command.Has(kPublishes) ? MayPublish(call) : MayRunInside(command, true);
}

bool RunsAtHome(const std::vector<Bytes>& words, const Call& call) {
  return RunsAtHome(*FindCommand(words[0]), call);
}

bool IsTransaction(const Call& call) {
  return call.command->multi_role == MultiRole::kExecute;
}

Call& MemberOf(Call& call, std::size_t place) {
  return place == 0 ? call : *call.followers[place - 1];
}

// Puts each script into the list once, and its place there into the command.
void MoveScriptsOut(const Call& call, api::Unit& unit, std::vector<Bytes>& scripts) {
  std::size_t bytes = 0;  // Beyond the limit, the node refuses all of it.
  for (std::vector<Bytes>& words : unit.commands) {
    if (!FindCommand(words[0])->Has(kScript) || bytes > kLargestLimits.word_bytes()) continue;
    if (call.around->scripts != nullptr)
      call.around->scripts->Resolve(words, IsReadOnly(*call.client));
    const auto known = std::ranges::find(scripts, words[1]);
    Bytes script = std::exchange(words[1], std::to_string(known - scripts.begin()));
    if (known != scripts.end()) continue;
    bytes += script.size();
    scripts.push_back(std::move(script));
  }
}

api::Unit UnitOf(const Call& call) {
  api::Unit unit{.is_transaction = IsTransaction(call)};
  if (!call.queued) {
    unit.commands.push_back(call.words);
  } else {
    for (const auto& one : call.queued->watched) {
      unit.watched.push_back(one->key);
      if (unit.is_transaction) unit.digests.push_back(one->digest.value_or(0));
    }
    for (std::size_t place = 0; place < call.queued->commands.size(); ++place) {
      const std::vector<Bytes>& words = call.queued->commands[place];
      if (!call.queued->HasRun(place) && RunsAtHome(words, call)) unit.commands.push_back(words);
    }
  }
  return unit;
}

std::uint64_t WaitedMsOf(const Call& call) {
  if (!call.is_blocked) return 0;
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(Milliseconds(call.now.monotonic - call.sent_at), 1));
}

void ReplyWithUnit(Call& call, api::HomeUnitResult result) {
  call.reply = Reply(call.reply.resp());
  if (result.IsMisrouted()) {
    call.may_have_written = false;
    return call.FailWith(api::Refused(api::Status::kBadRequest, std::move(result.replies[0])));
  }
  if (result.is_aborted) return call.reply.NullArray();
  if (IsTransaction(call)) {
    std::vector<Bytes> replies;
    auto next = result.replies.begin();
    for (const std::vector<Bytes>& words : call.queued->commands) {
      if (call.queued->HasRun(replies.size())) {
        replies.push_back(call.queued->replies[replies.size()]);
        continue;
      }
      const bool has_run = RunsAtHome(words, call) && next != result.replies.end();
      replies.push_back(has_run ? std::move(*next++) : Bytes());
      // The connection follows the home to that database.
      if (FindCommand(words[0])->Has(kSelects) && replies.back().starts_with('+')) {
        Call select = call.Inner(words);
        select.command->run.start(select);
      }
    }
    return FinishTransaction(call, std::move(replies));
  }
  if (!result.replies.empty()) return call.reply.Adopt(std::move(result.replies[0]));
  if (!call.queued || result.digests.size() != call.queued->watched.size()) {
    return call.FailWith(DamagedResult());
  }
  for (std::size_t i = 0; i < result.digests.size(); ++i) {
    call.queued->watched[i]->digest = result.digests[i];
  }
  call.reply.Ok();
}

// A unit that has published is answered again, with the number of receivers.
void OnPublished(Call& call, std::vector<api::HomeUnitResult> units) {
  const std::vector<api::ClientAnswer> answers = std::move(call.answers);
  auto answer = answers.begin();
  for (std::size_t place = 0; place < units.size(); ++place) {
    api::HomeUnitResult& unit = units[place];
    if (unit.messages.empty()) continue;
    for (const api::HomeMessage& message : unit.messages) {
      Reply reply;
      api::HasFailed(answer->status) ? reply.Error("ERR " + answer->message)
                                     : reply.Count(ReceiversIn(answer->values));
      ++answer;
      if (message.reply && *message.reply < unit.replies.size())
        unit.replies[*message.reply] = reply.Take();
    }
    ReplyWithUnit(MemberOf(call, place), std::move(unit));
  }
}

// Followers get their replies before anything else is asked, or a failure would have them run
// again.
void OnUnits(Call& call, std::vector<api::HomeUnitResult> units) {
  std::vector<api::Command> broadcasts;
  for (std::size_t place = 0; place < units.size(); ++place) {
    api::HomeUnitResult& unit = units[place];
    for (api::HomeMessage& message : unit.messages) {
      broadcasts.emplace_back(BroadcastOf(call, std::move(message.body)));
    }
    if (unit.messages.empty()) {
      ReplyWithUnit(MemberOf(call, place), std::exchange(unit, {}));
    } else if (place != 0) {
      ReplyWithUnit(MemberOf(call, place), unit);
    }
  }
  if (broadcasts.empty()) return;
  call.Ask(std::move(broadcasts),
           [units = std::move(units)](Call& told) mutable { OnPublished(told, std::move(units)); });
}

// What a command carries from one of its requests to the next.
struct HomeWait {
  std::uint64_t timeout_ms = 0;  // This is 0 until the home has said how long the command waits.
  bool may_have_popped = false;  // One of them was given up.
  std::vector<Bytes> audited_flushes{};
  Bytes key{};  // This is its first one.
};

void SendToHome(Call& call, api::HomeTask task, HomeWait wait = {});
void RenewWait(Call& call, std::uint64_t probe, HomeWait wait);

// Requires a result with a block. That of a refused renewal has no timeout.
void OnBlocked(Call& call, api::HomeResult result, bool is_woken, HomeWait wait) {
  api::HomeBlock& block = result.block.value();
  wait.timeout_ms = std::max(wait.timeout_ms, block.timeout_ms);
  wait.audited_flushes.clear();
  call.is_blocked = true;
  call.received = call.now.monotonic;  // Waiting is no latency.
  if (!block.words.empty()) call.words = std::move(block.words);
  if (is_woken || block.is_ready) return SendToHome(call, api::HomeTask::kUnits, wait);
  if (wait.timeout_ms != 0 && WaitedMsOf(call) >= wait.timeout_ms) return call.reply.NullArray();
  if (!result.numbers.empty()) return RenewWait(call, result.numbers[0], std::move(wait));
  SendToHome(call, api::HomeTask::kProbe, wait);
}

// What a request was sent with.
struct SentToHome {
  std::vector<bool> writes;  // There is one for each unit.
  Instant at;
  HomeWait wait;
  bool is_one_too_many = false;  // It must not begin to wait.
};

// A probe changes nothing, and what a pop may have taken is put back. So these go on waiting.
bool OutlastsOutage(const Call& call, const SentToHome& sent, const api::ClientAnswer& answer) {
  const bool is_harmless = call.command->Has(kPops) || (call.is_blocked && !sent.writes[0]);
  return call.command->Has(kBlocks) && is_harmless && sent.writes.size() == 1 &&
         answer.status == api::Status::kUnavailable &&
         Milliseconds(call.now.monotonic - sent.at) >= api::kHomeHoldMs;
}

// As for a flush by itself, the event is on disk before any key is deleted.
void AuditFlushes(Call& call, const std::vector<Bytes>& spaces, HomeWait wait) {
  std::vector<api::Command> notes;
  for (const Bytes& space : spaces) {
    notes.emplace_back(api::NoteFlush{space});
    wait.audited_flushes.push_back(space);
  }
  call.client->NoteWriteTo(call.database);
  call.Ask(std::move(notes), [wait = std::move(wait)](Call& logged) {
    for (const api::ClientAnswer& answer : logged.answers) {
      if (api::HasFailed(answer.status)) return logged.FailWith(answer);
    }
    SendToHome(logged, api::HomeTask::kUnits, wait);
  });
}

void OnHomeAnswer(Call& call, const SentToHome& sent) {
  const std::vector<bool>& writes = sent.writes;
  const api::ClientAnswer answer = std::move(call.answers[0]);
  call.may_have_written = false;
  const bool may_have_popped = sent.wait.may_have_popped;
  if (OutlastsOutage(call, sent, answer)) {
    return OnBlocked(call, {.block = api::HomeBlock{}}, false,
                     {sent.wait.timeout_ms, may_have_popped || answer.maybe});
  }
  std::optional<api::HomeResult> result = api::HomeResultIn(answer);
  if (!result || result->units.size() > writes.size()) {
    api::ClientAnswer failure = api::HasFailed(answer.status) ? answer : DamagedResult();
    const api::ClientAnswer unread{
        .status = failure.status,
        .message = failure.maybe ? std::string(api::CauseIn(failure.message)) : failure.message};
    // A reply that is too large is the first unit's, and so is a wrong route. The others have not
    // run, and are sent again.
    const bool is_of_first = !failure.maybe && (failure.status == api::Status::kTooLarge ||
                                                MisroutingIn(failure.message) != Misrouting::kNone);
    for (std::size_t place = 0; place < (is_of_first ? 1 : writes.size()); ++place) {
      api::ClientAnswer own = writes[place] ? failure : unread;
      if (place == 0 && may_have_popped) api::MarkPerhapsDone(own);
      MemberOf(call, place).FailWith(own);
    }
    return;
  }
  const api::HomeNote note = api::HomeNoteIn(answer);
  if (result->block && sent.is_one_too_many) {
    return call.Fail(OverLimit("ERR " + std::to_string(kBlockedClientsMax) +
                               " clients are blocked at this node already; use more nodes"));
  }
  if (result->block) return OnBlocked(call, *std::move(result), note.is_woken, sent.wait);
  if (!result->names.empty()) return AuditFlushes(call, result->names, sent.wait);
  if (result->units.empty()) return SendToHome(call, api::HomeTask::kUnits);
  MemberOf(call, result->units.size() - 1).owed = {note.owed, false, call.answering_shard};
  OnUnits(call, std::move(result->units));
}

void AskHome(Call& call, api::Transact step, SentToHome sent) {
  if (call.command->Has(kBlocks)) {
    step.home_use = api::HomeUse::kBlocking;
    sent.wait.key = step.key;
  }
  call.least_room = sent.writes.size() * kRoomOfAUnit;
  call.AddStep() = std::move(step);
  call.then = [sent = std::move(sent)](Call& done) { OnHomeAnswer(done, sent); };
}

void RenewWait(Call& call, std::uint64_t probe, HomeWait wait) {
  const api::Program program{.task = api::HomeTask::kRenew, .cursor = probe};
  api::Transact step = api::HomeStepOf(call.database.space, program, false, wait.key);
  step.options.timeout_ms = kProbePatienceMs;
  AskHome(call, std::move(step), {{false}, call.now.monotonic, std::move(wait)});
}

bool AllMayReadNearest(Call& call, std::size_t members) {
  for (std::size_t place = 0; place < members; ++place) {
    if (!MayReadNearest(MemberOf(call, place))) return false;
  }
  return true;
}

// A receipt's pops are delivered or put back together, and only a first unit can block.
bool MayShareRequest(Call& call, std::size_t members) {
  for (std::size_t place = 0; place < members; ++place) {
    const RedisCommand& command = *MemberOf(call, place).command;
    if (command.Has(kPops) || command.Has(kBlocks)) return false;
  }
  return true;
}

void SendToHome(Call& call, api::HomeTask task, HomeWait wait) {
  api::Program program{task, call.reply.resp() == Resp::k3, MayUseAllSpaces(*call.client)};
  program.has_channels = {!program.may_use_all && MayPublish(call)};
  program.waited_ms = WaitedMsOf(call);
  program.audited_flushes = wait.audited_flushes;
  const bool is_probe = task == api::HomeTask::kProbe;
  program.units.reserve(1 + call.followers.size());
  std::vector<bool> writes;
  std::size_t bytes = 0;
  for (std::size_t place = 0; place <= (is_probe ? 0 : call.followers.size()); ++place) {
    api::Unit unit = UnitOf(MemberOf(call, place));
    const std::size_t earlier_scripts = program.names.size();
    MoveScriptsOut(MemberOf(call, place), unit, program.names);
    for (const Bytes& script : std::span(program.names).subspan(earlier_scripts))
      bytes += script.size();
    bool unit_writes = false;
    for (const std::vector<Bytes>& words : unit.commands) {
      const RedisCommand& command = *FindCommand(words[0]);
      unit_writes |= command.use == Use::kWrites || command.Has(kDeletesAllKeys);
      for (const Bytes& word : words) bytes += word.size();
    }
    if (place != 0 && bytes > kHomeStepBytes) {
      program.names.resize(earlier_scripts);
      break;
    }
    writes.push_back(unit_writes && !is_probe);
    program.units.push_back(std::move(unit));
  }
  const auto& first = program.units[0].commands;
  const std::vector<ByteView> keys =
      first.empty() ? std::vector<ByteView>() : KeysOf(*FindCommand(first[0][0]), first[0]);
  const Bytes key(keys.empty() ? ByteView() : keys[0]);
  api::Transact step = api::HomeStepOf(call.database.space, std::move(program),
                                       std::ranges::count(writes, true) != 0, key);
  if (!step.writes && AllMayReadNearest(call, writes.size())) step.options.level = api::Level::kOne;
  step.is_shareable = wait.audited_flushes.empty() && MayShareRequest(call, writes.size());
  if (is_probe) step.options.timeout_ms = kProbePatienceMs;
  const auto& blocked_count = call.around->blocked_count;
  SentToHome sent{std::move(writes), call.now.monotonic, std::move(wait),
                  !call.is_blocked && blocked_count && blocked_count() >= kBlockedClientsMax};
  AskHome(call, std::move(step), std::move(sent));
}

}  // namespace

bool JoinsHomeStep(const Call& call) {
  const bool is_job = call.command->Has(kListsAllKeys) || call.command->Has(kDeletesAllKeys);
  if (!call.database.is_home || is_job || LacksShards(call) || HasNoSlots(call)) return false;
  if (!call.queued) return call.command->use != Use::kConnection && RunsAtHome(*call.command, call);
  if (!IsTransaction(call)) return true;
  const auto is_known = [&](const auto& one) {
    return one->digest && one->space == call.database.space &&
           one->committed_moves == call.database.committed_moves;
  };
  const auto runs_there = [&](const auto& words) { return RunsAtHome(words, call); };
  return std::ranges::all_of(call.queued->watched, is_known) &&
         std::ranges::all_of(call.queued->commands, runs_there);
}

void RunAtHome(Call& call) {
  call.takes_failures = call.goes_alone = true;
  call.sent_at = call.now.monotonic;
  SendToHome(call, api::HomeTask::kUnits);
}

api::Transact HomeTaskOf(const Database& database, const api::Program& task) {
  return api::HomeStepOf(database.space, task, task.task == api::HomeTask::kFlush);
}

std::optional<api::HomeResult> ResultOfHomeTask(const api::ClientAnswer& answer) {
  std::optional<api::HomeResult> result = api::HomeResultIn(answer);
  return result && !result->numbers.empty() ? std::move(result) : std::nullopt;
}

api::ClientAnswer FailureOfHomeTask(const api::ClientAnswer& answer) {
  const std::optional<api::HomeResult> result = api::HomeResultIn(answer);
  if (!result || result->units.empty() || !result->units[0].IsMisrouted()) return DamagedResult();
  return api::Refused(api::Status::kBadRequest, result->units[0].replies[0]);
}

}  // namespace meridian::redis

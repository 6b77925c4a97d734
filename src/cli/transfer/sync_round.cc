#include "cli/transfer/sync_round.h"

#include <algorithm>
#include <map>
#include <utility>

namespace meridian::cli {

void SyncRound::Add(SyncJob& job, CommandWords words, Take take) {
  steps_.push_back({&job, std::move(words), std::move(take)});
}

void SyncRound::AddForgiving(SyncJob& job, CommandWords words, Take take, Forgives forgives) {
  Add(job, std::move(words), std::move(take));
  steps_.back().forgives = std::move(forgives);
}

void SyncRound::AddPage(SyncJob& job, CommandWords words, std::size_t& count, Take take) {
  AddForgiving(job, std::move(words), std::move(take), [&count](const Bytes& error) {
    if (count == 1 || error.starts_with("WRONGTYPE")) return false;
    count = std::max<std::size_t>(count / 8, 1);
    return true;
  });
  steps_.back().is_page = true;
}

void SyncRound::AddProbe(SyncJob& job, CommandWords words, Take take) {
  AddForgiving(job, std::move(words), std::move(take),
               [](const Bytes& error) { return error.starts_with("WRONGTYPE"); });
}

void SyncRound::AddExpiring(SyncJob& job, CommandWords words, std::int64_t deadline_ms) {
  Add(job, std::move(words));
  steps_.back().deadline_ms = deadline_ms;
}

Result<Done> SyncRound::Run(Access access) {
  for (const std::size_t before = reply_bytes_; !steps_.empty();) {
    if (const Result<Done> done = RunPart(access); !done) return done.failure();
    if (reply_bytes_ - before >= kSyncBytesAtOnce)
      std::erase_if(steps_, [](const Step& step) { return step.is_page; });
  }
  expected_bytes_ = 0;
  return Done{};
}

// No reply is read while commands are sent, and a server stops reading when its replies pile up.
// Redis instead keeps them all, so it is asked about few keys at once. At an inexact store, the
// time that a part takes is the error of its deadlines.
std::size_t SyncRound::StepsOfNextPart() const {
  static constexpr std::size_t kNearCommandsMax = 10'000;
  static constexpr std::size_t kNearKeysMax = 256;
  static constexpr std::size_t kDistantCommandsMax = 40'000;
  static constexpr std::size_t kInexactKeysMax = 2048;
  const std::size_t most =
      std::min(steps_.size(), is_distant() ? kDistantCommandsMax : kNearCommandsMax);
  const std::size_t keys_max = !is_distant() ? kNearKeysMax : is_exact() ? most : kInexactKeysMax;
  std::size_t count = 1;
  for (std::size_t keys = 1; count < most; ++count) {
    if (steps_[count].job != steps_[count - 1].job && ++keys > keys_max) break;
  }
  return count;
}

Result<Done> SyncRound::RunPart(Access access) {
  origin_ms_ = is_exact() ? 0 : static_cast<std::int64_t>(EpochMilliseconds(clock_().wall));
  std::vector<CommandWords> commands(StepsOfNextPart());
  for (std::size_t i = 0; i < commands.size(); ++i) {
    commands[i] = std::move(steps_[i].words);
    if (const std::optional<std::int64_t> deadline_ms = steps_[i].deadline_ms)
      commands[i].push_back(std::to_string(std::max<std::int64_t>(*deadline_ms - origin_ms_, 1)));
  }
  const AnyOrder terms{expected_bytes_, access == Access::kReads ? 2 * kSyncBytesAtOnce : SIZE_MAX};
  Result<std::vector<ParsedReply>> replies =
      access == Access::kWritesInOrder
          ? side_.store->Ask(side_.database, commands)
          : side_.store->AskInAnyOrder(side_.database, commands, terms);
  if (!replies) return replies.failure();
  for (std::size_t i = 0; i < commands.size(); ++i) {
    Step step = std::move(steps_.front());
    steps_.pop_front();
    step.words = std::move(commands[i]);
    ParsedReply& reply = (*replies)[i];
    if (IsUnread(reply)) {
      steps_.push_back(std::move(step));
      continue;
    }
    reply_bytes_ += BytesOf(reply);
    TakeReply(step, reply);
  }
  return Done{};
}

void SyncRound::TakeReply(const Step& step, ParsedReply& reply) const {
  if (step.forgives && reply.IsError() && step.forgives(reply.text)) return;
  SyncJob& job = *step.job;
  if (reply.IsError() && (job.is_open || job.outcome.problem.empty())) {
    job.is_open = false;
    job.outcome.problem = name_ + " refuses " + step.words[0] + ": " + reply.text;
    if (reply.text.starts_with("WRONGTYPE"))
      job.outcome.problem = "its type changed while it was read";
  }
  if (job.is_open && step.take) step.take(reply);
}

Result<Done> SyncRound::RunOnDeadlines(const std::vector<SyncJob*>& jobs,
                                       std::vector<TimedEntries>& pages, bool writes) {
  std::map<EntryDeadlines*, std::vector<TimedEntries*>> by_keeper;
  for (TimedEntries& page : pages) {
    if (EntryDeadlines* const keeper = side_.store->entry_deadlines(side_.database, page.key)) {
      by_keeper[keeper].push_back(&page);
    } else if (writes) {
      page.refusal = "it has no such TTLs";
    }
  }
  for (const auto& [keeper, places] : by_keeper) {
    std::vector<TimedEntries> own;
    own.reserve(places.size());
    for (TimedEntries* const page : places) own.push_back(std::move(*page));
    const Result<Done> done =
        writes ? keeper->Write(side_.database, own) : keeper->Read(side_.database, own);
    if (!done) return done.failure();
    for (std::size_t i = 0; i < places.size(); ++i) *places[i] = std::move(own[i]);
  }
  for (std::size_t i = 0; i < pages.size(); ++i) {
    if (pages[i].refusal.empty() || !jobs[i]->is_open) continue;
    jobs[i]->outcome.problem = name_ + (writes ? " does not take" : " does not tell") +
                               " the TTLs of its " + jobs[i]->commands->entries + ": " +
                               pages[i].refusal;
  }
  return Done{};
}

}  // namespace meridian::cli

#include "cli/transfer/sync_round.h"

#include <utility>

namespace meridian::cli {

void SyncRound::Add(SyncJob& job, CommandWords words, Take take) {
  commands_.push_back(std::move(words));
  takers_.push_back({&job, std::move(take)});
}

void SyncRound::AddProbe(SyncJob& job, CommandWords words, Take take) {
  Add(job, std::move(words), std::move(take));
  takers_.back().is_probe = true;
}

Result<Done> SyncRound::Run() {
  const std::vector<CommandWords> commands = std::exchange(commands_, {});
  const auto takers = std::exchange(takers_, {});
  Result<std::vector<ParsedReply>> replies = side_.store->Ask(side_.database, commands);
  if (!replies) return replies.failure();
  for (std::size_t i = 0; i < takers.size(); ++i) {
    const auto& [job, take, is_probe] = takers[i];
    ParsedReply& reply = (*replies)[i];
    if (is_probe && reply.IsError() && reply.text.starts_with("WRONGTYPE")) continue;
    if (reply.IsError() && (job->is_open || job->outcome.problem.empty())) {
      job->is_open = false;
      job->outcome.problem = name_ + " refuses " + commands[i][0] + ": " + reply.text;
      if (reply.text.starts_with("WRONGTYPE"))
        job->outcome.problem = "its type changed while it was read";
    }
    if (job->is_open && take) take(reply);
  }
  return Done{};
}

Result<Done> SyncRound::RunOnDeadlines(const std::vector<SyncJob*>& jobs,
                                       std::vector<TimedEntries>& pages, bool writes) {
  if (EntryDeadlines* const store = side_.store->entry_deadlines(); store && !pages.empty()) {
    const Result<Done> done =
        writes ? store->Write(side_.database, pages) : store->Read(side_.database, pages);
    if (!done) return done.failure();
  } else if (writes) {
    for (TimedEntries& page : pages) page.refusal = "it has no such TTLs";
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

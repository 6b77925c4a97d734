#include "cli/transfer/sync_round.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace meridian::cli {

void SyncRound::Add(SyncJob& job, CommandWords words, Take take) {
  commands_.push_back(std::move(words));
  takers_.push_back({&job, std::move(take)});
}

void SyncRound::AddForgiving(SyncJob& job, CommandWords words, Take take, Forgives forgives) {
  Add(job, std::move(words), std::move(take));
  takers_.back().forgives = std::move(forgives);
}

void SyncRound::AddPage(SyncJob& job, CommandWords words, std::size_t& count, Take take) {
  AddForgiving(job, std::move(words), std::move(take), [&count](const Bytes& error) {
    if (count == 1 || error.starts_with("WRONGTYPE")) return false;
    count = std::max<std::size_t>(count / 8, 1);
    return true;
  });
}

void SyncRound::AddProbe(SyncJob& job, CommandWords words, Take take) {
  AddForgiving(job, std::move(words), std::move(take),
               [](const Bytes& error) { return error.starts_with("WRONGTYPE"); });
}

// No reply is read while commands are sent, and a server stops reading when its replies pile up.
Result<Done> SyncRound::Run() {
  static constexpr std::ptrdiff_t kPipelinedMax = 10'000;
  std::vector<CommandWords> commands = std::exchange(commands_, {});
  const auto takers = std::exchange(takers_, {});
  for (std::ptrdiff_t first = 0; first < std::ssize(commands); first += kPipelinedMax) {
    const std::ptrdiff_t count = std::min(kPipelinedMax, std::ssize(commands) - first);
    const auto part = std::make_move_iterator(commands.begin() + first);
    const Result<Done> done =
        RunPart({part, part + count}, {takers.begin() + first, takers.begin() + first + count});
    if (!done) return done.failure();
  }
  return Done{};
}

Result<Done> SyncRound::RunPart(const std::vector<CommandWords>& commands,
                                std::span<const Taker> takers) {
  Result<std::vector<ParsedReply>> replies = side_.store->Ask(side_.database, commands);
  if (!replies) return replies.failure();
  for (std::size_t i = 0; i < takers.size(); ++i) {
    const auto& [job, take, forgives] = takers[i];
    ParsedReply& reply = (*replies)[i];
    if (forgives && reply.IsError() && forgives(reply.text)) continue;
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
  if (EntryDeadlines* const store = side_.store->entry_deadlines(side_.database);
      store && !pages.empty()) {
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

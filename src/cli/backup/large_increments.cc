#include "cli/backup/large_increments.h"

#include <algorithm>
#include <string>
#include <utility>

#include "api/typed_steps.h"

namespace meridian::cli {
namespace {

bool HasAddedNothing(const api::ClientAnswer& answer) {
  if (answer.status != api::Status::kOk) return !answer.maybe;
  const api::StepResult<std::int64_t> sum = api::NumberOfStep(answer);
  const auto* const failure = std::get_if<api::StepFailure>(&sum);
  return failure != nullptr && failure->cause != api::StepFailure::Cause::kDamaged;
}

}  // namespace

std::vector<api::ClientAnswer> AddLargeAmounts(const Session& session, const RestoreLock& lock,
                                               std::vector<api::Increment> increments) {
  std::vector<client::CallCommand> commands;
  commands.reserve(increments.size());
  for (const api::Increment& one : increments) commands.emplace_back(api::LargeIncrementStep(one));
  std::vector<api::ClientAnswer> answers = lock.DoAll(session, commands);
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (HasAddedNothing(answers[i])) open.push_back(i);
  }
  // The client takes only 2^53 of one counter at a time, so a round has one step of each.
  while (!open.empty()) {
    commands.clear();
    for (const std::size_t i : open) {
      api::Increment step = increments[i];
      step.by = std::clamp(step.by, -kIncrementStepMax, kIncrementStepMax);
      step.returns_value = false;
      increments[i].by -= step.by;
      commands.emplace_back(std::move(step));
    }
    std::vector<api::ClientAnswer> stepped = lock.DoAll(session, commands);
    for (std::size_t at = 0; at < open.size(); ++at) answers[open[at]] = std::move(stepped[at]);
    std::erase_if(open, [&](std::size_t i) {
      return increments[i].by == 0 || answers[i].status != api::Status::kOk;
    });
  }
  return answers;
}

}  // namespace meridian::cli

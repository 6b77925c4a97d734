#include "redis/call.h"

#include <algorithm>
#include <utility>

#include "api/loading.h"
#include "api/perhaps_done.h"
#include "redis/command_table.h"

namespace meridian::redis {

// Clients repeat whatever was answered with CLUSTERDOWN: so only what has changed nothing is.
std::string ErrorOf(const api::ClientAnswer& answer, const RedisCommand& command) {
  if (!api::HasFailed(answer.status)) return {};
  if (answer.maybe) return "ERR " + api::PerhapsDone(answer.message);
  if (api::IsLoading(answer)) return "LOADING " + answer.message;
  const bool may_repeat =
      command.multi_role != MultiRole::kExecute && command.use != Use::kWrites &&
      (answer.status == api::Status::kUnavailable || answer.status == api::Status::kOverloaded);
  if (answer.status == api::Status::kForbidden) return "NOPERM " + answer.message;
  if (answer.status == api::Status::kTooLarge) return OverLimit("ERR " + answer.message);
  return (may_repeat ? "CLUSTERDOWN " : "ERR ") + answer.message;
}

api::ClientAnswer TooMuchAtOnce(std::size_t answer_bytes_max) {
  return {.status = api::Status::kTooLarge,
          .message = "what is asked for has more than " + std::to_string(answer_bytes_max >> 20) +
                     " MiB: ask for less at once"};
}

api::Transact& Call::AddStep() {
  return *StepIn(asked.emplace_back(std::in_place_type<api::KeyCommand>,
                                    std::in_place_type<api::WriteCommand>,
                                    std::in_place_type<api::Transact>));
}

api::Transact& Call::AddStep(const api::Transact& model) {
  return *StepIn(asked.emplace_back(std::in_place_type<api::KeyCommand>,
                                    std::in_place_type<api::WriteCommand>, model));
}

void Call::Resume() {
  may_have_written |= answers_may_have_written;
  const auto failure = std::ranges::find_if(answers, api::HasFailed, &api::ClientAnswer::status);
  if (failure != answers.end() && !takes_failures) return FailWith(*failure);
  std::exchange(then, nullptr)(*this);
}

void Call::Fail(ByteView error) {
  reply.Fail(error);
  then = nullptr;
  asked.clear();
}

void Call::FailWith(api::ClientAnswer failure) {
  failure.maybe |= may_have_written;
  if (!failure.maybe) misrouting = MisroutingIn(failure.message);
  NoteFailure(failure.status);
  Fail(ErrorOf(failure, *command));
}

std::shared_ptr<api::Program> Call::LendWords(std::size_t of_followers) {
  borrower = spare_program ? std::move(spare_program) : api::ProgramOf({});
  std::vector<std::vector<Bytes>>& commands = borrower->units[0].commands;
  commands.reserve(1 + of_followers);
  commands.push_back(std::move(words));
  for (std::size_t i = 0; i < of_followers; ++i) commands.push_back(std::move(followers[i]->words));
  return borrower;
}

void Call::TakeWordsBack() {
  if (!borrower) return;
  std::shared_ptr<api::Program> program = std::move(borrower);
  std::vector<std::vector<Bytes>>& commands = program->units[0].commands;
  for (std::size_t i = 0; i < commands.size(); ++i) {
    (i == 0 ? words : followers[i - 1]->words) = std::move(commands[i]);
  }
  if (program.use_count() != 1 || commands.size() != 1) return;
  commands.clear();
  program->may_use_all = program->forbids_script_writes = false;
  spare_program = std::move(program);
}

Call Call::Inner(std::vector<Bytes> inner_words) const {
  const RedisCommand* const inner = FindCommand(inner_words.at(0));
  Call call{inner, std::move(inner_words), database, client, around, now, Reply(reply.resp())};
  call.database.reads_nearest = false;
  call.number = number;
  call.division = division;
  call.answer_bytes_max = answer_bytes_max;
  return call;
}

}  // namespace meridian::redis

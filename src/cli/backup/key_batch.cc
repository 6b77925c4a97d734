#include "cli/backup/key_batch.h"

#include "api/pages.h"
#include "api/typed_steps.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kSilentBatchesMax = 3;

// Returns why a command has failed, or nothing.
std::optional<std::string> FailureIn(const api::KeyCommand& command,
                                     const api::ClientAnswer& answer) {
  if (answer.status > api::Status::kNotFound) return answer.message;
  const auto* const clear = api::WriteIn<api::Clear>(command);
  if (clear != nullptr && !answer.values.empty()) {
    const bool has_pages = crdt::IsCollection(clear->kind) && clear->element.empty();
    const auto cleared = Decode<api::Cleared>(answer.values[0]);
    if (!cleared || (!has_pages && !cleared->next.empty()))
      return "a counter was deleted only in part";
  } else if (api::WriteIn<api::Transact>(command) != nullptr) {
    if (std::holds_alternative<api::StepFailure>(api::StandingIn(answer, true)))
      return "a score was refused";
  }
  return std::nullopt;
}

}  // namespace

CallAnswers KeyBatch::Read(const CallCommands& reads) {
  return Send(reads);
}

CallAnswers KeyBatch::Write(const CallCommands& writes) {
  for (const client::CallCommand& write : writes)
    changed_.insert(api::OnKeyOf(std::get<api::KeyCommand>(write)).key);
  return target_.is_preview ? CallAnswers(writes.size()) : Send(writes);
}

CallAnswers KeyBatch::Send(const CallCommands& commands) {
  CallAnswers answers = target_.lock.DoAll(target_.session, commands);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const api::ClientAnswer& answer = answers[i];
    const auto& command = std::get<api::KeyCommand>(commands[i]);
    const Bytes& key = api::OnKeyOf(command).key;
    asked_.insert(key);
    target_.figures.may_have_written |=
        api::IsWrite(command) && (answer.maybe || answer.status == api::Status::kOk);
    if (const auto reason = FailureIn(command, answer)) NoteFailure(key, answer, *reason);
  }
  return answers;
}

void KeyBatch::NoteFailure(const Bytes& key, const api::ClientAnswer& answer,
                           const std::string& reason) {
  if (answer.status == api::Status::kForbidden) refusal_ = reason;
  if (client::IsWorthRetrying(answer.status)) unserved_.insert(key);
  failures_.try_emplace(key, reason);
}

Result<Done> KeyBatch::Report(const std::function<KeyChange(const Bytes& key)>& change_of) {
  if (refusal_) return Fail(ErrorCode::kInvalidArgument, *refusal_);
  if (auto held = target_.lock.Confirm(); !held) return held;
  KeysRestored& figures = target_.figures;
  for (const auto& [key, count] : written_) figures.written += HasFailed(key) ? 0 : count;
  for (const Bytes& key : changed_) {
    if (!HasFailed(key)) target_.changed.Add(key, change_of(key));
  }
  for (const auto& [key, reason] : failures_) {
    std::string line = "namespace ";
    line.append(target_.space.target.name).append(", key ").append(Escaped(key));
    Complain(line.append(": ").append(reason));
  }
  figures.failed_keys += failures_.size();
  figures.was_unavailable |= !unserved_.empty();
  if (asked_.empty()) return Done{};
  figures.silent_batches = unserved_.size() == asked_.size() ? figures.silent_batches + 1 : 0;
  if (figures.silent_batches < kSilentBatchesMax) return Done{};
  return Fail(ErrorCode::kIo, "gave up: region " + target_.session.region +
                                  " does not answer; the remaining keys were not tried");
}

}  // namespace meridian::cli

#include "api/home_backup.h"

#include <utility>

#include "api/home_program.h"

namespace meridian::api {
namespace {

// No Program begins with this byte.
constexpr std::uint8_t kBackupStepMark = 0x80;
constexpr std::uint32_t kBackupStepTimeoutMs = 8000;
constexpr std::size_t kRestoredRowsMax = 2000;
constexpr std::size_t kRestoredBytesMax = std::size_t{1} << 20;
constexpr std::size_t kPagesOfChangesMax = 200;

}  // namespace

Transact HomeStepOf(const std::string& space, const HomeBackupStep& step) {
  Transact transact = HomeStepOf(space, Program{}, step.Writes(), "(backup)");
  transact.commands = nullptr;
  transact.program = EncodeVersioned(kBackupStepMark, step);
  transact.options.timeout_ms = kBackupStepTimeoutMs;
  return transact;
}

bool IsHomeBackupStep(const Transact& step) {
  return step.program.starts_with(static_cast<char>(kBackupStepMark));
}

Result<HomeBackupStep> HomeBackupStepIn(const Transact& step) {
  return DecodeVersioned<HomeBackupStep>(kBackupStepMark, step.program);
}

Result<HomeBackupResult> ReadHomeSnapshot(const AskHome& ask, NamespaceId any_space,
                                          const TakeHomeRows& take) {
  HomeBackupStep step{.spaces = {any_space}};
  for (std::size_t in_place = 0; in_place < kPagesOfChangesMax;) {
    Result<HomeBackupResult> result = ask(step);
    if (!result) return result;
    if (!result->refusal.empty()) return Fail(ErrorCode::kOverloaded, result->refusal);
    if (const auto taken = take(std::exchange(result->rows, {})); !taken) return taken.failure();
    if (result->is_done) return result;
    in_place = result->reading.place == step.reading.place ? in_place + 1 : 0;
    step.reading = std::move(result->reading);
  }
  return Fail(ErrorCode::kOverloaded, "its rows change faster than they can be read");
}

Result<HomeBackupResult> HomeRestore::Take(HomeBackupStep::Kind kind) {
  step_.kind = kind;
  if (kind > HomeBackupStep::Kind::kBegin) ++step_.number;
  Result<HomeBackupResult> result = ask_(step_);
  if (!result || result->refusal.empty()) return result;
  return Fail(ErrorCode::kInvalidArgument, result->refusal);
}

Result<HomeBackupResult> HomeRestore::Look() {
  Result<HomeBackupResult> result = Take(HomeBackupStep::Kind::kLook);
  if (result) step_.restore.serial = result->serial + 1;
  return result;
}

Result<Done> HomeRestore::Begin(std::uint64_t chance, bool replaces) {
  step_.restore.chance = chance;
  step_.replaces = replaces;
  Result<HomeBackupResult> result = Take(HomeBackupStep::Kind::kBegin);
  while (result && !result->is_done) result = Take(HomeBackupStep::Kind::kErase);
  return result ? Result<Done>(Done{}) : result.failure();
}

Result<Done> HomeRestore::Flush() {
  if (step_.rows.empty()) return Done{};
  const Result<HomeBackupResult> result = Take(HomeBackupStep::Kind::kWrite);
  step_.rows.clear();
  bytes_ = 0;
  return result ? Result<Done>(Done{}) : result.failure();
}

Result<Done> HomeRestore::Write(std::vector<HomeRow> rows) {
  for (HomeRow& row : rows) {
    const std::size_t bytes = row.key.size() + (row.value ? row.value->size() : 0);
    if (step_.rows.size() == kRestoredRowsMax || bytes_ + bytes > kRestoredBytesMax) {
      if (auto flushed = Flush(); !flushed) return flushed;
    }
    bytes_ += bytes;
    step_.rows.push_back(std::move(row));
  }
  return Done{};
}

Result<Done> HomeRestore::End() {
  if (auto flushed = Flush(); !flushed) return flushed;
  const Result<HomeBackupResult> result = Take(HomeBackupStep::Kind::kEnd);
  return result ? Result<Done>(Done{}) : result.failure();
}

}  // namespace meridian::api

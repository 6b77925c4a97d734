#include "cli/transfer/transfer_runs.h"

#include <cstdio>
#include <iomanip>
#include <optional>
#include <sstream>

#include "cli/admin/consent.h"
#include "cli/exit_codes.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "cli/transfer/follower.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/signals.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr int kTransferScansMax = 3;
constexpr Duration kBetweenCheckpoints = std::chrono::seconds(1);

void TellTransferProblems(const Mirror& mirror, std::size_t count_max) {
  std::size_t told = 0;
  for (const auto& [key, problem] : mirror.problems()) {
    if (told == count_max) break;
    ++told;
    Complain("database " + std::to_string(key.first) + ", key " + Escaped(key.second) + ": " +
             Escaped(problem));
  }
  if (mirror.problem_count() > told)
    Complain("and " + FormatCount(mirror.problem_count() - told) + " more keys");
}

int FailTransfer(const Mirror& mirror, const Error& error) {
  Complain(Escaped(error.message));
  if (IsPermanent(error)) return error.code == ErrorCode::kCorrupt ? kExitNo : kExitUsage;
  Complain("stopped after " + FormatCount(mirror.keys_scanned()) + " keys; it can be run again");
  return mirror.may_have_written() ? kExitMaybe : kExitUnavailable;
}

// A source without any key, beside a target that has some, is more likely a wrong address than a
// finished copy.
int TellSkippedDatabases(Mirror& mirror) {
  const Result<std::vector<std::uint32_t>> skipped = mirror.SkippedDatabases();
  if (!skipped) return FailTransfer(mirror, skipped.error());
  for (const std::uint32_t database : *skipped) {
    Complain("database " + std::to_string(database) +
             " is empty at the source, so the target's keys in it were not compared, and were left "
             "alone; name it as the source's database to include them");
  }
  return mirror.used_databases().empty() && !skipped->empty() ? kExitNo : kExitOk;
}

// A checkpoint of the previous release, or of servers that have changed since, starts over.
Result<Done> ResumeTransfer(Mirror& mirror, const TransferRun& run) {
  if (run.checkpoint_file.empty() || !io::FileExists(run.checkpoint_file)) return Done{};
  const Result<Bytes> text = io::ReadFile(run.checkpoint_file);
  if (!text || !text->starts_with(run.description + ' ')) {
    return Fail(
        ErrorCode::kInvalidArgument,
        text ? run.checkpoint_file + " is not a checkpoint of this copy" : text.error().message);
  }
  std::istringstream rest(text->substr(run.description.size()));
  std::string mark;
  ScanPosition at;
  Mirror::KeyName witness;
  const bool is_whole = !!(rest >> mark >> at.database >> at.is_at_target >> at.shard >>
                           at.cursor >> witness.first >> std::quoted(witness.second));
  if (is_whole && mark == mirror.ResumeMark() && mirror.used_databases().contains(at.database) &&
      mirror.TargetHas(witness)) {
    std::printf("resuming at the checkpoint; keys before it are not compared again\n");
    mirror.ResumeAt(std::move(at));
  }
  return Done{};
}

// A checkpoint never passes a problem, or the run that resumes would not report it.
Result<Done> SaveCheckpoint(Mirror& mirror, const TransferRun& run) {
  const std::optional<ScanPosition>& at = mirror.position();
  if (run.checkpoint_file.empty() || !at || !mirror.witness() || mirror.problem_count() != 0)
    return Done{};
  const Result<std::string> doubt = mirror.Doubt();
  if (!doubt) return doubt.failure();
  if (!doubt->empty() || mirror.ResumeMark().empty()) return Done{};
  std::ostringstream text;
  text << run.description << ' ' << mirror.ResumeMark() << ' ' << at->database << ' '
       << at->is_at_target << ' ' << at->shard << ' ' << at->cursor << ' '
       << mirror.witness()->first << ' ' << std::quoted(mirror.witness()->second);
  const Result<Done> written = io::WriteFile(run.checkpoint_file, text.str());
  return written ? written : Fail(ErrorCode::kInvalidArgument, written.error().message);
}

// Returns why the scan may have missed keys, or an empty text.
Result<std::string> ScanOnce(Mirror& mirror, const TransferRun& run, bool resumes) {
  const Result<StoreState> source = mirror.InspectSource();
  Result<Done> done = source ? mirror.BeginScan(*source) : source.failure();
  if (done && resumes) done = ResumeTransfer(mirror, run);
  Progress progress(run.label, kUnknownTotal);
  for (Instant next_checkpoint{}; done && mirror.position();) {
    done = mirror.ScanPage();
    const Instant now = io::Now().monotonic;
    progress.Update(now, mirror.keys_scanned());
    if (!done || now < next_checkpoint) continue;
    next_checkpoint = now + kBetweenCheckpoints;
    done = SaveCheckpoint(mirror, run);
  }
  progress.Finish(io::Now().monotonic, mirror.keys_scanned());
  // A key may have changed while it was read, or may have met a short outage.
  if (done) done = mirror.RetryProblems(Mirror::kProblemsKept);
  return done ? mirror.Doubt() : done.failure();
}

class FollowRun {
 public:
  FollowRun(Mirror& mirror, TrackingWatch& watch, const TransferRun& run)
      : mirror_(mirror), watch_(watch), run_(run), follower_(mirror, watch, io::Now) {}

  int Run() {
    io::CatchInterrupt();
    while (true) {
      const Result<Done> done = follower_.Step();
      if (!done && (IsPermanent(done.error()) || interrupted_))
        return FailTransfer(mirror_, done.error());
      TellNews();
      if (io::WasInterrupted() && !interrupted_) {
        interrupted_ = io::Now().monotonic;
        Say("finishing; interrupt again to stop at once");
      }
      if (const std::optional<int> code = interrupted_ ? Finish(*interrupted_) : std::nullopt)
        return *code;
      if (IsStatusDue()) TellStatus();
      if (!done || follower_.IsIdle()) io::SleepFor(kBetweenRounds);
    }
  }

 private:
  static constexpr Duration kBetweenRounds = std::chrono::milliseconds(100);
  static constexpr Duration kBetweenStatusLines = std::chrono::seconds(2);
  static constexpr std::size_t kProblemsShown = 10;

  static void Say(const std::string& line) {
    std::printf("%s\n", line.c_str());
    std::fflush(stdout);
  }

  void TellNews() {
    const std::string reason = follower_.TakeRescanReason();
    if (!reason.empty()) Say("scanning again: " + Escaped(reason));
    if (follower_.is_tracking() || watch_.refusal().empty() ||
        std::exchange(has_told_polling_, true))
      return;
    Say("the source does not report changes, so it is scanned repeatedly: " +
        Escaped(watch_.refusal()));
  }

  std::string LagElsewhere() const {
    return run_.lag_elsewhere ? run_.lag_elsewhere() : std::string();
  }

  std::string Status() const {
    const std::optional<Instant> until = follower_.complete_until();
    if (!until) return "scanning: " + FormatCount(mirror_.keys_scanned()) + " keys so far";
    const std::string behind = FormatDuration(io::Now().monotonic - *until) + " behind";
    if (mirror_.problem_count() != 0) {
      return behind + "; do not switch: " + FormatCount(mirror_.problem_count()) +
             " keys cannot be copied";
    }
    if (!follower_.IsCaughtUp()) {
      return behind + ", " + FormatCount(follower_.keys_waiting()) +
             " keys waiting; the source is changing";
    }
    if (mirror_.used_databases().empty()) return behind + "; the source has no keys";
    const std::string lag = LagElsewhere();
    if (!lag.empty()) return behind + "; do not switch yet: " + lag;
    return behind +
           "; safe to switch if the source's writers are stopped: press Ctrl-C, then start the "
           "clients";
  }

  // A repeated scan forgets the known problems until it meets them again, so a line waits a while
  // for its end.
  bool IsStatusDue() const {
    const bool is_scanning_again =
        !follower_.is_tracking() && follower_.complete_until() && !follower_.IsIdle();
    const Duration delay = is_scanning_again ? kBetweenStatusLines : Duration::zero();
    return io::Now().monotonic >= next_status_ + delay;
  }

  void TellStatus() {
    Say(Status());
    if (std::exchange(problems_told_, mirror_.problem_count()) != mirror_.problem_count()) {
      TellTransferProblems(mirror_, kProblemsShown);
    }
    next_status_ = io::Now().monotonic + kBetweenStatusLines;
  }

  // The verdict rests on rounds that began after the interrupt.
  std::optional<int> Finish(Instant interrupted) {
    const std::optional<Instant> until = follower_.complete_until();
    if (!until) {
      Complain("stopped before the scan had finished; the copy is incomplete");
      return kExitInterrupted;
    }
    if (*until < interrupted) return std::nullopt;
    if (mirror_.problem_count() != 0) {
      TellTransferProblems(mirror_, Mirror::kProblemsKept);
      Complain("do not switch: " + FormatCount(mirror_.problem_count()) +
               " keys are left out or different");
      return kExitNo;
    }
    if (follower_.last_change_found() > drained_.value_or(kNever)) {
      Complain("do not switch: the source is still being written");
      return kExitNo;
    }
    if (!drained_) drained_ = *until;
    if (!follower_.IsCaughtUp() || !LagElsewhere().empty()) return std::nullopt;
    const int code = TellSkippedDatabases(mirror_);
    if (code == kExitOk) Say("the copy is complete; start the clients");
    return code;
  }

  Mirror& mirror_;
  TrackingWatch& watch_;
  const TransferRun& run_;
  Follower follower_;
  std::optional<Instant> interrupted_;
  std::optional<Instant>
      drained_;  // This round has copied all that was written before the interrupt.
  Instant next_status_{};
  std::uint64_t problems_told_ = 0;
  bool has_told_polling_ = false;
};

}  // namespace

std::optional<int> AskBeforeOverwriting(Mirror& mirror, const std::string& lag) {
  static constexpr std::size_t kRisksCounted = 10'000;
  static constexpr std::size_t kRisksShown = 10;
  const auto keys = mirror.KeysAtRisk(kRisksCounted);
  if (!keys) return FailTransfer(mirror, keys.error());
  if (keys->empty() && lag.empty()) return std::nullopt;
  std::vector<std::string> risks;
  if (!lag.empty()) risks.push_back("keys that other regions wrote may be overwritten: " + lag);
  if (!keys->empty()) {
    risks.push_back((keys->size() < kRisksCounted ? "" : "at least ") + FormatCount(keys->size()) +
                    " keys of the target are overwritten or deleted, such as:");
  }
  for (const auto& [key, problem] : *keys) {
    if (risks.size() > kRisksShown) break;
    risks.push_back("database " + std::to_string(key.first) + ", key " + Escaped(key.second) +
                    ": " + Escaped(problem));
  }
  const std::optional<int> refused = RefusalFor(risks, false);
  if (!refused) mirror.GiveConsent();
  return refused;
}

int RunTransferOnce(Mirror& mirror, const TransferRun& run) {
  std::string doubt;
  for (int scans = 0; scans == 0 || (!doubt.empty() && scans < kTransferScansMax); ++scans) {
    if (scans != 0) Complain("scanning again: " + doubt);
    Result<std::string> scanned = ScanOnce(mirror, run, scans == 0);
    if (!scanned) return FailTransfer(mirror, scanned.error());
    doubt = std::move(*scanned);
  }
  if (!run.checkpoint_file.empty()) {
    if (const Result<Done> removed = io::Remove(run.checkpoint_file); !removed)
      Complain(removed.error().message);
  }
  TellTransferProblems(mirror, Mirror::kProblemsKept);
  const int code = TellSkippedDatabases(mirror);
  if (code != kExitOk) return code;
  const std::string equal = FormatCount(mirror.keys_scanned());
  const std::string different = FormatCount(mirror.problem_count());
  if (run.verifies) {
    std::printf("%s keys are equal; %s differences\n", equal.c_str(), different.c_str());
  } else {
    std::printf("copied %s keys; %s are left out or different\n", equal.c_str(), different.c_str());
  }
  if (!doubt.empty()) Complain("keys may have been missed: " + doubt);
  return doubt.empty() && mirror.problem_count() == 0 ? kExitOk : kExitNo;
}

int RunTransferFollowing(Mirror& mirror, TrackingWatch& watch, const TransferRun& run) {
  return FollowRun(mirror, watch, run).Run();
}

}  // namespace meridian::cli

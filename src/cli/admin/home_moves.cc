#include "cli/admin/home_moves.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "cli/admin/consent.h"
#include "cli/admin/utc_text.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr Duration kBetweenHomeSurveys = std::chrono::milliseconds(200);
// A region counts another as heard for three seconds after its last message.
constexpr Duration kHearingSettlesIn = std::chrono::seconds(4);
constexpr Duration kHandoverTakes = std::chrono::seconds(2);
constexpr Duration kLeaseLasts = std::chrono::seconds(5);
constexpr Duration kFailoverTakes = std::chrono::seconds(10);

void TellOfMove(const std::string& line) {
  std::printf("%s\n", line.c_str());
  std::fflush(stdout);
}

Instant DeadlineOfMove(const HomeMove& move) {
  return io::Now().monotonic + std::chrono::seconds(move.timeout_s);
}

bool IsLastingRefusal(const api::ClientAnswer& answer) {
  return answer.status == api::Status::kConflict || answer.status == api::Status::kForbidden ||
         answer.status == api::Status::kBadRequest;
}

int ComplainOfRefusal(const std::string& what, const api::ClientAnswer& answer) {
  Complain(what + ": " + answer.message);
  return answer.status == api::Status::kConflict ? kExitNo : kExitUsage;
}

int ComplainOfSilence(const HomeSurvey& survey, RegionId region) {
  Complain(survey.NameOf(region) + " does not report: " + survey.silences.at(region));
  return survey.is_forbidden ? kExitUsage : kExitUnavailable;
}

// A region that has just died or returned would make an election seem possible, or impossible.
// After a cut all regions still report, so a force is refused only once the whole time has passed.
HomeSurvey SettledSurvey(HomeLinks& links, const HomeMove& move, bool forces) {
  const Instant deadline = io::Now().monotonic + kHearingSettlesIn;
  for (;; io::SleepFor(kBetweenHomeSurveys)) {
    const bool is_last = io::Now().monotonic >= deadline;
    HomeSurvey survey = links.Survey(move.home);
    const bool is_there = survey.Serves() && survey.Where() == move.to;
    const bool would_refuse = forces && !is_there && survey.Candidate() != nullptr;
    if (is_last || (!would_refuse && (survey.Serves() || survey.IsSettled()))) return survey;
  }
}

std::string PromoteLine(const HomeSurvey& survey, RegionId region) {
  return "meridian home promote " + survey.placement->name + ' ' + survey.NameOf(region);
}

std::string LossAfter(const HomeSurvey& survey, RegionId clock, std::uint64_t time_ms) {
  return "writes after " + UtcText(time_ms) + ", by the clock of " + survey.NameOf(clock);
}

// A home goes on writing entries while nobody confirms them, so the end of its own log is no bound.
bool HasWrittenLast(const api::HomeReport& copy) {
  return copy.condition == api::CopyCondition::kComplete && copy.last.written_by == copy.region;
}

std::string LossOfOtherHomes(const HomeSurvey& survey, RegionId region) {
  return "no write that " + survey.NameOf(region) +
         " has acknowledged, but all that any other region has taken as a later home";
}

// Returns the other region of two, if each reply has waited for this copy. With a third region, the
// voters may have changed without its knowing.
RegionId SolePartnerOf(const HomeSurvey& survey, const api::HomeReport& copy) {
  const bool has_all = survey.SurvivesRegion() && survey.placement->replicas.size() == 2 &&
                       copy.condition == api::CopyCondition::kComplete && copy.is_voter &&
                       copy.voters.size() == 2;
  if (!has_all) return {};
  const RegionId other = copy.voters[copy.voters[0] == copy.region ? 1 : 0];
  return survey.placement->replicas.contains(other) ? other : RegionId{};
}

std::string ForecastOfForce(const HomeSurvey& survey, const api::HomeReport& copy) {
  const std::string command = '`' + PromoteLine(survey, copy.region) + " --force`";
  if (copy.condition != api::CopyCondition::kComplete) {
    return "the copy of " + survey.NameOf(copy.region) + " is " + NameOf(copy.condition) +
           (copy.condition == api::CopyCondition::kCopying
                ? ", and cannot be promoted"
                : ", so " + command + " may lose any of the data");
  }
  if (HasWrittenLast(copy)) return command + " would lose " + LossOfOtherHomes(survey, copy.region);
  const std::string loss = LossAfter(survey, copy.last.written_by, copy.last.time_ms);
  const RegionId partner = SolePartnerOf(survey, copy);
  if (partner == RegionId{}) return command + " would lose any " + loss;
  return command + " would lose no acknowledged write, unless " + survey.NameOf(partner) +
         " was itself promoted by force and took " + loss;
}

// A region that hears the home refuses to be forced.
int ComplainOfNoElection(const HomeSurvey& survey, const api::HomeReport& named) {
  const api::HomeReport* const home = survey.Home();
  const api::HomeReport& target = home != nullptr && Hears(named, home->region) ? *home : named;
  std::string text = survey.Outage() +
                     "\nno election is possible, because no standby hears a majority of the "
                     "voters; nothing was changed\n" +
                     ForecastOfForce(survey, target);
  const api::HomeReport* const furthest = survey.Furthest();
  if (furthest != nullptr && (target.condition != api::CopyCondition::kComplete ||
                              EndsEarlier(target.last, furthest->last))) {
    text += '\n' + survey.NameOf(furthest->region) + " has a better copy: ";
    text += ForecastOfForce(survey, *furthest);
  }
  Complain(text);
  return kExitNo;
}

// Under `survives: node` the election would discard the writes of the very region that was named.
int ComplainOfIsolation(const HomeSurvey& survey, RegionId target) {
  const RegionId candidate = survey.Candidate()->region;
  Complain(survey.Outage() + '\n' + survey.NameOf(target) + " cannot be elected, because " +
           survey.NameOf(candidate) + " does not hear it; nothing was changed\n`" +
           PromoteLine(survey, candidate) + "` would fail over without it");
  return kExitNo;
}

void TellOfLoss(const HomeSurvey& survey, RegionId clock, std::uint64_t time_ms) {
  TellOfMove("any " + LossAfter(survey, clock, time_ms) + ", are lost");
  TellOfMove("`meridian home discarded " + survey.placement->name +
             "` lists them if their region returns with its disks before it is removed");
}

// A region that was elected twice in a row has inherited from itself, and then the end of its log
// before the first election counts.
void TellOfElection(const HomeSurvey& before, const api::HomeReport& home) {
  TellOfMove(before.NameOf(home.region) + " is elected");
  if (before.SurvivesRegion()) return;
  const api::HomeReport* const was = before.Of(home.region);
  if (was == nullptr) return TellOfLoss(before, home.inherited_from, home.inherited_ms);
  if (was->last.written_by == home.region) return;
  if (home.inherited_from == was->last.written_by) {
    return TellOfLoss(before, home.inherited_from, home.inherited_ms);
  }
  TellOfLoss(before, was->last.written_by, was->last.time_ms);
}

int ElectHome(HomeLinks& links, const HomeMove& move, const HomeSurvey& before) {
  const Instant deadline = DeadlineOfMove(move);
  TellOfMove(before.Outage() + "; holding an election");
  for (HomeSurvey survey = before;; survey = links.Survey(move.home)) {
    if (survey.Serves()) return TellOfElection(before, *survey.Home()), kExitOk;
    if (io::Now().monotonic >= deadline) {
      Complain(survey.Outage() + "\nnobody was elected in time, and somebody still may be: see " +
               "`meridian home status`");
      return kExitMaybe;
    }
    if (const api::HomeReport* const candidate = survey.Candidate()) {
      const api::ClientAnswer answer =
          links.AskOne(candidate->region, {move.home.name, api::HomeOrder::kStand});
      if (IsLastingRefusal(answer)) return ComplainOfRefusal("no election is held", answer);
    }
    io::SleepFor(kBetweenHomeSurveys);
  }
}

// The target itself refuses if it hears a home or a better copy.
std::vector<std::string> RisksOfForce(const HomeSurvey& survey, const api::HomeReport& target) {
  const std::string name = survey.NameOf(target.region);
  std::vector<std::string> risks;
  if (target.condition == api::CopyCondition::kBlank) {
    risks.push_back(name + " has never had the log of this home, or has lost its disks: the home " +
                    "starts empty, unless " + name + " held it before it had standbys");
    risks.emplace_back(
        "if a region returns with the old log, that one may win, and then all writes "
        "from now on are discarded without being listed");
  } else if (target.condition == api::CopyCondition::kDoubtful) {
    risks.push_back("too many replicas in " + name + " have lost their disks: its copy may lack " +
                    "any write and hold parts of transactions, and it replaces all other copies");
  }
  for (const auto& [region, other] : survey.reports) {
    if (region == target.region || Hears(target, region)) continue;
    if (other.why_not_serving.empty()) {
      risks.push_back(survey.NameOf(region) + " still serves as the home, and goes on until it " +
                      "hears " + name + "; all that it takes until then is discarded");
    } else if (other.condition == api::CopyCondition::kComplete &&
               EndsEarlier(target.last, other.last)) {
      risks.push_back(survey.NameOf(region) + " has later writes than " + name);
    }
  }
  return risks;
}

void TellOfForce(const HomeSurvey& before, const api::HomeReport& home) {
  const std::string name = before.NameOf(home.region);
  TellOfMove("home " + before.placement->name + " is in " + name + ", which goes on alone");
  const api::HomeReport& was = *before.Of(home.region);
  if (home.inherited_from == RegionId{}) return TellOfMove("it has inherited no log");
  if (HasWrittenLast(was)) return TellOfMove("this loses " + LossOfOtherHomes(before, home.region));
  if (const RegionId partner = SolePartnerOf(before, was); partner != RegionId{}) {
    return TellOfMove("no acknowledged write is lost, unless " + before.NameOf(partner) +
                      " was itself promoted by force and took " +
                      LossAfter(before, home.inherited_from, home.inherited_ms));
  }
  if (was.condition == api::CopyCondition::kDoubtful) {
    TellOfMove("its copy was doubtful, so it may lack writes of any time");
  }
  TellOfLoss(before, home.inherited_from, home.inherited_ms);
}

// An order whose answer was lost may have been obeyed, and then its repetition is refused.
int OrderForce(HomeLinks& links, const HomeMove& move, const HomeSurvey& before) {
  const api::HomeReport& was = *before.Of(move.to);
  const Instant deadline = DeadlineOfMove(move);
  for (bool may_be_done = false;; io::SleepFor(kBetweenHomeSurveys)) {
    const api::ClientAnswer answer =
        links.AskOne(move.to, {move.home.name, api::HomeOrder::kForce});
    const Result<api::HomeReport> forced = HomeReportIn(answer);
    if (forced) return TellOfForce(before, *forced), kExitOk;
    if (IsLastingRefusal(answer)) {
      const Result<api::HomeReport> is = HomeReportIn(links.AskOne(move.to, {move.home.name}));
      const bool is_done = answer.status == api::Status::kConflict && is && is->is_home &&
                           (is->last.generation != was.last.generation || was.last.index == 0);
      if (is_done) return TellOfForce(before, *is), kExitOk;
      return ComplainOfRefusal("--force is refused", answer);
    }
    may_be_done = may_be_done || answer.maybe;
    if (io::Now().monotonic < deadline) continue;
    Complain(before.NameOf(move.to) + " was not promoted in time: " + forced.error().message);
    if (!may_be_done) return kExitUnavailable;
    return Complain("perhaps done: see `meridian home status`"), kExitMaybe;
  }
}

// A home that was just cut off serves until its lease ends, and cannot move. So with `may_elect`,
// it returns nothing once the home has been out for longer than a handover takes.
std::optional<int> FollowMove(HomeLinks& links, const HomeMove& move, bool may_elect) {
  const Instant deadline = DeadlineOfMove(move);
  const Instant doubts_until = io::Now().monotonic + (may_elect ? kLeaseLasts : Duration{});
  Instant served_at = io::Now().monotonic;
  const Instant must_serve_by = std::min(deadline, io::Now().monotonic + kFailoverTakes);
  std::string objection;
  for (bool is_ordered = false;; io::SleepFor(kBetweenHomeSurveys)) {
    const HomeSurvey survey = links.Survey(move.home);
    const std::string target = survey.NameOf(move.to);
    if (survey.Serves() && survey.Where() == move.to) {
      return TellOfMove("home " + move.home.name + " is in " + target + ", and serves"), kExitOk;
    }
    if (survey.Serves()) {
      served_at = io::Now().monotonic;
      const api::ClientAnswer answer =
          links.AskOne(survey.Where(), {move.home.name, api::HomeOrder::kMove, target});
      const bool is_final = answer.status != api::Status::kConflict || served_at >= doubts_until;
      if (!is_ordered && IsLastingRefusal(answer) && is_final) {
        return ComplainOfRefusal(
            "home " + move.home.name + " stays in " + survey.NameOf(survey.Where()), answer);
      }
      is_ordered = is_ordered || answer.status == api::Status::kOk || answer.maybe;
      objection = IsLastingRefusal(answer) ? " (" + answer.message + ')' : "";
    } else if (survey.is_forbidden) {
      return Complain(survey.Outage()), kExitUsage;
    } else if (may_elect && io::Now().monotonic >= served_at + kHandoverTakes) {
      return std::nullopt;
    } else if (!is_ordered && io::Now().monotonic >= must_serve_by) {
      Complain(survey.Outage() + "\nonly a home that serves can move; see `" +
               PromoteLine(survey, move.to) + '`');
      return kExitUnavailable;
    }
    if (io::Now().monotonic < deadline) continue;
    std::string text = "home " + move.home.name + " has not moved to " + target + " in time";
    text += objection;
    if (is_ordered) text += ", and still may: see `meridian home status`";
    Complain(text);
    return is_ordered ? kExitMaybe : kExitUnavailable;
  }
}

}  // namespace

int MoveHome(HomeLinks& links, const HomeMove& move) {
  return FollowMove(links, move, false).value_or(kExitMaybe);
}

int PromoteHome(HomeLinks& links, const HomeMove& move) {
  for (bool may_elect = true;; may_elect = false) {
    const HomeSurvey survey = SettledSurvey(links, move, false);
    const api::HomeReport* const target = survey.Of(move.to);
    if (target == nullptr) return ComplainOfSilence(survey, move.to);
    if (!survey.Serves()) {
      const api::HomeReport* const candidate = survey.Candidate();
      if (candidate == nullptr) return ComplainOfNoElection(survey, *target);
      if (candidate != target && !Hears(*candidate, move.to) && !survey.SurvivesRegion())
        return ComplainOfIsolation(survey, move.to);
      const int code = ElectHome(links, move, survey);
      return code == kExitOk ? MoveHome(links, move) : code;
    }
    if (const std::optional<int> code = FollowMove(links, move, may_elect)) return *code;
  }
}

int ForceHome(HomeLinks& links, const HomeMove& move, bool yes) {
  const HomeSurvey survey = SettledSurvey(links, move, true);
  const api::HomeReport* const target = survey.Of(move.to);
  if (target == nullptr) return ComplainOfSilence(survey, move.to);
  if (survey.Serves() && survey.Where() == move.to) return MoveHome(links, move);
  if (survey.Candidate() != nullptr) {
    Complain("--force is refused: " +
             (survey.Serves() ? survey.NameOf(survey.Where()) + " is the home, and serves"
                              : std::string("an election is possible")) +
             "; run `" + PromoteLine(survey, move.to) + '`');
    return kExitNo;
  }
  if (const auto refused = RefusalFor(RisksOfForce(survey, *target), yes)) return *refused;
  return OrderForce(links, move, survey);
}

}  // namespace meridian::cli

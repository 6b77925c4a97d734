#include "local/upgrade/upgrade.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "api/request_rules.h"

namespace meridian::local {
namespace {

constexpr Duration kUpgradeStep = std::chrono::milliseconds(100);
// A system whose last process is slow to start is asked less often.
constexpr std::uint64_t kQuickSteps = 100;
constexpr Duration kSlowUpgradeStep = std::chrono::seconds(1);
constexpr Duration kSurveyTimeout = std::chrono::seconds(4);
// The first node of a region surveys at once. The others do so in case that one is down.
constexpr Duration kOthersSurveyAfter = std::chrono::seconds(2);
constexpr Duration kFinalizeTimeout = std::chrono::seconds(10);
// Nodes propose the view one after the other, so that they rarely compete.
constexpr Duration kProposersApart = std::chrono::milliseconds(250);

api::ClientAnswer Finalized() {
  return {.values = {nlohmann::json{{"format", kNewestFormat}}.dump()}};
}

}  // namespace

void Upgrade::Start(Moment now, const DiskOwner& owner) {
  owner_ = owner;
  on_disk_ = ClaimDisk(turn_, owner);
  gossip_.Learn(on_disk_);
  has_old_disk_ = IsHeld();
  if (!has_old_disk_) return;
  log_.Write(Severity::kInfo, WhyHeld());
  if (Rank() != 0) next_survey_ = now.monotonic + kOthersSurveyAfter + kProposersApart * Rank();
}

// A gateway needs the view to reach the other regions, and telling it writes nothing.
bool Upgrade::Take(Moment now, const Message& message) {
  if (gossip_.Take(now, message)) {
    JudgeSurvey(now);
    return true;
  }
  if (!IsHeld()) return false;
  if (const auto ask = UnpackIf<ViewRequest>(message.body)) views_.OnAsk(now, message.from, *ask);
  return true;
}

std::string Upgrade::WhyHeld() const {
  MERIDIAN_CHECK(IsHeld());
  if (gossip_.MeetsRetiredFormat()) return gossip_.Objection();
  std::string why = "its disks have format " + std::to_string(gossip_.known()) +
                    ", and are opened once no region runs that format any more";
  if (obstacles_.empty()) return why;
  return why + " (" + obstacles_ +
         "); stop all processes of the system that run an earlier release, and start this release "
         "on those" +
         "; if a region is lost, run `meridian region undrain --force " + ring_.region().name + '`';
}

void Upgrade::MarkDisk() {
  if (gossip_.known() <= on_disk_) return;
  on_disk_ = gossip_.known();
  SetDiskFormat(turn_, owner_, on_disk_);
  log_.Write(Severity::kInfo, "the system has format " + std::to_string(on_disk_) +
                                  "; releases that lack it cannot open this disk");
}

void Upgrade::Finalize(Moment now, RequestTag tag) {
  const auto refuse = [&](api::Status status, std::string why) {
    turn_.Reply(tag, api::EncodeAnswer(Refused(status, std::move(why))));
  };
  if (ring_.format() == kNewestFormat) {
    return turn_.Reply(tag, api::EncodeAnswer(Finalized()), turn_.Barrier());
  }
  if (!ring_.IsKnown() || !ring_.HasSelf()) {
    return refuse(api::Status::kUnavailable, "this node is not part of the ring; ask another");
  }
  if (!gossip_.is_final()) {
    if (ring_.region().away || ring_.removed() != Epoch{}) {
      return refuse(api::Status::kConflict, "this region is away or removed; ask another region");
    }
    if (ring_.stage() != topology::Stage::kStable) {
      return refuse(api::Status::kConflict,
                    "a topology change is under way; wait until it is complete");
    }
    if (gossip_.newest() < kNewestFormat) {
      return refuse(api::Status::kConflict, "not upgraded: " + owner_.name);
    }
    BeginSurvey(now);  // Answers from before this request are no evidence for it.
  }
  operators_.push_back(tag);
  operators_wait_until_ = now.monotonic + kFinalizeTimeout;
}

std::int64_t Upgrade::Rank() const {
  return std::ranges::count_if(ring_.Nodes(),
                               [&](NodeId node) { return node.value < ring_.self().number; });
}

// A new system passes through the oldest format that runs, and then rises once more.
bool Upgrade::RisesUnasked() const {
  return is_new_system_ && gossip_.known() == kOldestRunningFormat &&
         common_format_ > kOldestRunningFormat;
}

// Every node of a new system must answer, so there it is enough that one in each region asks.
bool Upgrade::SurveysUnasked() const {
  if (!ring_.IsKnown() || gossip_.is_final()) return false;
  if (gossip_.is_running()) return RisesUnasked();
  return has_old_disk_ || ring_.region().nodes.front().id.value == ring_.self().number;
}

void Upgrade::BeginSurvey(Moment now) {
  survey_.emplace(ring_, ++last_round_, kNewestFormat);
  survey_ends_ = now.monotonic + kSurveyTimeout;
  next_step_ = now.monotonic;
}

void Upgrade::JudgeSurvey(Moment now) {
  const std::vector<FormatCall> answers = gossip_.TakeAnswers();
  if (!survey_ || gossip_.is_final()) return;
  // A node that stood still may find all answers waiting, but they are too old to count.
  const bool is_late = now.monotonic >= survey_ends_;
  const bool has_stood_still = now.monotonic >= survey_ends_ + 2 * kSlowUpgradeStep;
  for (const FormatCall& answer : answers) {
    if (!is_late) survey_->OnAnswer(answer);
  }
  const auto enough = is_late ? FormatSurvey::Enough::kMostNodes : FormatSurvey::Enough::kAllNodes;
  const bool may_count = !is_late || (has_old_disk_ && !has_stood_still);
  if (!gossip_.is_running() && may_count && !gossip_.MeetsRetiredFormat() &&
      survey_->FoundNoRetiredFormat(enough)) {
    is_new_system_ = !has_old_disk_ && survey_->FoundNewSystem();
    Raise(now, kOldestRunningFormat);
  }
  if (is_new_system_) common_format_ = std::min(common_format_, survey_->CommonFormat());
  const Format goal = survey_->goal();
  if (!survey_->awaited().empty() && !is_late) return;
  std::string obstacles = survey_->Obstacles();
  if (is_late && obstacles.empty()) obstacles = "the answers came too late; try again";
  survey_.reset();
  const bool is_news = std::exchange(obstacles_, obstacles) != obstacles;
  if (is_news && IsHeld() && !gossip_.MeetsRetiredFormat())
    log_.Write(Severity::kWarning, WhyHeld());
  if (!obstacles.empty()) return AnswerAll(Refused(api::Status::kConflict, obstacles));
  if (RisesUnasked() && Supports(goal, Capability::kMergeChoice)) gossip_.LearnNewSystem();
  if (RisesUnasked() || !operators_.empty()) Raise(now, goal);
}

void Upgrade::Raise(Moment now, Format format) {
  gossip_.Learn(format);
  propose_at_ = next_step_ = now.monotonic;
}

bool Upgrade::AwaitsView() const {
  return gossip_.is_running() && ring_.IsKnown() && ring_.format() < gossip_.known();
}

void Upgrade::ProposeView(Moment now) {
  if (!propose_at_) propose_at_ = now.monotonic + kProposersApart * Rank();
  if (now.monotonic >= *propose_at_)
    views_.ProposeFormat(now, gossip_.known(), gossip_.is_new_system());
}

void Upgrade::AnswerAll(const api::ClientAnswer& answer) {
  const BatchId after = answer.status == api::Status::kOk ? turn_.Barrier() : BatchId{};
  for (const RequestTag tag : std::exchange(operators_, {})) {
    turn_.Reply(tag, api::EncodeAnswer(answer), after);
  }
}

void Upgrade::FollowView(Moment) {
  if (!AwaitsView()) propose_at_.reset();
  if (ring_.format() != kNewestFormat) return;
  survey_.reset();
  AnswerAll(Finalized());
}

bool Upgrade::HasWork() const {
  if (ring_.format() == kNewestFormat) return false;
  return survey_ || !operators_.empty() || SurveysUnasked() || AwaitsView();
}

void Upgrade::Tick(Moment now) {
  gossip_.Tick(now);
  if (!HasWork() || now.monotonic < next_step_) return;
  if (!survey_ && SurveysUnasked() && now.monotonic >= next_survey_) BeginSurvey(now);
  const bool is_slow = ++steps_ > kQuickSteps && operators_.empty();
  next_step_ = now.monotonic + (is_slow ? kSlowUpgradeStep : kUpgradeStep);
  if (gossip_.is_final() || (operators_.empty() && !SurveysUnasked())) survey_.reset();
  if (gossip_.is_final() && now.monotonic >= operators_wait_until_) {
    api::ClientAnswer late = Refused(api::Status::kTimeout,
                                     "the upgrade is final, but too few nodes of this region "
                                     "have answered to put it in force");
    late.maybe = true;
    AnswerAll(late);
  }
  if (AwaitsView()) ProposeView(now);
  if (!survey_) return;
  for (const ProcessId process : survey_->awaited())
    gossip_.Send(survey_->QuestionFor(process, gossip_.known()));
  JudgeSurvey(now);
}

Instant Upgrade::NextDeadline() const {
  return std::min(gossip_.NextDeadline(), HasWork() ? next_step_ : kNever);
}

}  // namespace meridian::local

#include "local/upgrade/upgrade.h"

#include <algorithm>
#include <string>

#include "api/request_rules.h"

namespace meridian::local {
namespace {

constexpr Duration kUpgradeStep = std::chrono::milliseconds(100);
// A system whose last process is slow to start is asked less often.
constexpr std::uint64_t kQuickSteps = 100;
constexpr Duration kSlowUpgradeStep = std::chrono::seconds(1);
constexpr Duration kSurveyTimeout = std::chrono::seconds(4);
constexpr Duration kFinalizeTimeout = std::chrono::seconds(10);
// Nodes propose the view one after the other, so that they rarely compete.
constexpr Duration kProposersApart = std::chrono::milliseconds(250);

api::ClientAnswer Finalized() {
  return {.values = {R"({"format":)" + std::to_string(kNewestFormat) + "}"}};
}

}  // namespace

void Upgrade::Start(const DiskOwner& owner) {
  owner_ = owner;
  on_disk_ = ClaimDisk(turn_, owner);
  gossip_.Learn(on_disk_);
}

void Upgrade::MarkDisk() {
  if (gossip_.known() <= on_disk_) return;
  on_disk_ = gossip_.known();
  SetDiskFormat(turn_, owner_, on_disk_);
  if (!gossip_.is_final()) return;
  log_.Write(Severity::kInfo, "the system has format " + std::to_string(on_disk_) +
                                  "; earlier releases cannot open this disk");
}

void Upgrade::Finalize(Moment now, RequestTag tag) {
  const auto refuse = [&](api::Status status, std::string why) {
    turn_.Reply(tag, api::EncodeAnswer(Refused(status, std::move(why))));
  };
  if (ring_.format() == kNewestFormat) {
    return turn_.Reply(tag, api::EncodeAnswer(Finalized()), turn_.Barrier());
  }
  if (!minter_.HasStarted() || !ring_.IsKnown() || !ring_.HasSelf()) {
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
    if (gossip_.speaks() < kFormatProtocol) {
      return refuse(api::Status::kConflict,
                    "not upgraded: " + owner_.name + "; start it without --protocol");
    }
    BeginSurvey(now);  // Answers from before this request are no evidence for it.
  }
  operators_.push_back(tag);
  operators_wait_until_ = now.monotonic + kFinalizeTimeout;
}

// Every node of the system must answer, so it is enough that one in each region asks.
bool Upgrade::LooksForNewSystem() const {
  return gossip_.known() == kNoFormat && minter_.HasStarted() && ring_.IsKnown() &&
         ring_.region().nodes.front().id.value == ring_.self().number;
}

void Upgrade::BeginSurvey(Moment now) {
  survey_.emplace(ring_, minter_.NewMessageId());
  survey_ends_ = now.monotonic + kSurveyTimeout;
  next_step_ = now.monotonic;
}

void Upgrade::OnCall(Moment now, ProcessId from, const FormatCall& call) {
  const std::optional<FormatCall> answer = gossip_.OnCall(from, call);
  if (!answer || !survey_) return;
  survey_->OnAnswer(*answer);
  JudgeSurvey(now);
}

void Upgrade::JudgeSurvey(Moment now) {
  const bool is_late = now.monotonic >= survey_ends_;
  const bool is_new = !is_late && gossip_.known() == kNoFormat && survey_->FoundNewSystem();
  if (!survey_->awaited().empty() && !is_late && !is_new) return;
  // A node that stood still may find all answers waiting, but they are too old to count.
  std::string obstacles = survey_->Obstacles();
  if (is_late && obstacles.empty()) obstacles = "the answers came too late; try again";
  survey_.reset();
  if (!is_new && !obstacles.empty()) return AnswerAll(Refused(api::Status::kConflict, obstacles));
  if (!is_new && operators_.empty()) return;
  gossip_.Learn(kNewestFormat);
  propose_at_ = now.monotonic;
  ProposeView(now);
}

void Upgrade::ProposeView(Moment now) {
  if (!propose_at_) {
    const auto before = std::ranges::count_if(
        ring_.Nodes(), [&](NodeId node) { return node.value < ring_.self().number; });
    propose_at_ = now.monotonic + kProposersApart * before;
  }
  if (now.monotonic >= *propose_at_) views_.ProposeFormat(now, kNewestFormat);
}

void Upgrade::AnswerAll(const api::ClientAnswer& answer) {
  const BatchId after = answer.status == api::Status::kOk ? turn_.Barrier() : BatchId{};
  for (const RequestTag tag : std::exchange(operators_, {})) {
    turn_.Reply(tag, api::EncodeAnswer(answer), after);
  }
}

void Upgrade::FollowView(Moment) {
  if (ring_.format() != kNewestFormat) return;
  survey_.reset();
  AnswerAll(Finalized());
}

bool Upgrade::HasWork() const {
  if (ring_.format() == kNewestFormat) return false;
  return survey_ || !operators_.empty() || LooksForNewSystem() ||
         (gossip_.is_final() && ring_.IsKnown());
}

void Upgrade::Tick(Moment now) {
  gossip_.Tick(now);
  if (!HasWork() || now.monotonic < next_step_) return;
  if (!survey_ && LooksForNewSystem()) BeginSurvey(now);
  const bool is_slow = ++steps_ > kQuickSteps && operators_.empty();
  next_step_ = now.monotonic + (is_slow ? kSlowUpgradeStep : kUpgradeStep);
  if (gossip_.is_final()) {
    survey_.reset();
    if (now.monotonic >= operators_wait_until_) {
      api::ClientAnswer late = Refused(api::Status::kTimeout,
                                       "the upgrade is final, but too few nodes of this region "
                                       "have answered to put it in force");
      late.maybe = true;
      AnswerAll(late);
    }
    return ProposeView(now);
  }
  if (!survey_) return;
  for (const ProcessId process : std::set<ProcessId>(survey_->awaited())) {
    if (const auto answer = gossip_.Send(survey_->QuestionFor(process))) survey_->OnAnswer(*answer);
  }
  JudgeSurvey(now);
}

Instant Upgrade::NextDeadline() const {
  return std::min(gossip_.NextDeadline(), HasWork() ? next_step_ : kNever);
}

}  // namespace meridian::local

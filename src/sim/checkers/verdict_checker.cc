#include "sim/checkers/verdict_checker.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/fail_stop.h"
#include "sim/checkers/held_writes.h"

namespace meridian::sim {
namespace {

constexpr Duration kSurveyTakes = std::chrono::milliseconds(200);
constexpr Duration kInquiryPatience = std::chrono::seconds(3);

}  // namespace

void VerdictChecker::Start() {
  is_on_ = true;
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(1, 2000)), [this] { Begin(); });
}

void VerdictChecker::Begin() {
  const RegionId region = random_.Pick(cluster_.topology().regions).id;
  const topology::Topology& topology = cluster_.ring(region).topology();
  question_ = random_.OneIn(4) ? api::Question::kFitToStop : api::Question::kFitForClients;
  inquiry_.emplace(question_, topology, region, kInquiryPatience);
  began_ = cluster_.now();
  Step();
}

void VerdictChecker::Step() {
  if (!is_on_) return;
  const api::Inquiry::Step step = inquiry_->Next();
  if (step.kind == api::Inquiry::Step::Kind::kSurvey) return Survey();
  if (step.kind == api::Inquiry::Step::Kind::kCompare) return Compare(step.with);
  Start();
}

void VerdictChecker::Survey() {
  const auto survey = std::make_shared<api::Survey>();
  survey->asked_at = cluster_.now() - began_;
  for (const ProcessId gateway : cluster_.gateways()) {
    cluster_.Ask(gateway, api::GetEvidence{}, [survey, gateway](const api::ClientAnswer& answer) {
      survey->regions[gateway.region].told.push_back(
          OrStop(api::DecodeEvidence(answer.values.at(0))));
    });
  }
  cluster_.queue().After(kSurveyTakes, [this, survey] {
    if (!is_on_) return;
    survey->ended_at = cluster_.now() - began_;
    inquiry_->Add(*survey);
    CheckVerdict();
    CheckLoss();
    Step();
  });
}

void VerdictChecker::Compare(RegionId with) {
  const topology::Region& region = *inquiry_->topology().FindRegion(inquiry_->region());
  const ProcessId gateway{region.id, Role::kGateway, random_.Pick(region.gateways).id};
  const auto id = std::make_shared<std::uint64_t>(0);
  cluster_.Ask(gateway, api::BeginComparison{inquiry_->topology().FindRegion(with)->name, {}, {}},
               [id](const api::ClientAnswer& answer) {
                 if (answer.status != api::Status::kOk) return;
                 const Bytes& json = answer.values.at(0);
                 *id = std::stoull(json.substr(json.find(':') + 1));
               });
  cluster_.queue().After(kSurveyTakes, [this, gateway, with, id] {
    AwaitComparison(gateway, with, *id, cluster_.now() + kInquiryPatience);
  });
}

void VerdictChecker::AwaitComparison(ProcessId gateway, RegionId with, std::uint64_t id,
                                     Instant deadline) {
  const wan::Comparison* const comparison =
      id != 0 && cluster_.IsUp(gateway) ? cluster_.gateway(gateway).audit().Find(id) : nullptr;
  if (comparison != nullptr && !comparison->is_done() && cluster_.now() < deadline) {
    return cluster_.queue().After(kSurveyTakes,
                                  [=, this] { AwaitComparison(gateway, with, id, deadline); });
  }
  api::Compared compared;
  if (comparison != nullptr && comparison->is_done()) {
    compared = {comparison->figures().complete, true, comparison->figures().rows_differing, {}};
  }
  inquiry_->Add(with, compared);
  Step();
}

bool VerdictChecker::IsPromised(const Op& put, Instant before) const {
  if (put.kind != OpKind::kPut || put.fate != Fate::kAcked || put.ended >= before) return false;
  const auto& copies = cluster_.topology().FindPlacement(PlacementOf(cluster_, put))->replicas;
  return !put.sloppy && put.copies >= copies.at(put.region) / 2 + 1 &&
         cluster_.DisksReplaced(put.region) == 0;
}

void VerdictChecker::CheckVerdict() {
  if (inquiry_->Judge().safety != api::Safety::kSafe) return;
  ++safe_verdicts_;
  const RegionId region = inquiry_->region();
  const bool stops = question_ == api::Question::kFitToStop;
  for (const Op& put : history_) {
    if (!IsPromised(put, began_) || (put.region == region) != stops) continue;
    for (const auto& [holder, copies] :
         inquiry_->topology().FindPlacement(PlacementOf(cluster_, put))->replicas) {
      if ((holder == region) == stops || !LacksPut(cluster_, dots_, holder, put)) continue;
      return violations_.Add("called safe: region " + std::to_string(region.value) +
                             (stops ? " to stop" : " for clients") + ", and region " +
                             std::to_string(holder.value) + " lacks " + ToString(put));
    }
  }
}

// Clocks may step here, so a bound that compares them is not judged.
void VerdictChecker::CheckLoss() {
  const RegionId region = inquiry_->region();
  const auto loss = inquiry_->survey().LossOf(inquiry_->topology(), region);
  if (!loss || loss->is_by_clock) return;
  const Instant from = began_ + inquiry_->survey().asked_at - loss->window;
  // These are announced as lost whole, also while a region that gives them up still has a copy.
  const std::vector<std::string> sole = api::SoleCopiesIn(inquiry_->topology(), region);
  for (const Op& put : history_) {
    if (put.region != region || !IsPromised(put, from)) continue;
    const std::string& space = cluster_.topology().FindNamespace(put.key.first)->name;
    if (std::ranges::count(sole, space) != 0) continue;
    const auto& holders = inquiry_->topology().FindPlacement(PlacementOf(cluster_, put))->replicas;
    const bool is_elsewhere = std::ranges::any_of(holders, [&](const auto& holder) {
      return holder.first != region && !LacksPut(cluster_, dots_, holder.first, put);
    });
    if (is_elsewhere || holders.size() == 1) continue;
    return violations_.Add("understated: a loss of " + std::to_string(Milliseconds(loss->window)) +
                           " ms is announced, and no other region holds " + ToString(put));
  }
}

}  // namespace meridian::sim

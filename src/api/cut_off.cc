#include "api/cut_off.h"

#include <algorithm>
#include <utility>

#include "api/survey.h"

namespace meridian::api {
namespace {

// By then the others have noticed a cut that parts them too, and a gateway has restarted.
constexpr Duration kAsksOutsideAfter = std::chrono::seconds(3);
// This outlasts the turn to another node, and its handshakes from another continent.
constexpr Duration kTestimonyLastsFor = std::chrono::seconds(5);

}  // namespace

RegionStanding StandingIn(std::string_view body) {
  if (body.find(R"("isolated")") != std::string_view::npos) return RegionStanding::kIsolated;
  const bool has_lag = body.find(R"("lag_seconds")") != std::string_view::npos;
  return has_lag ? RegionStanding::kHearsOthers : RegionStanding::kAlone;
}

std::vector<Witness> WitnessesFor(const topology::Topology& topology, RegionId region) {
  std::vector<Witness> witnesses;
  if (PeersOf(topology, region).empty()) return witnesses;
  for (const topology::Region& other : topology.regions) {
    if (other.id == region || other.nodes.empty() || topology.IsRemoved(other.id)) continue;
    Witness& witness = witnesses.emplace_back(Witness{other.name, {}});
    for (const topology::Node& node : other.nodes) witness.nodes.push_back(node.name);
    witness.can_take_clients = std::ranges::all_of(topology.placements, [&](const auto& one) {
      return !one.IsSharedWith(region) || one.replicas.size() == 1 || one.IsServedIn(other.id);
    });
  }
  if (witnesses.size() < kWitnessesNeeded) witnesses.clear();
  return witnesses;
}

std::vector<CutOffWatch::Question> CutOffWatch::Beat(Instant now, RegionStanding own,
                                                     std::vector<Witness> witnesses,
                                                     const std::vector<std::string>& unheard_by) {
  if (own != RegionStanding::kIsolated) {
    *this = {};
    return {};
  }
  witnesses_ = std::move(witnesses);
  if (!isolated_since_) isolated_since_ = now;
  if (now - *isolated_since_ < kAsksOutsideAfter) return {};
  std::vector<Question> questions;
  for (const Witness& witness : witnesses_) {
    Testimony& testimony = testimonies_[witness.region];
    if (std::ranges::count(unheard_by, witness.region) != 0) {
      testimony = {testimony.turn, now, true};
      continue;
    }
    if (asked_at_ && (!testimony.serves || testimony.asked_at != asked_at_)) ++testimony.turn;
    const std::string& node = witness.nodes[testimony.turn % witness.nodes.size()];
    questions.push_back({witness.region, node, now});
  }
  asked_at_ = now;
  return questions;
}

void CutOffWatch::OnAnswer(const Question& question, RegionStanding standing) {
  if (!isolated_since_ || question.asked_at < *isolated_since_) return;
  Testimony& testimony = testimonies_[question.region];
  if (testimony.asked_at > question.asked_at) return;
  testimony.asked_at = question.asked_at;
  testimony.serves = standing == RegionStanding::kHearsOthers;
}

std::vector<std::string> CutOffWatch::ServingRegions(Instant now) const {
  std::vector<std::string> serving;
  bool has_room_for_clients = false;
  for (const Witness& witness : witnesses_) {
    const auto found = testimonies_.find(witness.region);
    if (found == testimonies_.end() || !found->second.serves) continue;
    if (now - *found->second.asked_at > kTestimonyLastsFor) continue;
    serving.push_back(witness.region);
    has_room_for_clients = has_room_for_clients || witness.can_take_clients;
  }
  if (serving.size() < kWitnessesNeeded || !has_room_for_clients) serving.clear();
  return serving;
}

std::string CutOffWatch::WhyCutOff(Instant now) const {
  std::string names;
  for (const std::string& region : ServingRegions(now)) {
    names += (names.empty() ? "" : ", ") + region;
  }
  return names.empty() ? names : "this region is cut off, and others serve without it: " + names;
}

}  // namespace meridian::api

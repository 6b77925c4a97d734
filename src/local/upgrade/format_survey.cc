#include "local/upgrade/format_survey.h"

#include <algorithm>
#include <vector>

namespace meridian::local {
namespace {

constexpr std::size_t kNamesMax = 12;

// Appends "reason: a, b, c" to the text.
void AddObstacle(std::string& text, const topology::Topology& topology, const char* reason,
                 const std::vector<ProcessId>& processes) {
  if (processes.empty()) return;
  text += (text.empty() ? "" : "; ") + std::string(reason) + ": ";
  std::vector<std::string> names;
  for (const ProcessId process : processes) {
    std::string name = topology.NameOf(process);
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  for (std::size_t i = 0; i < std::min(names.size(), kNamesMax); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() > kNamesMax) {
    text += " and " + std::to_string(names.size() - kNamesMax) + " more";
  }
}

}  // namespace

FormatSurvey::FormatSurvey(const topology::Ring& ring, std::uint64_t round, Format goal)
    : ring_(ring), round_(round), goal_(goal), epoch_(ring.topology().epoch) {
  for (const topology::Region& region : ring.topology().regions) {
    if (region.id != ring.self().region) {
      if (region.gateways.empty() || ring.region().gateways.empty()) continue;
      const bool is_skipped = region.away || region.state == topology::RegionState::kRemoved;
      skips_a_region_ = skips_a_region_ || is_skipped;
      if (is_skipped) continue;
    }
    for (const NodeId node : region.Members()) awaited_.insert(NodeProcess(region.id, node));
    for (const topology::Gateway& gateway : region.gateways) {
      awaited_.insert({region.id, Role::kGateway, gateway.id});
    }
  }
  awaited_.erase(ring.self());
}

FormatCall FormatSurvey::QuestionFor(ProcessId process, Format known) const {
  return {.round = round_, .from = ring_.self(), .to = process, .newest = goal_, .known = known};
}

void FormatSurvey::OnAnswer(const FormatCall& answer) {
  if (answer.round != round_ || !awaited_.contains(answer.from)) return;
  answers_[answer.from] = answer;
  // A neighbor answers for an earlier release from memory, which a restart may have outdated.
  if (answer.newest >= goal_) awaited_.erase(answer.from);
}

std::string FormatSurvey::Obstacles() const {
  std::vector<ProcessId> old;
  std::vector<ProcessId> other_revision;
  std::vector<ProcessId> other_epoch;
  for (const auto& [process, answer] : answers_) {
    if (answer.newest < goal_) {
      old.push_back(process);
    } else if (answer.revision != RevisionOf(goal_)) {
      other_revision.push_back(process);
    } else if (answer.epoch != epoch_) {
      other_epoch.push_back(process);
    }
  }
  if (ring_.topology().epoch != epoch_) other_epoch.push_back(ring_.self());
  std::vector<ProcessId> silent(awaited_.begin(), awaited_.end());
  std::erase_if(silent, [&](ProcessId process) { return answers_.contains(process); });
  const topology::Topology& topology = ring_.topology();
  std::string text;
  AddObstacle(text, topology, "not upgraded", old);
  AddObstacle(text, topology, "built for another revision of the format", other_revision);
  AddObstacle(text, topology, "at another epoch of the topology", other_epoch);
  AddObstacle(text, topology, "not reached", silent);
  return text;
}

bool FormatSurvey::FoundNoRetiredFormat(Enough enough) const {
  const auto is_free = [](const auto& one) {
    const FormatCall& answer = one.second;
    return answer.known < kOldestFormat && answer.revision == RevisionOf(answer.newest);
  };
  const auto has_answered = [&](const topology::Region& region) {
    const std::vector<NodeId> members = region.Members();
    const auto silent = std::ranges::count_if(members, [&](NodeId node) {
      const ProcessId process = NodeProcess(region.id, node);
      return awaited_.contains(process) && !answers_.contains(process);
    });
    return silent == 0 || (enough == Enough::kMostNodes && 2 * silent < std::ssize(members));
  };
  return ring_.topology().epoch == epoch_ && std::ranges::all_of(answers_, is_free) &&
         std::ranges::all_of(ring_.topology().regions, has_answered);
}

bool FormatSurvey::FoundNewSystem() const {
  const auto is_new = [](const auto& one) { return one.second.known == kNoFormat; };
  return !skips_a_region_ && std::ranges::all_of(answers_, is_new);
}

Format FormatSurvey::CommonFormat() const {
  Format common = goal_;
  for (const auto& [process, answer] : answers_) common = std::min(common, answer.newest);
  return common;
}

}  // namespace meridian::local

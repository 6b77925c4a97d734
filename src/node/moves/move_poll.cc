#include "node/moves/move_poll.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

constexpr Duration kBetweenMoveCallsMin = std::chrono::milliseconds(100);
constexpr Duration kBetweenMoveCallsMax = std::chrono::seconds(1);

}  // namespace

void MovePoll::Begin(Moment now, std::uint64_t term, std::vector<PlacementId> placements) {
  awaited_before_ = Awaited();
  call_ = {ring_.self(), {}, term, call_.round + 1, std::move(placements)};
  awaited_.clear();
  for (const topology::Region& region : ring_.topology().regions) {
    if (region.state == topology::RegionState::kRemoved) continue;
    for (const NodeId node : region.Members()) awaited_[NodeProcess(region.id, node)];
  }
  seen_.clear();
  behind_.clear();
  has_more_ = false;
  repeats_ = 0;
  began_ = call_at_ = now.monotonic;
  Tick(now);
}

// In a long round those that have reported are called too, so that their status names the cause.
void MovePoll::Tick(Moment now) {
  if (awaited_.empty() || now.monotonic < call_at_) return;
  const Duration waited = now.monotonic - began_;
  call_at_ = now.monotonic + std::clamp(std::max(2 * round_trip_, waited / 4), kBetweenMoveCallsMin,
                                        kBetweenMoveCallsMax);
  for (const auto& [node, hindrance] : awaited_) taken_.try_emplace(node);
  for (const auto& [node, batch] : taken_) {
    const bool is_told = waited >= kBetweenMoveCallsMax && ring_.topology().Has(node);
    if (!awaited_.contains(node) && !is_told) continue;
    call_.to = node;
    call_.batch = batch;
    send_(now, call_, repeats_);
  }
  ++repeats_;
}

bool MovePoll::Take(Moment now, const local::KeyMoveReport& report) {
  const auto node = awaited_.find(report.from);
  if (node == awaited_.end() || report.term != call_.term || report.round != call_.round)
    return false;
  node->second = report.hindrance;
  if (!report.hindrance.empty()) return false;
  awaited_.erase(node);
  taken_[report.from] = report.batch;
  has_more_ = has_more_ || report.has_more;
  bool is_behind = false;
  for (const crdt::PartitionSeen& one : report.seen) {
    seen_[one.key].Merge(one.seen);
    const auto goal = goal_.find(one.key);
    is_behind = is_behind || (goal != goal_.end() && !one.seen.Covers(goal->second));
  }
  if (is_behind) behind_.push_back(report.from);
  const Duration took = std::max(now.monotonic - began_, Duration(1));
  if (awaited_.empty())
    round_trip_ = round_trip_ == Duration{} ? took : std::min(round_trip_, took);
  return true;
}

std::string MovePoll::Awaited() const {
  const topology::Topology& topology = ring_.topology();
  if (!behind_.empty())
    return topology.NameOf(behind_.front()) + ", which lacks writes of other nodes";
  if (awaited_.empty()) return {};
  if (repeats_ <= 1) return awaited_before_;
  const auto& [node, hindrance] = *awaited_.begin();
  return topology.NameOf(node) + (hindrance.empty() ? ", which does not answer" : ": " + hindrance);
}

}  // namespace meridian::node

#include "node/moves/move_reporter.h"

#include <algorithm>
#include <utility>

#include "topology/key_moves.h"

namespace meridian::node {
namespace {

constexpr Duration kBetweenLooksAtHindrance = std::chrono::milliseconds(5);
// By then the mover has called again, if it still waits.
constexpr Duration kHinderedCallKept = std::chrono::milliseconds(400);

}  // namespace

void MoveReporter::FollowView(Moment now) {
  const std::optional<topology::KeyMove>& move = host_.ring.topology().key_move;
  const std::uint64_t term = move ? move->term : 0;
  if (!move) progress_.clear();
  if (std::exchange(term_, term) == term) return;
  term_view_ = host_.ring.view();
  term_began_ = now.monotonic;
}

// A hint or an open vote may hold a write that was acknowledged, and that no replica has seen.
std::string MoveReporter::HindranceIn(PlacementId placement) const {
  const auto is_of_it = [placement](crdt::PartitionKey key) { return key.placement == placement; };
  const local::PartitionLog& log = host_.replica.log();
  for (const crdt::PartitionKey key : log.partitions()) {
    if (is_of_it(key) && log.IsIncomplete(key)) return "it is being filled";
  }
  for (const auto& [key, rows] : host_.hints.partitions()) {
    if (is_of_it(key)) return "it keeps hints";
  }
  const auto open = host_.replica.open_votes().CastBefore(term_began_ + Duration(1));
  return std::ranges::any_of(open, is_of_it) ? "it has a write that is not decided" : "";
}

std::string MoveReporter::HindranceOf(const local::KeyMoveCall& call) const {
  const topology::Ring& ring = host_.ring;
  const topology::Topology& topology = ring.topology();
  if (term_ == 0 || call.term != term_) return "it has another epoch";
  if (!host_.serves()) return "it is starting or loading";
  if (ring.stage() != topology::Stage::kStable || ring.IsJoining())
    return "partitions of its region are moving";
  if (host_.has_request_before(term_view_)) return "it has requests of an earlier epoch";
  std::set<PlacementId> placements;
  for (const topology::MovedKeys& keys : MovedKeysOf(topology)) {
    for (const NamespaceId space : {keys.from, keys.to})
      placements.insert(topology.FindNamespace(space)->placement);
  }
  for (const PlacementId placement : placements) {
    if (!topology.MayEnter(placement, call.from.region))
      return "the keys must not enter the deciding region; name another in `decided_by`";
    if (topology.FindPlacement(placement)->IsHome()) continue;
    if (std::string why = HindranceIn(placement); !why.empty()) return why;
  }
  return {};
}

void MoveReporter::OnCall(Moment now, local::KeyMoveCall call) {
  if (call.term < term_) return;
  if (call.term == term_) progress_ = call.progress;
  std::string hindrance = HindranceOf(call);
  hindered_.reset();
  if (hindrance.empty()) return Answer(now, call, {});
  hindered_at_ = now.monotonic;
  look_at_ = now.monotonic + kBetweenLooksAtHindrance;
  Answer(now, hindered_.emplace(std::move(call)), std::move(hindrance));
}

void MoveReporter::Tick(Moment now) {
  if (!hindered_ || now.monotonic < look_at_) return;
  look_at_ = now.monotonic + kBetweenLooksAtHindrance;
  const bool is_over = HindranceOf(*hindered_).empty();
  if (!is_over && now.monotonic - hindered_at_ < kHinderedCallKept) return;
  const local::KeyMoveCall call = std::exchange(hindered_, std::nullopt).value();
  if (is_over) Answer(now, call, {});
}

void MoveReporter::Answer(Moment now, const local::KeyMoveCall& call, std::string hindrance) {
  local::KeyMoveReport report{host_.ring.self(), call.from, call.term, call.round,
                              std::move(hindrance)};
  if (report.hindrance.empty()) {
    host_.tracker.HandOver(call, report);
    const local::PartitionLog& log = host_.replica.log();
    for (const crdt::PartitionKey key : log.partitions()) {
      if (std::ranges::count(call.placements, key.placement) != 0 && host_.ring.IsMine(key))
        report.seen.push_back({key, log.Seen(key)});
    }
  }
  host_.send(now, std::move(report));
}

}  // namespace meridian::node

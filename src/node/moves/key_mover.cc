// The part of KeyMover that follows the terms of a move, and proposes the next one.

#include "node/moves/key_mover.h"

#include <algorithm>
#include <utility>

#include "base/count_text.h"
#include "topology/key_moves.h"

namespace meridian::node {
namespace {

constexpr Duration kBetweenMoveProposals = std::chrono::milliseconds(100);
// Two nodes that each take the other for dead claim the move no more often than this.
constexpr Duration kBetweenMoveClaims = std::chrono::seconds(3);
// With the way of its two epochs, commands then wait for at most 20 round trips and two seconds.
constexpr Duration kHoldMax = std::chrono::milliseconds(1400);
constexpr int kRoundTripsOfAHold = 16;
constexpr unsigned kSetbackDoublingsMax = 6;
constexpr Duration kMoveStuckAfter = std::chrono::seconds(30);
constexpr Duration kHoldStuckAfter = std::chrono::seconds(15);

}  // namespace

KeyMover::KeyMover(Host host)
    : host_(std::move(host)),
      ring_(host_.ring),
      name_(host_.options.chance | 1U),
      poll_(ring_,
            [this](Moment now, local::KeyMoveCall call, std::size_t repeats) {
              call.progress = Progress(now);
              host_.send(now, std::move(call), repeats);
            }),
      client_(ring_, host_.turn, host_.options, host_.serve) {}

bool KeyMover::IsMover() const {
  const std::optional<topology::KeyMove>& move = ring_.topology().key_move;
  return move && move->mover == name_ && ring_.topology().DecidingRegion() == &ring_.region();
}

bool KeyMover::ShouldClaim(Moment now) const {
  const topology::Topology& topology = ring_.topology();
  if (!topology.key_move || topology.DecidingRegion() != &ring_.region()) return false;
  if (topology.key_move->mover != 0 && now.monotonic - term_began_ < kBetweenMoveClaims)
    return false;
  const auto first = std::ranges::find_if(ring_.region().nodes, [&](const topology::Node& node) {
    return ring_.Process(node.id) == ring_.self() || host_.liveness.IsUp(node.id);
  });
  return first != ring_.region().nodes.end() && ring_.Process(first->id) == ring_.self() &&
         host_.options.make_copier && host_.serves();
}

void KeyMover::FollowView(Moment now) {
  const topology::Topology& topology = ring_.topology();
  const topology::KeyMove none;
  const topology::KeyMove& move = topology.key_move ? *topology.key_move : none;
  wake_at_ = topology.key_move ? std::min(wake_at_, now.monotonic) : kNever;
  if (std::exchange(term_, move.term) == move.term) {
    // Another epoch may have come between.
    if (wish_)
      wish_ = wish_->key_move ? WithMoveAt(topology, wish_->key_move->stage, name_)
                              : WithMoveEnded(topology);
    return;
  }
  wish_.reset();
  const Stage before = std::exchange(stage_, move.stage);
  term_began_ = now.monotonic;
  if (before == Stage::kHolding && stage_ == Stage::kCopying && IsMover()) {
    ++holds_given_up_;
    holds_from_ = now.monotonic +
                  std::chrono::seconds(1) * (1U << std::min(setbacks_++, kSetbackDoublingsMax));
  }
  if (!IsMover() || (stage_ == Stage::kErasing && before != stage_)) {
    BeginAnew(now);
    setbacks_ = 0;
    holds_from_ = {};
  }
  PlanSteps();
}

void KeyMover::BeginAnew(Moment now) {
  copied_ = Copied::kNothing;
  is_tracking_ = false;
  trackings_.clear();
  changed_.clear();
  deferred_.clear();
  walk_ = {};
  keys_ = bytes_ = 0;
  failure_.clear();
  progressed_at_ = now.monotonic;
}

void KeyMover::PlanSteps() {
  using enum Step;
  poll_.Stop();
  client_.Reset();
  is_step_running_ = false;
  next_cursor_.reset();
  pops_ = {};
  steps_.clear();
  if (!IsMover()) return;
  if (stage_ == Stage::kErasing) {
    steps_ = {kConfirm, kMarkSources, kDrain, kPurge, kMarkSources, kDrain, kEnd};
  } else if (stage_ == Stage::kHolding) {
    if (copied_ != Copied::kAll) return;
    steps_ = {kConfirm,     kAwaitPops,   kMarkSources, kDrain,
              kCopyChanged, kMarkTargets, kDrain,       kCommit};
  } else {
    steps_ = {kRehearse};
    if (copied_ != Copied::kAll) Prepend({kCopyAll});
    if (copied_ == Copied::kNothing) Prepend({kMarkTargets, kDrain, kPurge});
    Prepend({kConfirm});
  }
}

void KeyMover::Prepend(std::initializer_list<Step> steps) {
  steps_.insert(steps_.begin(), steps);
}

// No step runs from now on, so the mover writes nothing after it has asked for a commit.
void KeyMover::Wish(Moment now, Stage stage) {
  wish_ = WithMoveAt(ring_.topology(), stage, name_);
  poll_.Stop();
  client_.Reset();
  steps_.clear();
  wake_at_ = now.monotonic;
}

void KeyMover::GiveHoldUp(Moment now) {
  host_.log.Write(Severity::kWarning, "the move gives its hold up: " + Progress(now));
  Wish(now, Stage::kCopying);
}

// A node that has missed changes, or is new, may have any key in another state than its copy.
void KeyMover::OnReport(Moment now, const local::KeyMoveReport& report) {
  if (!poll_.Take(now, report)) return;
  const bool is_same = std::exchange(trackings_[report.from], report.tracking) == report.tracking;
  if (is_tracking_ && !is_same) {
    host_.log.Write(Severity::kWarning, "the move copies all keys again, because " +
                                            ring_.topology().NameOf(report.from) +
                                            " may have missed changes");
    BeginAnew(now);
    PlanSteps();
  } else {
    std::set<local::ChangedKey>& keys = copied_ == Copied::kAll ? changed_ : deferred_;
    keys.insert(report.changed.begin(), report.changed.end());
  }
  if (poll_.IsComplete()) wake_at_ = now.monotonic;
}

void KeyMover::Tick(Moment now) {
  if (term_ == 0) return;
  poll_.Tick(now);
  client_.Tick(now);
  const Instant hold_ends = term_began_ + kHoldMax + kRoundTripsOfAHold * poll_.round_trip();
  const bool holds = IsMover() && stage_ == Stage::kHolding;
  if (!wish_ && holds && (steps_.empty() || now.monotonic >= hold_ends)) GiveHoldUp(now);
  if (!wish_ && IsMover() && steps_.empty()) PlanSteps();
  if (!wish_ && IsMover()) Advance(now);
  if (wish_ || !IsMover()) {
    if (now.monotonic < wake_at_) return;
    if (!IsMover() && ShouldClaim(now))
      Wish(now, stage_ == Stage::kErasing ? stage_ : Stage::kCopying);
    if (wish_) host_.views.Propose(now, *wish_);
    if (!IsMover()) wish_.reset();
    wake_at_ = now.monotonic + kBetweenMoveProposals;
  } else if (holds) {
    wake_at_ = std::min(wake_at_, hold_ends);
  }
}

Instant KeyMover::NextDeadline() const {
  return term_ == 0 ? kNever : std::min({wake_at_, poll_.NextDeadline(), client_.NextDeadline()});
}

std::string KeyMover::Progress(Moment now) const {
  std::string text = FormatCount(keys_) + " keys are " +
                     (stage_ == Stage::kErasing
                          ? "erased"
                          : "copied, with " + FormatCount(bytes_ >> 10) + " KiB, and " +
                                (copied_ == Copied::kAll ? "changes are followed" : "more follow"));
  if (!failure_.empty()) return text + "; it fails: " + failure_;
  const std::string awaited = poll_.Awaited();
  const bool waits = now.monotonic - step_began_ > kHoldMax / 2 && !awaited.empty();
  if (waits) return text + "; it waits for " + awaited;
  if (copied_ == Copied::kAll && now.monotonic - progressed_at_ > kMoveStuckAfter) {
    text +=
        "; they come too fast, or in too large keys, to be copied within a hold. Pause their "
        "writers, or take the move back";
  }
  return text;
}

void KeyMover::Describe(Moment now, api::Report& report) const {
  report.Counter("key_move_holds_given_up_total",
                 "Holds of moving keys that this node has given up, to try again later.",
                 holds_given_up_);
  const topology::Region* const deciding = ring_.topology().DecidingRegion();
  const bool holds = term_ != 0 && stage_ == Stage::kHolding && deciding != nullptr;
  if (holds && now.monotonic - term_began_ > kHoldStuckAfter) {
    report.Problem("hold of keys",
                   "the moving keys are refused, because " + deciding->name +
                       " has not told the outcome of their hold; bring it back, or if it is lost, "
                       "run `meridian topology take-over` with another region");
  }
  if (IsMover() && now.monotonic - progressed_at_ > kMoveStuckAfter)
    report.Problem("move of keys", "the move of keys does not end: " + Progress(now));
}

}  // namespace meridian::node

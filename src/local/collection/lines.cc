#include "local/collection/lines.h"

#include "base/hash.h"

namespace meridian::local {
namespace {

// A call is easily lost while one of several gateways is down.
constexpr int kBeatsForSilentNodes = 8;

}  // namespace

void Lines::Start(Moment now) {
  drawing_.clear();
  next_ = now.monotonic + beat_;
}

Instant Lines::NextDeadline() const {
  const bool is_wanted = !wanted_.empty() || !wanted_for_expiry_.empty();
  return is_wanted || !replica_.minter().unclosed().empty() ? next_ : kNever;
}

void Lines::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_ = now.monotonic + beat_;
  if (!replica_.HasStarted() || replica_.IsReadOnly()) return;
  if (drawing_.empty()) return Begin();
  if (!silent_.empty() && ++beats_unanswered_ >= kBeatsForSilentNodes) GoOnWithoutSilent();
  if (silent_.empty() && rounds_ == kRounds) return Conclude();
  if (silent_.empty()) NextRound(now);
  AskSilent();
}

void Lines::Begin() {
  for (const crdt::PartitionKey key : replica_.minter().unclosed()) Want(key);
  std::erase_if(wanted_, [&](const auto& one) { return !replica_.log().Holds(one.first); });
  std::erase_if(wanted_for_expiry_, [&](auto key) { return !replica_.log().Holds(key); });
  std::set<crdt::PartitionKey> keys = wanted_for_expiry_;
  for (const auto& [key, after] : wanted_) keys.insert(key);
  for (const crdt::PartitionKey key : keys) {
    const bool is_partial = std::ranges::any_of(
        ring_.topology().regions,
        [&](const topology::Region& one) { return one.away && Concerns(key, one.id); });
    if (!ring_.IsMine(key) || (is_partial && !wanted_for_expiry_.contains(key))) continue;
    drawing_[key] = {SeenSnapshot(replica_.log().Seen(key)), {}, is_partial};
  }
  ++begun_;
  rounds_ = 0;
  passed_ms_ = UINT64_MAX;
  silent_.clear();
  repeats_round_ = false;
  strays_.clear();
  for (const topology::Region& region : ring_.topology().regions) {
    const auto table = view_.layout.tables.find(region.id);
    if (table == view_.layout.tables.end() || !table->second.HasShortLists(region)) {
      AddStrays(region.id, std::nullopt);
    }
  }
  AddStrays(ring_.self().region, possible_.Strays());
}

bool Lines::AddStrays(RegionId region, const std::optional<std::vector<NodeId>>& strays) {
  const std::size_t before = strays_.size();
  for (const NodeId node : ring_.topology().FindRegion(region)->Members()) {
    const bool is_stray = !strays || std::ranges::count(*strays, node) != 0;
    if (is_stray) strays_.insert(NodeProcess(region, node));
  }
  return strays_.size() != before;
}

// The partitions that wait for them are left to the next line, if that lets any other go on.
void Lines::GoOnWithoutSilent() {
  const auto waits = [&](crdt::PartitionKey key) {
    return std::ranges::any_of(silent_, [&](ProcessId node) { return IsAsked(key, node); });
  };
  const auto wanted_waits = [&](const auto& wanted) { return waits(wanted.first); };
  if (std::ranges::all_of(wanted_, wanted_waits) &&
      std::ranges::all_of(wanted_for_expiry_, waits)) {
    return;
  }
  std::erase_if(drawing_, wanted_waits);
  silent_.clear();
}

bool Lines::Concerns(crdt::PartitionKey key, RegionId region) const {
  const topology::Placement* const placement = ring_.topology().FindPlacement(key.placement);
  return placement != nullptr && placement->replicas.contains(region) &&
         (region == ring_.self().region || !placement->HasLog());
}

// A region that is away waits for all others.
bool Lines::IsAsked(crdt::PartitionKey key, RegionId region) const {
  return Concerns(key, region) && (ring_.region().away || !ring_.topology().IsAway(region));
}

bool Lines::IsAsked(crdt::PartitionKey key, ProcessId node) const {
  if (!IsAsked(key, node.region)) return false;
  if (strays_.contains(node)) return true;
  const topology::PreferenceList* const list =
      view_.layout.tables.at(node.region).ListOf(key.placement, key.partition);
  return list == nullptr || list->Contains({node.number});
}

void Lines::NextRound(Moment now) {
  if (!std::exchange(repeats_round_, false)) ++rounds_;
  beats_unanswered_ = 0;
  round_id_ = replica_.minter().NewMessageId();
  for (auto& [key, drawing] : drawing_) drawing.besides = {};
  for (const topology::Region& region : ring_.topology().regions) {
    for (const NodeId node : region.Members()) {
      const ProcessId process = NodeProcess(region.id, node);
      const auto holds = [&](const auto& one) { return IsAsked(one.first, process); };
      if (std::ranges::any_of(drawing_, holds)) silent_.insert(process);
    }
  }
  OnAnswer(AnswerTo(now, QuestionFor(ring_.self())));
}

LineCall Lines::QuestionFor(ProcessId node) const {
  LineCall question{round_id_, ring_.self(), node, ring_.topology().epoch, false, 0, {}};
  for (const auto& [key, drawing] : drawing_) {
    if (IsAsked(key, node)) question.partitions.push_back({key, drawing.seen.ToVector()});
  }
  return question;
}

void Lines::AskSilent() {
  for (const ProcessId node : silent_) Send(QuestionFor(node));
}

// Gateways are drawn, not taken in turn: else the same node might be asked by a dead one each time.
void Lines::Send(const LineCall& call) {
  const std::vector<topology::Gateway>& gateways = ring_.region().gateways;
  ProcessId next = call.to;
  if (next.region != ring_.self().region) {
    if (gateways.empty()) return;
    next = {ring_.self().region, Role::kGateway,
            gateways[HashOf("line", ++sent_) % gateways.size()].id};
  }
  turn_.Send(next, Pack(call), turn_.Barrier());
}

void Lines::OnCall(Moment now, const LineCall& call) {
  if (!ring_.IsKnown() || call.epoch != ring_.topology().epoch) return;
  call.is_answer ? OnAnswer(call) : Send(AnswerTo(now, call));
}

bool Lines::Holds(Moment now, const crdt::PartitionSeen& asked) const {
  if (ring_.stage() != topology::Stage::kStable || ring_.ListOf(asked.key) == nullptr) return false;
  if (hints_.partitions().contains(asked.key)) return false;
  if (std::ranges::count(voter_.UnappliedSince(now.monotonic - beat_ / 2), asked.key) != 0) {
    return false;
  }
  if (!ring_.IsMine(asked.key)) return !replica_.log().Holds(asked.key);
  return !replica_.Lacks(asked.key) && replica_.log().Seen(asked.key).Covers(asked.seen);
}

LineCall Lines::AnswerTo(Moment now, const LineCall& question) const {
  LineCall answer{question.round,
                  ring_.self(),
                  question.from,
                  question.epoch,
                  true,
                  EpochMilliseconds(now.wall),
                  {}};
  for (const crdt::PartitionSeen& one : question.partitions) {
    if (!Concerns(one.key, question.from.region) || !Holds(now, one)) continue;
    answer.partitions.push_back({one.key, {}});
    if (ring_.IsMine(one.key))
      answer.partitions.back().seen = replica_.log().Seen(one.key).Without(one.seen);
  }
  if (possible_.AreBounded()) answer.strays = possible_.Strays();
  return answer;
}

// A partition that somebody does not hold is left to the next line, and holds no other one up.
void Lines::OnAnswer(const LineCall& answer) {
  if (answer.round != round_id_ || silent_.erase(answer.from) == 0) return;
  beats_unanswered_ = 0;
  passed_ms_ = std::min(passed_ms_, answer.clock_ms);
  // The round is repeated before its answers are judged, for those were to other questions.
  if (rounds_ == 1 && AddStrays(answer.from.region, answer.strays)) {
    repeats_round_ = true;
    return silent_.clear();
  }
  std::set<crdt::PartitionKey> held;
  for (const crdt::PartitionSeen& one : answer.partitions) {
    held.insert(one.key);
    if (drawing_.contains(one.key)) drawing_[one.key].besides.Merge(one.seen);
  }
  std::erase_if(drawing_, [&](const auto& one) {
    return IsAsked(one.first, answer.from) && !held.contains(one.first);
  });
}

void Lines::Conclude() {
  for (const auto& [key, drawing] : std::exchange(drawing_, {})) {
    if (replica_.Lacks(key) || !replica_.log().Seen(key).Covers(drawing.besides)) continue;
    ++drawn_;
    replica_.log().Settle(key, {drawing.seen, passed_ms_});
    wanted_for_expiry_.erase(key);
    if (on_settled_) on_settled_(key);
    const auto wanted = wanted_.find(key);
    if (drawing.is_partial || wanted == wanted_.end()) continue;
    if (wanted->second < begun_) wanted_.erase(wanted);
    replica_.minter().CloseEarlierStarts(key, passed_ms_ / 1000);
    if (on_drawn_) on_drawn_(key, {begun_, passed_ms_});
  }
}

void Lines::Describe(Moment, api::Report& report) const {
  report.Show({"lines", "drawn"}, drawn_);
  report.Show({"lines", "wanted"}, wanted_.size() + wanted_for_expiry_.size());
  report.Counter("lines_drawn_total", "Garbage-collection barriers established by this node.",
                 drawn_);
}

}  // namespace meridian::local

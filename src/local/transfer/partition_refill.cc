#include "local/transfer/partition_refill.h"

#include <algorithm>
#include <set>

namespace meridian::local {
namespace {

// A seen vector is full of gaps while its pages come, and is stored and reported whole. So a pass
// waits while those before it have this many intervals.
constexpr std::size_t kRefillIntervalsMax = 65'536;
constexpr int kRepeatsOfRequest = 9;
// After so many a source takes up no window, and another one may take its place.
constexpr int kRepeatsOfSilentSource = 2;
constexpr int kRepeatsOfLostSource = 5;
constexpr Duration kRefillIsStuckAfter = std::chrono::seconds(30);
constexpr Duration kRoundTripAllowedMax = std::chrono::seconds(3);
constexpr Duration kOvertakenBy = std::chrono::seconds(1);
constexpr Duration kFirstPatience = std::chrono::seconds(2);  // each try waits that much longer
constexpr Duration kRefillTick = std::chrono::milliseconds(100);

std::size_t IntervalCountOf(const crdt::SeenVector& seen) {
  std::size_t count = 0;
  for (const auto& [actor, sequences] : seen.entries()) count += sequences.intervals().size();
  return count;
}

ProcessId GatewayAfter(const topology::Region& region, ProcessId gateway) {
  if (region.gateways.empty()) return gateway;
  const auto next =
      std::ranges::upper_bound(region.gateways, gateway.number, {}, &topology::Gateway::id);
  gateway.number = next == region.gateways.end() ? region.gateways.front().id : next->id;
  return gateway;
}

}  // namespace

void PartitionRefill::Start(Actor actor) {
  last_id_ = FirstIdOf(actor) + kRefillIdBit;
  while (!sources_.empty()) Drop(sources_.begin()->first);
}

// A partition may be erased and begin anew, and then no page has passed any of it.
void PartitionRefill::FollowView(Moment) {
  while (!sources_.empty()) Drop(sources_.begin()->first);
  std::erase_if(ended_, [&](const auto& one) { return !IsWhole(one.first); });
}

// What is incomplete is PartitionBootstrap's to fill.
bool PartitionRefill::IsWhole(crdt::PartitionKey key) const {
  const topology::Ring& ring = replica_.ring();
  return ring.IsWritten(key, {ring.self().number}) && !replica_.Lacks(key);
}

void PartitionRefill::Drop(crdt::PartitionKey key) {
  const auto source = sources_.extract(key);
  if (!source) return;
  const auto offers = offers_.find(source.mapped());
  if (offers != offers_.end() && offers->second.erase(key) != 0) {
    if (offers->second.empty()) offers_.erase(offers);
  } else {
    jobs_.remove_if([&](const Job& job) { return job.key == key; });
  }
}

std::size_t PartitionRefill::CountRepeating(ProcessId source, int repeats) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      jobs_, [&](const Job& job) { return job.repeats >= repeats && job.source == source; }));
}

bool PartitionRefill::GivesWay(crdt::PartitionKey key, ProcessId present, ProcessId offered) const {
  const auto job = std::ranges::find(jobs_, key, &Job::key);
  if (present == offered) return job == jobs_.end();
  if (job != jobs_.end() && job->stream.under_way() != 0)
    return job->repeats >= kRepeatsOfSilentSource;
  return CountRepeating(present, kRepeatsOfSilentSource) != 0 ||
         (job == jobs_.end() && (!IsPeer(present) || IsPeer(offered)));
}

void PartitionRefill::OnTrimmed(Moment now, ProcessId from, const Trimmed& trimmed) {
  if (!replica_.HasStarted()) return;  // ids are of an incarnation that may be lost
  if (sources_.empty()) moved_at_ = now.monotonic;
  routes_.try_emplace(trimmed.source.region, Route{FillWindow(intake_.window_bytes)})
      .first->second.gateway = from;
  for (const auto& [key, dots] : trimmed.partitions) {
    if (!IsWhole(key) || replica_.log().Seen(key).Covers(dots)) continue;
    const auto present = sources_.find(key);
    if (present != sources_.end() && !GivesWay(key, present->second, trimmed.source)) continue;
    Drop(key);
    sources_.emplace(key, trimmed.source);
    offers_[trimmed.source].emplace(key, dots);
  }
  Pump(now);
}

bool PartitionRefill::OnRows(Moment now, ProcessId from, ProcessId source, FillRows& rows) {
  const auto job = std::ranges::find(jobs_, rows.key, &Job::key);
  if (job == jobs_.end() || job->source != source || !job->stream.Receive(rows)) return false;
  job->way = routes_.at(source.region).gateway = from;
  // Other pages wait for a tick each, so that clients have their turns between them.
  if (turn_.IsClean()) TakeNext(now);
  return true;
}

void PartitionRefill::TakeNext(Moment now) {
  const auto job = std::ranges::find_if(jobs_, [](const Job& one) { return one.stream.IsReady(); });
  if (job == jobs_.end() || !intake_.IsOpen(replica_)) return;
  Route& route = routes_.at(job->source.region);
  if (job->stream.under_way() != 0 && job->repeats == 0) {
    route.answered_until = std::max(route.answered_until, job->stream.asked_at());
  }
  const std::optional<std::size_t> bytes = job->stream.TakeNext(now.monotonic, route.window);
  if (!bytes) return;
  if (!IsPeer(job->source)) remote_bytes_ += *bytes;
  moved_at_ = route.heard_at = job->waits_since = now.monotonic;
  job->repeats = 0;
  job->intervals = IntervalCountOf(replica_.log().Seen(job->key));
  const bool is_measured = job->stream.pass().has_all_pages() || job->stream.has_ended();
  route.usual_pages = std::max(job->stream.pages(), is_measured ? 1 : route.usual_pages);
  if (job->stream.has_ended()) Finish(now, *job);
  Pump(now);
}

void PartitionRefill::Finish(Moment now, const Job& job) {
  ++refilled_;
  const FillPass& pass = job.stream.pass();
  ended_.insert_or_assign(job.key, std::pair(now.monotonic + kRepairsWaitAfterRefill, pass));
  if (!IsPeer(job.source) && !pass.brought().empty()) {
    const topology::Ring& ring = replica_.ring();
    const Bytes offer = Pack(Trimmed{0, {{job.key, pass.brought()}}, ring.self()});
    for (const NodeId node : ring.Nodes()) {
      const ProcessId peer = ring.Process(node);
      if (peer != ring.self() && ring.IsWritten(job.key, node))
        turn_.Send(peer, offer, turn_.Barrier());
    }
  }
  Drop(job.key);
}

void PartitionRefill::Send(const Job& job, FillRequest request) {
  turn_.Send(job.way, IsPeer(job.source) ? Pack(request)
                                         : Pack(FillElsewhere{job.source, std::move(request)}));
}

// The sources take turns, so that they work side by side.
PartitionRefill::Job* PartitionRefill::Begin(RegionId region, Route& route) {
  const auto is_open = [&](const auto& one) {
    return one.first.region == region && CountRepeating(one.first, 1) < FillWindow::kRequestsMin;
  };
  for (;;) {
    auto next = std::find_if(offers_.upper_bound(route.last_source), offers_.end(), is_open);
    if (next == offers_.end()) next = std::ranges::find_if(offers_, is_open);
    if (next == offers_.end()) return nullptr;
    const ProcessId source = route.last_source = next->first;
    const auto [key, dots] = *next->second.begin();
    Drop(key);
    if (!IsWhole(key) || replica_.log().Seen(key).Covers(dots)) continue;
    sources_.emplace(key, source);
    jobs_.push_back(
        {key, source, IsPeer(source) ? source : route.gateway, {replica_, key, last_id_}});
    return &jobs_.back();
  }
}

PartitionRefill::Job* PartitionRefill::NextToAsk(RegionId region, Route& route, bool is_urgent) {
  std::size_t intervals = 0;
  for (Job& job : jobs_) {
    if (job.source.region != region || job.repeats >= kRepeatsOfSilentSource) continue;
    if (job.stream.WantsCredit(route.usual_pages)) return &job;
    intervals += job.intervals;
    if (intervals > kRefillIntervalsMax && !is_urgent) return nullptr;
  }
  return Begin(region, route);
}

void PartitionRefill::Pump(Moment now, RegionId region, Route& route) {
  std::size_t in_all = 0;
  std::size_t under_way = 0;
  for (const Job& job : jobs_) {
    if (job.repeats >= kRepeatsOfSilentSource) continue;
    in_all += job.stream.under_way();
    if (job.source.region == region) under_way += job.stream.under_way();
  }
  for (;; ++in_all, ++under_way) {
    const bool is_urgent = under_way < FillWindow::kRequestsMin;
    if (!is_urgent && in_all >= route.window.memory_limit()) return;
    if (const Instant at = route.window.NextRequestAt(under_way); at > now.monotonic) {
      next_request_ = std::min(next_request_, at);
      return;
    }
    Job* const job = NextToAsk(region, route, is_urgent);
    if (job == nullptr) return;
    if (job->stream.under_way() == 0) job->waits_since = now.monotonic;
    Send(*job, job->stream.Grant(now.monotonic, route.window));
  }
}

void PartitionRefill::Pump(Moment now) {
  next_request_ = kNever;
  for (auto& [region, route] : routes_) Pump(now, region, route);
  if (sources_.empty()) routes_.clear();  // The links may have changed before the next refill.
  if (!sources_.empty() || !ended_.empty()) next_ = std::min(next_, now.monotonic + kRefillTick);
}

// While earlier requests are still being answered, this one only waits in a queue.
bool PartitionRefill::IsOverdue(Moment now, const Job& job) const {
  if (job.stream.under_way() == 0 || job.stream.HasNext()) return false;
  const Route& route = routes_.at(job.source.region);
  const bool is_overtaken = route.answered_until > job.stream.asked_at() + kOvertakenBy;
  const Instant since = is_overtaken ? job.waits_since : std::max(job.waits_since, route.heard_at);
  // The pages of other nodes share that queue, and only the last round trip tells of them.
  const Duration round_trip =
      std::min<Duration>(route.heard_at - route.answered_until, kRoundTripAllowedMax);
  return now.monotonic >= since + kFirstPatience * (job.repeats + 1) + 2 * round_trip;
}

void PartitionRefill::RepeatOverdue(Moment now) {
  std::set<ProcessId> lost;
  for (Job& job : jobs_) {
    if (!IsOverdue(now, job)) continue;
    if (job.repeats == kRepeatsOfRequest) {
      lost.insert(job.source);
      continue;
    }
    if (job.repeats++ == 0) routes_.at(job.source.region).window.OnTimeout();
    if (!IsPeer(job.source)) job.way = GatewayAfter(replica_.ring().region(), job.way);
    job.waits_since = now.monotonic;
    Send(job, job.stream.Repeat(now.monotonic));
  }
  if (lost.empty()) return;
  for (const auto& [key, source] : std::map(sources_)) {
    if (lost.contains(source)) Drop(key);
  }
}

void PartitionRefill::Tick(Moment now) {
  TakeNext(now);
  if (now.monotonic >= next_request_) Pump(now);
  if (now.monotonic < next_) return;
  next_ = kNever;
  std::erase_if(ended_, [&](const auto& one) { return one.second.first <= now.monotonic; });
  RepeatOverdue(now);
  Pump(now);
}

Instant PartitionRefill::NextDeadline() const {
  const bool has_page =
      std::ranges::any_of(jobs_, [](const Job& job) { return job.stream.IsReady(); });
  return has_page && intake_.IsOpen(replica_) ? Instant{} : std::min(next_, next_request_);
}

bool PartitionRefill::IsMoving(Moment now, ProcessId source) const {
  return now.monotonic - moved_at_ < kRefillIsStuckAfter && replica_.TakesCopies() &&
         CountRepeating(source, IsPeer(source) ? 1 : kRepeatsOfLostSource) == 0;
}

RefillReport PartitionRefill::Report(Moment now) const {
  std::map<ProcessId, std::vector<crdt::PartitionKey>> by_source;
  for (const auto& [key, source] : sources_) by_source[source].push_back(key);
  RefillReport report{{}, remote_bytes_};
  for (auto& [source, keys] : by_source) {
    if (IsMoving(now, source)) report.under_way.push_back({source, std::move(keys)});
  }
  return report;
}

bool PartitionRefill::ComesFromPeer(Moment now, crdt::PartitionKey key) const {
  const auto source = sources_.find(key);
  return source != sources_.end() && IsPeer(source->second) && IsMoving(now, source->second);
}

const crdt::SeenVector* PartitionRefill::Arriving(Moment now, crdt::PartitionKey key) const {
  const auto job = std::ranges::find(jobs_, key, &Job::key);
  const bool arrives =
      job != jobs_.end() && job->repeats < kRepeatsOfSilentSource && IsMoving(now, job->source);
  return arrives ? &job->stream.pass().brought() : nullptr;
}

void PartitionRefill::Describe(Moment, api::Report& report) const {
  report.Show({"refilling"}, sources_.size());
  report.Gauge(
      "partitions_refilling",
      "Partitions that lack a large backlog or trimmed log entries, and get them in pages.",
      sources_.size());
  report.Counter(
      "partitions_refilled_total",
      "Completed passes over partitions that lacked a large backlog or trimmed log entries.",
      refilled_);
}

}  // namespace meridian::local

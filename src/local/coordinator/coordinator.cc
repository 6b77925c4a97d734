#include "local/coordinator/coordinator.h"

#include <iterator>
#include <utility>

namespace meridian::local {

void Coordinator::Start() {
  gets_.Start();
  ranges_.Start();
}

bool Coordinator::Refuse(Ticket ticket, const crdt::RowKey& key, std::size_t needed) {
  const bool full = in_flight() >= options_.in_flight_max ||
                    puts_.bytes() + gets_.bytes() + parked_.bytes() >= options_.bytes_max;
  if (IsReady() && !full) return false;
  Outcome outcome;
  outcome.ticket = ticket;
  outcome.status = IsReady() ? OutcomeStatus::kOverloaded : OutcomeStatus::kNotReady;
  outcome.key = key;
  outcome.needed = needed;
  refused_.push_back(std::move(outcome));
  return true;
}

void Coordinator::Tick(Moment now) {
  ExpireParked(now);
  puts_.Tick(now);
  gets_.Tick(now);
  ranges_.Tick(now);
  every_region_.Tick(now);
}

void Coordinator::Describe(Moment now, api::Report& report) const {
  const PutCounters& puts = put_counters();
  const GetCounters& gets = get_counters();
  report.Show({"puts"}, puts.puts);
  report.Show({"gets"}, gets.gets);
  report.Show({"timeouts"}, puts.timeouts + gets.timeouts);
  report.Counter("puts_total", "Puts and deletes coordinated here.", puts.puts);
  report.Counter("gets_total", "Gets coordinated here.", gets.gets);
  report.Counter("timeouts_total", "Requests whose quorum was not reached.",
                 puts.timeouts + gets.timeouts);
  report.Counter("resends_total", "Messages resent to an unresponsive replica.",
                 puts.resends + gets.resends);
  report.Counter("stand_ins_asked_total", "Requests to fallback nodes to store a hint.",
                 puts.stand_ins);
  report.Counter("puts_stood_in_total", "Puts coordinated here as a fallback node.", puts.stood_in);
  report.Counter("too_few_up_total", "Requests refused at once: too few nodes are up.",
                 puts.too_few_up + gets.too_few_up);
  DescribeReads(report);
  every_region_.Describe(now, report);
}

void Coordinator::DescribeReads(api::Report& report) const {
  const HedgeCounters& hedges = hedge().counters();
  const ReadRepairCounters& repairs = repair_counters();
  const std::uint64_t digests_differed = get_counters().digests_differed;
  report.Show({"reads", "asks"}, hedges.asks);
  report.Show({"reads", "hedges"}, hedges.hedges);
  report.Show({"reads", "hedges_denied"}, hedges.denied);
  report.Show({"reads", "digests_differed"}, digests_differed);
  report.Show({"reads", "repaired"}, repairs.repaired);
  report.Show({"reads", "repairs_dropped"}, repairs.dropped);
  report.Counter("read_asks_total",
                 "Rows and digests that gets requested from peers, excluding hedged reads.",
                 hedges.asks);
  report.Counter("read_hedges_total", "Hedged reads sent because a replica was slow.",
                 hedges.hedges);
  report.Counter("read_hedges_denied_total",
                 "Hedged reads not sent because they would exceed --hedge-percent.", hedges.denied);
  report.Counter("read_digests_differed_total", "Rows asked for because their digests differed.",
                 digests_differed);
  report.Counter("read_repairs_total", "Stale replicas corrected by read repair.",
                 repairs.repaired);
  report.Counter("read_repairs_dropped_total", "Repairs left to catch-up: too many were queued.",
                 repairs.dropped);
  report.Show({"reads", "p95_ms"}, api::Report::Section{});
  for (const topology::Node& node : ring_.region().nodes) {
    const std::optional<Duration> p95 = hedge().P95Of(MemberId(node.id, ring_.shard()));
    if (!p95) continue;
    report.Show({"reads", "p95_ms", node.name}, static_cast<double>(p95->count()) / 1000);
    report.Seconds("peer_read_p95_seconds", "95th percentile of a peer's response time.", *p95,
                   {{"peer", node.name}});
  }
}

std::vector<Outcome> Coordinator::TakeOutcomes(Moment now) {
  std::vector<Outcome> outcomes;
  do {
    for (PutCoordinator::Delayed& waiting : puts_.TakeUnread()) {
      ReadForDelete(now, std::move(waiting));
    }
    for (Outcome& read : gets_.TakeOutcomes()) {
      if (!GoOnWithDelete(now, read)) outcomes.push_back(std::move(read));
    }
  } while (puts_.HasUnread());
  for (Outcome& written : puts_.TakeOutcomes()) every_region_.Pass(std::move(written));
  for (Outcome& refused : std::exchange(refused_, {})) every_region_.Pass(std::move(refused));
  std::ranges::move(every_region_.TakeOutcomes(), std::back_inserter(outcomes));
  return outcomes;
}

std::vector<RangeOutcome> Coordinator::TakeRanges() {
  std::vector<RangeOutcome> outcomes = ranges_.TakeOutcomes();
  std::ranges::move(std::exchange(refused_ranges_, {}), std::back_inserter(outcomes));
  return outcomes;
}

// Without a context: what a quorum of the primaries holds; hints count for nothing. With one: until
// the write that it names is found, here or else in the region that made it.
void Coordinator::ReadForDelete(Moment now, PutCoordinator::Delayed waiting) {
  const PutOrder& order = waiting.order;
  const topology::PreferenceList& list =
      *ring_.ListOf(ring_.PartitionOfToken(order.key.placement, order.key.token()));
  GetOrder get{order.ticket, order.key, list.primaries / 2 + 1, waiting.deadline - now.monotonic};
  get.sloppy = order.read && order.sloppy;
  if (order.observed) {
    const RegionId origin = order.read->own->actor.region();
    if (order.observed->with_origin || origin == ring_.self().region) {
      return RefuseDelete(order, {});
    }
    get.also_in = {origin};
  }
  reading_.emplace(order.ticket, std::move(waiting));
  gets_.Get(now, get);
}

bool Coordinator::GoOnWithDelete(Moment now, Outcome& read) {
  if (reading_.empty()) return false;
  auto found = reading_.extract(read.ticket);
  if (found.empty()) return false;
  PutOrder& order = found.mapped().order;
  const bool is_late = now.monotonic >= order.begin_by;
  if (read.status != OutcomeStatus::kDone || is_late || !MayRun(order.key)) {
    RefuseDelete(order, read);
    return true;
  }
  order.observed = {std::move(read.row), order.observed.has_value()};
  order.timeout = found.mapped().deadline - now.monotonic;
  Admit(now, std::move(order));
  return true;
}

void Coordinator::RefuseDelete(const PutOrder& order, const Outcome& read) {
  Outcome outcome;
  outcome.ticket = order.ticket;
  outcome.status = order.read ? OutcomeStatus::kOwnWriteMissing : OutcomeStatus::kNothingObserved;
  outcome.key = order.key;
  outcome.reached = read.reached;
  outcome.needed = read.needed;
  refused_.push_back(std::move(outcome));
}

// The ring may have changed while the delete read.
bool Coordinator::MayRun(const crdt::RowKey& key) const {
  const crdt::PartitionKey partition = ring_.PartitionOfToken(key.placement, key.token());
  const topology::PreferenceList* const list = ring_.ListOf(partition);
  return ring_.topology().FindNamespace(key.space) != nullptr && ring_.Serves(key.placement) &&
         list != nullptr &&
         std::ranges::find(list->nodes, NodeId{ring_.self().number}) != list->nodes.end() &&
         !IsIncomplete(partition);
}

}  // namespace meridian::local

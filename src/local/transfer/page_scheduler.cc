#include "local/transfer/page_scheduler.h"

#include <algorithm>

#include "base/check.h"
#include "local/messages/collection_messages.h"

namespace meridian::local {
namespace {

// A seen vector is full of gaps while its pages come, and is stored and reported whole. So a pass
// waits while those before it have this many intervals.
constexpr std::size_t kPassIntervalsMax = 65'536;
constexpr Duration kRoundTripAllowedMax = std::chrono::seconds(3);
constexpr Duration kOvertakenBy = std::chrono::seconds(1);
constexpr Duration kFirstPatience = std::chrono::seconds(2);  // Each try waits that much longer.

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

PageScheduler::Route& PageScheduler::RouteTo(RegionId region) {
  return routes_.try_emplace(region, Route{FillWindow(intake_.window_bytes)}).first->second;
}

PagePass* PageScheduler::Find(crdt::PartitionKey key) {
  const auto found = std::ranges::find(passes_, key, &PagePass::key);
  return found == passes_.end() ? nullptr : &*found;
}

PagePass& PageScheduler::Open(PagePolicy& policy, crdt::PartitionKey key, ProcessId source,
                              PageStream::Copy copy) {
  if (const PagePass* const other = Find(key); other != nullptr && other->policy != &policy)
    other->policy->Drop(key);
  MERIDIAN_CHECK(std::ranges::none_of(passes_, [&](const PagePass& pass) {
    return pass.key == key && (pass.source == source || pass.policy != &policy);
  }));
  const Route& route = RouteTo(source.region);
  passes_.push_back(
      {&policy, key, source, IsPeer(source) ? source : route.way, {replica_, key, last_id_, copy}});
  return passes_.back();
}

void PageScheduler::End(const PagePass& pass) {
  passes_.remove_if([ended = &pass](const PagePass& one) { return &one == ended; });
}

void PageScheduler::Send(const PagePass& pass, FillRequest request) {
  turn_.Send(pass.way, IsPeer(pass.source) ? Pack(request)
                                           : Pack(FillElsewhere{pass.source, std::move(request)}));
}

void PageScheduler::Ask(Moment now, PagePass& pass) {
  if (pass.stream.under_way() == 0) pass.waits_since = now.monotonic;
  Send(pass, pass.stream.Grant(now.monotonic, routes_.at(pass.source.region).window));
}

PagePass* PageScheduler::NextToAsk(Moment now, RegionId region, const Route& route,
                                   bool is_urgent) {
  std::size_t intervals = 0;
  for (PagePass& pass : passes_) {
    if (pass.source.region != region || !pass.policy->UsesWindow(pass)) continue;
    if (pass.policy->NotBefore() <= now.monotonic && pass.stream.WantsCredit(route.usual_pages))
      return &pass;
    intervals += pass.intervals;
    if (intervals > kPassIntervalsMax && !is_urgent) return nullptr;
  }
  for (PagePolicy* const policy : policies_) {
    if (PagePass* const pass = policy->Begin(region)) return pass;
  }
  return nullptr;
}

void PageScheduler::Pump(Moment now, RegionId region, Route& route) {
  std::size_t in_all = 0;
  std::size_t under_way = 0;
  for (const PagePass& pass : passes_) {
    if (!pass.policy->UsesWindow(pass)) continue;
    in_all += pass.stream.under_way();
    if (pass.source.region == region) under_way += pass.stream.under_way();
  }
  for (;; ++in_all, ++under_way) {
    const bool is_urgent = under_way < FillWindow::kRequestsMin;
    if (!is_urgent && in_all >= route.window.memory_limit()) return;
    if (const Instant at = route.window.NextRequestAt(under_way); at > now.monotonic) {
      next_request_ = std::min(next_request_, at);
      return;
    }
    PagePass* const pass = NextToAsk(now, region, route, is_urgent);
    if (pass == nullptr) return;
    Ask(now, *pass);
  }
}

void PageScheduler::Pump(Moment now) {
  next_request_ = kNever;
  for (auto& [region, route] : routes_) Pump(now, region, route);
  if (passes_.empty()) routes_.clear();  // The links may have changed before the next pass.
}

// While earlier requests are still being answered, this one only waits in a queue.
bool PageScheduler::IsOverdue(Moment now, const PagePass& pass) const {
  if (pass.stream.under_way() == 0 || pass.stream.HasNext()) return false;
  const Route& route = routes_.at(pass.source.region);
  const bool is_overtaken = route.answered_until > pass.stream.asked_at() + kOvertakenBy;
  const Instant since =
      is_overtaken ? pass.waits_since : std::max(pass.waits_since, route.heard_at);
  // The pages of other nodes share that queue, and only the last round trip tells of them.
  const Duration round_trip =
      std::min<Duration>(route.heard_at - route.answered_until, kRoundTripAllowedMax);
  return now.monotonic >= since + kFirstPatience * (pass.repeats + 1) + 2 * round_trip;
}

void PageScheduler::Repeat(Moment now, PagePass& pass) {
  if (pass.repeats++ == 0) routes_.at(pass.source.region).window.OnTimeout();
  if (!IsPeer(pass.source)) pass.way = GatewayAfter(replica_.ring().region(), pass.way);
  pass.waits_since = now.monotonic;
  Send(pass, pass.stream.Repeat(now.monotonic));
}

void PageScheduler::Suspend(PagePass& pass) {
  routes_.at(pass.source.region).window.OnTimeout();
  pass.stream.Close();
}

bool PageScheduler::OnRows(Moment now, ProcessId from, ProcessId source, FillRows& rows) {
  const auto pass = std::ranges::find_if(
      passes_, [&](const PagePass& one) { return one.key == rows.key && one.source == source; });
  const bool is_full = rows.more;
  if (pass == passes_.end() || !pass->stream.Receive(rows)) return false;
  pass->way = routes_.at(source.region).way = from;
  if (is_full) pass->policy->OnFullPage(now, *pass);
  // Other pages wait for a tick each, so that clients have their turns between them.
  if (turn_.IsClean()) TakeNext(now);
  return true;
}

void PageScheduler::TakeNext(Moment now) {
  const auto pass = std::ranges::find_if(passes_, [&](const PagePass& one) {
    return one.stream.IsReady() && one.policy->NotBefore() <= now.monotonic;
  });
  if (pass == passes_.end() || !TakesPages()) return;
  PageStream& stream = pass->stream;
  Route& route = routes_.at(pass->source.region);
  if (stream.under_way() != 0 && pass->repeats == 0)
    route.answered_until = std::max(route.answered_until, stream.asked_at());
  TakenPage page{.rows = stream.next().rows.size(), .is_sound = stream.next().sound};
  const std::uint64_t applied = replica_.counters().rows_applied;
  const std::optional<std::size_t> bytes = stream.TakeNext(now.monotonic, route.window);
  if (!bytes) return;
  page.bytes = *bytes;
  page.new_rows = replica_.counters().rows_applied - applied;
  route.heard_at = pass->waits_since = now.monotonic;
  pass->repeats = 0;
  if (pass->policy->UsesWindow(*pass)) {
    pass->intervals = IntervalCountOf(replica_.log().Seen(pass->key));
    const bool is_measured = stream.pass().has_all_pages() || stream.has_ended();
    route.usual_pages = std::max(stream.pages(), is_measured ? 1 : route.usual_pages);
  }
  pass->policy->OnTaken(now, *pass, page);
  Pump(now);
}

void PageScheduler::Tick(Moment now) {
  TakeNext(now);
  if (now.monotonic >= next_request_) Pump(now);
}

Instant PageScheduler::NextDeadline() const {
  Instant next = next_request_;
  for (const PagePass& pass : passes_) {
    if (pass.stream.IsReady() && TakesPages()) next = std::min(next, pass.policy->NotBefore());
  }
  return next;
}

}  // namespace meridian::local

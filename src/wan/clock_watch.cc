#include "wan/clock_watch.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "base/peer_clock.h"

namespace meridian::wan {
namespace {

constexpr Duration kClockSampleLastsFor = std::chrono::seconds(5);

}  // namespace

api::ClockOffset ClockWatch::Sample::Offset(Moment now) const {
  return api::OffsetOfClock(clock_ms, now.wall - (now.monotonic - asked_at),
                            now.wall - (now.monotonic - heard_at));
}

bool ClockWatch::Sample::IsFresh(Moment now) const {
  return now.monotonic - heard_at <= kClockSampleLastsFor;
}

void ClockWatch::OnReport(Moment now, ProcessId node, const local::SeenReport& report) {
  const Instant asked_at = PeerClock::Heard(report.asked_at_us);
  // An order from the future was given before this machine was last started.
  if (report.clock_ms == 0 || asked_at > now.monotonic) return;
  nodes_[node] = {report.clock_ms, asked_at, now.monotonic};
}

void ClockWatch::OnHeartbeat(Moment now, ProcessId gateway, const Heartbeat& beat) {
  if (beat.complete_until_ms == 0) return;
  gateways_[gateway] = {beat.complete_until_ms, now.monotonic, now.monotonic};
}

std::map<ProcessId, api::ClockOffset> ClockWatch::Nodes(Moment now) const {
  std::map<ProcessId, api::ClockOffset> offsets;
  for (const auto& [node, sample] : nodes_) {
    if (sample.IsFresh(now)) offsets[node] = sample.Offset(now);
  }
  return offsets;
}

std::map<RegionId, Duration> ClockWatch::RegionsAhead(Moment now) const {
  std::map<RegionId, Duration> ahead;
  for (const auto& [gateway, sample] : gateways_) {
    if (!sample.IsFresh(now)) continue;
    ahead[gateway.region] = std::max(ahead[gateway.region], sample.Offset(now).least);
  }
  return ahead;
}

nlohmann::json ClockWatch::Json(Moment now, const topology::Topology& topology) const {
  using std::chrono::milliseconds;
  nlohmann::json json{{"now_ms", EpochMilliseconds(now.wall)},
                      {"limit_ms", Milliseconds(api::kClockSkewMax)},
                      {"nodes", nlohmann::json::object()},
                      {"regions", nlohmann::json::object()}};
  for (const auto& [node, offset] : Nodes(now)) {
    json["nodes"][topology.NameOf(node)] = {
        {"ahead_at_least_ms", std::chrono::floor<milliseconds>(offset.least).count()},
        {"ahead_at_most_ms", std::chrono::ceil<milliseconds>(offset.most).count()}};
  }
  for (const auto& [id, ahead] : RegionsAhead(now)) {
    const topology::Region* const region = topology.FindRegion(id);
    if (region == nullptr) continue;
    json["regions"][region->name] = nlohmann::json::object();
    if (ahead > Duration{})
      json["regions"][region->name]["ahead_at_least_ms"] = Milliseconds(ahead);
  }
  return json;
}

void ClockWatch::AddMetrics(Moment now, const topology::Topology& topology,
                            api::Report& report) const {
  std::set<std::string> shown;  // The shards of a node have one clock.
  for (const auto& [node, offset] : Nodes(now)) {
    if (!shown.insert(topology.NameOf(node)).second) continue;
    report.Seconds("node_clock_offset_seconds",
                   "How far a node's clock is surely ahead of this one; negative if behind.",
                   offset.Proven(), {{"peer", topology.NameOf(node)}});
  }
  for (const auto& [id, ahead] : RegionsAhead(now)) {
    const topology::Region* const region = topology.FindRegion(id);
    if (region == nullptr) continue;
    report.Seconds("clock_ahead_seconds", "How far the origin's clock is surely ahead of this one.",
                   ahead, {{"origin", region->name}});
  }
}

}  // namespace meridian::wan

#include "wan/region_status.h"

namespace meridian::wan {
namespace {

double SecondsOf(Duration duration) {
  return static_cast<double>(duration.count()) / 1e6;
}

nlohmann::json WaitingJson(const Outbox& outbox) {
  nlohmann::json bytes;
  for (const Priority priority : kAllPriorities) {
    bytes[NameOf(priority)] = outbox.waiting_bytes(priority);
  }
  return bytes;
}

}  // namespace

nlohmann::json StateJson(const topology::Topology& topology, const RegionLifeFigures& life,
                         std::uint64_t bytes_per_second, std::uint64_t bytes,
                         std::uint64_t most_missing) {
  nlohmann::json json{{"state", NameOf(life.phase)}};
  if (life.phase == RegionPhase::kReady || life.phase == RegionPhase::kRemoved) return json;
  json["mutations"] = life.mutations;
  json["missing"] = life.missing;
  json["missing_is_lower_bound"] = !life.awaited.empty();
  json["bytes_per_second"] = bytes_per_second;
  json["waits_for"] = nlohmann::json::array();
  for (const RegionId region : life.awaited) {
    json["waits_for"].push_back(topology.FindRegion(region)->name);
  }
  if (life.left) json["left_ms"] = Milliseconds(*life.left);
  if (life.phase == RegionPhase::kLeaving || life.phase == RegionPhase::kRescuing) return json;
  json["bytes"] = bytes;
  // Pages count as held only at the end of their partition, so the first ones would mislead.
  if (bytes != 0 && life.missing < most_missing - most_missing / 20) {
    const double each =
        static_cast<double>(bytes) / static_cast<double>(most_missing - life.missing);
    json["bytes_left"] = static_cast<std::uint64_t>(each * static_cast<double>(life.missing));
  }
  return json;
}

nlohmann::json LagJson(const RemoteRegion& remote, const std::string& own, Moment now) {
  const LagNow state = remote.lag().Now(now);
  nlohmann::json json{{"origin", remote.region().name}, {"target", own},
                      {"heard", state.heard},           {"unknown", state.unknown || !state.heard},
                      {"mutations", state.mutations},   {"bytes", state.bytes}};
  // The origin counts them, so what it has acknowledged since it was last heard is left out.
  json["mutations_is_lower_bound"] = json["unknown"];
  if (remote.is_paused()) json["paused"] = true;
  if (state.heard) json["seconds"] = SecondsOf(state.age);
  // What the origin had acknowledged until then, by its clock, is here.
  if (state.complete_until_ms != 0) json["complete_until_ms"] = state.complete_until_ms;
  const Histogram& held = remote.lag().held_ms();
  json["held"] = held.count();
  json["p50_ms"] = held.Percentile(50);
  json["p99_ms"] = held.Percentile(99);
  json["max_ms"] = held.max();
  return json;
}

nlohmann::json OutboundJson(const RemoteRegion& remote, Moment now) {
  nlohmann::json json{{"target", remote.region().name},
                      {"alive", remote.Alive(now)},
                      {"knows_extent", remote.outbox().knows_held_dots()},
                      {"behind_seconds", SecondsOf(remote.backlog().age)},
                      {"behind_mutations", remote.backlog().mutations},
                      {"waiting_bytes", remote.backlog().bytes},
                      {"waiting_here", WaitingJson(remote.outbox())},
                      {"resent_batches", remote.outbox().resent_batches()},
                      {"round_trip_ms", Milliseconds(remote.outbox().round_trip())}};
  // All that was acknowledged here before is there.
  if (const auto complete = remote.CompleteFor(now)) {
    json["complete_until_seconds_ago"] = SecondsOf(*complete);
  }
  if (remote.is_paused()) json["paused"] = true;
  if (remote.IsBeingFilled()) json["fill_bytes_per_second"] = remote.fill_rate();
  return json;
}

void AddRemoteMetrics(const RemoteRegion& remote, Moment now, api::MetricSet& set) {
  const auto add = [&](api::MetricKind kind, const char* name, const char* help,
                       std::map<std::string, std::string> labels, std::uint64_t value) {
    set.metrics.push_back({kind, std::string("meridian_gateway_") + name, help, std::move(labels),
                           static_cast<std::int64_t>(value)});
  };
  const auto counter = api::MetricKind::kCounter;
  const auto gauge = api::MetricKind::kGauge;
  const std::map<std::string, std::string> to{{"target", remote.region().name}};
  const std::map<std::string, std::string> from{{"origin", remote.region().name}};
  const LagNow lag = remote.lag().Now(now);
  add(gauge, "lag_seconds", "Age of the oldest mutation of the origin not held here.", from,
      static_cast<std::uint64_t>(Milliseconds(lag.age)));
  set.metrics.back().scale = api::kMilliseconds;
  add(gauge, "lag_unknown", "1 when the origin has not been heard of for three seconds.", from,
      lag.unknown || !lag.heard ? 1 : 0);
  add(gauge, "behind_mutations", "Mutations of this region the target is not known to hold.", to,
      remote.backlog().mutations);
  add(gauge, "waiting_bytes",
      "Estimated bytes of mutations the target is not known to hold, before compression.", to,
      remote.backlog().bytes);
  add(gauge, "link_paused", "1 while the topology holds back merged rows for the target.", to,
      remote.is_paused() ? 1 : 0);
  add(counter, "resent_batches_total", "Batches resent because no acknowledgement arrived.", to,
      remote.outbox().resent_batches());
  for (const Priority priority : kAllPriorities) {
    add(gauge, "class_waiting_bytes", "Bytes of rows that wait here or for an ack, by class.",
        {{"target", remote.region().name}, {"class", NameOf(priority)}},
        remote.outbox().waiting_bytes(priority));
  }
}

}  // namespace meridian::wan

#include "io/diagnosis/surveyed_system.h"

#include <algorithm>

namespace meridian::io {
namespace {

constexpr double kBytesOfAMegabit = 125'000;

void TakeGreater(double& figure, const nlohmann::json& entry, const char* name) {
  figure = std::max(figure, FigureIn(entry, name).value_or(0));
}

void AddOutbound(SurveyedLink& link) {
  const auto entries = GatewayEntriesOf(*link.from, "outbound", "target", link.to->name);
  link.is_told = !entries.empty();
  link.is_partial = entries.size() < link.from->gateways.size();
  for (const nlohmann::json* const entry : entries) {
    link.is_partial |= MemberOf(*entry, "knows_extent") == false;
    link.is_paused |= MemberOf(*entry, "paused") == true;
    if (link.via.empty()) link.via = WordsIn(*entry, "via");
    TakeGreater(link.behind_seconds, *entry, "behind_seconds");
    link.mutations += FigureIn(*entry, "behind_mutations").value_or(0);
    link.bytes += FigureIn(*entry, "waiting_bytes").value_or(0);
    if (MemberOf(*entry, "alive") == true) TakeGreater(link.round_trip_ms, *entry, "round_trip_ms");
  }
}

// While the origin says nothing, all that is known is since when it is not heard.
void AddInbound(SurveyedLink& link) {
  const auto entries = GatewayEntriesOf(*link.to, "lag", "origin", link.from->name);
  link.is_heard = !entries.empty();
  for (const nlohmann::json* const entry : entries) {
    link.is_heard &= MemberOf(*entry, "unknown") != true;
    link.is_paused |= MemberOf(*entry, "paused") == true;
    if (!link.is_told) TakeGreater(link.behind_seconds, *entry, "seconds");
    TakeGreater(link.complete_until_ms, *entry, "complete_until_ms");
  }
}

std::optional<double> BytesSentIn(const nlohmann::json& system, const std::string& gateway,
                                  const std::string& peer) {
  for (const nlohmann::json& process : ArrayIn(system, "processes")) {
    if (MemberOf(process, "name") != gateway) continue;
    for (const nlohmann::json& socket : ArrayIn(MemberOf(process, "status"), "links")) {
      if (MemberOf(socket, "peer") == peer) return FigureIn(socket, "bytes_sent");
    }
  }
  return std::nullopt;
}

}  // namespace

std::vector<const nlohmann::json*> GatewayEntriesOf(const SurveyedRegion& region, const char* array,
                                                    const char* key, const std::string& name) {
  std::vector<const nlohmann::json*> entries;
  for (const SurveyedProcess& gateway : region.gateways) {
    for (const nlohmann::json& entry : ArrayIn(gateway.status(), array)) {
      if (MemberOf(entry, key) == name) entries.push_back(&entry);
    }
  }
  return entries;
}

bool SurveyedRegion::LacksGateways() const {
  return answers && !gateways.empty() && std::ranges::all_of(gateways, &SurveyedProcess::IsSilent);
}

SurveyedSystem::SurveyedSystem(const nlohmann::json& page, const nlohmann::json& earlier)
    : page_(page) {
  for (const nlohmann::json& listed : ArrayIn(page, "regions")) {
    if (MemberOf(listed, "state") == "removed") continue;
    SurveyedRegion& region = regions_.emplace_back(SurveyedRegion{WordsIn(listed, "name")});
    for (const nlohmann::json& process : ArrayIn(page, "processes")) {
      if (MemberOf(process, "region") != region.name) continue;
      auto& all = MemberOf(process, "role") == "gateway" ? region.gateways : region.nodes;
      all.push_back({WordsIn(process, "name"), &process});
      region.answers |= !all.back().IsSilent();
    }
  }
  for (const SurveyedRegion& to : regions_) {
    for (const SurveyedRegion& from : regions_) {
      if (&from == &to) continue;
      SurveyedLink& link = links_.emplace_back(SurveyedLink{&from, &to});
      AddOutbound(link);
      AddInbound(link);
      AddSockets(link, earlier);
    }
  }
}

void SurveyedSystem::AddSockets(SurveyedLink& link, const nlohmann::json& earlier) const {
  const double seconds =
      (FigureIn(page_, "at").value_or(0) - FigureIn(earlier, "at").value_or(0)) / 1000;
  for (const SurveyedProcess& gateway : link.from->gateways) {
    for (const nlohmann::json& socket : ArrayIn(gateway.status(), "links")) {
      if (MemberOf(socket, "region") != link.to->name) continue;
      const std::string peer = WordsIn(socket, "peer");
      const bool is_connected = MemberOf(socket, "connected") == true;
      link.is_connected |= is_connected;
      if (!is_connected && link.broken.empty())
        link.broken = gateway.name + " has no connection to " + peer;
      link.cap_bytes_per_second = FigureIn(socket, "cap_mbit").value_or(0) * kBytesOfAMegabit;
      const double sent = FigureIn(socket, "bytes_sent").value_or(0);
      const double before = BytesSentIn(earlier, gateway.name, peer).value_or(sent);
      if (seconds > 0 && sent > before) link.bytes_per_second += (sent - before) / seconds;
    }
  }
}

std::vector<const nlohmann::json*> SurveyedSystem::NodeStatuses() const {
  std::vector<const nlohmann::json*> statuses;
  for (const SurveyedRegion& region : regions_) {
    for (const SurveyedProcess& node : region.nodes) {
      if (node.status().is_object()) statuses.push_back(&node.status());
    }
  }
  return statuses;
}

}  // namespace meridian::io

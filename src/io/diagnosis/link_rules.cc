// What is wrong between regions.

#include <algorithm>
#include <array>
#include <cstdio>

#include "io/diagnosis/rules.h"

namespace meridian::io {
namespace {

constexpr double kBehindSeconds = 3;  // Less is the way there, and load.
constexpr double kFarBehindSeconds = 60;
constexpr std::size_t kSoleNamespacesNamed = 3;

std::string BacklogText(const SurveyedLink* link) {
  if (link == nullptr || link->mutations == 0) return {};
  return (link->is_partial ? "At least " : "") +
         CountedText(link->mutations, "write is", "writes are") + " pending in " +
         link->from->name + ", " + SizeText(link->bytes) + ". ";
}

std::string TimeOfDayText(double epoch_ms) {
  const auto second = static_cast<unsigned>(
      static_cast<std::uint64_t>(std::clamp(epoch_ms, 0.0, 1e18) / 1000) % 86'400);
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "%02u:%02u:%02u UTC", second / 3600, second / 60 % 60,
                second % 60);
  return text.data();
}

// Returns the link by which the region is behind most, or null.
const SurveyedLink* LatestLinkTo(const SurveyedSystem& system, const SurveyedRegion& region) {
  const SurveyedLink* latest = nullptr;
  for (const SurveyedLink& link : system.links()) {
    if (link.to != &region || link.mutations == 0) continue;
    if (latest == nullptr || link.behind_seconds > latest->behind_seconds) latest = &link;
  }
  return latest;
}

std::string SoleCopiesText(const SurveyedSystem& system, const SurveyedRegion& region) {
  std::vector<std::string> names;
  for (const nlohmann::json& space : ArrayIn(system.page(), "namespaces")) {
    const nlohmann::json& copies = ObjectIn(space, "copies");
    if (copies.size() == 1 && copies.contains(region.name)) names.push_back(WordsIn(space, "name"));
  }
  if (names.empty()) return {};
  const std::size_t count = names.size();
  if (count > kSoleNamespacesNamed) {
    names.resize(kSoleNamespacesNamed);
    names.push_back(std::to_string(count - kSoleNamespacesNamed) + " more");
  }
  return (count == 1 ? "No other region has namespace " : "No other region has namespaces ") +
         ListedText(names) + ". ";
}

// Says until when the others have what a silent region wrote, and what waits for it.
std::string RemainsText(const SurveyedSystem& system, const SurveyedRegion& region) {
  const SurveyedLink* held = nullptr;
  for (const SurveyedLink& link : system.links()) {
    if (link.from == &region && link.complete_until_ms > (held ? held->complete_until_ms : 0))
      held = &link;
  }
  const auto has_homes = [](const nlohmann::json* status) {
    return !ObjectIn(*status, "homes").empty();
  };
  std::string text = SoleCopiesText(system, region);
  if (held != nullptr) {
    text += held->to->name + " holds everything that " + region.name + " had acknowledged" +
            (text.empty() ? "" : " of shared data") +
            (std::ranges::any_of(system.NodeStatuses(), has_homes) ? " outside homes" : "") +
            " until " + TimeOfDayText(held->complete_until_ms) + ". " +
            (held->is_heard ? "" : "Nobody has counted its later writes. ");
  }
  return text + BacklogText(LatestLinkTo(system, region));
}

std::string BehindText(const SurveyedLink& link) {
  return " is " + SpanText(link.behind_seconds) + " behind " + link.from->name + '.';
}

Diagnosis OfSilentRegion(const SurveyedSystem& system, const SurveyedRegion& region) {
  Diagnosis finding{Diagnosis::Level::kBad, 0, {}, {}, "a-region-is-lost", {region.name}};
  const std::string reason =
      region.nodes.empty() ? "" : WordsIn(*region.nodes.front().page, "silent");
  const auto hears = std::ranges::find_if(system.links(), [&](const SurveyedLink& link) {
    return link.from == &region && link.is_heard;
  });
  if (hears != system.links().end()) {
    finding.what = region.name + " is unreachable from here.";
    finding.why = hears->to->name + " receives heartbeats from its gateways, but " +
                  WordsIn(system.page(), "asked") +
                  " reaches none of its processes over HTTP: " + reason + '.';
    return finding;
  }
  const SurveyedLink* const late = LatestLinkTo(system, region);
  finding.what = region.name + " is lost.";
  finding.why = "None of its " + std::to_string(region.nodes.size() + region.gateways.size()) +
                " processes responds (" + reason + "). " +
                (late != nullptr ? "It" + BehindText(*late) + ' ' : "") +
                RemainsText(system, region);
  return finding;
}

Diagnosis OfSilentGateways(const SurveyedSystem& system, const SurveyedRegion& region) {
  std::vector<std::string> names;
  names.reserve(region.gateways.size());
  for (const SurveyedProcess& gateway : region.gateways) names.push_back(gateway.name);
  const SurveyedLink* const late = LatestLinkTo(system, region);
  return {Diagnosis::Level::kBad,
          1,
          region.name + (late != nullptr ? BehindText(*late) : " is cut off from the others."),
          "Replication has stopped: " + ListedText(names) + (names.size() == 1 ? " is" : " are") +
              " not responding (" + WordsIn(*region.gateways.front().page, "silent") + "). " +
              RemainsText(system, region) + region.name + " serves its clients.",
          "a-node-is-down",
          {region.name}};
}

// Says why one region does not get what another has written.
std::string CauseOfLag(const SurveyedLink& link) {
  if (!link.broken.empty()) return "The link is down: " + link.broken + ". ";
  for (const SurveyedProcess& node : link.to->nodes) {
    if (MemberOf(node.status(), "serves") != false) continue;
    return link.to->name + " cannot store replicated writes: " + WordsIn(node.status(), "why_not") +
           ". ";
  }
  for (const SurveyedProcess& gateway : link.to->gateways) {
    const std::string state = WordsIn(MemberOf(gateway.status(), "region_state"), "state");
    if (!state.empty() && state != "ready")
      return link.to->name + " is " + state + " and is catching up. ";
  }
  if (!link.is_heard) return "The connection is open, but no data arrives. ";
  const double rate = link.bytes_per_second;
  if (rate > 0 && link.bytes > rate) {
    const double cap = link.cap_bytes_per_second;
    return "Writes exceed the link's throughput: it sends " + SizeText(rate) + "/s" +
           (cap > 0 && rate > 0.8 * cap ? ", its cap is " + SizeText(cap) + "/s. " : ". ");
  }
  if (link.round_trip_ms <= 1000) return "It is catching up. ";
  return "The link is slow: a round trip takes " + SpanText(link.round_trip_ms / 1000) + ". ";
}

// Both directions of a pause or a detour give the same finding, which is shown once.
std::optional<Diagnosis> OfPauseOrDetour(const SurveyedLink& link, const SurveyedLink& back) {
  const bool is_first = link.from->name < link.to->name;
  const SurveyedLink& one = is_first ? link : back;
  const std::string pair = one.from->name + " and " + one.to->name;
  Diagnosis finding{Diagnosis::Level::kWarn,       2, {}, {}, "lag-grows",
                    {one.from->name, one.to->name}};
  if (link.is_paused) {
    finding.what = "The link between " + pair + " is paused.";
    finding.why = BacklogText(&one) + BacklogText(is_first ? &back : &link) +
                  "Rows wait until a topology without the pause is applied.";
    return finding;
  }
  if (link.via.empty()) return std::nullopt;
  finding.what = pair + " reach each other only through " + link.via + '.';
  finding.why = "Their direct link is down. Writes are relayed, which adds lag.";
  return finding;
}

std::optional<Diagnosis> OfLink(const SurveyedLink& link, const SurveyedLink& back) {
  const bool is_late =
      link.behind_seconds >= kBehindSeconds && (link.mutations > 0 || !link.is_told);
  // Heartbeats count as heard for some seconds after their way has gone.
  const bool has_no_way = !link.broken.empty() && !link.is_connected && link.via.empty();
  if (link.is_heard && (link.is_paused || (!is_late && !has_no_way)))
    return OfPauseOrDetour(link, back);
  // A cut has two directions, and the one in which something waits tells of both.
  if (!is_late && !back.is_heard && (back.mutations > 0 || back.from->name < link.from->name))
    return std::nullopt;
  const bool is_bad = !link.is_heard || has_no_way || link.behind_seconds >= kFarBehindSeconds;
  Diagnosis finding{is_bad ? Diagnosis::Level::kBad : Diagnosis::Level::kWarn,
                    is_late ? 1 : 2,
                    link.to->name,
                    CauseOfLag(link),
                    "lag-grows",
                    {link.to->name},
                    {},
                    link.behind_seconds};
  finding.what += is_late ? BehindText(link) : " gets no heartbeats from " + link.from->name + '.';
  finding.why += is_late ? BacklogText(&link) : "There is no known backlog. ";
  if (!link.is_heard) finding.why += "Both go on serving merged data.";
  if (!is_late) finding.regions.push_back(link.from->name);
  return finding;
}

bool HasWorkingEnd(const SurveyedRegion& region) {
  return region.answers && !region.LacksGateways();
}

}  // namespace

void DiagnoseLinks(const SurveyedSystem& system, Diagnoses& found) {
  for (const SurveyedRegion& region : system.regions()) {
    if (!region.answers) found.push_back(OfSilentRegion(system, region));
    if (region.LacksGateways()) found.push_back(OfSilentGateways(system, region));
  }
  for (const SurveyedLink& link : system.links()) {
    if (!HasWorkingEnd(*link.from) || !HasWorkingEnd(*link.to)) continue;
    const auto back = std::ranges::find_if(system.links(), [&](const SurveyedLink& other) {
      return other.from == link.to && other.to == link.from;
    });
    if (std::optional<Diagnosis> finding = OfLink(link, *back))
      found.push_back(*std::move(finding));
  }
}

}  // namespace meridian::io

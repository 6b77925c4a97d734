#include "cli/admin/region_check.h"

#include <algorithm>
#include <chrono>
#include <ctime>

#include "cli/sandbox/probe.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

// What one other region lacks of a region that runs.
struct Behind {
  double seconds = 0;  // all that was acknowledged before is there
  std::uint64_t mutations = 0;
  bool is_known = true;
};

std::map<std::string, Behind> OthersBehind(const std::vector<json>& pages) {
  std::map<std::string, Behind> others;
  for (const json& page : pages) {
    if (!page.is_object()) continue;
    for (const json& to : page.value("outbound", json::array())) {
      Behind& behind = others[to.value("target", "")];
      behind.is_known =
          behind.is_known && to.value("alive", false) && to.contains("complete_until_seconds_ago");
      behind.seconds = std::max(behind.seconds, to.value("complete_until_seconds_ago", 0.0));
      behind.mutations += to.value("behind_mutations", std::uint64_t{0});
    }
  }
  return others;
}

std::string TimeText(std::uint64_t epoch_ms) {
  const auto seconds = static_cast<std::time_t>(epoch_ms / 1000);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  const std::size_t size = std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &parts);
  std::string millis = std::to_string(1000 + epoch_ms % 1000).substr(1);
  return std::string(text, size) + '.' + millis + " UTC";
}

void TellWhatADeathCosts(const std::vector<json>& pages, RegionVerdict& verdict) {
  const auto others = OthersBehind(pages);
  const Behind* least = nullptr;
  std::string region;
  for (const auto& [name, behind] : others) {
    if (!behind.is_known || (least != nullptr && least->seconds <= behind.seconds)) continue;
    least = &behind;
    region = name;
  }
  const bool all_speak = std::ranges::none_of(pages, &json::is_null);
  if (least == nullptr || !all_speak) {
    verdict.text += "If it died now, nobody knows what would be lost: " +
                    std::string(all_speak ? "no other region is heard of" : "a gateway is silent") +
                    ".\n";
    verdict.json["loss"] = nullptr;
    return;
  }
  verdict.text += "If it died now, what was written in the last " +
                  FormatNumber(least->seconds, 1) +
                  " s could be lost: " + FormatCount(least->mutations) +
                  " mutations that no other region is known to hold, and what has come in this "
                  "moment. The region with the most of it is " +
                  region + ".\n";
  verdict.json["loss"] = {
      {"seconds", least->seconds}, {"mutations", least->mutations}, {"best", region}};
}

void TellOfReturn(const json& state, RegionVerdict& verdict) {
  const std::uint64_t missing = state.value("missing", std::uint64_t{0});
  const json awaited = state.value("waits_for", json::array());
  verdict.json["missing"] = missing;
  if (verdict.state == "ready") {
    verdict.text += "It holds everything that the others held when it compared with them.\n";
    return;
  }
  for (const json& region : awaited) {
    verdict.text += region.get<std::string>() + " has not told yet what it holds.\n";
  }
  if (verdict.state == "leaving" || verdict.state == "rescuing") {
    verdict.text += missing == 0 && awaited.empty()
                        ? "The others hold all that it has.\n"
                        : "The others lack " + FormatCount(missing) + " mutations that it has.\n";
  } else if (verdict.state != "removed") {
    verdict.text += "It lacks " + FormatCount(missing) + " mutations that others hold.\n";
  }
}

// Of each survivor: up to when everything of the dead region is there.
void TellWhatIsLeft(const std::string& region, const GatewayPages& pages, RegionVerdict& verdict) {
  verdict.json["complete_until"] = json::object();
  for (const auto& [survivor, of] : pages) {
    std::uint64_t until = UINT64_MAX;
    std::uint64_t mutations = 0;
    for (const json& page : of) {
      for (const json& lag : page.is_object() ? page.value("lag", json::array()) : json::array()) {
        if (lag.value("origin", "") != region || !lag.contains("complete_until_ms")) continue;
        until = std::min(until, lag.value("complete_until_ms", std::uint64_t{0}));
        mutations = std::max(mutations, lag.value("mutations", std::uint64_t{0}));
      }
    }
    if (survivor == region) continue;
    if (until == UINT64_MAX) {
      verdict.text += survivor + " knows of no moment up to which it holds everything.\n";
      continue;
    }
    verdict.json["complete_until"][survivor] = until;
    verdict.text += survivor + " holds everything that " + region + " had acknowledged until " +
                    TimeText(until) + " by its clock" +
                    (mutations == 0 ? std::string()
                                    : ", and is not known to hold " + FormatCount(mutations) +
                                          " mutations after that") +
                    ".\n";
  }
}

}  // namespace

GatewayPages AskGatewayPages(const topology::Topology& topology) {
  GatewayPages pages;
  for (const topology::Region& region : topology.regions) {
    std::vector<json>& of = pages[region.name];
    for (const topology::Gateway& gateway : region.gateways) {
      of.push_back(StatusOf(gateway.http).value_or(json(nullptr)));
    }
  }
  return pages;
}

RegionVerdict CheckRegion(const std::string& region, const GatewayPages& pages) {
  RegionVerdict verdict;
  const std::vector<json>& own = pages.at(region);
  const auto speaks = std::ranges::find_if(own, &json::is_object);
  if (speaks == own.end()) {
    verdict.state = "silent";
    verdict.text = region + " does not answer.\n";
    TellWhatIsLeft(region, pages, verdict);
  } else {
    const json state = speaks->value("region_state", json::object());
    verdict.state = state.value("state", "ready");
    verdict.text = region + " runs: " + verdict.state + ".\n";
    TellOfReturn(state, verdict);
    if (verdict.state != "removed") TellWhatADeathCosts(own, verdict);
    verdict.is_safe = verdict.state == "ready" && speaks->value("ready", false);
  }
  verdict.json["region"] = region;
  verdict.json["state"] = verdict.state;
  verdict.json["safe"] = verdict.is_safe;
  return verdict;
}

}  // namespace meridian::cli

#include "cli/admin/region_states.h"

#include <algorithm>
#include <utility>

#include "cli/sandbox/probe.h"
#include "cli/text.h"

namespace meridian::cli {

using nlohmann::json;
using topology::RegionState;

std::uint64_t RegionLook::Number(const char* field) const {
  return told_.is_object() ? told_.value(field, std::uint64_t{0}) : 0;
}

std::string RegionLook::State() const {
  if (state_ == RegionState::kRemoved) return "removed";
  if (!told_.is_object()) return "silent";
  const std::string state = told_.value("state", "ready");
  if (state == "ready" && told_.value("isolated", false)) return "isolated";
  if (state == "ready" && state_ == RegionState::kDrained) return "drained";
  const bool waits = !told_.value("waits_for", json::array()).empty();
  const bool gives = state == "leaving" || state == "rescuing";
  return gives && !waits && Number("missing") == 0 && told_.contains("mutations") ? "left" : state;
}

bool RegionLook::IsSettled() const {
  if (told_.contains("giving_up")) return false;
  const std::string state = State();
  return state == "ready" || state == "drained" || state == "removed" || state == "left";
}

std::vector<std::string> RegionLook::Cells(const std::string& name) const {
  const std::string state = IsSettled() ? State() : Wrong(State());
  if (!HasCount()) return {name, state, "-", "-", "-", "-", "-", "-"};
  const std::uint64_t all = Number("mutations");
  const std::uint64_t missing = Number("missing");
  std::string awaited;
  for (const json& region : told_.value("waits_for", json::array())) {
    awaited += (awaited.empty() ? "" : ", ") + region.get<std::string>();
  }
  const bool knows_left = told_.contains("left_ms");
  return {name,
          state,
          FormatCount(all),
          FormatCount(missing),
          all == 0 ? "-" : std::to_string((all - std::min(all, missing)) * 100 / all) + " %",
          State() == "joining" ? FormatBytes(Number("bytes_stored")) + ", " +
                                     FormatBytes(Number("bytes_per_second")) + "/s"
                               : "-",
          knows_left ? FormatNumber(told_.value("left_ms", 0.0) / 1000, 0) + " s" : "-",
          awaited.empty() ? "-" : awaited};
}

std::string RegionLook::Sentence() const {
  return State() + ": " + FormatCount(Number("missing")) + " of " +
         FormatCount(Number("mutations")) + " mutations are missing";
}

std::string RegionLook::Remarks(const std::string& name) const {
  if (!told_.is_object()) return {};
  std::string text;
  if (told_.contains("why_not")) {
    text = name + (State() == "refused" ? " refuses to tell: " : " takes no clients: ") +
           told_.value("why_not", "") + '\n';
  }
  for (const json& one : told_.value("giving_up", json::array())) {
    text += name + " is giving up placement " + one.value("placement", "") + ": " +
            FormatCount(one.value("missing", std::uint64_t{0})) + " mutations to hand over";
    const char* separator = "; waiting for ";
    for (const json& awaited : one.value("waits_for", json::array())) {
      text += std::exchange(separator, ", ") + awaited.get<std::string>();
    }
    text += '\n';
  }
  return text;
}

json RegionLook::ToJson() const {
  json all = told_.is_object() ? told_ : json::object();
  all["state"] = State();
  return all;
}

RegionLook LookAtRegion(const topology::Region& region) {
  json told;
  if (region.state == RegionState::kRemoved) return {region.state, told};
  const auto is_ready = [](const topology::Node& node) {
    const auto status = StatusOf(node.http);
    return status && status->value("ready", false);
  };
  if (region.gateways.empty() && std::ranges::any_of(region.nodes, is_ready)) told = json::object();
  std::vector<topology::Address> gateways;
  gateways.reserve(region.gateways.size());
  for (const topology::Gateway& gateway : region.gateways) gateways.push_back(gateway.http);
  std::string refusal;
  for (const Answer& answer : AskAll(gateways)) {
    const auto& status = answer.status;
    if (!answer.refusal.empty()) refusal = answer.refusal;
    if (!status || !status->contains("region_state")) continue;
    const json& state = (*status)["region_state"];
    if (told.is_null()) {
      told = state;
      continue;
    }
    if (!state.value("isolated", false)) told.erase("isolated");
    for (const char* const sum : {"bytes_stored", "bytes_per_second"}) {
      told[sum] = told.value(sum, std::uint64_t{0}) + state.value(sum, std::uint64_t{0});
    }
  }
  if (told.is_null() && !refusal.empty()) told = {{"state", "refused"}, {"why_not", refusal}};
  return {region.state, told};
}

}  // namespace meridian::cli

#include "cli/admin/region_states.h"

#include <algorithm>
#include <span>
#include <utility>

#include "cli/sandbox/probe.h"
#include "cli/text.h"

namespace meridian::cli {

using nlohmann::json;
using topology::RegionState;

std::uint64_t RegionLook::Number(const char* field) const {
  return told_.is_object() ? told_.value(field, std::uint64_t{0}) : 0;
}

bool RegionLook::IsPartial() const {
  return told_.is_object() && !told_.value("waits_for", json::array()).empty();
}

std::string RegionLook::CountText(const char* field) const {
  return (IsPartial() ? "at least " : "") + FormatCount(Number(field));
}

std::string RegionLook::State() const {
  if (state_ == RegionState::kRemoved) return "removed";
  if (!told_.is_object()) return "silent";
  const std::string state = told_.value("state", "ready");
  if (state == "ready" && told_.value("isolated", false)) return "isolated";
  if (state == "ready" && state_ == RegionState::kDrained) return "drained";
  const bool gives = state == "leaving" || state == "rescuing";
  return gives && !IsPartial() && Number("missing") == 0 && told_.contains("mutations") ? "left"
                                                                                        : state;
}

bool RegionLook::IsSettled() const {
  if (told_.contains("giving_up")) return false;
  const std::string state = State();
  if (state == "ready") return told_.value("takes_clients", true);
  return state == "drained" || state == "removed" || state == "left";
}

bool RegionLook::IsReceiving() const {
  const std::string state = State();
  return state == "joining" ||
         ((state == "returning" || state == "away") && told_.contains("bytes"));
}

std::string RegionLook::ReceivedCell() const {
  if (!IsReceiving()) return "-";
  return FormatBytes(Number("bytes")) + ", " + FormatBytes(Number("bytes_per_second")) + "/s";
}

std::string RegionLook::LeftCell() const {
  std::string text;
  if (IsReceiving() && told_.contains("bytes_left")) text = FormatBytes(Number("bytes_left"));
  if ((IsReceiving() || HasCount()) && told_.contains("left_ms")) {
    text += (text.empty() ? "" : ", ") + FormatNumber(told_.value("left_ms", 0.0) / 1000, 0) + " s";
  }
  return text.empty() ? "-" : text;
}

std::string RegionLook::FillText() const {
  const std::string left = LeftCell();
  return "received " + ReceivedCell() + (left == "-" ? "" : "; " + left + " left");
}

std::vector<std::string> RegionLook::Cells(const std::string& name) const {
  const std::string state = IsSettled() ? State() : Wrong(State());
  if (!HasCount()) return {name, state, "-", "-", "-", ReceivedCell(), LeftCell(), "-"};
  const std::uint64_t all = Number("mutations");
  const std::uint64_t missing = Number("missing");
  std::string awaited;
  for (const json& region : told_.value("waits_for", json::array())) {
    awaited += (awaited.empty() ? "" : ", ") + region.get<std::string>();
  }
  return {name,
          state,
          CountText("mutations"),
          CountText("missing"),
          all == 0 || IsPartial()
              ? "-"
              : std::to_string((all - std::min(all, missing)) * 100 / all) + " %",
          ReceivedCell(),
          LeftCell(),
          awaited.empty() ? "-" : awaited};
}

std::string RegionLook::Sentence() const {
  return State() + ": " + CountText("missing") + " of " + FormatCount(Number("mutations")) +
         " mutations are missing";
}

std::string RegionLook::Remarks(const std::string& name) const {
  if (!told_.is_object()) return {};
  std::string text;
  if (told_.contains("why_not")) {
    text = name + (State() == "refused" ? " refuses the request: " : " takes no clients: ") +
           told_.value("why_not", "") + '\n';
  }
  if (told_.contains("source"))
    text += name + " is filled from " + told_.value("source", "") + '\n';
  if (told_.contains("why_cut_off")) text += name + ": " + told_.value("why_cut_off", "") + '\n';
  for (const json& one : told_.value("giving_up", json::array())) {
    text += name + " is giving up placement " + one.value("placement", "");
    if (const json missing = one.value("missing", json()); missing.is_number()) {
      text += ": " + FormatCount(missing.get<std::uint64_t>()) + " mutations to transfer";
    }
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

namespace {

json StateByGateways(std::span<const Answer> gateways) {
  json told;
  std::string refusal;
  for (const Answer& answer : gateways) {
    if (!answer.refusal.empty()) refusal = answer.refusal;
    if (!answer.status || !answer.status->contains("region_state")) continue;
    const json& state = (*answer.status)["region_state"];
    if (told.is_null()) {
      told = state;
      continue;
    }
    if (!state.value("isolated", false)) told.erase("isolated");
    told["bytes_stored"] = told.value("bytes_stored", std::uint64_t{0}) +
                           state.value("bytes_stored", std::uint64_t{0});
  }
  if (told.is_null() && !refusal.empty()) return {{"state", "refused"}, {"why_not", refusal}};
  return told;
}

// The nodes' verdict for /ready/region. One that says yes is enough for a load balancer.
void AddReadiness(std::span<const Answer> nodes, json& told) {
  for (const Answer& answer : nodes) {
    if (!answer.status || !answer.status->contains("region_ready")) continue;
    if (answer.status->contains("why_cut_off"))
      told["why_cut_off"] = (*answer.status)["why_cut_off"];
    told["takes_clients"] = answer.status->value("region_ready", false);
    if (told["takes_clients"].get<bool>()) return void(told.erase("why_not"));
    told["why_not"] = answer.status->value("why_region_not_ready", "");
  }
}

}  // namespace

RegionLook LookAtRegion(const topology::Region& region) {
  if (region.state == RegionState::kRemoved) return {region.state, json()};
  std::vector<topology::Address> addresses;
  addresses.reserve(region.nodes.size() + region.gateways.size());
  for (const topology::Node& node : region.nodes) addresses.push_back(node.http);
  for (const topology::Gateway& gateway : region.gateways) addresses.push_back(gateway.http);
  const std::vector<Answer> answers = AskAll(addresses);
  const auto nodes = std::span(answers).first(region.nodes.size());
  json told = StateByGateways(std::span(answers).last(region.gateways.size()));
  const auto has_started = [](const Answer& answer) {
    return answer.status && answer.status->value("ready", false);
  };
  if (region.gateways.empty() && std::ranges::any_of(nodes, has_started)) told = json::object();
  if (told.is_object()) AddReadiness(nodes, told);
  return {region.state, told};
}

}  // namespace meridian::cli

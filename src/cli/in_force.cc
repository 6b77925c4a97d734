#include "cli/in_force.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <nlohmann/json.hpp>

#include "base/base64url.h"
#include "cli/connect.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "io/tcp/moved_peers.h"
#include "topology/start_file.h"

namespace meridian::cli {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;

// A node that stands still must not hold up a command that others can answer.
constexpr milliseconds kFirstPatience{200};
constexpr milliseconds kSecondPatience{1000};
constexpr Duration kAskAtMost = std::chrono::seconds(3);
constexpr Duration kGlanceAtMost = std::chrono::milliseconds(350);
// For news of a change to reach the region that decides from then on.
constexpr Duration kNewsTravelFor = std::chrono::seconds(5);

enum class Effort : std::uint8_t { kGlance, kPatient };

// Asks one node after the other, until `take` accepts a reply.
bool AskNodes(const topology::Region& region, const std::string& path, Effort effort,
              const std::function<bool(const io::HttpReply&)>& take) {
  const bool is_glance = effort == Effort::kGlance;
  const Instant deadline = io::Now().monotonic + (is_glance ? kGlanceAtMost : kAskAtMost);
  for (const milliseconds patience : {kFirstPatience, kSecondPatience}) {
    for (const topology::Node& node : region.nodes) {
      if (io::Now().monotonic > deadline) return false;
      io::HttpClient client(UrlOf(node.http), patience);
      const auto reply = client.Fetch({.method = "GET", .path = path});
      if (reply && take(*reply)) return true;
    }
    if (is_glance) break;
  }
  return false;
}

std::optional<InForce> AskOneOf(const topology::Region& region, Effort effort) {
  std::optional<InForce> told;
  AskNodes(region, "/topology", effort, [&](const io::HttpReply& reply) {
    if (reply.status == 200) told = ParseInForce(reply.body);
    return told.has_value();
  });
  return told;
}

io::PeerBook HttpAddressesIn(const topology::Topology& topology) {
  io::PeerBook book{topology.epoch};
  for (const topology::Region& region : topology.regions) {
    for (const topology::Node& node : region.nodes)
      book.endpoints[NodeProcess(region.id, node.id)] = {node.http.host, node.http.port};
    for (const topology::Gateway& gateway : region.gateways)
      book.endpoints[{region.id, Role::kGateway, gateway.id}] = {gateway.http.host,
                                                                 gateway.http.port};
  }
  return book;
}

// Gives the processes that have moved the addresses at which the command line reaches them.
void FollowMoves(const topology::Topology& file, topology::Topology& in_force) {
  for (const auto& [process, at] :
       io::FindMovedPeers(HttpAddressesIn(file), HttpAddressesIn(in_force))) {
    topology::Region& region =
        *std::ranges::find(in_force.regions, process.region, &topology::Region::id);
    if (process.role == Role::kGateway) {
      std::ranges::find(region.gateways, process.number, &topology::Gateway::id)->http = {at.host,
                                                                                          at.port};
      continue;
    }
    const NodeId id{process.number};
    topology::Node& node = *std::ranges::find(region.nodes, id, &topology::Node::id);
    const topology::Node& stated =
        *std::ranges::find(file.FindRegion(region.id)->nodes, id, &topology::Node::id);
    node.http = stated.http;
    node.client = stated.client;
    node.redis = stated.redis;
  }
}

// Within one epoch, the region that decides knows best who is still needed.
bool IsNewer(const InForce& told, RegionId teller, const std::optional<InForce>& newest) {
  if (!newest) return true;
  if (told.topology.epoch != newest->topology.epoch) {
    return told.topology.epoch > newest->topology.epoch;
  }
  const topology::Region* decides = told.topology.DecidingRegion();
  return decides != nullptr && decides->id == teller;
}

// Asks all regions at once that have not answered yet, at the newest addresses that are known.
void AskSilentRegions(const topology::Topology& known, Effort effort, RegionSurvey& survey) {
  const topology::Topology asked_by = survey.newest ? survey.newest->everybody : known;
  std::map<RegionId, std::future<std::optional<InForce>>> asked;
  for (const topology::Region& region : asked_by.regions) {
    if (asked_by.IsRemoved(region.id) || survey.answered.contains(region.id)) continue;
    asked[region.id] =
        std::async(std::launch::async, [&region, effort] { return AskOneOf(region, effort); });
  }
  for (auto& [region, answer] : asked) {
    std::optional<InForce> told = answer.get();
    if (!told) continue;
    survey.answered.insert(region);
    if (IsNewer(*told, region, survey.newest)) survey.newest = std::move(told);
  }
  if (survey.newest) FollowMoves(known, survey.newest->everybody);
}

// Whether a newer topology can only be one that was taken over with --alone, or a moment ago.
bool IsConclusive(const RegionSurvey& survey) {
  if (!survey.newest) return false;
  const topology::Topology& newest = survey.newest->topology;
  const topology::Region* decides = newest.DecidingRegion();
  std::ptrdiff_t lead = 0;  // of those that have answered over those that have not
  for (const topology::Region& region : newest.regions) {
    if (topology::Topology::Serves(region)) lead += survey.answered.contains(region.id) ? 1 : -1;
  }
  return decides != nullptr && survey.answered.contains(decides->id) && lead > 0;
}

// Each newer topology may name regions and nodes that nobody has asked yet.
void AskUntilNoNews(const topology::Topology& known, RegionSurvey& survey) {
  const auto epoch = [&] { return survey.newest ? survey.newest->topology.epoch : known.epoch; };
  for (std::optional<Epoch> asked_by; asked_by != epoch();) {
    asked_by = epoch();
    AskSilentRegions(known, Effort::kPatient, survey);
  }
}

template <class T>
std::optional<T> DecodedField(const json& object, const char* name) {
  const auto field = object.find(name);
  if (field == object.end() || !field->is_string()) return std::nullopt;
  const auto bytes = FromBase64Url(field->get<std::string>());
  if (!bytes) return std::nullopt;
  Result<T> decoded = Decode<T>(*bytes);
  return decoded ? std::optional<T>(std::move(*decoded)) : std::nullopt;
}

}  // namespace

std::optional<InForce> ParseInForce(const std::string& body) {
  const json page = json::parse(body, nullptr, false);
  if (!page.is_object()) return std::nullopt;
  auto serving = DecodedField<topology::Layout>(page, "layout");
  auto topology = DecodedField<topology::Topology>(page, "topology");
  if (!serving || !topology || topology->regions.empty()) return std::nullopt;
  const bool is_whole = std::ranges::all_of(serving->topology.regions, [&](const auto& region) {
    return serving->IsComplete(region.id);
  });
  if (!is_whole) return std::nullopt;
  auto everybody = DecodedField<topology::Topology>(page, "everybody");
  if (!everybody) everybody = topology;
  InForce told{std::move(*topology), std::move(*everybody), std::move(*serving)};
  // The previous release tells no format.
  if (page.value("format", json()).is_number_unsigned()) told.format = page["format"].get<Format>();
  if (page.value("file", json()).is_string()) told.file = page["file"].get<std::string>();
  return told;
}

std::optional<InForce> AskInForce(const topology::Topology& known) {
  RegionSurvey survey;
  AskSilentRegions(known, Effort::kGlance, survey);
  if (!IsConclusive(survey)) AskUntilNoNews(known, survey);
  return std::move(survey.newest);
}

RegionSurvey AskAllRegions(const topology::Topology& known) {
  RegionSurvey survey;
  AskUntilNoNews(known, survey);
  return survey;
}

bool IsReachable(const topology::Region& region) {
  return AskNodes(region, "/health", Effort::kPatient, [](const io::HttpReply&) { return true; });
}

std::optional<InForce> AskRegion(const topology::Region& region) {
  return AskOneOf(region, Effort::kPatient);
}

std::optional<InForce> AskDecidingRegion(const topology::Topology& known) {
  const Instant deadline = io::Now().monotonic + kNewsTravelFor;
  std::optional<InForce> newest = AskInForce(known);
  while (newest) {
    const topology::Region* decides = newest->everybody.DecidingRegion();
    std::optional<InForce> told = decides == nullptr ? std::nullopt : AskRegion(*decides);
    if (told) FollowMoves(known, told->everybody);
    if (!told || told->topology.epoch == newest->topology.epoch) return told;
    if (told->topology.epoch > newest->topology.epoch) {
      newest = std::move(told);
    } else if (io::Now().monotonic < deadline) {
      io::SleepFor(kFirstPatience);
    } else {
      break;
    }
  }
  return std::nullopt;
}

std::optional<std::string> MismatchWithRing(const std::string& name,
                                            const topology::Topology& file) {
  const auto told = AskInForce(file);
  return told ? topology::FileMismatch(file, told->topology, name) : std::nullopt;
}

}  // namespace meridian::cli

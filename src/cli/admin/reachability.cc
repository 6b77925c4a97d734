#include "cli/admin/reachability.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/tcp/can_connect.h"

namespace meridian::cli {
namespace {

using nlohmann::json;
using topology::Address;

constexpr std::chrono::milliseconds kAnswerTimeout{1000};
// A process that has just started shows no status at first (api/token_hold.h).
constexpr std::chrono::seconds kStatusIsShownWithin{4};

// A node or a gateway.
struct Tried {
  std::string what;  // "node us-east-4"
  std::string name;
  Address http;
  std::vector<std::pair<std::string, Address>> others;
  std::string id{};  // A process calls itself so once it knows a topology that lacks it.
};

Tried TriedOf(RegionId region, const topology::Node& node) {
  Tried tried{
      "node " + node.name, node.name, node.http, {}, ToString(NodeProcess(region, node.id))};
  tried.others.emplace_back("ring", node.ring);
  tried.others.emplace_back("client", node.client);
  return tried;
}

Tried TriedOf(RegionId region, const topology::Gateway& gateway) {
  Tried tried{"gateway " + gateway.name,
              gateway.name,
              gateway.http,
              {},
              ToString(ProcessId{region, Role::kGateway, gateway.id})};
  tried.others.emplace_back("ring", gateway.ring);
  tried.others.emplace_back("wan", gateway.wan);
  return tried;
}

std::string AddressText(const Address& address) {
  return address.host + ':' + std::to_string(address.port);
}

std::string AllAddresses(const Tried& tried) {
  std::string all = AddressText(tried.http);
  for (const auto& [use, address] : tried.others) all += ' ' + AddressText(address);
  return all;
}

// Why it cannot be reached; nothing when it can.
std::optional<std::string> TroubleWith(const Tried& tried) {
  const std::string at = AddressText(tried.http);
  io::HttpClient client(UrlOf(tried.http), kAnswerTimeout);
  const Instant deadline = io::Now().monotonic + kStatusIsShownWithin;
  auto reply = client.Fetch({.method = "GET", .path = "/status"});
  while (reply && reply->status == 503 && io::Now().monotonic < deadline) {
    io::SleepFor(std::chrono::milliseconds(100));
    reply = client.Fetch({.method = "GET", .path = "/status"});
  }
  if (!reply) return "nothing answers at " + at + " (http)";
  const json status = json::parse(reply->body, nullptr, false);
  const std::string name = status.is_object() ? status.value("name", "") : "";
  if (name.empty() || (name != tried.name && name != tried.id)) {
    return "at " + at + " (http) " + (name.empty() ? std::string("something else") : name) +
           " answers";
  }
  for (const auto& [use, address] : tried.others) {
    if (io::CanConnect({address.host, address.port}, kAnswerTimeout)) continue;
    return "nothing listens at " + AddressText(address) + " (" + use + ")";
  }
  return std::nullopt;
}

template <class Process>
void TryNew(RegionId region, const std::vector<Process>& present, const std::vector<Process>& next,
            std::vector<std::string>& unreachable) {
  for (const Process& process : next) {
    const Tried tried = TriedOf(region, process);
    const auto before = std::ranges::find(present, process.id, &Process::id);
    if (before != present.end() && AllAddresses(TriedOf(region, *before)) == AllAddresses(tried))
      continue;
    if (const auto trouble = TroubleWith(tried)) {
      unreachable.push_back(tried.what + " cannot be reached: " + *trouble +
                            "; start it with this file, or correct its address");
    }
  }
}

// Each node fills shards of its own when their number changes.
void TryThoseThatStay(const topology::Region& before, const topology::Region& next,
                      std::vector<std::string>& unreachable) {
  for (const topology::Node& node : before.nodes) {
    if (next.NodeOf(node.id) == nullptr || !TroubleWith({"", node.name, node.http, {}})) continue;
    unreachable.push_back("node " + node.name +
                          " does not answer: the change of shards waits until it is back");
  }
}

}  // namespace

std::vector<std::string> UnreachableIn(const topology::Topology& present,
                                       const topology::Topology& next) {
  std::vector<std::string> unreachable;
  for (const topology::Region& region : next.regions) {
    const topology::Region* found = present.FindRegion(region.id);
    const topology::Region before = found == nullptr ? topology::Region{} : *found;
    TryNew(region.id, before.nodes, region.nodes, unreachable);
    TryNew(region.id, before.gateways, region.gateways, unreachable);
    if (before.shards != region.shards) TryThoseThatStay(before, region, unreachable);
  }
  return unreachable;
}

std::vector<std::string> NodesThatStopAMove(const topology::Topology& next) {
  std::vector<std::string> silent;
  for (const topology::Region& region : next.regions) {
    if (region.state == topology::RegionState::kRemoved) continue;
    for (const topology::Node& node : region.nodes) {
      if (!TroubleWith({"", node.name, node.http, {}})) continue;
      silent.push_back("node " + node.name +
                       " does not answer: the move of keys waits until it is back or removed, "
                       "and no backup can be made until then, even if the move is taken back");
    }
  }
  return silent;
}

}  // namespace meridian::cli

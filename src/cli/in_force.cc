#include "cli/in_force.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/base64url.h"
#include "cli/connect.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "topology/start_file.h"

namespace meridian::cli {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;

// A node that stands still must not hold up a command that others can answer.
constexpr milliseconds kFirstPatience{200};
constexpr milliseconds kSecondPatience{1000};
constexpr Duration kAskAtMost = std::chrono::seconds(3);

std::optional<InForce> AskOneOf(const std::vector<const topology::Node*>& nodes) {
  const Instant deadline = io::Now().monotonic + kAskAtMost;
  for (const milliseconds patience : {kFirstPatience, kSecondPatience}) {
    for (const topology::Node* node : nodes) {
      if (io::Now().monotonic > deadline) return std::nullopt;
      io::HttpClient client(UrlOf(node->http), patience);
      const auto reply = client.Fetch({.method = "GET", .path = "/topology"});
      if (!reply || reply->status != 200) continue;
      if (auto told = ParseInForce(reply->body)) return told;
    }
  }
  return std::nullopt;
}

std::vector<const topology::Node*> PointersTo(const std::vector<topology::Node>& nodes) {
  std::vector<const topology::Node*> pointers;
  for (const topology::Node& node : nodes) pointers.push_back(&node);
  return pointers;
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
  return InForce{std::move(*topology), std::move(*everybody), std::move(*serving)};
}

// One of each region first: a region that cannot be reached then costs one try.
std::optional<InForce> AskInForce(const topology::Topology& known) {
  std::vector<const topology::Node*> nodes;
  std::size_t most = 0;
  for (const topology::Region& region : known.regions) most = std::max(most, region.nodes.size());
  for (std::size_t i = 0; i < most; ++i) {
    for (const topology::Region& region : known.regions) {
      if (i < region.nodes.size()) nodes.push_back(&region.nodes[i]);
    }
  }
  return AskOneOf(nodes);
}

std::optional<InForce> AskRegion(const topology::Region& region) {
  return AskOneOf(PointersTo(region.nodes));
}

std::optional<InForce> AskDecidingRegion(const topology::Topology& known) {
  const topology::Region* region = known.DecidingRegion();
  if (region == nullptr) return std::nullopt;
  if (auto told = AskRegion(*region)) return told;
  // They may all be others by now, of whom another region knows.
  const auto elsewhere = AskInForce(known);
  const topology::Region* now = elsewhere ? elsewhere->everybody.DecidingRegion() : nullptr;
  return now == nullptr ? std::nullopt : AskRegion(*now);
}

std::optional<std::string> MismatchWithRing(const std::string& name,
                                            const topology::Topology& file) {
  const auto told = AskInForce(file);
  return told ? topology::FileMismatch(file, told->topology, name) : std::nullopt;
}

}  // namespace meridian::cli

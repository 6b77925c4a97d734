#include "cli/admin/size_survey.h"

#include <algorithm>
#include <chrono>

#include "api/partition_name.h"
#include "cli/connect.h"
#include "cli/sandbox/probe.h"
#include "io/http/http_client.h"
#include "topology/links.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::chrono::milliseconds kPageTimeout{2000};
constexpr const char* kFirstPage = "/topology/sizes";

std::uint64_t NumberOr0(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

void AskNode(const topology::Node& node, RegionSizes& sizes) {
  io::HttpClient client(UrlOf(node.http), kPageTimeout);
  std::string path = kFirstPage;
  std::optional<crdt::PartitionKey> place;
  for (;;) {
    const auto reply = client.Fetch({.method = "GET", .path = path});
    if (!reply || reply->status != 200) return;
    const auto next = AddPage(reply->body, sizes);
    // Pages ascend, so they end.
    if (!next || (place && *next <= *place)) return;
    place = next;
    path = kFirstPage + ('/' + api::TextOf(*next));
  }
}

// The --link-mbit of the region's gateways, in bits a second; 0 if they have none, or do not say.
std::uint64_t AskGatewaysCap(const topology::Region& region) {
  for (const topology::Gateway& gateway : region.gateways) {
    const std::optional<json> status = StatusOf(gateway.http);
    if (status)
      return static_cast<std::uint64_t>(status->value("link_mbit", 0.0) * topology::kBitsInMbit);
  }
  return 0;
}

void AddSources(const topology::Topology& present, const topology::Topology& next,
                const topology::Region& region, RegionSizes& sizes) {
  std::set<std::uint64_t> caps;
  for (const RegionId id : SourcesOfFill(present, next, region)) {
    const topology::Region& source = *present.FindRegion(id);
    const std::uint64_t cap = next.LinkBetween(id, region.id).cap_bits_per_second;
    caps.insert(cap != 0 ? cap : AskGatewaysCap(source));
    sizes.sources.push_back(source.name);
  }
  if (!caps.empty() && !caps.contains(0)) sizes.link_bits_per_second = *caps.rbegin();
}

// Asks each region at most once.
class SizeSurvey {
 public:
  explicit SizeSurvey(const topology::Topology& present) : present_(present) {}

  RegionSizes SizesFor(const topology::RegionPlan& moving) {
    const bool is_new = present_.FindRegion(moving.id) == nullptr;
    RegionSizes sizes = is_new ? RegionSizes{.answered = true} : Of(moving.id);
    for (const topology::Move& move : moving.moves) {
      const topology::Placement* placement = present_.FindPlacement(move.key.placement);
      if (placement == nullptr) {
        sizes.bytes[move.key] = 0;  // A new placement has no rows.
      } else if (!placement->replicas.contains(moving.id)) {
        sizes.from_elsewhere.insert(placement->id);
        sizes.bytes_per_second = 0;  // That limit is for moves within a region.
        if (const auto bytes = AtHolders(*placement, move.key)) sizes.bytes[move.key] = *bytes;
      }
    }
    return sizes;
  }

 private:
  const RegionSizes& Of(RegionId region) {
    const auto [known, is_first] = asked_.try_emplace(region);
    if (!is_first) return known->second;
    for (const topology::Node& node : present_.FindRegion(region)->nodes) {
      AskNode(node, known->second);
    }
    return known->second;
  }

  std::optional<std::uint64_t> AtHolders(const topology::Placement& placement,
                                         crdt::PartitionKey key) {
    std::optional<std::uint64_t> most;
    for (const auto& [region, copies] : placement.replicas) {
      const RegionSizes& there = Of(region);
      const auto size = there.bytes.find(key);
      if (size != there.bytes.end()) most = std::max(most.value_or(0), size->second);
    }
    return most;
  }

  const topology::Topology& present_;
  PartitionSizes asked_;
};

}  // namespace

std::optional<crdt::PartitionKey> AddPage(const std::string& body, RegionSizes& sizes) {
  const json page = json::parse(body, nullptr, false);
  if (!page.is_object() || !page.contains("sizes") || !page["sizes"].is_array()) {
    return std::nullopt;
  }
  sizes.answered = true;
  sizes.bytes_per_second = std::max(sizes.bytes_per_second, NumberOr0(page, "bytes_per_second"));
  for (const json& size : page["sizes"]) {
    if (!size.is_object()) continue;
    const crdt::PartitionKey key{{static_cast<std::uint16_t>(NumberOr0(size, "placement"))},
                                 {static_cast<std::uint16_t>(NumberOr0(size, "partition"))}};
    std::uint64_t& known = sizes.bytes[key];
    known = std::max(known, NumberOr0(size, "bytes"));
  }
  const auto next = page.find("next");
  if (next == page.end() || !next->is_string()) return std::nullopt;
  return api::ParsePlace(next->get<std::string>());
}

PartitionSizes AskSizes(const topology::Topology& present, const topology::Topology& next,
                        const topology::TopologyPlan& plan) {
  SizeSurvey survey(present);
  PartitionSizes all;
  for (const topology::RegionPlan& moving : plan.regions) {
    if (moving.moves.empty()) continue;
    all[moving.id] = survey.SizesFor(moving);
    AddSources(present, next, *next.FindRegion(moving.id), all[moving.id]);
  }
  return all;
}

}  // namespace meridian::cli

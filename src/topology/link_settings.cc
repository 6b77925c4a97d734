#include "topology/link_settings.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "topology/links.h"

namespace meridian::topology {
namespace {

constexpr const char* kLinkExample = "{between: [us-east, eu-west], mbit: 200}";
constexpr double kLinkMbitMin = 0.1;
constexpr double kLinkMbitMax = 1e6;

// Returns null after a complaint.
const Region* LinkedRegion(YamlMap& map, const std::string& key, const std::string& name,
                           const Topology& topology) {
  const Region* const region = topology.FindRegion(name);
  if (region != nullptr && region->state != RegionState::kRemoved) return region;
  map.Complain(map.LineOf(key), region == nullptr
                                    ? NoSuchRegion(name, topology)
                                    : "region " + name + " is removed; take it out here");
  return nullptr;
}

std::optional<Link> ReadLinkEnds(YamlMap& map, const Topology& topology) {
  const YamlEntry* const entry = map.Find("between");
  if (entry == nullptr || !entry->value.IsSequence() || entry->value.size() != 2 ||
      !entry->value[0].IsScalar() || !entry->value[1].IsScalar()) {
    map.Complain(map.LineOf("between"),
                 "\"between\" must be a list of two regions, such as [us-east, eu-west]");
    return std::nullopt;
  }
  const Region* const one = LinkedRegion(map, "between", entry->value[0].Scalar(), topology);
  const Region* const other = LinkedRegion(map, "between", entry->value[1].Scalar(), topology);
  if (one == nullptr || other == nullptr) return std::nullopt;
  if (one != other) return Link{std::min(one->id, other->id), std::max(one->id, other->id)};
  map.Complain(entry->line, "\"between\" names " + one->name + " twice; name two regions");
  return std::nullopt;
}

std::uint64_t ReadLinkCap(YamlMap& map) {
  const std::string hint = "a number of Mbit/s from 0.1 to 1000000, such as 200 or 2.5";
  const std::string text = map.Word("mbit", hint, "");
  if (text.empty()) return 0;
  double mbit = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, mbit);
  const bool is_number = error == std::errc() && stop == end;
  if (is_number && mbit >= kLinkMbitMin && mbit <= kLinkMbitMax) {
    return static_cast<std::uint64_t>(std::llround(mbit * kBitsInMbit));
  }
  map.Complain(map.LineOf("mbit"),
               "\"mbit\" is " + Quoted(text) +
                   (is_number && mbit <= 0 ? "; leave it out for no cap, or say paused: true"
                                           : "; it must be " + hint));
  return 0;
}

}  // namespace

std::vector<Link> ReadLinks(YamlMap& top, const Topology& topology,
                            std::vector<TopologyMistake>& mistakes) {
  const YamlEntry* const entry = top.Find("links");
  if (entry == nullptr || entry->value.IsNull()) return {};
  const std::string shape =
      std::string("\"links\" must be a list of entries such as - ") + kLinkExample;
  if (!entry->value.IsSequence()) {
    top.Complain(entry->line, shape);
    return {};
  }
  std::vector<Link> links;
  std::map<std::pair<RegionId, RegionId>, int> lines;
  for (const YAML::Node& each : entry->value) {
    const int line = each.Mark().is_null() ? entry->line : each.Mark().line + 1;
    if (!each.IsMap()) {
      top.Complain(line, shape);
      continue;
    }
    YamlMap map({"", line, each}, "link", mistakes);
    const std::optional<Link> ends = ReadLinkEnds(map, topology);
    const std::uint64_t cap = ReadLinkCap(map);
    const bool paused = map.Choice("paused", {"false", "true"}, 0) == 1;
    map.Finish();
    if (!ends) continue;
    const auto [first, is_new] = lines.emplace(std::pair(ends->one, ends->other), line);
    if (!is_new) {
      map.Complain(line, "these regions have an entry on line " + std::to_string(first->second) +
                             ", which holds in both directions; keep one");
    } else if (cap != 0 || paused) {
      links.push_back({ends->one, ends->other, cap, paused});
    }
  }
  SortLinks(links);
  return links;
}

RegionId ReadFilledFrom(YamlMap& map, const Topology& topology, const Region& region) {
  const std::string name = map.Word("filled_from", "the name of one of \"regions\"", "");
  if (name.empty()) return {};
  const Region* const source = LinkedRegion(map, "filled_from", name, topology);
  if (source == nullptr) return {};
  if (source != &region) return source->id;
  map.Complain(map.LineOf("filled_from"), "it cannot be filled from itself; name another region");
  return {};
}

}  // namespace meridian::topology

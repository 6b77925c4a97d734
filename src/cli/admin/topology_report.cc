#include "cli/admin/topology_report.h"

#include <algorithm>
#include <optional>

#include "cli/text.h"
#include "topology/links.h"

namespace meridian::cli {
namespace {

using nlohmann::json;
using topology::Move;
using topology::NodeShare;
using topology::RegionPlan;

struct Flow {
  std::size_t copies = 0;
  std::optional<std::uint64_t> bytes = 0;  // none: of some partition nobody tells
};

using Flows = std::map<std::pair<NodeId, NodeId>, Flow>;

// Only copies that somebody gets are carried.
Flows FlowsOf(const RegionPlan& region, const PartitionSizes& sizes) {
  Flows flows;
  const auto known = sizes.find(region.id);
  for (const Move& move : region.moves) {
    Flow& flow = flows[{move.from, move.to}];
    ++flow.copies;
    if (move.to.value == 0) continue;
    std::optional<std::uint64_t> bytes;
    if (known != sizes.end()) {
      const auto size = known->second.bytes.find(move.key);
      if (size != known->second.bytes.end()) bytes = size->second;
    }
    if (!bytes) flow.bytes.reset();
    if (flow.bytes) *flow.bytes += *bytes;
  }
  return flows;
}

Flow TotalOf(const Flows& flows) {
  Flow total;
  for (const auto& [pair, flow] : flows) {
    if (pair.second.value == 0) continue;
    total.copies += flow.copies;
    if (!flow.bytes) total.bytes.reset();
    if (total.bytes) *total.bytes += *flow.bytes;
  }
  return total;
}

// Each partition crosses the WAN once, however many copies the region makes of it.
std::uint64_t BytesFromElsewhere(const RegionSizes& sizes) {
  std::uint64_t sum = 0;
  for (const auto& [key, bytes] : sizes.bytes) {
    if (sizes.from_elsewhere.contains(key.placement)) sum += bytes;
  }
  return sum;
}

double SecondsOnLink(const RegionSizes& sizes, std::uint64_t bits_per_second) {
  return 8 * static_cast<double>(BytesFromElsewhere(sizes)) / static_cast<double>(bits_per_second);
}

std::string AtLeastText(double seconds) {
  return "at least " + FormatNumber(seconds, seconds < 10 ? 1 : 0) + " s";
}

// Nobody has measured the link to a region that is not there yet, so only a cap gives its rate.
std::string LinkTimeText(const RegionSizes& sizes) {
  static constexpr std::uint64_t kAssumedBits = 1000 * topology::kBitsInMbit;
  const bool is_capped = sizes.link_bits_per_second != 0;
  const std::uint64_t bits = is_capped ? sizes.link_bits_per_second : kAssumedBits;
  std::string text;
  for (const std::string& source : sizes.sources)
    text.append(text.empty() ? "from " : " or ").append(source);
  return text + " that takes " + AtLeastText(SecondsOnLink(sizes, bits)) + ", at " +
         FormatBytes(bits / 8) +
         (is_capped ? "/s (the cap of " : "/s (no cap; assuming a link of ") +
         topology::MbitText(bits) + " Mbit/s)";
}

// How long it takes at least, by the cap of the link or else by the node that gains most.
std::optional<double> SecondsAtLeast(const RegionPlan& region, const Flows& flows,
                                     const PartitionSizes& sizes) {
  const auto known = sizes.find(region.id);
  if (known == sizes.end() || !TotalOf(flows).bytes) return std::nullopt;
  if (const std::uint64_t cap = known->second.link_bits_per_second; cap != 0)
    return SecondsOnLink(known->second, cap);
  if (known->second.bytes_per_second == 0) return std::nullopt;
  std::map<NodeId, std::uint64_t> gained;
  std::uint64_t most = 0;
  for (const auto& [pair, flow] : flows) {
    if (pair.second.value == 0) continue;
    most = std::max(most, gained[pair.second] += flow.bytes.value_or(0));
  }
  return static_cast<double>(most) / static_cast<double>(known->second.bytes_per_second);
}

// "about 61.4 MB; at least 3 s, at 24.0 MB/s to a node", or why that is not known.
std::string BytesText(const RegionPlan& region, const Flows& flows, const Flow& total,
                      const PartitionSizes& sizes) {
  const auto known = sizes.find(region.id);
  if (known == sizes.end()) return "bytes unknown: no node was asked";
  if (!known->second.answered) return "bytes unknown: no node of " + region.name + " answered";
  if (!total.bytes) {
    return "bytes unknown: for some partitions that move, no replica answered";
  }
  std::string text = "about " + FormatBytes(*total.bytes);
  if (!known->second.from_elsewhere.empty()) {
    text += "; other regions send it about " + FormatBytes(BytesFromElsewhere(known->second));
  }
  if (!known->second.sources.empty()) return text + '\n' + LinkTimeText(known->second);
  if (const auto seconds = SecondsAtLeast(region, flows, sizes)) {
    text += "; " + AtLeastText(*seconds) + ", at " + FormatBytes(known->second.bytes_per_second) +
            "/s to a node";
  }
  return text;
}

std::string NameIn(const RegionPlan& region, NodeId id) {
  const auto found = std::ranges::find(region.shares, id, &NodeShare::id);
  return found == region.shares.end() ? "-" : found->name;
}

std::string BytesCell(const std::optional<std::uint64_t>& bytes) {
  return bytes ? FormatBytes(*bytes) : "-";
}

// The largest distances below and above what the weights ask for, in copies.
std::pair<double, double> Deviation(const RegionPlan& region) {
  double least = 0;
  double most = 0;
  for (const NodeShare& share : region.shares) {
    const double off = static_cast<double>(share.after) - share.by_weight;
    least = std::min(least, off);
    most = std::max(most, off);
  }
  return {least, most};
}

std::string RegionText(const RegionPlan& region, const PartitionSizes& sizes) {
  const Flows flows = FlowsOf(region, sizes);
  const Flow total = TotalOf(flows);
  std::string text = "\n" + region.name + ": ";
  if (region.moves.empty()) {
    text += "no replica moves\n";
  } else {
    const double part = region.copies == 0 ? 0
                                           : 100.0 * static_cast<double>(total.copies) /
                                                 static_cast<double>(region.copies);
    text += FormatCount(total.copies) + " of " + FormatCount(region.copies) + " replicas move (" +
            FormatNumber(part, 1) + " %), " + BytesText(region, flows, total, sizes) + "\n";
    Table table({"from", "to", "replicas", "bytes"});
    for (const auto& [pair, flow] : flows) {
      table.Add({NameIn(region, pair.first),
                 pair.first == pair.second ? "its other shards" : NameIn(region, pair.second),
                 FormatCount(flow.copies), pair.second.value == 0 ? "-" : BytesCell(flow.bytes)});
    }
    text += table.Text() + "\n";
  }
  Table balance({"node", "weight", "replicas before", "after", "by weight"});
  for (const NodeShare& share : region.shares) {
    balance.Add({share.name, FormatCount(share.weight), FormatCount(share.before),
                 FormatCount(share.after), FormatNumber(share.by_weight, 1)});
  }
  const auto [least, most] = Deviation(region);
  return text + balance.Text() + "from " + FormatNumber(least, 1) + " to +" +
         FormatNumber(most, 1) + " replicas off the weights; racks " +
         std::to_string(region.racks_before) + " before, " + std::to_string(region.racks_after) +
         " after; " + FormatCount(region.badly_spread) +
         " partitions in fewer racks than replicas\n";
}

std::string Lines(const std::string& heading, const std::vector<std::string>& lines) {
  if (lines.empty()) return {};
  std::string text = heading + "\n";
  for (const std::string& line : lines) text += "  " + line + "\n";
  return text;
}

template <class Number>
json JsonOf(const std::optional<Number>& number) {
  return number ? json(*number) : json(nullptr);
}

json PartitionsJson(const RegionPlan& region, const PartitionSizes& sizes) {
  json partitions = json::array();
  const auto known = sizes.find(region.id);
  for (const Move& move : region.moves) {
    std::optional<std::uint64_t> bytes;
    if (move.to.value == 0) bytes = 0;
    if (move.to.value != 0 && known != sizes.end()) {
      const auto size = known->second.bytes.find(move.key);
      if (size != known->second.bytes.end()) bytes = size->second;
    }
    partitions.push_back({{"placement", move.key.placement.value},
                          {"partition", move.key.partition.value},
                          {"from", move.from.value == 0 ? json() : json(move.from.value)},
                          {"to", move.to.value == 0 ? json() : json(move.to.value)},
                          {"bytes", JsonOf(bytes)}});
  }
  return partitions;
}

json RegionJson(const RegionPlan& region, const PartitionSizes& sizes) {
  const Flows flows = FlowsOf(region, sizes);
  const Flow total = TotalOf(flows);
  json moves = json::array();
  for (const auto& [pair, flow] : flows) {
    moves.push_back({{"from", pair.first.value == 0 ? json() : json(NameIn(region, pair.first))},
                     {"to", pair.second.value == 0 ? json() : json(NameIn(region, pair.second))},
                     {"copies", flow.copies},
                     {"bytes", pair.second.value == 0 ? json(0) : JsonOf(flow.bytes)}});
  }
  json nodes = json::array();
  for (const NodeShare& share : region.shares) {
    nodes.push_back({{"name", share.name},
                     {"weight", share.weight},
                     {"before", share.before},
                     {"after", share.after},
                     {"by_weight", share.by_weight}});
  }
  const auto known = sizes.find(region.id);
  std::optional<std::uint64_t> sent;
  if (total.bytes) sent = known == sizes.end() ? 0 : BytesFromElsewhere(known->second);
  const std::uint64_t cap = known == sizes.end() ? 0 : known->second.link_bits_per_second;
  return {{"copies", region.copies},
          {"copies_moving", total.copies},
          {"bytes_moving", JsonOf(total.bytes)},
          {"bytes_from_other_regions", JsonOf(sent)},
          {"sources", known == sizes.end() ? json::array() : json(known->second.sources)},
          {"cap_bytes_per_second", cap == 0 ? json() : json(cap / 8)},
          {"seconds_at_least", JsonOf(SecondsAtLeast(region, flows, sizes))},
          {"flows", moves},
          {"partitions", PartitionsJson(region, sizes)},
          {"nodes", nodes},
          {"racks_before", region.racks_before},
          {"racks_after", region.racks_after},
          {"badly_spread", region.badly_spread}};
}

}  // namespace

void CountChangesFromDecided(const topology::Topology& serving, const topology::Topology& decided,
                             const topology::Topology& next, topology::TopologyPlan& plan) {
  if (topology::Compare(serving, decided).changes.empty()) return;
  for (const std::string& change : topology::Compare(serving, next).changes)
    std::erase(plan.changes, change);
  const std::vector<std::string> changes = topology::Compare(decided, next).changes;
  plan.changes.insert(plan.changes.begin(), changes.begin(), changes.end());
  plan.notes.push_back("the change to epoch " + std::to_string(decided.epoch.value) +
                       " is not complete, so replicas are counted from before it; a region that "
                       "has completed it moves them from where they are now");
}

std::string PlanText(const topology::TopologyPlan& plan, const PartitionSizes& sizes) {
  std::string text = Lines("changes:", plan.changes);
  if (plan.changes.empty()) text = "nothing changes\n";
  for (const RegionPlan& region : plan.regions) text += RegionText(region, sizes);
  text += plan.notes.empty() ? "" : "\n" + Lines("worth knowing:", plan.notes);
  text += plan.risks.empty() ? "" : "\n" + Lines("risks:", plan.risks);
  text += plan.refusals.empty() ? "" : "\n" + Lines("refused:", plan.refusals);
  return text;
}

json PlanJson(const topology::TopologyPlan& plan, const PartitionSizes& sizes) {
  json regions = json::object();
  for (const RegionPlan& region : plan.regions) regions[region.name] = RegionJson(region, sizes);
  return {{"changes", plan.changes},
          {"risks", plan.risks},
          {"notes", plan.notes},
          {"refusals", plan.refusals},
          {"regions", regions}};
}

}  // namespace meridian::cli

#include "cli/admin/hot_command.h"

#include <algorithm>
#include <future>
#include <map>
#include <memory>

#include "cli/exit_codes.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "cli/view.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::size_t kHotShown = 15;

struct HotOptions {
  std::string region;
  ViewOptions view;
};

struct HotSum {
  std::string space;
  std::string key;
  double per_second = 0;
  double most = 0;
  std::string node;  // that has the most of it
};

// What nodes have of a key is added up. Most first.
std::vector<HotSum> SumUp(const json& pages, const char* use) {
  std::map<std::pair<std::string, std::string>, HotSum> sums;
  for (const auto& [node, page] : pages.items()) {
    if (!page.is_object()) continue;
    for (const json& hot : page.value(use, json::array())) {
      const std::string space = hot.value("namespace", "?");
      const std::string key = hot.value("encoding", "") + hot.value("key", "");
      HotSum& sum = sums[{space, key}];
      const double per_second = hot.value("per_second", 0.0);
      if (per_second >= sum.most) sum = {space, key, sum.per_second, per_second, node};
      sum.per_second += per_second;
    }
  }
  std::vector<HotSum> sorted;
  for (auto& [id, sum] : sums) sorted.push_back(std::move(sum));
  std::ranges::sort(sorted, std::ranges::greater{}, &HotSum::per_second);
  if (sorted.size() > kHotShown) sorted.resize(kHotShown);
  return sorted;
}

View HotView(const topology::Topology& topology, const topology::Region* only) {
  std::vector<std::pair<std::string, std::future<std::optional<json>>>> asked;
  for (const topology::Region& region : topology.regions) {
    if (only != nullptr ? only->id != region.id : topology.IsRemoved(region.id)) continue;
    for (const topology::Node& node : region.nodes) {
      asked.emplace_back(node.name,
                         std::async(std::launch::async, [&node] { return HotKeysOf(node.http); }));
    }
  }
  View view;
  view.json = json::object();
  for (auto& [name, page] : asked) {
    const std::optional<json> told = page.get();
    view.json[name] = told ? *told : json(nullptr);
    if (told) continue;
    view.complaints.push_back(name + " does not tell its keys; see `meridian status`");
    view.code = kExitNo;
  }
  Table table({"", "key", "namespace", "per second", "busiest node"});
  for (const char* const use : {"read", "written"}) {
    for (const HotSum& sum : SumUp(view.json, use)) {
      table.Add({use, Escaped(sum.key), sum.space, FormatNumber(sum.per_second, 1), sum.node});
    }
  }
  view.text = table.Text();
  return view;
}

int ShowHot(const CommonOptions& common, const HotOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  const topology::Region* only = nullptr;
  if (!options.region.empty()) {
    only = RegionOrComplain(*topology, options.region);
    if (only == nullptr) return kExitUsage;
  }
  return Show([&] { return HotView(*topology, only); }, options.view, common.color);
}

}  // namespace

void AddHotCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* hot = app.add_subcommand("hot", "Show the most frequently read and written keys");
  const auto options = std::make_shared<HotOptions>();
  hot->add_option("--region,-r", options->region, "Show only this region (default: all)");
  AddViewOptions(*hot, options->view,
                 "Print each node's report as JSON; null if it does not answer");
  hot->footer(
      "Rates are sampled over the last 10 to 20 seconds. Keys that do not stand out are omitted.\n"
      "Exit status: 0 all nodes answered, 1 otherwise.\n"
      "Example:\n"
      "  meridian hot --region us-east --watch");
  hot->callback([&common, &exit_code, options] { exit_code = ShowHot(common, *options); });
}

}  // namespace meridian::cli

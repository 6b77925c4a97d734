#include "cli/admin/where_command.h"

#include <chrono>
#include <future>
#include <memory>
#include <set>

#include "cli/admin/where_in_home.h"
#include "cli/database_namespaces.h"
#include "cli/exit_codes.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "cli/view.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::size_t kValueShown = 60;  // columns; --json has all of it

struct WhereOptions {
  std::string space = "default";
  std::string key;
  ViewOptions view;
};

struct RegionVersions {
  std::string region;
  std::optional<json> versions;  // none: no node of it could read the key
};

// Of the first node that can read it.
std::optional<json> VersionsIn(const topology::Region& region, const WhereOptions& options) {
  for (const topology::Node& node : region.nodes) {
    const auto page = ConflictsOf(node.http, options.space, options.key);
    if (page && page->contains("versions")) return page->at("versions");
  }
  return std::nullopt;
}

// The regions that hold the namespace, all asked at once.
std::vector<RegionVersions> VersionsEverywhere(const topology::Topology& topology,
                                               const topology::Namespace& space,
                                               const WhereOptions& options) {
  std::vector<std::pair<std::string, std::future<std::optional<json>>>> asked;
  const auto replicas = topology.FindPlacement(space.placement)->Staying();
  for (const topology::Region& region : topology.regions) {
    if (!replicas.contains(region.id)) continue;
    asked.emplace_back(region.name, std::async(std::launch::async, [&region, &options] {
                         return VersionsIn(region, options);
                       }));
  }
  std::vector<RegionVersions> found;
  for (auto& [region, versions] : asked) found.push_back({region, versions.get()});
  return found;
}

std::string AgeText(const json& version, std::int64_t now_ms) {
  const std::int64_t age = std::max<std::int64_t>(now_ms - version.value("written_ms", now_ms), 0);
  return FormatDuration(std::chrono::milliseconds(age)) + " ago";
}

std::string ContentText(const json& version) {
  if (version.value("deleted", false)) return "(deleted)";
  const std::string encoding = version.value("encoding", "");
  const std::string value = Escaped(version.value("value", ""));
  return (encoding.empty() ? "" : encoding + ' ') +
         (value.size() > kValueShown ? Clipped(value, kValueShown) + "..." : value);
}

std::set<std::string> DotsOf(const json& versions) {
  std::set<std::string> dots;
  for (const json& version : versions) dots.insert(version.value("dot", ""));
  return dots;
}

void AddRegion(Table& table, const RegionVersions& found, std::int64_t now_ms) {
  if (!found.versions) return void(table.Add({found.region, Wrong("no answer"), "-", "-", "-"}));
  if (found.versions->empty()) table.Add({found.region, "nothing", "-", "-", "-"});
  for (const json& version : *found.versions) {
    table.Add({found.region, ContentText(version), AgeText(version, now_ms),
               version.value("node", "?"), version.value("dot", "?")});
  }
}

View WhereView(const topology::Topology& topology, const topology::Namespace& space,
               const WhereOptions& options) {
  if (topology.HomeOf(space) != nullptr) return WhereInHome(topology, space, options.key);
  View view;
  view.json = json::object();
  Table table({"region", "value", "written", "at", "version"});
  std::set<std::set<std::string>> states;
  for (const RegionVersions& found : VersionsEverywhere(topology, space, options)) {
    view.json[found.region] = found.versions ? *found.versions : json(nullptr);
    AddRegion(table, found, static_cast<std::int64_t>(EpochMilliseconds(io::Now().wall)));
    if (found.versions) states.insert(DotsOf(*found.versions));
    if (!found.versions) view.complaints.push_back("no node of " + found.region + " can read it");
  }
  view.text = table.Text();
  if (states.size() > 1)
    view.complaints.push_back("regions differ: a write may still be replicating");
  const bool is_nowhere = states == std::set<std::set<std::string>>{{}};
  view.code = view.complaints.empty() && !is_nowhere ? kExitOk : kExitNo;
  return view;
}

int ShowWhere(const CommonOptions& common, WhereOptions options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  options.space = FollowPrefix(*topology, options.space, options.key);
  const topology::Namespace* const space = topology->FindNamespace(options.space);
  if (space == nullptr) return Complain("there is no namespace " + options.space), kExitUsage;
  return Show([&] { return WhereView(*topology, *space, options); }, options.view, common.color);
}

}  // namespace

void AddWhereCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* where = app.add_subcommand("where", "Show which version of a key each region has");
  const auto options = std::make_shared<WhereOptions>();
  where->add_option("KEY", options->key)->required();
  where->add_option("--namespace,-n", options->space)->capture_default_str();
  AddViewOptions(*where, options->view,
                 "Print each region's versions as JSON; null if it does not answer");
  where->footer(
      "Values only; `meridian set`, `map` and `counter` read the rest with --region.\n"
      "For a key in a home, it shows the home's region and replicas, and the key's type.\n"
      "Exit status: 0 all regions have the same, 1 they differ, one does not answer, or none has "
      "it.\n"
      "Example:\n  meridian where cart --watch");
  where->callback([&common, &exit_code, options] { exit_code = ShowWhere(common, *options); });
}

}  // namespace meridian::cli

#include "cli/admin/conflicts_command.h"

#include <cstdio>
#include <memory>

#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "io/http/http_client.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

struct ConflictsOptions {
  std::string region;
  std::string space = "default";
  std::string key;
  bool as_json = false;
};

// "2026-12-17 19:22:12.123", UTC.
std::string TimeText(std::int64_t ms) {
  using std::chrono::days, std::chrono::milliseconds;
  const std::chrono::sys_time<milliseconds> time{milliseconds(ms)};
  const auto day = std::chrono::floor<days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02u %02d:%02d:%02d.%03d", int(date.year()),
                unsigned(date.month()), unsigned(date.day()), int(clock.hours().count()),
                int(clock.minutes().count()), int(clock.seconds().count()),
                int(clock.subseconds().count()));
  return text;
}

std::string ValueText(const json& version) {
  if (version.value("deleted", false)) return "(deleted)";
  const std::string encoding = version.value("encoding", "");
  return (encoding.empty() ? "" : encoding + ' ') + Escaped(version.value("value", ""));
}

void ShowVersions(const json& versions) {
  Table table({"written (UTC)", "at", "read", "value"});
  for (const json& version : versions) {
    table.Add({TimeText(version.value("written_ms", std::int64_t{0})), version.value("node", "?"),
               version.value("shown", false) ? "shown" : "-", ValueText(version)});
  }
  table.Print();
}

// As clients of Redis call them, for whom a key has one.
std::vector<std::string> RedisTypesOf(const topology::Address& http,
                                      const ConflictsOptions& options) {
  io::HttpClient client(UrlOf(http), std::chrono::seconds(5));
  const auto has = [&](const std::string& type, const char* entries) {
    std::string path = io::KeyPath(options.space, options.key);
    path.replace(path.rfind("/kv/") + 1, 2, type);
    const auto reply = client.Fetch({.path = entries == nullptr ? path : path + "?limit=1"});
    if (!reply || reply->status != 200) return false;
    const json page = json::parse(reply->body, nullptr, false);
    return entries == nullptr || (page.is_object() && !page.value(entries, json()).empty());
  };
  std::vector<std::string> types;
  if (has("kv", nullptr) || has("counter", nullptr)) types.emplace_back("string");
  if (has("map", "fields")) types.emplace_back("hash");
  if (has("set", "members")) types.emplace_back("set");
  if (has("zset", "members")) types.emplace_back("zset");
  return types;
}

int ShowConflicts(const CommonOptions& common, const ConflictsOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  const topology::Region* region = DataRegionOrComplain(*topology, options.region, options.space);
  if (region == nullptr) return kExitUsage;
  std::optional<json> page;
  for (const topology::Node& node : region->nodes) {
    page = ConflictsOf(node.http, options.space, options.key);
    if (!page) continue;
    const bool serves_redis = page->contains("policy") && page->at("policy") == "lww";
    const auto types = serves_redis ? RedisTypesOf(node.http, options) : std::vector<std::string>();
    if (types.size() > 1) (*page)["types"] = types;
    break;
  }
  if (!page || !page->contains("versions")) {
    Complain("no node of " + region->name +
             " could read the key; check the namespace and `meridian status`");
    return kExitUnavailable;
  }
  const json& versions = page->at("versions");
  const int code = versions.size() > 1 || page->contains("types") ? kExitSiblings : kExitOk;
  if (options.as_json) {
    std::printf("%s\n", page->dump(2).c_str());
    return code;
  }
  if (page->contains("types")) {
    std::printf("'%s' has several types, of which Redis TYPE reports the later one: %s\n",
                Escaped(options.key).c_str(), page->at("types").dump().c_str());
    if (versions.size() < 2) return code;
  }
  if (versions.size() < 2) {
    std::printf("no conflict: '%s' of namespace %s has %s in %s\n", Escaped(options.key).c_str(),
                options.space.c_str(), versions.empty() ? "no version" : "one version",
                region->name.c_str());
    return code;
  }
  std::printf("'%s' of namespace %s, policy %s, in %s: %zu concurrent versions\n\n",
              Escaped(options.key).c_str(), options.space.c_str(),
              page->value("policy", "?").c_str(), region->name.c_str(), versions.size());
  ShowVersions(versions);
  return code;
}

}  // namespace

void AddConflictsCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* conflicts = app.add_subcommand(
      "conflicts", "Show a key's concurrent versions, including those that lost");
  const auto options = std::make_shared<ConflictsOptions>();
  conflicts->add_option("KEY", options->key)->required();
  conflicts->add_option("--region,-r", options->region,
                        "The region to use (default: the topology's first)");
  conflicts->add_option("--namespace,-n", options->space)->capture_default_str();
  conflicts->add_flag("--json", options->as_json, "Print all details of each version as JSON");
  conflicts->footer(
      "Exit status: 3 if there are several versions.\n"
      "Example:\n"
      "  meridian conflicts curl/7.88.1-10 -n packages");
  conflicts->callback(
      [&common, &exit_code, options] { exit_code = ShowConflicts(common, *options); });
}

}  // namespace meridian::cli

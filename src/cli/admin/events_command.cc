#include "cli/admin/events_command.h"

#include <algorithm>
#include <ctime>
#include <map>
#include <memory>

#include "api/admin_event.h"
#include "cli/admin/all_processes.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "cli/view.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

struct EventsOptions {
  std::size_t limit = 50;
  ViewOptions view;
};

struct MergedEvents {
  std::map<std::string, json, std::greater<>> by_id;
  bool more = false;
  std::map<std::string, std::string> problems;  // The key is the name of a process.
};

int OutcomeRank(const json& event) {
  int rank = static_cast<int>(api::ActionOutcome::kDone);
  const std::string outcome = event.value("outcome", "");
  while (rank > 0 && outcome != NameOf(static_cast<api::ActionOutcome>(rank))) --rank;
  return rank;
}

// Adds the next `count` events. What a process sent beyond those is dropped, because another
// process's page may have ended before it.
void FetchEventPage(std::vector<Endpoint>& endpoints, std::size_t count, MergedEvents& merged) {
  std::string path = "/events?limit=" + std::to_string(count);
  if (!merged.by_id.empty()) path += "&before=" + merged.by_id.rbegin()->first;
  const std::size_t wanted = merged.by_id.size() + count;
  const std::vector<EndpointReply> replies = FetchFromAll(endpoints, {.path = path});
  merged.more = false;
  for (std::size_t i = 0; i < replies.size(); ++i) {
    const json page = json::parse(replies[i].body, nullptr, false);
    if (replies[i].status != 200 || !page.contains("events")) {
      merged.problems[endpoints[i].name] = replies[i].Problem();
      continue;
    }
    merged.more |= page.value("more", false);
    for (const json& event : page["events"]) {
      json& known = merged.by_id.try_emplace(event.value("id", ""), event).first->second;
      if (OutcomeRank(event) > OutcomeRank(known)) known = event;
    }
  }
  merged.more |= merged.by_id.size() > wanted;
  while (merged.by_id.size() > wanted) merged.by_id.erase(std::prev(merged.by_id.end()));
  std::erase_if(endpoints, [&](const Endpoint& one) { return merged.problems.contains(one.name); });
}

std::vector<std::string> EventRow(const json& event) {
  const auto cell = [&](const char* name) {
    const std::string text = event.value(name, "");
    return text.empty() ? "-" : Escaped(text);
  };
  std::string what = cell("action");
  if (cell("detail") != "-") what += ": " + cell("detail");
  if (cell("message") != "-") what += " (" + cell("message") + ')';
  const std::time_t seconds = event.value("time_ms", std::int64_t{0}) / 1000;
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::string time(32, '\0');
  time.resize(std::strftime(time.data(), time.size(), "%F %T", &parts));
  return {time, cell("who"), cell("from"), cell("process"), cell("outcome"), what};
}

View EventsView(const topology::Topology& topology, std::size_t limit) {
  std::vector<Endpoint> endpoints = EndpointsOf(topology);
  MergedEvents merged;
  do {
    const std::size_t left = limit - merged.by_id.size();
    FetchEventPage(endpoints, std::min<std::size_t>(left, api::GetEvents::kLimitMax), merged);
  } while (merged.more && merged.by_id.size() < limit);
  View view;
  view.json = {{"events", json::array()}, {"more", merged.more}, {"unread", merged.problems}};
  Table table({"time (UTC)", "who", "from", "process", "outcome", "action"});
  for (const auto& [id, event] : merged.by_id) {
    view.json["events"].push_back(event);
    table.Add(EventRow(event));
  }
  view.text = table.Text() + (merged.more ? "There are older events; raise --limit.\n" : "");
  for (const auto& [name, problem] : merged.problems) {
    view.complaints.push_back(("cannot read the events of " + name).append(": ").append(problem));
    view.code = endpoints.empty() ? kExitUnavailable : kExitNo;
  }
  return view;
}

int ShowEvents(const CommonOptions& common, const EventsOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  return Show([&] { return EventsView(*topology, options.limit); }, options.view, common.color);
}

}  // namespace

void AddEventsCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* events = app.add_subcommand("events", "Show the audit log of administrative actions");
  const auto options = std::make_shared<EventsOptions>();
  events->add_option("--limit", options->limit, "The number of events to show, newest first")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000));
  AddViewOptions(*events, options->view, "Print JSON, which also has the ids of the tokens");
  events->footer(
      "Exit status: 0 all processes were read, 1 some were not, so their latest events may be\n"
      "missing, 4 none was.\nExample:\n  meridian events --limit 200");
  events->callback([&common, &exit_code, options] { exit_code = ShowEvents(common, *options); });
}

}  // namespace meridian::cli

// `meridian changes`: reads the feed of a namespace from whichever node of a region answers.

#include <cstdio>
#include <nlohmann/json.hpp>

#include "api/missing_namespace.h"
#include "base/name.h"
#include "cli/connect.h"
#include "cli/data/text_file.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

struct ChangesOptions {
  std::string region;
  std::string space = "default";
  std::string cursor_file;
  bool from_now = false;
  bool follows = false;
};

// The first answer that is not a node's own trouble; nothing when no node has one. `node` stays at
// who gave it.
std::optional<io::HttpReply> AskForChanges(const topology::Region& region, std::size_t& node,
                                           const std::string& path) {
  for (std::size_t left = region.nodes.size(); left > 0; --left, ++node) {
    io::HttpClient client(UrlOf(region.nodes[node % region.nodes.size()].http),
                          std::chrono::seconds(20));
    Result<io::HttpReply> reply = client.Fetch({.path = path});
    if (reply && reply->status < 500) return std::move(*reply);
  }
  return std::nullopt;
}

// Prints the changes, and only then notes the cursor. The exit code, if that was all.
std::optional<int> TakeChanges(const io::HttpReply& reply, const ChangesOptions& options,
                               std::string& cursor) {
  const std::size_t changes = reply.body.rfind('\n', reply.body.size() - 2) + 1;
  const auto last = nlohmann::json::parse(reply.body.substr(changes), nullptr, false);
  if (reply.status != 200 || !last.contains("next")) {
    Complain(last.is_object() ? last.value("message", reply.body) : reply.body);
    return reply.status == 410 ? kExitNo : kExitUsage;
  }
  if (std::fwrite(reply.body.data(), 1, changes, stdout) != changes || std::fflush(stdout) != 0)
    return kExitNo;
  cursor = last.value("next", "");
  if (!options.cursor_file.empty()) {
    if (const auto noted = io::WriteFile(options.cursor_file, cursor); !noted)
      return Complain(noted.error().message), kExitUsage;
  }
  return options.follows || last.value("more", false) ? std::nullopt : std::optional<int>(kExitOk);
}

int ShowChanges(const CommonOptions& common, const ChangesOptions& options) {
  Result<Bytes> cursor = io::FileExists(options.cursor_file)
                             ? ReadTokenFile(options.cursor_file, "cursor")
                             : Bytes(options.from_now ? "now" : "");
  if (!cursor) return Complain(cursor.error().message), kExitUsage;
  const std::string path =
      "/ns/" + options.space + "/changes?wait=" + (options.follows ? "10" : "0");
  std::string name = options.region;  // A cursor is of one region, so the first choice stays.
  for (std::size_t node = 0;; io::SleepFor(std::chrono::seconds(1))) {
    const auto topology = TopologyOrComplain(common);  // anew, for the nodes may be others by now
    const topology::Region* const region =
        topology ? DataRegionOrComplain(*topology, name, options.space) : nullptr;
    if (region == nullptr) return kExitUsage;
    if (!IsName(options.space)) {
      return Complain(api::MissingNamespace(*topology, options.space)), kExitUsage;
    }
    name = region->name;
    while (const auto reply =
               AskForChanges(*region, node, cursor->empty() ? path : path + "&after=" + *cursor)) {
      if (const std::optional<int> code = TakeChanges(*reply, options, *cursor)) return *code;
    }
    Complain("no node of " + region->name + " can serve the change feed now");
    if (!options.follows) return kExitUnavailable;
  }
}

}  // namespace

void AddChangesCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* changes =
      app.add_subcommand("changes", "Print a namespace's change feed as JSON lines");
  const auto options = std::make_shared<ChangesOptions>();
  changes->add_option("--region,-r", options->region,
                      "Region (default: the first that holds the namespace and answers)");
  changes
      ->add_option("--namespace,-n", options->space,
                   "Namespace; it needs `changes` in the topology")
      ->capture_default_str();
  changes->add_option("--cursor", options->cursor_file,
                      "File that stores the cursor, so that the next run resumes there");
  changes->add_flag("--from-now", options->from_now,
                    "Without a cursor, skip the initial listing of live keys");
  changes->add_flag("--follow,-f", options->follows, "Wait for more, until interrupted");
  changes->footer(
      "A change may be delivered more than once. Exit code 1 if the cursor is too old.\nExample:\n "
      " "
      "meridian changes --cursor search.at --follow");
  changes->callback([&common, &exit_code, options] { exit_code = ShowChanges(common, *options); });
}

}  // namespace meridian::cli

#include "cli/advise/advise_command.h"

#include <memory>

#include "cli/advise/sampling.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "cli/transfer/server_arguments.h"
#include "io/security/environment_credentials.h"

namespace meridian::cli {
namespace {

struct AdviseArguments : ServerArguments {
  bool has_url = false;
  SampleSize size;
  ViewOptions view;
};

Result<Done> Observe(const AdviseArguments& arguments, Observation& seen) {
  if (!arguments.has_url) return ObserveSystem(arguments.size, seen);
  const Result<RedisStoreOptions> options = StoreOptionsOf(arguments);
  return options ? ObserveRedis(*options, arguments.size, seen) : options.failure();
}

int RunAdvise(const CommonOptions& common, const AdviseArguments& arguments) {
  Observation seen;
  seen.is_of_layout = !arguments.has_url;
  // A Redis may be sampled before there is any system.
  if (!arguments.has_url || !common.topology.empty() || Home(common).WasUsed()) {
    std::optional<topology::Topology> topology = TopologyOrComplain(common);
    if (!topology) return kExitUsage;
    seen.layout = LayoutOfDatabases(std::move(*topology));
    if (io::EnvironmentCredentials() != nullptr)
      seen.warnings.emplace_back(
          "A token that was made with --namespace must also cover new namespaces.");
  }
  if (const Result<Done> observed = Observe(arguments, seen); !observed) {
    Complain(Escaped(observed.error().message));
    return observed.error().code == ErrorCode::kInvalidArgument ? kExitUsage : kExitUnavailable;
  }
  return Show([&] { return AdviceView(seen); }, arguments.view, common.color);
}

}  // namespace

void AddAdviseCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App& command = *app.add_subcommand("advise", "Say which key prefixes could be made local");
  const auto arguments = std::make_shared<AdviseArguments>();
  CLI::Option* const url = command.add_option(
      "URL", arguments->url, std::string(kRedisUrlForm) + " (default: all nodes of the system)");
  command.add_option("--seconds", arguments->size.seconds, "How long to sample commands")
      ->check(CLI::Range(1U, 86'400U))
      ->capture_default_str();
  command
      .add_option("--keys", arguments->size.keys,
                  "About how many stored keys of each database to sample")
      ->check(CLI::Range(1U, 1'000'000'000U))
      ->capture_default_str();
  command.add_flag("--json", arguments->view.as_json, "Print the report as JSON");
  AddTlsOptions(command, *arguments);
  for (const char* const name : {"--cacert", "--cert"}) command.get_option(name)->needs(url);
  command.footer(
      "It uses MONITOR, which needs the role admin, and slows a busy server while it runs.\n"
      "It writes nothing, and prints no values. REDISCLI_AUTH can hold the password.\n"
      "Exit code 1 means that the sample lacks a server or a database.\n"
      "Examples:\n"
      "  meridian advise --seconds 300\n"
      "  meridian advise redis://:secret@old-cache:6379");
  command.callback([&common, &exit_code, arguments, url] {
    arguments->has_url = url->count() != 0;
    exit_code = RunAdvise(common, *arguments);
  });
}

}  // namespace meridian::cli

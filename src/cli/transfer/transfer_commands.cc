#include "cli/transfer/transfer_commands.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "api/verdict.h"
#include "cli/admin/region_survey.h"
#include "cli/backup/patience.h"
#include "cli/backup/shortfall.h"
#include "cli/database_namespaces.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "cli/transfer/dump_server.h"
#include "cli/transfer/left_behind.h"
#include "cli/transfer/region_databases.h"
#include "cli/transfer/server_arguments.h"
#include "cli/transfer/transfer_runs.h"
#include "cli/transfer/unexported.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "topology/key_moves.h"

namespace meridian::cli {
namespace {

struct TransferArguments : ServerArguments {
  std::string region;
  std::optional<std::uint32_t> database;
  std::string pattern = "*";
  std::string checkpoint;
  std::string server_program;
  std::optional<std::uint32_t> dump_database;
  std::vector<std::string> without;
  bool exports = false;
  bool replaces = false;
  bool merges = false;
  bool verifies = false;
  bool follows = false;
  bool yes = false;
};

void TellWaiting(const Error& error) {
  Complain("the copy is held up, so do not switch: " + Escaped(error.message));
}

// Any other text may be a mistyped URL with a password, which no error may repeat.
bool NamesDump(const TransferArguments& arguments) {
  return !arguments.exports && arguments.url.find("://") == std::string::npos &&
         (arguments.url.ends_with(".rdb") || io::FileExists(arguments.url));
}

// The address is filled in once the dump is served.
Result<RedisStoreOptions> DumpOptionsOf(const TransferArguments& arguments) {
  if (arguments.follows ||
      !(arguments.checkpoint + arguments.authority_file + arguments.tls.certificate_file).empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                "--follow, --checkpoint, --cacert and --cert need a URL, and this is a dump");
  }
  return RedisStoreOptions{
      .addresses = {io::redis::RedisUrl{}}, .is_source = true, .on_wait = TellWaiting};
}

Result<RedisStoreOptions> OutsideOptionsOf(const TransferArguments& arguments) {
  if (NamesDump(arguments)) return DumpOptionsOf(arguments);
  if (!arguments.server_program.empty() || arguments.dump_database)
    return Fail(ErrorCode::kInvalidArgument, "--redis-server and --dump-db need an RDB file");
  Result<RedisStoreOptions> options = StoreOptionsOf(arguments);
  if (!options) return options;
  options->is_source = !arguments.exports;
  options->needs_primary = arguments.follows;
  options->on_wait = TellWaiting;
  return options;
}

// If either side's database is named, the other defaults to 0. An import into a named database
// still reports the other databases of the source, unless the URL chooses one.
Result<MirrorOptions> MirrorOptionsOf(const TransferArguments& arguments,
                                      std::optional<std::uint32_t> in_url, const KeyStore& source,
                                      const KeyStore& target) {
  MirrorOptions options{.databases = {},
                        .pattern = arguments.pattern,
                        .ignores_other_keys = arguments.merges,
                        .is_followed = arguments.follows,
                        .has_consent = arguments.yes || arguments.replaces || arguments.verifies};
  if (arguments.replaces || arguments.follows) options.mode = SyncMode::kReplace;
  if (arguments.verifies) options.mode = SyncMode::kVerify;
  if (!arguments.without.empty()) {
    options.is_left_out = [&arguments, &source](std::uint32_t database, ByteView key) {
      return std::ranges::count(arguments.without, source.SpaceOf(database, key).name) != 0;
    };
  }
  const std::optional<std::uint32_t> from = arguments.exports ? arguments.database : in_url;
  const std::optional<std::uint32_t> to = arguments.exports ? in_url : arguments.database;
  if (!from && !to) {
    for (const std::uint32_t number : source.databases()) {
      options.databases[number] =
          target.databases().contains(number) ? std::optional(number) : std::nullopt;
    }
    return options;
  }
  const std::uint32_t own = arguments.database.value_or(0);
  if (!(arguments.exports ? source : target).databases().contains(own)) {
    return Fail(ErrorCode::kInvalidArgument,
                "this region holds no namespace that is database " + std::to_string(own));
  }
  options.are_databases_named = arguments.exports || from;
  if (!options.are_databases_named) {
    for (const std::uint32_t number : source.databases()) options.databases[number] = std::nullopt;
  }
  options.databases[from.value_or(0)] = to.value_or(0);
  return options;
}

// This is the verdict of `meridian region check`, for each other region that holds imported keys.
// A home has all that it has acknowledged, whichever region has forwarded it.
std::string LagOfOtherRegions(const topology::Topology& topology, RegionId own,
                              const MirrorOptions& options, const Mirror& mirror) {
  const auto spaces = NamespacesByDatabase(topology);
  for (const RegionId peer : api::PeersOf(topology, own)) {
    const auto is_merged_there = [&](const topology::Namespace* space) {
      const topology::Placement& placement = *topology.FindPlacement(space->placement);
      return !placement.IsHome() && placement.IsServedIn(peer);
    };
    const auto is_held = [&](std::uint32_t database) {
      const std::optional<std::uint32_t> number = options.databases.at(database);
      return number && std::ranges::any_of(spaces.at(*number), is_merged_there);
    };
    if (topology.IsRemoved(peer) || std::ranges::none_of(mirror.used_databases(), is_held))
      continue;
    const api::Verdict verdict = JudgeWithoutComparison(
        {api::Question::kFitForClients, topology, peer, std::chrono::seconds(3)});
    if (verdict.safety == api::Safety::kSafe) continue;
    return "region " + topology.FindRegion(peer)->name + " is not ready. " +
           (verdict.reasons.empty() ? "" : verdict.reasons.front());
  }
  return {};
}

// Returns why the region lacks writes to the databases of a copy, or an empty text.
std::string LagOfOwnRegion(const topology::Topology& topology, const topology::Region& region,
                           const MirrorOptions& options, bool exports) {
  const auto spaces = NamespacesByDatabase(topology);
  const auto is_shared = [&](const topology::Namespace* space) {
    return topology.FindPlacement(space->placement)->IsShared();
  };
  const auto is_merged = [&](const auto& pair) {
    const std::optional<std::uint32_t> number = exports ? pair.first : pair.second;
    return number && std::ranges::any_of(spaces.at(*number), is_shared);
  };
  if (std::ranges::none_of(options.databases, is_merged)) return {};
  const Backlog backlog = BacklogOf(topology, region.id, kCatchUpPatience);
  return backlog.is_known ? "region " + region.name + " is behind." + backlog.reasons : "";
}

// Returns why the region cannot list a database that has several namespaces, or an empty text.
std::string WhyUnlisted(const topology::Topology& topology, const topology::Region& region,
                        std::uint32_t database) {
  const Namespaces spaces = NamespacesByDatabase(topology)[database];
  const topology::Namespace* const unserved = UnservedIn(topology, spaces, region.id);
  if (unserved == nullptr || spaces.size() == 1) return {};
  return "database " + std::to_string(database) + " has namespace " + unserved->name +
         ", which is not held in " + region.name;
}

Result<RedisStoreOptions> InsideOptionsOf(const topology::Topology& topology,
                                          const topology::Region& region,
                                          const TransferArguments& arguments) {
  const std::string why =
      arguments.database ? WhyUnlisted(topology, region, *arguments.database) : "";
  if (!why.empty())
    return Fail(ErrorCode::kInvalidArgument, why + "; choose another with --region");
  Result<RedisStoreOptions> options = RegionOptionsOf(
      topology, region, {arguments.pattern, {arguments.without.begin(), arguments.without.end()}});
  if (!options) return options;
  options->on_wait = TellWaiting;
  options->is_source = arguments.exports;
  return options;
}

// Names the namespaces that an export of all databases leaves out, and returns whether there are
// any.
bool TellUnexported(const topology::Topology& topology, const topology::Region& region,
                    const TransferArguments& arguments, const MirrorOptions& options) {
  if (options.are_databases_named) return false;
  std::set<std::string> covered(arguments.without.begin(), arguments.without.end());
  std::vector<std::string> lines;
  for (const auto& [number, spaces] : NamespacesByDatabase(topology)) {
    const bool is_exported = options.databases.contains(number);
    if (!is_exported && spaces.size() == 1) continue;
    std::string flags;
    for (const topology::Namespace* const space : spaces) {
      if (covered.insert(space->name).second) flags += " --without " + space->name;
    }
    if (is_exported || flags.empty()) continue;
    lines.push_back(WhyUnlisted(topology, region, number) + ", so it is not exported;" + flags +
                    " accepts that");
  }
  // The target of a move serves nothing yet, and its database refuses to be copied.
  for (const topology::MovedKeys& keys : MovedKeysOf(topology)) {
    covered.insert(topology.FindNamespace(keys.from)->name);
    covered.insert(topology.FindNamespace(keys.to)->name);
  }
  std::ranges::move(UnexportedNamespaces(topology, region, covered, arguments.pattern),
                    std::back_inserter(lines));
  for (const std::string& line : lines) Complain(line);
  return !lines.empty();
}

int ExitOfTransfer(const Error& error) {
  Complain(Escaped(error.message));
  return error.code == ErrorCode::kInvalidArgument ? kExitUsage : kExitUnavailable;
}

int RunTransfer(const CommonOptions& common, const TransferArguments& arguments) {
  Result<RedisStoreOptions> of_outside = OutsideOptionsOf(arguments);
  if (!of_outside) return ExitOfTransfer(of_outside.error());
  const std::optional<topology::Topology> topology = TopologyOrComplain(common);
  const topology::Region* const region =
      topology ? RegionOrComplain(*topology, arguments.region) : nullptr;
  if (region == nullptr) return kExitUsage;
  io::redis::RedisUrl& url = of_outside->addresses.front();
  const Result<RedisStoreOptions> of_region = InsideOptionsOf(*topology, *region, arguments);
  if (!of_region) return ExitOfTransfer(of_region.error());
  std::unique_ptr<DumpServer> dump;
  if (NamesDump(arguments)) {
    auto started = DumpServer::Start(arguments.url, arguments.server_program);
    if (!started) return ExitOfTransfer(started.error());
    dump = std::move(*started);
    url = dump->url();
    url.database = arguments.dump_database;
  }
  const auto outside = RedisStore::Open(*of_outside);
  if (!outside) return ExitOfTransfer(outside.error());
  const auto inside = RedisStore::Open(*of_region);
  if (!inside) return ExitOfTransfer(inside.error());

  RedisStore& source = arguments.exports ? **inside : **outside;
  RedisStore& target = arguments.exports ? **outside : **inside;
  const Result<MirrorOptions> options = MirrorOptionsOf(arguments, url.database, source, target);
  if (!options) return ExitOfTransfer(options.error());
  Mirror mirror(source, target, *options, io::Now);
  const std::string verb = arguments.exports ? "export" : "import";
  TransferRun run{arguments.verifies ? "verify" : verb,
                  verb + ' ' + ToString(url) + '/' + std::to_string(url.database.value_or(0)) +
                      ' ' + region->name + '/' + std::to_string(arguments.database.value_or(0)) +
                      ' ' + arguments.pattern,
                  arguments.checkpoint, arguments.verifies};
  bool is_partial = false;
  if (arguments.exports) {
    is_partial = TellUnexported(*topology, *region, arguments, *options);
    // A follower could never say that it is safe to switch.
    if (is_partial && arguments.follows) return Complain("nothing was done"), kExitUsage;
    run.lag_elsewhere = [&] { return LagOfOwnRegion(*topology, *region, *options, true); };
    if (const std::string why = arguments.follows ? "" : run.lag_elsewhere(); !why.empty()) {
      Complain("keys may be missing or old: " + why);
      is_partial = true;
    }
  } else {
    for (const std::string& line : LeftBehindIn(source, dump != nullptr)) Complain(Escaped(line));
    run.lag_elsewhere = [&] { return LagOfOtherRegions(*topology, region->id, *options, mirror); };
  }
  const bool may_miss_keys = !arguments.exports && !options->has_consent;
  const std::string lag = may_miss_keys ? LagOfOwnRegion(*topology, *region, *options, false) : "";
  if (const std::optional<int> refused = AskBeforeOverwriting(mirror, lag)) return *refused;
  TrackingWatch watch(source);
  const int code =
      arguments.follows ? RunTransferFollowing(mirror, watch, run) : RunTransferOnce(mirror, run);
  return code == kExitOk && is_partial ? kExitNo : code;
}

void AddOutsideOptions(CLI::App& command, TransferArguments& arguments) {
  const std::string url = kRedisUrlForm;
  command.add_option("URL", arguments.url, arguments.exports ? url : url + ", or an RDB file")
      ->required();
  if (arguments.exports) {
    command.add_option("--without", arguments.without, "Leave this namespace out")
        ->allow_extra_args(false);
    return;
  }
  command.add_option("--redis-server", arguments.server_program,
                     "The program that reads an RDB file (default: redis-server or valkey-server)");
  command.add_option("--dump-db", arguments.dump_database,
                     "Copy only this database of an RDB file");
}

void AddTransferCommand(CLI::App& app, const CommonOptions& common, int& exit_code, bool exports) {
  CLI::App& command = *app.add_subcommand(
      exports ? "export" : "import", exports ? "Copy keys into a Redis or a Redis Cluster"
                                             : "Copy keys from a Redis, a Redis Cluster or a dump");
  const auto arguments = std::make_shared<TransferArguments>();
  arguments->exports = exports;
  AddOutsideOptions(command, *arguments);
  command.add_option("--region,-r", arguments->region,
                     "The region to use (default: the topology's first)");
  command.add_option("--db", arguments->database,
                     "Meridian's database. Without it and /DATABASE, all are copied by number");
  command
      .add_option("--match", arguments->pattern,
                  "Only keys that match this pattern, such as 'user:*'")
      ->capture_default_str();
  CLI::Option* const checkpoint = command.add_option(
      "--checkpoint", arguments->checkpoint, "Record progress in this file, and resume from it");
  CLI::Option* const replace = command.add_flag(
      "--replace", arguments->replaces,
      "Delete keys, members and fields that only the target has, and overwrite lists and streams");
  CLI::Option* const merge =
      command.add_flag("--merge", arguments->merges,
                       "Leave keys alone that only the target has, and do not report them");
  CLI::Option* const verify =
      command.add_flag("--verify", arguments->verifies, "Compare both sides, and write nothing")
          ->excludes(replace);
  command
      .add_flag("--follow", arguments->follows, "Keep the target equal to the source until Ctrl-C")
      ->excludes(verify)
      ->excludes(merge)
      ->excludes(checkpoint);
  command.add_flag("--yes,-y", arguments->yes,
                   "Change keys that this run did not write without asking, as --replace does");
  AddTlsOptions(command, *arguments);
  command.footer(
      std::string(
          "REDISCLI_AUTH can hold the password. Exit code 1 means that keys are "
          "left out or different.\nLists and streams need a database with a home.\nExample:\n  ") +
      (exports ? "meridian export redis://127.0.0.1:6379/1"
               : "meridian import redis://:secret@old-cache:6379 --follow"));
  command.callback(
      [&common, &exit_code, arguments] { exit_code = RunTransfer(common, *arguments); });
}

}  // namespace

void AddRedisCommands(CLI::App& app, const CommonOptions& common, int& exit_code) {
  AddTransferCommand(app, common, exit_code, false);
  AddTransferCommand(app, common, exit_code, true);
}

}  // namespace meridian::cli

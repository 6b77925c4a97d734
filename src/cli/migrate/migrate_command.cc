#include "cli/migrate/migrate_command.h"

#include <cstdio>

#include "cli/choice_option.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/migrate/migration.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "client/blocking_client.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/rocksdb/rocksdb_storage.h"

namespace meridian::cli {
namespace {

struct MigrateArguments {
  std::vector<std::string> directories;
  std::string region;
  std::string journal;
  api::Level read_level = api::Level::kEachQuorum;
  std::uint32_t timeout_ms = 30'000;
  bool only_checks = false;
  bool partial = false;
  bool same_system = false;
};

int MigrateFailed(const Error& error) {
  Complain(error.message);
  if (error.code == ErrorCode::kInvalidArgument) return kExitUsage;
  return error.code == ErrorCode::kCorrupt ? kExitNo : kExitUnavailable;
}

bool IsDatabase(const std::string& path) {
  return std::ranges::any_of(io::FilesIn(path), [](const std::string& name) {
    return name == "CURRENT" || name == "IDENTITY" || name.starts_with("MANIFEST-");
  });
}

// An argument is a node's directory, NODE=DIR, a directory of nodes' directories, or a sandbox.
Result<std::vector<OldDirectory>> DirectoriesNamedBy(const std::string& argument) {
  const std::size_t equals = io::FileExists(argument) ? std::string::npos : argument.find('=');
  const bool is_named = equals != std::string::npos;
  std::string path = io::CanonicalPath(is_named ? argument.substr(equals + 1) : argument);
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  std::vector<OldDirectory> found;
  if (IsDatabase(path)) {
    found.push_back(
        {path, is_named ? argument.substr(0, equals) : path.substr(path.rfind('/') + 1)});
  } else if (!is_named) {
    const bool is_sandbox = io::FileExists(path + "/data") && !IsDatabase(path + "/data");
    const std::string parent = path + (is_sandbox ? "/data/" : "/");
    for (const std::string& name : io::FilesIn(parent)) {
      if (IsDatabase(parent + name)) found.push_back({io::CanonicalPath(parent + name), name});
    }
  }
  if (!found.empty()) return found;
  return Fail(ErrorCode::kInvalidArgument,
              argument + (io::FileExists(path) ? " is not a data directory, and contains none"
                                               : " does not exist"));
}

struct OpenDirectories {
  std::vector<OldDirectory> list;
  std::vector<std::unique_ptr<const Storage>> disks;
};

Result<Done> RequireUnused(const OldDirectory& directory) {
  if (!io::RocksdbStorage::IsInUse(directory.path)) return Done{};
  return Fail(ErrorCode::kInvalidArgument,
              directory.path + " is in use by a running node; stop the old system first");
}

Result<OpenDirectories> OpenOldDirectories(const std::vector<std::string>& arguments) {
  OpenDirectories open;
  for (const std::string& argument : arguments) {
    Result<std::vector<OldDirectory>> named = DirectoriesNamedBy(argument);
    if (!named) return named.failure();
    for (OldDirectory& directory : *named) {
      if (std::ranges::count(open.list, directory.path, &OldDirectory::path) != 0) continue;
      if (const auto unused = RequireUnused(directory); !unused) return unused.failure();
      auto disk = io::RocksdbStorage::OpenReadOnly(
          directory.path, {Column::kData, Column::kLog, Column::kHint, Column::kMeta});
      if (!disk) return Fail(ErrorCode::kCorrupt, disk.error().message);
      directory.disk = disk->get();
      open.disks.push_back(std::move(*disk));
      open.list.push_back(std::move(directory));
    }
  }
  return open;
}

int CannotReadOld(const Error& error) {
  const int code = MigrateFailed(error);
  if (error.code == ErrorCode::kCorrupt) {
    Complain(
        "nothing was written; leave the damaged directory out, and the other replicas are used");
  }
  return code;
}

// A sandbox keeps the journal among its data, so that purging it removes both.
std::string JournalPath(const CommonOptions& common, const MigrateArguments& arguments) {
  if (!arguments.journal.empty()) return io::CanonicalPath(arguments.journal);
  const Home home(common);
  const auto settings = home.LoadSettings();
  const auto file = home.TopologyFile();
  const bool is_sandbox = settings && file && *file == settings->topology;
  return io::CanonicalPath(is_sandbox ? home.MigrationJournalFile() : "migrate.journal");
}

// Writes the journal as well, to find out before the first batch whether that is possible.
Result<MigrationJournal> OpenJournal(const std::string& path,
                                     const std::vector<OldDirectory>& directories) {
  const auto unusable = [&](const std::string& why) {
    return Fail(ErrorCode::kInvalidArgument, "cannot use " + path + " as the journal: " + why +
                                                 "; name another file with --journal");
  };
  for (const OldDirectory& directory : directories) {
    if (path.starts_with(directory.path + '/')) return unusable("it is in an old directory");
  }
  const Result<Bytes> bytes =
      io::FileExists(path) ? io::ReadFile(path) : Result<Bytes>(MigrationJournal().Serialize());
  if (!bytes) return unusable(bytes.error().message);
  Result<MigrationJournal> journal = MigrationJournal::Parse(*bytes);
  if (!journal) return unusable(journal.error().message);
  if (const auto saved = io::WriteFile(path, *bytes); !saved)
    return unusable(saved.error().message);
  return journal;
}

class RunningSystemPorts final : public MigrationPorts {
 public:
  RunningSystemPorts(const topology::Topology& topology, Duration timeout, std::string journal,
                     std::uint64_t keys)
      : topology_(topology),
        timeout_(timeout),
        journal_(std::move(journal)),
        progress_("migrate", keys) {}

  std::vector<api::ClientAnswer> Run(RegionId region,
                                     std::vector<api::KeyCommand> commands) override {
    std::unique_ptr<client::BlockingClient>& client = clients_[region];
    if (client == nullptr) {
      auto opened = client::BlockingClient::Open(topology_, ClientSettingsFor(region));
      if (!opened) {
        api::ClientAnswer refusal;
        refusal.status = api::Status::kBadRequest;
        refusal.message = opened.error().message;
        return {commands.size(), refusal};
      }
      client = std::move(*opened);
    }
    const std::vector<client::CallCommand> calls(std::make_move_iterator(commands.begin()),
                                                 std::make_move_iterator(commands.end()));
    return client->DoAll(calls, timeout_);
  }

  Result<Done> Checkpoint(const MigrationJournal& journal, std::uint64_t keys) override {
    progress_.Update(io::Now().monotonic, keys);
    return io::WriteFile(journal_, journal.Serialize());
  }

  void Report(const std::string& line) override { std::printf("%s\n", line.c_str()); }

  Progress& progress() { return progress_; }

 private:
  const topology::Topology& topology_;
  const Duration timeout_;
  const std::string journal_;
  Progress progress_;
  std::map<RegionId, std::unique_ptr<client::BlockingClient>> clients_;
};

void PrintOldContents(std::size_t directories, const OldContents& contents) {
  std::printf("%zu directories hold:\n", directories);
  Table table({"namespace", "keys", "values", "deleted keys"});
  for (const auto& [name, space] : contents.namespaces) {
    table.Add(
        {name, FormatCount(space.keys), FormatCount(space.values), FormatCount(space.deleted)});
  }
  table.Print();
  if (contents.unreachable != 0) {
    std::printf(
        "%s more keys are in namespaces that the old system had dropped, and are left out\n",
        FormatCount(contents.unreachable).c_str());
  }
}

int WriteOldContents(const CommonOptions& common, const MigrateArguments& arguments,
                     const std::vector<OldDirectory>& directories, const OldSystem& system,
                     const OldContents& contents) {
  const auto topology = TopologyOrComplain(common);
  const topology::Region* const region =
      topology ? RegionOrComplain(*topology, arguments.region) : nullptr;
  if (region == nullptr) return kExitUsage;
  const std::string journal_path = JournalPath(common, arguments);
  Result<MigrationJournal> journal = OpenJournal(journal_path, directories);
  if (!journal) return MigrateFailed(journal.error());
  std::printf("journal: %s\n", journal_path.c_str());
  std::fflush(stdout);

  std::uint64_t keys = 0;
  for (const auto& [name, space] : contents.namespaces) keys += space.keys;
  RunningSystemPorts ports(*topology, std::chrono::milliseconds(arguments.timeout_ms), journal_path,
                           keys);
  const auto figures = Migrate(directories, system, contents, *topology,
                               {region->id, arguments.read_level}, std::move(*journal), ports);
  if (!figures) {
    const int code = MigrateFailed(figures.error());
    Complain("the migration is incomplete; it is safe to run it again");
    return code;
  }
  ports.progress().Finish(io::Now().monotonic, keys);
  std::printf(
      "%s keys: %s written, %s already there, %s superseded, %s not migrated, %s mismatches\n",
      FormatCount(keys).c_str(), FormatCount(figures->written).c_str(),
      FormatCount(figures->present).c_str(), FormatCount(figures->superseded).c_str(),
      FormatCount(figures->refused).c_str(), FormatCount(figures->mismatches).c_str());
  if (figures->journal_is_foreign) {
    Complain(
        "the system has none of the values that an earlier run wrote; if it was set up again "
        "since, remove " +
        journal_path + " and run this again");
  }
  return figures->IsComplete() ? kExitOk : kExitNo;
}

int RunMigrate(const CommonOptions& common, const MigrateArguments& arguments) {
  const Result<OpenDirectories> open = OpenOldDirectories(arguments.directories);
  if (!open) return CannotReadOld(open.error());
  const Result<OldSystem> system = SurveyOldSystem(open->list, arguments.same_system);
  if (!system) return CannotReadOld(system.error());
  for (const std::string& note : system->notes) Complain(note);
  for (const std::string& gap : system->gaps) Complain(gap);
  if (!system->gaps.empty() && !arguments.partial && !arguments.only_checks) {
    Complain(
        "nothing was written; give the missing directories, or pass --partial and accept that "
        "values may be missing, outdated or deleted ones");
    return kExitNo;
  }
  const Result<OldContents> contents = CountOldContents(open->list, *system);
  if (!contents) return CannotReadOld(contents.error());
  PrintOldContents(open->list.size(), *contents);
  const int code = arguments.only_checks
                       ? kExitOk
                       : WriteOldContents(common, arguments, open->list, *system, *contents);
  if (code != kExitOk) return code;
  // The directories are not locked, so a node may have started on one meanwhile.
  for (const OldDirectory& directory : open->list) {
    if (const auto unused = RequireUnused(directory); !unused) return MigrateFailed(unused.error());
  }
  return system->gaps.empty() ? kExitOk : kExitNo;
}

}  // namespace

void AddMigrateCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto arguments = std::make_shared<MigrateArguments>();
  CLI::App* const command =
      app.add_subcommand("migrate", "Copy the data of a format 1 system into the running one");
  command
      ->add_option("OLD_DIR", arguments->directories,
                   "The data directories of all old nodes, or a directory or sandbox that holds "
                   "them; NODE=DIR names a directory's node")
      ->required();
  command->add_option("--region,-r", arguments->region,
                      "The target region (default: the topology's first)");
  command->add_option("--journal", arguments->journal,
                      "File that remembers finished keys (default: migrate.journal in the "
                      "sandbox's data, else in the current directory)");
  AddChoice<api::Level>(
      *command, "--level", arguments->read_level,
      {{"each_quorum", api::Level::kEachQuorum}, {"local_quorum", api::Level::kLocalQuorum}},
      "Consistency level of the read that checks for clients' writes: each_quorum (default) or "
      "local_quorum");
  command->add_option("--timeout-ms", arguments->timeout_ms, "How long to try each request")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600'000));
  command->add_flag("--check", arguments->only_checks,
                    "Only read the directories; no running system is needed");
  command->add_flag("--partial", arguments->partial,
                    "Write even if some partitions have too few replicas; the exit code is then 1");
  command->add_flag("--same-system", arguments->same_system,
                    "Merge directories that seem to belong to different systems");
  command->footer(
      "The old directories are not changed, and the command can be repeated.\n"
      "Examples:\n  meridian migrate old/data/*\n  meridian migrate --check old");
  command->callback(
      [&common, &exit_code, arguments] { exit_code = RunMigrate(common, *arguments); });
}

}  // namespace meridian::cli

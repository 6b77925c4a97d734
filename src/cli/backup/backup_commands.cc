#include "cli/backup/backup_commands.h"

#include <memory>
#include <string>

#include "cli/admin/consent.h"
#include "cli/admin/home_command.h"
#include "cli/backup/backup.h"
#include "cli/backup/home_restore.h"
#include "cli/backup/restore.h"
#include "cli/exit_codes.h"

namespace meridian::cli {
namespace {

void AddStreamsOption(CLI::App& command, std::size_t& streams) {
  command.add_option("--streams", streams, "How many partitions are copied at a time (default 4)")
      ->check(CLI::Range(std::size_t{1}, kStreamsMax));
}

void AddPlaceOptions(CLI::App& command, BackupPlace& place) {
  command
      .add_option_function<std::string>(
          "--encryption-key", [&place](const std::string& file) { place.key_file = file; },
          "The file with the key of encrypted backups, made by `openssl rand -hex 32`")
      ->type_name("FILE")
      ->envname("MERIDIAN_BACKUP_KEY_FILE");
  command
      .add_option(
          "--mb-per-second", place.mb_per_second,
          "Cap the traffic with nodes and bucket together, at 0.1 or more (default: no cap)")
      ->check(CLI::Range(0.1, 1e6).description(""));
}

void AddBackupCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<BackupOptions>();
  CLI::App* backup = app.add_subcommand("backup", "Back up a region while it serves");
  backup
      ->add_option(
          "DIR", options->place.directory,
          "A directory or s3://BUCKET/PREFIX; only changes since its last backup are added")
      ->required();
  backup->add_option("--region,-r", options->region,
                     "Back up what this region holds (default: the first, if it holds everything)");
  auto* full = backup->add_flag("--full", options->is_full,
                                "Make a full backup; earlier ones can then be removed");
  backup->add_flag("--without-homes", options->omits_homes,
                   "Leave out the homes, of which each backup otherwise holds a whole snapshot");
  auto* loss = backup->add_flag("--accept-loss", options->accepts_loss,
                                "Save a region that has lost what its latest backup holds");
  AddStreamsOption(*backup, options->streams);
  AddPlaceOptions(*backup, options->place);
  backup->add_flag("--unencrypted", options->is_unencrypted, "Write to a bucket without a key")
      ->excludes("--encryption-key");
  auto* keep = backup->add_option("--keep", options->retention.count,
                                  "Then prune, but keep the latest N backups");
  auto* days = backup->add_option("--keep-days", options->retention.days,
                                  "Then prune, but keep the backups of the last N days");
  // A schedule must not accept a loss that nobody has seen yet.
  for (CLI::Option* const rule : {keep, days})
    rule->type_name("N")->check(CLI::Range(1, 100'000))->excludes(loss);
  auto* prune =
      backup->add_flag("--prune", options->only_prunes, "Only check the latest backup, and prune")
          ->excludes(full);
  backup->add_flag("--list", options->only_lists, "Only list the backups")
      ->excludes(full, keep, days, prune);
  backup->footer(
      "A bucket needs AWS_ENDPOINT_URL, and AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or\n"
      "~/.aws/credentials.\nExamples:\n  meridian backup /backups/eu-west --region eu-west\n"
      "  meridian backup s3://backups/eu-west -r eu-west --encryption-key backup.key --keep 14");
  backup->callback(
      [&common, &exit_code, options] { exit_code = RunBackupCommand(common, *options); });
}

void AddRestoreFlags(CLI::App& restore, RestoreOptions& options) {
  restore.add_flag("--replace", options.replaces,
                   "Erase the keys that a home's databases have, instead of refusing");
  restore.add_flag("--undelete", options.undeletes,
                   "Also bring back what was deleted of the chosen keys since the backup");
  restore.add_flag(
      "--exact", options.is_exact,
      "As --undelete, and also remove the keys, members and fields that the backup lacks");
  restore.add_flag("--dry-run", options.is_dry_run, "Only list the keys that would change");
  restore.add_flag("--yes,-y", options.yes, "Change the chosen keys without asking");
  restore.add_flag("--force", options.forces,
                   "Restore although counters could count twice, or moved keys be missing");
}

void AddRestoreCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<RestoreOptions>();
  CLI::App* restore =
      app.add_subcommand("restore", "Restore a region, a home, a namespace or a key from a backup");
  restore
      ->add_option("DIR", options->place.directory,
                   "A directory or s3:// URL written by `meridian backup`")
      ->required();
  restore->add_option("--backup", options->number, "The backup's number (default: the latest)")
      ->check(CLI::Range(1, 1'000'000'000).description(""));
  restore->add_option("--region,-r", options->region,
                      "The target region (default: the one that was backed up)");
  auto* space = restore->add_option(
      "--namespace,-n", options->space,
      "Restore only this namespace, as new writes that replicate to all regions");
  const auto not_empty = [](const std::string& text) {
    return std::string(text.empty() ? "is empty" : "");
  };
  auto* key = restore->add_option("--key", options->key, "Restore only this key, as a new write")
                  ->check(not_empty);
  auto* match = restore
                    ->add_option("--match", options->pattern,
                                 "Restore only keys that match this pattern, such as 'user:*'")
                    ->check(not_empty)
                    ->excludes(key);
  restore->add_option("--home", options->home, "Restore only this home, from the backup's snapshot")
      ->excludes(space, key, match);
  AddRestoreFlags(*restore, *options);
  restore
      ->add_option("--without", options->without, "Skip a namespace that cannot be restored here")
      ->allow_extra_args(false)
      ->excludes(space, key, match);
  restore
      ->add_option("--renamed", options->renames,
                   "OLD=NEW: a saved namespace has another name here")
      ->allow_extra_args(false);
  restore->add_option("--saved-topology", options->saved_topology,
                      "The topology file that a backup of release 0.2 was made under");
  auto* check = restore->add_flag(
      "--check", options->only_checks,
      "Only compare the backup with its checksums and Merkle roots; exit code 1 if it is damaged");
  check->excludes("--exact", "--dry-run");
  restore->add_flag("--show-topology", options->shows_topology, "Only print the backup's topology")
      ->excludes(check, space, key, match);
  AddStreamsOption(*restore, options->streams);
  AddPlaceOptions(*restore, options->place);
  restore->footer(
      "Restoring a region undoes nothing that any region knows of, and can be "
      "repeated.\nExamples:\n  meridian restore /backups/eu-west\n  meridian restore "
      "/backups/eu-west --key cart --undelete\n  meridian restore /backups/eu-west -n app --match "
      "'user:*' --exact --dry-run");
  restore->callback([&common, &exit_code, options, space, key, match] {
    options->is_of_keys = space->count() + key->count() + match->count() != 0;
    exit_code = RestoreFromBackup(common, *options);
  });
}

void AddGiveUpCommand(CLI::App& home, const CommonOptions& common, int& exit_code) {
  struct Options {
    std::string name;
    bool yes = false;
  };
  const auto options = std::make_shared<Options>();
  CLI::App* give_up = home.add_subcommand(
      "give-up", "Open the databases that wait for a restore, without their keys");
  give_up->add_option("NAME", options->name, "The home's placement")->required();
  give_up->add_flag("--yes,-y", options->yes, kYesHelp);
  give_up->footer(
      "Databases that serve are left as they are.\nExample:\n  meridian home give-up queues");
  give_up->callback([&common, &exit_code, options] {
    const auto topology = TopologyOrComplain(common);
    const auto* const found = topology ? HomeOrComplain(*topology, options->name) : nullptr;
    exit_code = found == nullptr ? kExitUsage : GiveUpRestore(*topology, *found, options->yes);
  });
}

}  // namespace

void AddBackupCommands(CLI::App& app, const CommonOptions& common, int& exit_code) {
  AddBackupCommand(app, common, exit_code);
  AddRestoreCommand(app, common, exit_code);
  AddGiveUpCommand(*app.get_subcommand("home"), common, exit_code);
}

}  // namespace meridian::cli

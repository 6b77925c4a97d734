// meridian: the one command line. What each command does is in src/cli.

#include <CLI/CLI.hpp>

#include "cli/admin/audit_command.h"
#include "cli/admin/conflicts_command.h"
#include "cli/admin/credentials_command.h"
#include "cli/admin/events_command.h"
#include "cli/admin/home_command.h"
#include "cli/admin/hot_command.h"
#include "cli/admin/region_command.h"
#include "cli/admin/repair_command.h"
#include "cli/admin/ring_command.h"
#include "cli/admin/topology_command.h"
#include "cli/admin/upgrade_command.h"
#include "cli/admin/view_commands.h"
#include "cli/admin/where_command.h"
#include "cli/advise/advise_command.h"
#include "cli/backup/backup_commands.h"
#include "cli/choice_option.h"
#include "cli/command_line.h"
#include "cli/connect.h"
#include "cli/data/bulk_command.h"
#include "cli/data/data_command.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/help_formatter.h"
#include "cli/migrate/migrate_command.h"
#include "cli/sandbox/dev_command.h"
#include "cli/text.h"
#include "cli/transfer/transfer_commands.h"
#include "io/process/signals.h"

namespace cli = meridian::cli;

namespace {

// Before any command runs. Those that make credentials must not need any.
void RequireCredentials(const CLI::App& app, const cli::CommonOptions& common) {
  const auto used = cli::UseCredentials(common);
  if (used || app.got_subcommand("credentials") || app.got_subcommand("dev")) return;
  throw CLI::ValidationError("--credentials", used.error().message);
}

int Run(int argc, char** argv) {
  CLI::App app{"Meridian: an active-active key-value store for several regions", "meridian"};
  app.set_version_flag("--version", MERIDIAN_VERSION);
  app.require_subcommand(1);
  app.formatter(std::make_shared<cli::HelpFormatter>());
  cli::CommonOptions common;
  app.add_option(
      "--topology,-t", common.topology,
      "Topology file (default: that of the last dev up, else /etc/meridian/topology.yaml, else "
      "the three-region sample)");
  app.add_option("--data,-d", common.home,
                 "Where a sandbox keeps its data, logs and pids (default: $MERIDIAN_HOME, "
                 "else ./.meridian)");
  app.add_option("--credentials", common.credentials,
                 "Credentials file, such as admin.keys (default: the sandbox's, else those "
                 "of $MERIDIAN_CREDENTIALS)");
  app.parse_complete_callback([&app, &common] { RequireCredentials(app, common); });
  cli::AddChoice<cli::Color>(
      app, "--color", common.color,
      {{"auto", cli::Color::kAuto}, {"always", cli::Color::kAlways}, {"never", cli::Color::kNever}},
      "auto (default): on a terminal, unless NO_COLOR is set; always, never");
  app.footer(std::string("Examples:\n  meridian dev up\n  meridian put cart milk --region us-east\n"
                         "  meridian get cart --region ap-south\n  meridian lag\n\n") +
             cli::kExitCodesHelp);
  app.fallthrough();  // --topology and --data may stand behind the command

  int exit_code = cli::kExitOk;
  cli::AddDevCommand(app, common, exit_code);
  cli::AddDataCommands(app, common, exit_code);
  cli::AddCounterCommand(app, common, exit_code);
  cli::AddSetCommand(app, common, exit_code);
  cli::AddMapCommand(app, common, exit_code);
  cli::AddKeysCommand(app, common, exit_code);
  cli::AddChangesCommand(app, common, exit_code);
  cli::AddBatchCommand(app, common, exit_code);
  cli::AddBulkCommands(app, common, exit_code);
  cli::AddRedisCommands(app, common, exit_code);
  cli::AddAdviseCommand(app, common, exit_code);
  cli::AddViewCommands(app, common, exit_code);
  cli::AddTopologyCommand(app, common, exit_code);
  cli::AddRegionCommand(app, common, exit_code);
  cli::AddHomeCommand(app, common, exit_code);
  cli::AddUpgradeCommand(app, common, exit_code);
  cli::AddRingCommand(app, common, exit_code);
  cli::AddConflictsCommand(app, common, exit_code);
  cli::AddWhereCommand(app, common, exit_code);
  cli::AddHotCommand(app, common, exit_code);
  cli::AddCredentialsCommand(app, common, exit_code);
  cli::AddEventsCommand(app, common, exit_code);
  cli::AddAuditCommand(app, common, exit_code);
  cli::AddRepairCommand(app, common, exit_code);
  cli::AddBackupCommands(app, common, exit_code);
  cli::AddMigrateCommand(app, common, exit_code);
  return cli::RunCommandLine(app, argc, argv, exit_code);
}

}  // namespace

int main(int argc, char** argv) {
  meridian::io::IgnoreBrokenPipes();  // what was begun is done, whoever still reads about it
  return cli::ExitCodeOncePrinted(Run(argc, argv));
}

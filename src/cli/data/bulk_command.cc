#include "cli/data/bulk_command.h"

#include <cstdio>

#include "api/missing_namespace.h"
#include "cli/choice_option.h"
#include "cli/data/demo.h"
#include "cli/data/text_file.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

std::string RetriesOf(const client::ClientFigures& figures) {
  return FormatCount(figures.retries) + " retries (" + FormatCount(figures.timeouts) +
         " after timeouts)";
}

constexpr int kWaitSecondsMax = 7 * 24 * 3600;

void AddColumnOptions(CLI::App& command, ColumnOptions& columns) {
  // CLI11 would read the empty name, which a first column can have, as no option at all.
  command.add_option_function<std::string>(
      "--key-column", [&columns](const std::string& name) { columns.key_column = name; },
      "CSV column or JSON member of the keys (default: key)");
  CLI::Option* value = command.add_option(
      "--value-column", columns.value_column,
      "CSV column or JSON member of the values (default: value); the others are then ignored");
  command
      .add_flag("--row-as-json", columns.row_as_json,
                "The value is the whole JSON line, or the CSV row as a JSON object of strings")
      ->excludes(value);
  command
      .add_option("--header-line", columns.header_line,
                  "Line of the CSV header; earlier lines are skipped")
      ->check(CLI::Range(1, 1'000'000));
}

CLI::App* AddCommand(CLI::App& app, const char* name, const char* help, BulkArguments& arguments) {
  CLI::App* command = app.add_subcommand(name, help);
  command->add_option("FILE", arguments.file, "The records, or - for standard input")->required();
  AddChoice<std::optional<RecordFormat>>(
      *command, "--format", arguments.format,
      {{"dpkg", RecordFormat::kDpkg},
       {"lines", RecordFormat::kLines},
       {"jsonl", RecordFormat::kJsonLines},
       {"csv", RecordFormat::kCsv}},
      "csv (with a header; comma, semicolon or tab), jsonl, lines (key<TAB>value) or dpkg "
      "(default: detected from the content)");
  command->add_option("--encoding", arguments.encoding,
                      "Encoding of a file without a byte-order mark, such as windows-1252 "
                      "(default: UTF-8)");
  AddColumnOptions(*command, arguments.columns);
  command->add_option("--region,-r", arguments.region,
                      "Region (default: the first that holds the namespace and answers)");
  command->add_option("--namespace,-n", arguments.space, "Namespace")->capture_default_str();
  command->add_option("--window", arguments.window, "Requests in flight")
      ->capture_default_str()
      ->check(CLI::Range(1, 4096));
  return command;
}

// Waits as long as it is told to, of which "nan" and "-5" say nothing.
void AddWaitOption(CLI::App& command, const char* help, BulkArguments& arguments) {
  command.add_option("--wait", arguments.wait_s, help)
      ->capture_default_str()
      ->check([](const std::string& text) {
        double seconds = -1;
        const bool number = CLI::detail::lexical_cast(text, seconds);
        if (number && seconds >= 0 && seconds <= kWaitSecondsMax) return std::string();
        return "must be from 0 to " + std::to_string(kWaitSecondsMax) + " seconds";
      });
}

int TellNotStored(const BulkJob& job, const LoadOutcome& outcome) {
  const std::uint64_t lacking = job.records.records.size() - outcome.stored;
  if (outcome.wrong == lacking) {
    Complain(FormatCount(lacking) + " records were refused; retrying will not help");
    return kExitUsage;
  }
  if (outcome.figures.gave_up) {
    Complain("gave up: region " + job.topology.FindRegion(job.options.region)->name +
             " does not answer");
  }
  Complain(FormatCount(lacking) + " records were not stored (" + FormatCount(outcome.maybe) +
           " with unknown outcome); load again when `meridian status` shows the region ready");
  return outcome.maybe == 0 ? kExitUnavailable : kExitMaybe;
}

}  // namespace

std::unique_ptr<BulkJob> PrepareBulk(const CommonOptions& common, const BulkArguments& arguments) {
  const RecordFormat format = arguments.format.value_or(RecordFormat::kCsv);
  if (arguments.columns.header_line && format != RecordFormat::kCsv) {
    return Complain("--header-line applies only to CSV"), nullptr;
  }
  if (arguments.columns.is_given() && format != RecordFormat::kCsv &&
      format != RecordFormat::kJsonLines) {
    Complain("--key-column, --value-column and --row-as-json apply only to CSV and JSON Lines");
    return nullptr;
  }
  const auto topology = TopologyOrComplain(common);
  if (!topology) return nullptr;
  const topology::Region* region =
      DataRegionOrComplain(*topology, arguments.region, arguments.space);
  if (region == nullptr) return nullptr;
  if (topology->FindNamespace(arguments.space) == nullptr) {
    Complain(api::MissingNamespace(*topology, arguments.space));
    return nullptr;
  }
  Result<Bytes> text = ReadInput(arguments.file);
  if (!text) return Complain(text.error().message), nullptr;
  const std::string name = InputName(arguments.file);
  Result<Records> records =
      ParseRecords(std::move(*text), arguments.format, arguments.columns, arguments.encoding);
  if (!records) return Complain(name + ": " + records.error().message), nullptr;
  if (records->records.empty()) return Complain(name + " has no records"), nullptr;
  if (!records->notice.empty()) Complain(name + ": " + records->notice);
  auto job = std::make_unique<BulkJob>();
  job->options.region = region->id;
  job->options.space = arguments.space;
  job->options.window = arguments.window;
  job->topology = *topology;
  job->records = std::move(*records);
  std::printf("%s records, %s", FormatCount(job->records.records.size()).c_str(),
              FormatBytes(job->records.bytes).c_str());
  if (job->records.duplicates > 0) {
    std::printf("; %s replaced by a later record with the same key",
                FormatCount(job->records.duplicates).c_str());
  }
  std::printf("\n");
  return job;
}

int TellLoad(const BulkJob& job, const Result<LoadOutcome>& outcome) {
  if (!outcome) return Complain(outcome.error().message), kExitNo;
  const Pump::Figures& figures = outcome->figures;
  const double seconds = std::chrono::duration<double>(figures.took).count();
  const auto rate =
      static_cast<std::uint64_t>(static_cast<double>(outcome->stored) / std::max(seconds, 1e-6));
  std::printf("stored %s of %s records in %s: %s/s, %s\n", FormatCount(outcome->stored).c_str(),
              FormatCount(job.records.records.size()).c_str(), FormatDuration(figures.took).c_str(),
              FormatCount(rate).c_str(), RetriesOf(figures.client).c_str());
  for (const std::string& failure : outcome->failures) Complain(failure);
  if (figures.interrupted)
    return Complain("interrupted; load again to store the rest"), kExitInterrupted;
  if (outcome->failed == 0) return kExitOk;
  return TellNotStored(job, *outcome);
}

int TellVerify(const BulkJob& job, const std::string& region,
               const Result<VerifyOutcome>& outcome) {
  if (!outcome) return Complain(outcome.error().message), kExitNo;
  std::printf("%s: %s of %s records are the same, byte for byte; %s\n", region.c_str(),
              FormatCount(outcome->same).c_str(), FormatCount(job.records.records.size()).c_str(),
              RetriesOf(outcome->figures.client).c_str());
  if (outcome->figures.interrupted) {
    return Complain("interrupted; not all was compared"), kExitInterrupted;
  }
  if (outcome->figures.gave_up) {
    Complain("gave up: region " + region + " does not answer; see `meridian status`");
    if (outcome->Mismatches() == outcome->failed) return kExitUnavailable;
  }
  if (outcome->Mismatches() == 0) return kExitOk;
  Complain(region + ": " + FormatCount(outcome->missing) + " missing, " +
           FormatCount(outcome->different) + " different, " + FormatCount(outcome->siblings) +
           " with siblings, " + FormatCount(outcome->failed) + " unreadable; the first:");
  for (const std::string& example : outcome->examples) Complain("  " + example);
  return outcome->Mismatches() == outcome->failed ? kExitUnavailable : kExitNo;
}

void AddBulkCommands(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto arguments = std::make_shared<BulkArguments>();
  CLI::App* load = AddCommand(app, "load", "Write the records of a file into a region", *arguments);
  load->footer(
      "Examples:\n  meridian load prices.csv\n"
      "  meridian load users.csv --key-column id --row-as-json\n"
      "  meridian load orders.jsonl --key-column id --row-as-json\n"
      "  apt-cache dumpavail | meridian load - -r us-east -n packages");
  load->callback([&common, &exit_code, arguments] {
    const auto job = PrepareBulk(common, *arguments);
    exit_code = job ? TellLoad(*job, LoadRecords(job->topology, job->options, job->records.records))
                    : kExitUsage;
  });

  CLI::App* verify = AddCommand(
      app, "verify", "Compare what a region holds with the records of a file", *arguments);
  AddWaitOption(*verify, "Seconds to keep retrying mismatches", *arguments);
  verify->footer(
      "Example:\n"
      "  apt-cache dumpavail | meridian verify - -r ap-south -n packages --wait 60");
  verify->callback([&common, &exit_code, arguments] {
    const auto job = PrepareBulk(common, *arguments);
    if (!job) {
      exit_code = kExitUsage;
      return;
    }
    const Duration wait(static_cast<std::int64_t>(arguments->wait_s * 1e6));
    exit_code = TellVerify(*job, job->topology.FindRegion(job->options.region)->name,
                           VerifyRecords(job->topology, job->options, job->records.records, wait));
  });

  const auto demo_arguments = std::make_shared<BulkArguments>();
  demo_arguments->wait_s = 180;
  CLI::App* demo = AddCommand(
      app, "demo", "Load, wait until every other region has all, verify there, and report",
      *demo_arguments);
  AddWaitOption(*demo, "Seconds to wait for the other regions", *demo_arguments);
  demo->footer("Example:\n  apt-cache dumpavail | meridian demo - -r us-east -n packages");
  demo->callback(
      [&common, &exit_code, demo_arguments] { exit_code = RunDemo(common, *demo_arguments); });
}

}  // namespace meridian::cli

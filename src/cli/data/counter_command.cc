#include <cstdio>
#include <memory>

#include "cli/data/pages.h"
#include "cli/data/session.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

struct CounterOptions : KeyOptions {
  std::int64_t by = 1;
  std::string id;
};

int GetCount(const CommonOptions& common, const CounterOptions& options) {
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  const api::ClientAnswer answer = session->Do(api::GetCounter{session->On(api::CounterElement())});
  if (answer.status != api::Status::kNotFound) return ShowCount(answer);
  Complain("no counter: '" + Escaped(options.key) + "' in " + session->region);
  return kExitNo;
}

int DeleteCounter(const CommonOptions& common, const CounterOptions& options) {
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  return ShowWritten(session->Do(api::Clear{session->On(), api::Kind::kCounter}), true);
}

}  // namespace

void AddCounterCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* counter = app.add_subcommand("counter", "A key's counter, which all regions add to");
  counter->require_subcommand(1);
  counter->footer(
      "Examples:\n  meridian counter add visits\n  meridian counter add stock -3 --id 0.order-17\n"
      "  meridian counter get visits -r ap-south");
  const auto options = std::make_shared<CounterOptions>();

  CLI::App* get = counter->add_subcommand("get", "Print the counter; exit code 1 if there is none");
  AddKeyOptions(*get, *options);
  get->footer("Example:\n  meridian counter get visits");
  get->callback([&common, &exit_code, options] { exit_code = GetCount(common, *options); });

  CLI::App* add = counter->add_subcommand("add", "Increment the counter and print its new value");
  AddKeyOptions(*add, *options);
  AddCountOptions(*add, options->by, options->id);
  add->footer(
      "Automatic retries count once. Exit code 5 means that the outcome is unknown;\n"
      "with --id, the command is then safe to repeat.\n"
      "Examples:\n  meridian counter add visits\n  meridian counter add stock -3 --id 0.order-17");
  add->callback([&common, &exit_code, options] {
    const auto session = Session::Open(common, *options);
    exit_code = session ? AddToCounter(*session, api::CounterElement(), options->by, options->id)
                        : kExitUsage;
  });

  CLI::App* del = counter->add_subcommand("delete", "Delete the counter; it restarts from 0");
  AddKeyOptions(*del, *options);
  del->footer("Example:\n  meridian counter delete visits");
  del->callback([&common, &exit_code, options] { exit_code = DeleteCounter(common, *options); });
  AddExpireCommand(*counter, api::Kind::kCounter, common, exit_code);
}

}  // namespace meridian::cli

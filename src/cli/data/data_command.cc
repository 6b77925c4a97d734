#include "cli/data/data_command.h"

#include <cstdio>
#include <memory>

#include "cli/data/session.h"
#include "cli/data/text_file.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

struct DataOptions : KeyOptions {
  std::string value;
  std::string file;
  std::string context;
  std::string if_context;
  bool if_absent = false;
  bool if_present = false;
  std::uint64_t ttl_s = 0;
  bool raw = false;

  bool is_conditional() const { return if_absent || if_present || !if_context.empty(); }
};

// A condition holds within one region, so a claim that failed over could have two winners.
int WriteIf(const CommonOptions& common, DataOptions options, std::optional<Bytes> value) {
  options.fails_over = false;
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  api::WriteIf write{session->On()};
  write.condition = options.if_absent    ? api::Condition::kAbsent
                    : options.if_present ? api::Condition::kPresent
                                         : api::Condition::kUnchanged;
  write.context = options.if_context;
  write.value = std::move(value);
  write.expires_in_ms = options.ttl_s * 1000;
  return ShowWritten(session->Do(api::KeyCommand(api::WriteCommand(std::move(write)))),
                     options.raw);
}

// Adds those that a put and a deletion have in common; each excludes the others.
CLI::Option* AddConditions(CLI::App& command, DataOptions& options, CLI::Option* context) {
  CLI::Option* const unchanged =
      command
          .add_option("--if", options.if_context,
                      "Only if nothing was written since the answer that showed this context; exit "
                      "code 1 if something was")
          ->excludes(context);
  command.add_flag("--if-present", options.if_present, "Only if there is a value")
      ->excludes(context)
      ->excludes(unchanged);
  return unchanged;
}

int Get(const CommonOptions& common, const DataOptions& options) {
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  return ShowRead(
      session->Keep(session->client->Get(session->space, options.key, session->call)),
      {"'" + Escaped(options.key) + "' in " + session->region,
       "meridian put " + ShellQuoted(options.key) + " VALUE" + session->PlaceWords(), options.raw});
}

int Put(const CommonOptions& common, DataOptions options) {
  if (!options.file.empty()) {
    Result<Bytes> content = ReadInput(options.file);
    if (!content) return Complain(content.error().message), kExitUsage;
    options.value = std::move(*content);
  }
  if (options.is_conditional()) return WriteIf(common, options, options.value);
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  session->call.context = options.context;
  session->call.expires_in = std::chrono::seconds(options.ttl_s);
  return ShowWritten(session->Keep(session->client->Put(session->space, options.key, options.value,
                                                        session->call)),
                     options.raw);
}

int Delete(const CommonOptions& common, const DataOptions& options) {
  if (options.is_conditional()) return WriteIf(common, options, std::nullopt);
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  session->call.context = options.context;
  return ShowWritten(
      session->Keep(session->client->Delete(session->space, options.key, session->call)),
      options.raw);
}

CLI::App* AddCommand(CLI::App& app, const char* name, const char* help, DataOptions& options) {
  CLI::App* command = app.add_subcommand(name, help);
  AddKeyOptions(*command, options);
  return command;
}

}  // namespace

void AddDataCommands(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<DataOptions>();
  const char* context_help = "Causal context from an earlier read or write of this key";

  CLI::App* put = AddCommand(app, "put", "Write a value", *options);
  CLI::Option* put_context = put->add_option("--context,-c", options->context, context_help);
  CLI::Option* value =
      put->add_option("VALUE", options->value, "The value, unless --file is given");
  put->add_option("--file,-f", options->file, "Take the value from a file, or - for standard input")
      ->excludes(value);
  const CLI::Option* put_if = AddConditions(*put, *options, put_context);
  put->add_flag("--if-absent", options->if_absent, "Only if there is no value; exit code 1 if not")
      ->excludes(put_context)
      ->excludes(put->get_option("--if"))
      ->excludes(put->get_option("--if-present"));
  AddTtlOption(*put, options->ttl_s);
  put->add_flag("--raw", options->raw, "Print nothing");
  put->footer(
      "Examples:\n  meridian put cart milk --region eu-west\n"
      "  meridian put cart 'milk, eggs' -r eu-west --context TOKEN\n"
      "  meridian put session-17 open --ttl 3600\n"
      "  meridian put lock-7 $HOSTNAME --if-absent --ttl 30\n"
      "  meridian put photo --file photo.jpg");
  put->callback([&common, &exit_code, options, value, put_context, put_if] {
    exit_code = kExitUsage;
    if (IsEmptyContext(*put_context, options->context)) return;
    if (IsEmptyContext(*put_if, options->if_context)) return;
    if (value->count() == 0 && options->file.empty()) {
      return Complain("put needs a VALUE, or --file");
    }
    exit_code = Put(common, *options);
  });

  CLI::App* get = AddCommand(app, "get", "Read a key; exit code 3 if it has siblings", *options);
  get->add_flag("--raw", options->raw,
                "Print only the value: exact in a pipe or file, with control characters escaped on "
                "a terminal");
  get->footer(
      "Examples:\n  meridian get cart\n  meridian get photo --raw > photo.jpg\n"
      "  meridian get curl/7.88.1-10 -n packages -r ap-south --raw");
  get->callback([&common, &exit_code, options] { exit_code = Get(common, *options); });

  CLI::App* del = AddCommand(app, "del", "Delete a key", *options);
  CLI::Option* del_context = del->add_option("--context,-c", options->context, context_help);
  const CLI::Option* del_if = AddConditions(*del, *options, del_context);
  del->add_flag("--raw", options->raw, "Print nothing");
  del->footer(
      "Without --context it deletes what the region holds now. It deletes the key's value; its\n"
      "counter, set and map have commands of their own.\n"
      "Example:\n  meridian del cart --region eu-west");
  del->callback([&common, &exit_code, options, del_context, del_if] {
    const bool is_wrong = IsEmptyContext(*del_context, options->context) ||
                          IsEmptyContext(*del_if, options->if_context);
    exit_code = is_wrong ? kExitUsage : Delete(common, *options);
  });
}

}  // namespace meridian::cli

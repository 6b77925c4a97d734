#include <cstdio>
#include <memory>

#include "cli/data/pages.h"
#include "cli/data/session.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

using api::ClientAnswer;

struct MapOptions : KeyOptions {
  std::string field;
  std::string value;
  std::string context;
  std::uint64_t ttl_s = 0;
  std::int64_t by = 1;
  std::string id;
  bool raw = false;
  ListOptions list;
};

int PutField(const Session& session, const MapOptions& options) {
  return ShowWritten(session.Do(api::Put{session.On(api::FieldElement(options.field)),
                                         options.value, options.context, options.ttl_s * 1000}),
                     options.raw);
}

// Its value; its counter if it has no value.
int GetField(const Session& session, const MapOptions& options) {
  const Bytes element = api::FieldElement(options.field);
  const ClientAnswer answer = session.Do(api::Get{session.On(element)});
  if (answer.status == api::Status::kNotFound) {
    const ClientAnswer count = session.Do(api::GetCounter{session.On(element)});
    if (count.status != api::Status::kNotFound) return ShowCount(count);
  }
  return ShowRead(answer, {"field '" + Escaped(options.field) + "' of '" + Escaped(options.key) +
                               "' in " + session.region,
                           "meridian map put " + ShellQuoted(options.key) + ' ' +
                               ShellQuoted(options.field) + " VALUE" + session.PlaceWords(),
                           options.raw});
}

int AddToField(const Session& session, const MapOptions& options) {
  return AddToCounter(session, api::FieldElement(options.field), options.by, options.id);
}

int RemoveField(const Session& session, const MapOptions& options) {
  const api::Clear clear{session.On(api::FieldElement(options.field)), api::Kind::kMap};
  return ShowWritten(session.Do(clear), true);
}

int ListFields(const Session& session, const MapOptions& options) {
  return ShowElements(session, api::Kind::kMap, options.list);
}

int DeleteMap(const Session& session, const MapOptions&) {
  return ClearWhole(session, api::Kind::kMap);
}

// Adds the subcommands of `meridian map`, which share their options.
class MapCommands {
 public:
  MapCommands(CLI::App& map, const CommonOptions& common, int& exit_code)
      : map_(map), common_(common), exit_code_(exit_code) {}

  void AddThoseOfAField() {
    CLI::App* put = AddOfField("put", "Write a field's value", PutField);
    put->add_option("VALUE", options_->value, "Any bytes")->required();
    const CLI::Option* context =
        put->add_option("--context,-c", options_->context,
                        "Causal context from an earlier read or write of this field");
    AddTtlOption(*put, options_->ttl_s);
    put->add_flag("--raw", options_->raw, "Print nothing");
    put->footer("Example:\n  meridian map put user-7 name Ada");
    put->callback([run = Runner(PutField), options = options_, context, &exit_code = exit_code_] {
      if (IsEmptyContext(*context, options->context)) {
        exit_code = kExitUsage;
      } else {
        run();
      }
    });
    CLI::App* get = AddOfField("get", "Read a field: its value, or else its counter", GetField);
    get->add_flag("--raw", options_->raw,
                  "Print only the value: exact in a pipe or file, with control characters escaped "
                  "on a terminal");
    get->footer("Exit code 3 if it has siblings.\nExample:\n  meridian map get user-7 name");
    CLI::App* add = AddOfField("add", "Add to a field's counter, and show it", AddToField);
    AddCountOptions(*add, options_->by, options_->id);
    add->footer("Example:\n  meridian map add user-7 logins");
    AddOfField("remove", "Remove a field, value and counter", RemoveField)
        ->footer("Example:\n  meridian map remove user-7 name");
  }
  void AddThoseOfTheWhole() {
    CLI::App* list = Add("list", "List the fields by name, one per line", ListFields);
    AddListOptions(*list, options_->list);
    list->footer(
        "Examples:\n  meridian map list user-7\n  meridian map list user-7 --from a --to c "
        "--reverse");
    Add("delete", "Remove all fields that are there now", DeleteMap)
        ->footer("Example:\n  meridian map delete user-7");
  }

 private:
  using Run = int (*)(const Session&, const MapOptions&);

  std::function<void()> Runner(Run run) const {
    return [&common = common_, &exit_code = exit_code_, options = options_, run] {
      const auto session = Session::Open(common, *options);
      exit_code = session ? run(*session, *options) : kExitUsage;
    };
  }
  CLI::App* Add(const char* name, const char* help, Run run) {
    CLI::App* command = map_.add_subcommand(name, help);
    AddKeyOptions(*command, *options_);
    command->callback(Runner(run));
    return command;
  }
  CLI::App* AddOfField(const char* name, const char* help, Run run) {
    CLI::App* command = Add(name, help, run);
    command->add_option("FIELD", options_->field, "Any bytes")->required();
    return command;
  }

  CLI::App& map_;
  const CommonOptions& common_;
  int& exit_code_;
  std::shared_ptr<MapOptions> options_ = std::make_shared<MapOptions>();
};

}  // namespace

void AddMapCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* map = app.add_subcommand("map", "A key's map: fields with a value or a counter each");
  map->require_subcommand(1);
  map->footer(
      "Examples:\n  meridian map put user-7 name Ada\n  meridian map add user-7 logins\n"
      "  meridian map list user-7");
  MapCommands commands(*map, common, exit_code);
  commands.AddThoseOfAField();
  commands.AddThoseOfTheWhole();
  AddExpireCommand(*map, api::Kind::kMap, common, exit_code);
}

}  // namespace meridian::cli

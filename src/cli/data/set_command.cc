#include <algorithm>
#include <cstdio>
#include <memory>

#include "api/perhaps_done.h"
#include "cli/data/pages.h"
#include "cli/data/session.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

using api::ClientAnswer;

struct SetOptions : KeyOptions {
  std::vector<std::string> members;
  std::uint64_t ttl_s = 0;
  ListOptions list;
};

constexpr std::size_t kMembersAtOnce = 256;

// Does to each member what `command_of` makes of it, many at a time. The answers, one a member, end
// with the first round in which one is neither done nor "not there".
template <class CommandOf>
std::vector<ClientAnswer> ForMembers(const Session& session, const SetOptions& options,
                                     CommandOf command_of) {
  std::vector<ClientAnswer> answers;
  // In a session, each request carries the token of the one before, so the last token covers all.
  Bytes token = session.call.session;
  const std::size_t at_once = token.empty() ? kMembersAtOnce : 1;
  while (answers.size() < options.members.size()) {
    std::vector<client::CallCommand> commands;
    const std::size_t end = std::min(options.members.size(), answers.size() + at_once);
    for (std::size_t i = answers.size(); i < end; ++i) {
      api::OnKey member = session.On(api::MemberElement(options.members[i]));
      member.options.session = token;
      commands.emplace_back(command_of(std::move(member)));
    }
    bool has_failed = false;
    for (ClientAnswer& answer : session.client->DoAll(commands, session.call.timeout)) {
      has_failed |= api::HasFailed(answer.status);
      if (!answer.session.empty()) token = answer.session;
      answers.push_back(session.Keep(std::move(answer)));
    }
    if (has_failed) break;
  }
  return answers;
}

int TellWritten(const SetOptions& options, const std::vector<ClientAnswer>& answers) {
  const auto is_done = [](const ClientAnswer& one) { return one.status == api::Status::kOk; };
  const auto failure = std::ranges::find_if_not(answers, is_done);
  if (failure == answers.end()) return kExitOk;
  const auto place = static_cast<std::size_t>(failure - answers.begin());
  Complain("member '" + Escaped(options.members[place]) +
           "' failed, and perhaps others after it; repeating the command does no harm");
  const int exit_code = Failed(*failure);
  const bool is_partial = exit_code == kExitUnavailable && std::ranges::any_of(answers, is_done);
  return is_partial || std::ranges::any_of(answers, &ClientAnswer::maybe) ? kExitMaybe : exit_code;
}

int AddMembers(const Session& session, const SetOptions& options) {
  const std::uint64_t ttl_ms = options.ttl_s * 1000;
  return TellWritten(options, ForMembers(session, options, [&](api::OnKey member) {
                       return api::Put{std::move(member), {}, {}, ttl_ms};
                     }));
}

int RemoveMembers(const Session& session, const SetOptions& options) {
  return TellWritten(options, ForMembers(session, options, [](api::OnKey member) {
                       return api::Delete{std::move(member)};
                     }));
}

int ShowMembership(const Session& session, const SetOptions& options) {
  int exit_code = kExitOk;
  const std::vector<ClientAnswer> answers =
      ForMembers(session, options, [](api::OnKey member) { return api::Get{std::move(member)}; });
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const bool is_there = answers[i].status == api::Status::kOk;
    if (!is_there && answers[i].status != api::Status::kNotFound) return Failed(answers[i]);
    std::printf("%s\t%s\n", Escaped(options.members[i]).c_str(), is_there ? "yes" : "no");
    if (!is_there) exit_code = kExitNo;
  }
  return exit_code;
}

int ListMembers(const Session& session, const SetOptions& options) {
  return ShowElements(session, api::Kind::kSet, options.list);
}

int DeleteSet(const Session& session, const SetOptions&) {
  return ClearWhole(session, api::Kind::kSet);
}

}  // namespace

void AddSetCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* set = app.add_subcommand("set", "A key's set of members");
  set->require_subcommand(1);
  set->footer(
      "Examples:\n  meridian set add cart milk eggs\n  meridian set has cart milk\n"
      "  meridian set list cart --json\n  meridian set delete cart");
  const auto options = std::make_shared<SetOptions>();
  const auto add_command = [&, options](const char* name, const char* help, const char* footer,
                                        int (*run)(const Session&, const SetOptions&)) {
    CLI::App* command = set->add_subcommand(name, help);
    AddKeyOptions(*command, *options);
    command->footer(footer);
    command->callback([&common, &exit_code, options, run] {
      const auto session = Session::Open(common, *options);
      exit_code = session ? run(*session, *options) : kExitUsage;
    });
    return command;
  };
  const auto take_members = [&](CLI::App* command) {
    command->add_option("MEMBER", options->members, "Any bytes; one or more")->required();
    return command;
  };

  AddTtlOption(*take_members(add_command("add", "Add members",
                                         "Examples:\n  meridian set add cart milk eggs\n"
                                         "  meridian set add online ada --ttl 60",
                                         AddMembers)),
               options->ttl_s);
  take_members(add_command("remove", "Remove members; absent members are ignored",
                           "Example:\n  meridian set remove cart milk", RemoveMembers));
  take_members(add_command("has", "Test membership; exit code 1 if any member is absent",
                           "Example:\n  meridian set has cart milk", ShowMembership));
  CLI::App* list =
      add_command("list", "List the members in byte order, one per line",
                  "Example:\n  meridian set list cart --from m --limit 10", ListMembers);
  AddListOptions(*list, options->list);
  add_command("delete", "Remove all members that are there now",
              "Example:\n  meridian set delete cart", DeleteSet);
  AddExpireCommand(*set, api::Kind::kSet, common, exit_code);
}

}  // namespace meridian::cli

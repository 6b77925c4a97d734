#include "cli/admin/credentials_command.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <memory>
#include <nlohmann/json.hpp>

#include "base/name.h"
#include "cli/admin/all_processes.h"
#include "cli/admin/revoke_command.h"
#include "cli/choice_option.h"
#include "cli/connect.h"
#include "cli/credentials_folder.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/http/http_client.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

constexpr int kProcessDays = 365;
constexpr int kDaysMax = 3650;

struct CredentialsOptions {
  std::string folder;
  int days = kProcessDays;
  std::vector<std::string> names;  // of processes
  std::vector<std::string> files;
  std::string holder;
  api::Role role = api::Role::kRead;
  std::vector<std::string> spaces;
  bool force = false;
  bool has_leaked = false;
};

int RefusedFor(const Error& error) {
  Complain(error.message);
  return error.code == ErrorCode::kInvalidArgument ? kExitUsage : kExitNo;
}

std::string DateOf(std::chrono::sys_seconds time) {
  const std::time_t seconds = time.time_since_epoch().count();
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M UTC", &parts)};
}

int Init(const CommonOptions& common, const CredentialsOptions& options) {
  const auto topology = FileOrComplain(common);
  if (!topology) return kExitUsage;
  const CredentialsFolder folder(options.folder);
  if (folder.HasAuthority()) {
    Complain(folder.FileOf("authority") +
             " already exists; `meridian credentials rotate` replaces it");
    return kExitNo;
  }
  const auto made = InitCredentials(folder, *topology, io::Days(options.days));
  if (!made) return RefusedFor(made.error());
  std::printf(
      "%s: the CA of system \"%s\", a file for each of its processes, and admin.keys\n"
      "Copy each process's file to its machine, keep authority.keys off all of them, and use\n"
      "  export MERIDIAN_CREDENTIALS=%s\n",
      options.folder.c_str(), topology->system.c_str(),
      ShellQuoted(io::AbsolutePath(folder.FileOf("admin"))).c_str());
  return kExitOk;
}

// Names that no process has.
int ComplainOfUnknown(const std::vector<std::string>& wanted,
                      const std::vector<std::string>& issued) {
  int code = kExitOk;
  for (const std::string& name : wanted) {
    if (std::ranges::find(issued, name) != issued.end()) continue;
    Complain("the topology has no process '" + name + '\'');
    code = kExitUsage;
  }
  return code;
}

int Issue(const CommonOptions& common, const CredentialsOptions& options) {
  // A file that is named may be the next one: its processes need keys before it is applied.
  const auto topology =
      common.topology.empty() ? TopologyOrComplain(common) : FileOrComplain(common);
  if (!topology) return kExitUsage;
  const CredentialsFolder folder(options.folder);
  Result<io::Authority> authority = folder.LoadAuthority();
  if (!authority) return RefusedFor(authority.error());
  const auto issued = folder.Issue(*authority, *topology, options.names, io::Days(options.days));
  if (!issued) return RefusedFor(issued.error());
  const auto clients = folder.ReissueClients(*authority, io::Days(options.days));
  if (!clients) return RefusedFor(clients.error());
  for (const std::string& name : *issued) std::printf("%s\n", folder.FileOf(name).c_str());
  return ComplainOfUnknown(options.names, *issued);
}

// Whose file the new one would replace; empty: nobody's who would miss it.
std::string OwnerOf(const CredentialsFolder& folder, const CredentialsOptions& options) {
  const auto present = io::ReadCredentials(folder.FileOf(options.holder));
  if (present && present->IsOfProcess()) return "a process";
  const bool is_operator = options.holder == "admin" && options.role != api::Role::kAdmin;
  return is_operator ? "the operator" : "";
}

int MakeToken(const CredentialsOptions& options) {
  if (options.role == api::Role::kMonitor && !options.spaces.empty()) {
    Complain("the role monitor is about the whole system, so it takes no --namespace");
    return kExitUsage;
  }
  const CredentialsFolder folder(options.folder);
  if (const std::string owner = OwnerOf(folder, options); !owner.empty()) {
    Complain(folder.FileOf(options.holder) + " belongs to " + owner + ": choose another name");
    return kExitUsage;
  }
  const Result<io::Authority> authority = folder.LoadAuthority();
  if (!authority) return RefusedFor(authority.error());
  const auto former = io::ReadCredentials(folder.FileOf(options.holder));
  const Result<std::string> token = folder.IssueClient(
      *authority, {options.holder, options.role, options.spaces, 0}, io::Days(options.days));
  if (!token) return RefusedFor(token.error());
  std::printf("%s\n", token->c_str());
  if (const auto replaced = io::ReadAccessToken(former ? former->token : "")) {
    Complain("this does not invalidate the previous token of " + options.holder +
             "; `meridian credentials revoke " + replaced->token_id + "` does");
  }
  return kExitOk;
}

std::string RightsOf(const api::Grant& grant) {
  std::string text = api::NameOf(grant.role);
  for (const std::string& space : grant.spaces) text += ' ' + space;
  return text;
}

void AddTo(Table& table, const std::string& file, const io::Credentials& credentials) {
  if (credentials.IsOfProcess()) {
    const auto facts = io::DescribeCertificate(credentials.certificate);
    table.Add({file, credentials.system, credentials.name, "process",
               facts ? DateOf(facts->ends) : "-", "-"});
    return;
  }
  const auto grant = io::ReadAccessToken(credentials.token);
  if (!grant) return;
  table.Add({file, credentials.system, grant->holder, RightsOf(*grant),
             DateOf(std::chrono::sys_seconds(std::chrono::seconds(grant->ends_at))),
             grant->token_id});
}

int ShowFiles(const CommonOptions& common, const CredentialsOptions& options) {
  std::vector<std::string> files = options.files;
  if (files.empty() && !io::FileExists(options.folder)) {
    Complain("there is no directory " + options.folder + "; `meridian credentials init` makes one");
    return kExitUsage;
  }
  if (files.empty()) {
    for (const std::string& name : io::FilesIn(options.folder)) {
      const bool is_one = name.ends_with(".keys") && name != "authority.keys";
      if (is_one) files.push_back(options.folder + '/' + name);
    }
  }
  Table table({"file", "system", "name", "role", "expires", "token id"});
  int code = kExitOk;
  for (const std::string& file : files) {
    const Result<io::Credentials> credentials = io::ReadCredentials(file);
    if (credentials) {
      AddTo(table, file, *credentials);
    } else {
      code = RefusedFor(credentials.error());
    }
  }
  table.Print(common.color);
  return code;
}

// The fingerprint of the certificate that a process uses now; empty when it does not answer.
std::string UsedBy(const topology::Address& http) {
  io::HttpClient client(UrlOf(http), std::chrono::seconds(10));
  const auto reply = client.Fetch({.method = "GET", .path = "/status"});
  if (!reply || reply->status != 200) return {};
  const auto status = nlohmann::json::parse(reply->body, nullptr, false);
  const auto keys = status.is_object() ? status.find("keys") : status.end();
  return keys != status.end() && keys->is_object() ? keys->value("certificate", "") : "";
}

// "new" when it uses what is in the folder.
std::string StateOf(const CredentialsFolder& folder, const std::string& name,
                    const topology::Address& http) {
  const auto file = io::ReadCredentials(folder.FileOf(name));
  const auto facts = file ? io::DescribeCertificate(file->certificate)
                          : Result<io::CertificateFacts>(file.failure());
  const std::string used = UsedBy(http);
  if (used.empty()) return "no answer";
  return facts && facts->fingerprint == used ? "new" : "old";
}

struct Use {
  std::string process;
  std::string state;  // see StateOf
};

std::vector<Use> UsesIn(const topology::Topology& topology, const CredentialsFolder& folder) {
  std::vector<Use> uses;
  for (const Endpoint& process : EndpointsOf(topology)) {
    uses.push_back({process.name, StateOf(folder, process.name, process.http)});
  }
  return uses;
}

int ShowProcesses(const CommonOptions& common, const CredentialsOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  Table table({"process", "uses"});
  bool all_new = true;
  for (const Use& use : UsesIn(*topology, CredentialsFolder(options.folder))) {
    const bool is_new = use.state == "new";
    all_new &= is_new;
    table.Add({use.process, is_new ? "the current credentials" : Wrong(use.state)});
  }
  table.Print(common.color);
  return all_new ? kExitOk : kExitNo;
}

// Processes that a further step would leave alone: they have not taken up the step before.
std::string WhoIsBehind(const topology::Topology& topology, const CredentialsFolder& folder) {
  std::string names;
  for (const Use& use : UsesIn(topology, folder)) {
    if (use.state == "new") continue;
    names += (names.empty() ? "" : ", ") + use.process + " (" + use.state + ')';
  }
  return names;
}

const char* NextStep(const io::Authority& authority) {
  switch (authority.replacement) {
    case io::Replacement::kBelieved:
      return "1 of 3: the new credentials are trusted, and the old ones are still used";
    case io::Replacement::kUsed:
      return "2 of 3: the new credentials are used, and the old ones are still trusted";
    case io::Replacement::kNone:
      if (authority.signing_secrets.size() == 1) {
        return "3 of 3: no old certificate, token, context or session is trusted any more.\n"
               "Restart the gateways once they have their files, which ends their old connections";
      }
      return "3 of 3: the old certificates and tokens are no longer trusted. Old contexts and "
             "sessions\n"
             "stay valid. If the file of a process has leaked, you are not finished: rotate with "
             "--leaked";
  }
  return "";
}

int Rotate(const CommonOptions& common, const CredentialsOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  const CredentialsFolder folder(options.folder);
  Result<io::Authority> authority = folder.LoadAuthority();
  if (!authority) return RefusedFor(authority.error());
  // Else this step is only brought to its end.
  if (folder.IsWhole(*authority, *topology)) {
    const bool is_under_way = authority->replacement != io::Replacement::kNone;
    const std::string behind =
        is_under_way && !options.force ? WhoIsBehind(*topology, folder) : std::string();
    if (!behind.empty()) {
      Complain("some processes do not use the credentials of the previous step: " + behind +
               ". Copy them their files first, or give --force to lock them out");
      return kExitNo;
    }
    if (const auto advanced = authority->Advance(); !advanced) return RefusedFor(advanced.error());
  }
  if (options.has_leaked && authority->replacement == io::Replacement::kNone)
    authority->signing_secrets.resize(1);
  const auto issued = folder.Issue(*authority, *topology, {}, io::Days(options.days));
  if (!issued) return RefusedFor(issued.error());
  const auto clients = folder.ReissueClients(*authority, io::Days(options.days));
  if (!clients) return RefusedFor(clients.error());
  std::printf(
      "%s\nCopy each process's file to its machine: it is reloaded within seconds, without a "
      "restart.\n",
      NextStep(*authority));
  if (authority->replacement == io::Replacement::kNone) return kExitOk;
  std::printf(
      "The client files are new as well. When `meridian credentials status` says that all use "
      "them,\n"
      "run `meridian credentials rotate%s` again.\n",
      options.has_leaked ? " --leaked" : "");
  return kExitOk;
}

using Run = std::function<int(const CommonOptions&, const CredentialsOptions&)>;

CLI::App* AddCommand(CLI::App& credentials, const CommonOptions& common, int& exit_code,
                     const std::shared_ptr<CredentialsOptions>& options, const char* name,
                     const char* help, const Run& run) {
  CLI::App* command = credentials.add_subcommand(name, help);
  command->add_option("--dir", options->folder,
                      "The directory of the CA (default: credentials, else the sandbox's)");
  const bool makes_one = command->get_name() == "init";
  command->callback([&common, &exit_code, options, run, makes_one] {
    if (options->folder.empty()) {
      options->folder = makes_one ? "credentials" : AuthorityFolder(common);
    }
    exit_code = run(common, *options);
  });
  return command;
}

void AddDays(CLI::App& command, CredentialsOptions& options) {
  command.add_option("--days", options.days, "Days until expiry")
      ->capture_default_str()
      ->check(CLI::Range(1, kDaysMax));
}

void AddTokenOptions(CLI::App& token, CredentialsOptions& options) {
  token
      .add_option("HOLDER", options.holder,
                  "The token's subject, which is logged and names the file")
      ->required()
      ->check([](const std::string& name) -> std::string {
        if (IsName(name) && name != "authority") return "";
        return "'" + name + "' is not a valid subject: use a-z, 0-9 and '-'";
      });
  AddChoice<api::Role>(token, "--role", options.role,
                       {{"monitor", api::Role::kMonitor},
                        {"read", api::Role::kRead},
                        {"write", api::Role::kWrite},
                        {"admin", api::Role::kAdmin}},
                       "monitor: status and metrics only; read (default), write: change values; "
                       "admin: change the system");
  token.add_option("--namespace,-n", options.spaces, "Limit it to this namespace; may be repeated")
      ->check([](const std::string& name) -> std::string {
        return IsName(name) ? "" : "'" + name + "' is not a valid namespace name";
      });
  AddDays(token, options);
  token.footer(
      "Prints the token, and writes it with all that the client library needs to HOLDER.keys.\n"
      "Example:\n  meridian credentials token web --role write --namespace carts --days 90");
}

}  // namespace

void AddCredentialsCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* credentials = app.add_subcommand(
      "credentials", "Manage the credentials of processes and the access tokens of clients");
  credentials->require_subcommand(1);
  credentials->footer(
      "Examples:\n  meridian credentials init\n  meridian credentials issue ap-south-1\n"
      "  meridian credentials token web --role write --namespace carts");
  const auto options = std::make_shared<CredentialsOptions>();
  const auto add = [&](const char* name, const char* help, const Run& run) {
    return AddCommand(*credentials, common, exit_code, options, name, help, run);
  };
  AddDays(*add("init", "Create a CA, and credentials for all processes", &Init), *options);
  CLI::App* issue = add("issue", "Create or renew the credentials of processes", &Issue);
  issue->add_option("NAME", options->names, "A process (default: all)");
  AddDays(*issue, *options);
  add("show", "List subjects, roles, expiry and token ids", &ShowFiles)
      ->add_option("FILE", options->files, "Default: all files in the directory");
  add("status", "Check that every process uses its current credentials", &ShowProcesses);
  CLI::App* rotate =
      add("rotate", "Replace all credentials, in three steps, without downtime", &Rotate);
  rotate->add_flag("--force", options->force,
                   "Continue although some processes have not loaded the previous step");
  rotate->add_flag("--leaked", options->has_leaked,
                   "The file of a process has leaked: the last step also ends the contexts and "
                   "sessions of the old credentials");
  AddDays(*rotate, *options);
  AddTokenOptions(
      *add("token", "Create an access token for a client",
           [](const CommonOptions&, const CredentialsOptions& given) { return MakeToken(given); }),
      *options);
  AddRevokeCommand(*credentials, common, exit_code);
}

}  // namespace meridian::cli

#include "cli/admin/revoke_command.h"

#include <cstdio>
#include <memory>

#include "api/token_id.h"
#include "cli/admin/all_processes.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/this_process.h"
#include "io/security/access_token.h"
#include "io/security/credentials.h"

namespace meridian::cli {
namespace {

constexpr Duration kGossipPatience = std::chrono::seconds(3);
constexpr Duration kBetweenConfirmations = std::chrono::milliseconds(200);

// A subject is not accepted: its file may hold the replacement of the token that has leaked.
Result<std::string> TokenIdIn(const std::string& argument, const std::string& system) {
  if (api::IsTokenId(argument)) return argument;
  std::string token = argument;
  if (io::FileExists(argument)) {
    const Result<io::Credentials> file = io::ReadCredentials(argument);
    if (!file) return file.failure();
    if (file->IsOfProcess()) {
      return Fail(ErrorCode::kInvalidArgument,
                  argument + " belongs to a process; only a rotation invalidates it");
    }
    token = file->token;
  }
  const Result<api::Grant> grant = io::ReadAccessToken(token);
  if (!grant) {
    return Fail(ErrorCode::kInvalidArgument,
                "the argument is not a token, a valid token id or a client's .keys file; "
                "`meridian credentials show` lists the ids");
  }
  if (const std::string issuer = io::IssuerOfToken(token); issuer != system) {
    return Fail(ErrorCode::kInvalidArgument,
                "the token is for system \"" + issuer + "\", and this is \"" + system + '"');
  }
  return grant->token_id;
}

// Only nodes that have just answered are tried, so that a lost region does not delay the
// revocation.
int StoreRevocation(std::vector<Endpoint> nodes, const std::string& path) {
  std::erase_if(nodes, [](const Endpoint& endpoint) { return !endpoint.is_node; });
  const std::vector<EndpointReply> probes = FetchFromAll(nodes, {.path = path});
  std::string problem = "no node answers";
  int code = kExitUnavailable;
  bool is_unknown = false;
  for (std::size_t i = 0; i < nodes.size() && code != kExitNo; ++i) {
    if (probes[i].status == 0) continue;
    const EndpointReply reply = FetchFromAll({nodes[i]}, {.method = "PUT", .path = path}).front();
    if (reply.status == 200) return kExitOk;
    problem = nodes[i].name + ": " + reply.Problem();
    is_unknown |= reply.status == 504 || (reply.status == 0 && reply.was_sent);
    if (reply.status / 100 == 4) code = kExitNo;
  }
  Complain(is_unknown ? "the token may not be revoked, so run this again: " + problem
                      : "the token was not revoked: " + problem);
  return is_unknown ? kExitMaybe : code;
}

// Returns a line for each process that does not confirm. One that answers but has not heard of the
// revocation in time is told directly, for it may be cut off from the others.
std::vector<std::string> ConfirmRevocation(std::vector<Endpoint> pending, const std::string& path) {
  std::vector<std::string> unconfirmed;
  const Instant deadline = io::Now().monotonic + kGossipPatience;
  while (!pending.empty()) {
    io::SleepFor(kBetweenConfirmations);
    const bool is_last = io::Now().monotonic >= deadline;
    const auto replies = FetchFromAll(pending, {.method = is_last ? "PUT" : "GET", .path = path});
    std::vector<Endpoint> left;
    for (std::size_t i = 0; i < pending.size(); ++i) {
      if (replies[i].status == 200) continue;
      if (is_last) {
        unconfirmed.push_back(pending[i].name + " has not confirmed: " + replies[i].Problem());
      } else {
        left.push_back(pending[i]);
      }
    }
    pending = std::move(left);
  }
  return unconfirmed;
}

int RevokeToken(const CommonOptions& common, const std::string& argument) {
  if (const auto used = UseCredentials(common); !used) {
    Complain(used.error().message);
    return kExitUsage;
  }
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  const Result<std::string> id = TokenIdIn(argument, topology->system);
  if (!id) {
    Complain(id.error().message);
    return kExitUsage;
  }
  const std::vector<Endpoint> all = EndpointsOf(*topology);
  if (!UrlOf(all.front().http).starts_with("https:")) {
    Complain("revoking takes an admin token: pass --credentials, or set MERIDIAN_CREDENTIALS");
    return kExitUsage;
  }
  const std::string path = "/revocations/" + *id;
  if (const int code = StoreRevocation(all, path); code != kExitOk) return code;
  const std::vector<std::string> unconfirmed = ConfirmRevocation(all, path);
  std::printf("token %s is revoked at %zu of %zu processes\n", id->c_str(),
              all.size() - unconfirmed.size(), all.size());
  if (unconfirmed.empty()) return kExitOk;
  for (const std::string& line : unconfirmed) Complain(line);
  Complain("they learn of it when they reach another process; run this again to check");
  return kExitNo;
}

}  // namespace

void AddRevokeCommand(CLI::App& credentials, const CommonOptions& common, int& exit_code) {
  CLI::App* revoke =
      credentials.add_subcommand("revoke", "Revoke one access token in all regions, for good");
  const auto token = std::make_shared<std::string>();
  revoke->add_option("TOKEN", *token, "The token, its id, or the .keys file that holds it")
      ->required();
  revoke->footer(
      "Exit status: 0 every process refuses the token, 1 some have not confirmed that, or the\n"
      "request was refused, 4 no node could store it, 5 unknown.\n"
      "Example:\n  meridian credentials revoke credentials/web.keys");
  revoke->callback([&common, &exit_code, token] { exit_code = RevokeToken(common, *token); });
}

}  // namespace meridian::cli

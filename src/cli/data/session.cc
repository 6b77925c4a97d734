#include "cli/data/session.h"

#include <cstdio>

#include "base/printable.h"
#include "cli/connect.h"
#include "cli/data/text_file.h"
#include "cli/database_namespaces.h"
#include "cli/exit_codes.h"
#include "cli/level_option.h"
#include "cli/text.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

using api::ClientAnswer;
using api::Status;

constexpr std::uint64_t kTtlSecondsMax = 315'360'000;  // ten years, as over HTTP

// With --raw to standard error: what takes the bytes of a value must not take this for them.
void ShowSiblings(const ClientAnswer& answer, const ShownRead& shown) {
  std::FILE* to = shown.raw ? stderr : stdout;
  std::fprintf(to, "%zu values were written concurrently:\n", answer.values.size());
  for (std::size_t i = 0; i < answer.values.size(); ++i) {
    std::fprintf(to, "  %zu: %s\n", i + 1, Escaped(answer.values[i]).c_str());
  }
  ShowContext(answer, to);
  std::fprintf(to,
               "To settle it, write the value that replaces them all:\n"
               "  %s --context %s\n",
               shown.settle.c_str(), answer.context.c_str());
}

}  // namespace

std::unique_ptr<Session> Session::Open(const CommonOptions& common, const KeyOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return nullptr;
  const std::string space = options.follows_prefixes && !options.key.empty()
                                ? FollowPrefix(*topology, options.space, options.key)
                                : options.space;
  const topology::Region* region =
      DataRegionOrComplain(*topology, options.region, space, options.fails_over);
  if (region == nullptr) return nullptr;
  auto session = std::make_unique<Session>();
  session->region = region->name;
  session->space = space;
  session->key = options.key;
  session->call.level = options.level;
  session->call.replicas = options.replicas;
  session->call.timeout = std::chrono::milliseconds(options.timeout_ms);
  session->call.sloppy = options.sloppy;
  session->session_file = options.session_file;
  if (!session->TakeUp()) return nullptr;
  client::ClientSettings settings = ClientSettingsFor(region->id);
  settings.allow_empty_key = options.allows_empty_key;
  auto client = client::BlockingClient::Open(*topology, settings);
  if (!client) {
    Complain(client.error().message);
    return nullptr;
  }
  session->client = std::move(*client);
  return session;
}

bool Session::TakeUp() {
  if (session_file.empty()) return true;
  call.session = api::kNewSession;
  if (!io::FileExists(session_file)) return true;
  const Result<std::string> token = ReadTokenFile(session_file, "session token");
  if (!token) return Complain(token.error().message), false;
  if (!token->empty()) call.session = *token;
  return true;
}

api::ClientAnswer Session::Keep(api::ClientAnswer answer) const {
  if (session_file.empty() || answer.session.empty()) return answer;
  const Result<Done> written = io::WriteFile(session_file, answer.session + "\n", 0600);
  if (!written) Complain("cannot save the session token: " + written.error().message);
  return answer;
}

std::string Session::PlaceWords() const {
  return " --region " + region + (space == "default" ? "" : " --namespace " + ShellQuoted(space));
}

int Failed(const ClientAnswer& answer) {
  Complain(std::string(api::CodeOf(answer.status)) + ": " + Printable(answer.message));
  if (answer.maybe) {
    Complain("the write may still surface later: read before you repeat it");
    return kExitMaybe;
  }
  switch (answer.status) {
    case Status::kPreconditionFailed:
    case Status::kNotFound: return kExitNo;
    case Status::kGone:
    case Status::kForbidden:
    case Status::kBadRequest:
    case Status::kTooLarge: return kExitUsage;
    default: return kExitUnavailable;
  }
}

void ShowContext(const ClientAnswer& answer, std::FILE* to) {
  if (answer.context.empty()) return;
  std::fprintf(to, "context: %s\n", answer.context.c_str());
}

int ShowRead(const ClientAnswer& answer, const ShownRead& shown) {
  if (answer.status == Status::kNotFound) {
    Complain("not found: " + shown.what);
    if (!shown.raw) ShowContext(answer);
    return kExitNo;
  }
  if (answer.status == Status::kSiblings) {
    ShowSiblings(answer, shown);
    return kExitSiblings;
  }
  if (answer.status != Status::kOk || answer.values.empty()) return Failed(answer);
  if (shown.raw) {
    std::fwrite(answer.values[0].data(), 1, answer.values[0].size(), stdout);
    return kExitOk;
  }
  std::printf("%s\n", Escaped(answer.values[0]).c_str());
  ShowContext(answer);
  if (answer.expires_in_ms > 0) {
    // Redis clients can set a TTL that no Duration holds.
    constexpr std::uint64_t kMsOfAYear = 31'536'000'000;
    const std::uint64_t years = answer.expires_in_ms / kMsOfAYear;
    const std::string left = years > 100
                                 ? std::to_string(years) + " years"
                                 : FormatDuration(std::chrono::milliseconds(answer.expires_in_ms));
    std::printf("expires in: %s\n", left.c_str());
  }
  return kExitOk;
}

int ShowWritten(const ClientAnswer& answer, bool raw) {
  if (answer.status != Status::kOk) return Failed(answer);
  if (!raw) ShowContext(answer);
  return kExitOk;
}

int ShowCount(const ClientAnswer& answer) {
  if (answer.status != Status::kOk) return Failed(answer);
  if (answer.values.empty()) {
    Complain("done; the counter could not be read afterwards");
    return kExitOk;
  }
  std::printf("%s\n", answer.values.front().c_str());
  return kExitOk;
}

int AddToCounter(const Session& session, Bytes element, std::int64_t by, const std::string& id) {
  api::Increment increment{session.On(std::move(element)), by};
  if (!id.empty()) {
    increment.contributor = id;
    increment.total = by;
  }
  return ShowCount(session.Do(increment));
}

void AddCountOptions(CLI::App& command, std::int64_t& by, std::string& id) {
  command.add_option("BY", by, "Amount to add; may be negative")->capture_default_str();
  command
      .add_option("--id", id,
                  "Idempotency key, GENERATION.NAME: a repeated command counts once. The "
                  "generation is `date +%s` for ten minutes, or 0 for ever")
      ->check([](const std::string& text) {
        return text.empty() ? "is empty; leave it out to count each time" : std::string();
      });
}

bool IsEmptyContext(const CLI::Option& option, const std::string& context) {
  if (option.count() == 0 || !context.empty()) return false;
  Complain(option.get_name() + " is empty; leave it out to write without one");
  return true;
}

void AddPlaceOptions(CLI::App& command, KeyOptions& options) {
  command.add_option("--region,-r", options.region,
                     "Region (default: the first that holds the namespace and answers; a "
                     "conditional write never fails over)");
  command.add_option("--namespace,-n", options.space, "Namespace")->capture_default_str();
  command.add_option("--timeout-ms", options.timeout_ms, "Timeout, including retries")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600'000));
}

void AddKeyOptions(CLI::App& command, KeyOptions& options) {
  command.add_option("KEY", options.key, "Any bytes")->required();
  AddCallOptions(command, options);
}

void AddCallOptions(CLI::App& command, KeyOptions& options) {
  AddPlaceOptions(command, options);
  AddLevelOption(command, options.level);
  command.add_option("--replicas", options.replicas,
                     "Replicas that must answer; overrides --level");
  command.add_flag(
      "--sloppy", options.sloppy,
      "Use fallback nodes for replicas that are down; --sloppy=false requires a strict quorum");
  command.add_option("--session", options.session_file,
                     "File that stores a session token, for read-your-writes and monotonic reads "
                     "across regions; created if missing");
}

void AddTtlOption(CLI::App& command, std::uint64_t& seconds) {
  command.add_option("--ttl", seconds, "TTL in seconds (default: no expiry)")
      ->check(CLI::Range(std::uint64_t{1}, kTtlSecondsMax));
}

}  // namespace meridian::cli

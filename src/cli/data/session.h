// What the commands about one key have in common: their options, a client of the region, and how
// they tell what came of it.
//
//     AddKeyOptions(*command, *options);
//     const auto session = Session::Open(common, *options);
//     if (!session) return kExitUsage;
//     return session->ShowWritten(session->client->Put(options->space, options->key, "milk",
//                                                      session->call));

#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <string>

#include "cli/home.h"
#include "client/blocking_client.h"

namespace meridian::cli {

struct KeyOptions {
  std::string region;
  std::string space = "default";
  std::string key;
  api::Level level = api::Level::kLocalQuorum;
  std::uint8_t replicas = 0;
  std::uint32_t timeout_ms = 5000;
  bool sloppy = true;
  std::string session_file;  // empty: none
  bool fails_over = true;    // Without a region, a silent one is passed over.
  bool allows_empty_key = false;
  bool follows_prefixes = true;  // The key's prefix chooses among the namespaces of a database.
};

// KEY, --region, --namespace, --level, --replicas, --sloppy, --timeout-ms and --session.
void AddKeyOptions(CLI::App& command, KeyOptions& options);
// The same without KEY, for what is about many.
void AddCallOptions(CLI::App& command, KeyOptions& options);
// Those that say where and how long, for what is about no key.
void AddPlaceOptions(CLI::App& command, KeyOptions& options);
// --ttl, in seconds.
void AddTtlOption(CLI::App& command, std::uint64_t& seconds);

struct Session {
  // Null after telling why.
  static std::unique_ptr<Session> Open(const CommonOptions& common, const KeyOptions& options);

  // The key, or an element of it, for a command of api/command.h.
  api::OnKey On(Bytes element = {}) const {
    return {space,
            key,
            {call.level, call.replicas, 0, call.sloppy, 0, call.session},
            std::move(element)};
  }
  api::ClientAnswer Do(const client::CallCommand& command) const {
    return Keep(client->Do(command, call.timeout));
  }
  // Reads --session's file; a new session begins when there is none. False after telling why not.
  bool TakeUp();
  // Writes what the answer says of the session to --session's file, for the next command.
  api::ClientAnswer Keep(api::ClientAnswer answer) const;
  // " --region us-east", and the namespace unless it is the default: for a command that is
  // proposed.
  std::string PlaceWords() const;

  std::unique_ptr<client::BlockingClient> client;
  std::string region;
  std::string space;
  Bytes key;
  client::Options call;
  std::string session_file;
};

// How a command that was not done ends, after telling why.
int Failed(const api::ClientAnswer& answer);

// Prints the context, if there is one.
void ShowContext(const api::ClientAnswer& answer, std::FILE* to = stdout);

// How a read of one value is shown.
struct ShownRead {
  std::string what;    // "'cart' in us-east"
  std::string settle;  // the command that settles concurrent values, up to --context
  bool raw = false;    // the value's bytes and nothing else
};
// Returns how the command ends.
int ShowRead(const api::ClientAnswer& answer, const ShownRead& shown);
int ShowWritten(const api::ClientAnswer& answer, bool raw);

// The counter as an answer has it. An increment whose counter could not be read is done all the
// same, and says so.
int ShowCount(const api::ClientAnswer& answer);

// Adds to the counter that `element` names. With an id that counts once, however often the command
// is repeated. Returns how the command ends.
int AddToCounter(const Session& session, Bytes element, std::int64_t by, const std::string& id);
// BY and --id of it.
void AddCountOptions(CLI::App& command, std::int64_t& by, std::string& id);

// A variable that a script never set must not become a write that knows of nothing: true after
// telling so.
bool IsEmptyContext(const CLI::Option& option, const std::string& context);

}  // namespace meridian::cli

// The arguments that name a Redis server, and say how to reach it.

#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "cli/transfer/redis_store.h"

namespace meridian::cli {

inline constexpr const char* kRedisUrlForm = "redis[s]://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE]";

struct ServerArguments {
  std::string url;
  std::string authority_file;
  io::redis::RedisTls tls;
};

// Adds --cacert, --cert and --key.
void AddTlsOptions(CLI::App& command, ServerArguments& arguments);
// Without a password in the URL, that of REDISCLI_AUTH is used.
Result<RedisStoreOptions> StoreOptionsOf(const ServerArguments& arguments);

}  // namespace meridian::cli

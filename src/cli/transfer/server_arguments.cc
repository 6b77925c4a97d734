#include "cli/transfer/server_arguments.h"

#include <utility>

#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::cli {

void AddTlsOptions(CLI::App& command, ServerArguments& arguments) {
  command.add_option("--cacert", arguments.authority_file,
                     "The CA of the Redis server's certificate (default: the system's)");
  CLI::Option* const certificate = command.add_option("--cert", arguments.tls.certificate_file,
                                                      "A client certificate for Redis");
  command.add_option("--key", arguments.tls.key_file, "The private key of that certificate")
      ->needs(certificate);
}

Result<RedisStoreOptions> StoreOptionsOf(const ServerArguments& arguments) {
  Result<io::redis::RedisUrl> url = io::redis::ParseRedisUrl(arguments.url);
  if (!url) return url.failure();
  if (url->password.empty()) url->password = io::EnvironmentVariable("REDISCLI_AUTH").value_or("");
  RedisStoreOptions options{{*url}, arguments.tls};
  if (options.tls.key_file.empty()) options.tls.key_file = options.tls.certificate_file;
  if (!url->uses_tls && !(arguments.authority_file + options.tls.key_file).empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                "--cacert, --cert and --key need a URL with rediss://");
  }
  if (arguments.authority_file.empty()) return options;
  Result<Bytes> authorities = io::ReadFile(arguments.authority_file);
  if (!authorities || authorities->empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                authorities ? arguments.authority_file + " is empty" : authorities.error().message);
  }
  options.tls.authorities = std::move(*authorities);
  return options;
}

}  // namespace meridian::cli

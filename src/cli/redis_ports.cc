#include "cli/redis_ports.h"

#include "io/security/environment_credentials.h"

namespace meridian::cli {

std::vector<io::redis::RedisUrl> RedisUrlsOf(const topology::Region& region) {
  const io::Credentials* const credentials = io::EnvironmentCredentials();
  std::vector<io::redis::RedisUrl> urls;
  for (const topology::Node& node : region.nodes) {
    if (node.redis.port == 0) continue;
    urls.push_back({node.redis.host,
                    node.redis.port,
                    {},
                    credentials != nullptr ? credentials->token : "",
                    {},
                    credentials != nullptr});
  }
  return urls;
}

io::redis::RedisTls RedisTlsOfSystem() {
  const io::Credentials* const credentials = io::EnvironmentCredentials();
  return {credentials != nullptr ? io::PemOf(credentials->authorities) : ""};
}

}  // namespace meridian::cli

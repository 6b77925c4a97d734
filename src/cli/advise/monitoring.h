// Runs MONITOR on several servers at once, and adds their lines to a sample.

#pragma once

#include <string>
#include <vector>

#include "base/time.h"
#include "cli/advise/traffic_sample.h"
#include "io/redis/redis_link.h"

namespace meridian::cli {

struct MonitoredServer {
  std::string name;
  io::redis::RedisUrl url;  // If it names a database, the others are left out.
  io::redis::RedisTls tls;
  RegionId region{};
  std::string failure{};  // It says why some or all of the server's commands were missed.
};

// Returns how long it has listened. Ctrl-C ends it early, and so does a server that sends faster
// than it can read, because Redis would buffer without a limit. Fails if no server can be
// monitored.
Result<Duration> Monitor(std::vector<MonitoredServer>& servers, Duration time,
                         TrafficSample& sample);

}  // namespace meridian::cli

// Two real regions whose nodes serve clients of Redis.
//
//     RedisPorts ports;
//     ASSERT_TRUE(ports.cluster.Up());
//     EXPECT_EQ(ports.Redis(1, "set greeting hello"), "OK\n");      redis-cli, at the first node

#pragma once

#include <fstream>
#include <regex>
#include <string>

#include "io/process/files.h"
#include "process/cluster.h"

namespace meridian::process_tests {

class RedisPorts {
 public:
  // `settings`: more lines of the topology file.
  explicit RedisPorts(const std::string& settings = "") {
    const std::string text = *io::ReadFile(cluster.topology_file());
    std::string with_ports;
    std::size_t at = 0;
    const std::regex client("client: [0-9]+");
    for (std::sregex_iterator match(text.begin(), text.end(), client), end; match != end; ++match) {
      const auto behind = static_cast<std::size_t>(match->position() + match->length());
      with_ports += text.substr(at, behind - at) + ", redis: " + std::to_string(PortOf(++nodes_));
      at = behind;
    }
    std::ofstream(cluster.topology_file())
        << with_ports + text.substr(at) + "merge: loose\n" + settings;
  }

  // The nodes of us-east are 1 to 3, those of eu-west 4 to 6.
  int PortOf(int node) const { return cluster.base_port() + kRedisPorts + node; }
  // What redis-cli says.
  std::string Redis(int node, const std::string& command) const {
    return cluster.Shell("redis-cli -p " + std::to_string(PortOf(node)) + ' ' + command).output;
  }

  Cluster cluster{{"us-east", "eu-west"}};

 private:
  static constexpr int kRedisPorts = 60;  // behind those of two regions

  int nodes_ = 0;
};

}  // namespace meridian::process_tests

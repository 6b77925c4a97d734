// Debian's Prometheus, reading a cluster with our configuration: config/prometheus as it stands,
// but for the addresses, and every second.
//
//     Prometheus prometheus(cluster);
//     ASSERT_TRUE(prometheus.Up());
//     prometheus.SeriesOf("meridian_node_ready").size();     9
//
// Its data is in the cluster's directory. It ends with the object; if the test is killed, after two
// minutes.

#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "io/process/processes.h"
#include "process/cluster.h"

namespace meridian::process_tests {

// What prometheus.yml has to say of the processes of a topology, down to its end.
std::string ScrapeConfigsOf(const std::string& topology_file);
// The whole file; a failure of the running test if it cannot be read.
std::string TextOfFile(const std::string& path);

class Prometheus {
 public:
  explicit Prometheus(const Cluster& cluster);
  ~Prometheus();
  Prometheus(const Prometheus&) = delete;
  Prometheus& operator=(const Prometheus&) = delete;

  // Starts it and waits until it has read all processes and judged all alerts.
  bool Up();
  // An answer of its API, "/api/v1/...": `data`, or `error`.
  nlohmann::json Ask(const std::string& path, const std::string& expression = "") const;
  // Each has its labels in `metric`; none if the expression is wrong.
  nlohmann::json SeriesOf(const std::string& expression) const;

 private:
  bool HasReadAll() const;

  const Cluster& cluster_;
  std::string address_;
  io::Pid pid_ = 0;
};

}  // namespace meridian::process_tests

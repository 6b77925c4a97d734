#include "process/prometheus.h"

#include <gtest/gtest.h>

#include <cctype>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <regex>

#include "io/process/files.h"
#include "topology/topology_text.h"

namespace meridian::process_tests {
namespace {

using namespace std::chrono_literals;

constexpr std::uint16_t kAfterTheNodes = 8;  // of the first region, and before its gateways

// Of the nodes or of the gateways of all regions.
template <class Process>
std::string ScrapeConfig(const std::string& job, const topology::Topology& topology,
                         std::vector<Process> topology::Region::*processes) {
  std::string text = "  - job_name: " + job + "\n    static_configs:\n";
  for (const topology::Region& region : topology.regions) {
    for (const Process& process : region.*processes) {
      text += "      - {targets: [\"" + ToString(process.http) +
              "\"], labels: {region: " + region.name + ", process: " + process.name + "}}\n";
    }
  }
  return text;
}

std::string PercentEncoded(const std::string& text) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    char escaped[4];
    std::snprintf(escaped, sizeof escaped, "%%%02X", byte);
    encoded += std::isalnum(byte) != 0 ? std::string(1, c) : escaped;
  }
  return encoded;
}

}  // namespace

std::string TextOfFile(const std::string& path) {
  const Result<Bytes> text = io::ReadFile(path);
  EXPECT_TRUE(text.has_value()) << path;
  return text ? *text : "";
}

std::string ScrapeConfigsOf(const std::string& topology_file) {
  const auto parsed = topology::ParseTopology(TextOfFile(topology_file));
  const auto* const topology = std::get_if<topology::Topology>(&parsed);
  if (topology == nullptr) return "";
  return "scrape_configs:\n" + ScrapeConfig("meridian-node", *topology, &topology::Region::nodes) +
         '\n' + ScrapeConfig("meridian-gateway", *topology, &topology::Region::gateways);
}

Prometheus::Prometheus(const Cluster& cluster)
    : cluster_(cluster),
      address_("127.0.0.1:" + std::to_string(cluster.base_port() + kAfterTheNodes)) {}

Prometheus::~Prometheus() {
  if (pid_ == 0) return;
  EXPECT_TRUE(io::SendSignal(pid_, io::ProcessSignal::kTerminate));
  EXPECT_TRUE(Eventually([&] { return io::StateOf(pid_) == io::ProcessState::kGone; }));
}

bool Prometheus::Up() {
  const std::string ours = MERIDIAN_SOURCE_DIR "/config/prometheus/";
  const std::string directory = cluster_.directory() + "/prometheus";
  std::filesystem::create_directories(directory);
  std::filesystem::copy(ours + "alerts.yml", directory);
  const std::string config = TextOfFile(ours + "prometheus.yml");
  const std::string head = config.substr(0, config.find("scrape_configs:"));
  std::ofstream(directory + "/prometheus.yml")
      << std::regex_replace(head, std::regex("_interval: 15s"), "_interval: 1s")
      << ScrapeConfigsOf(cluster_.topology_file());

  // `timeout` hands the signal on that ends it.
  const auto started =
      io::StartDetached({"/usr/bin/timeout", "--kill-after=5", "120", "/usr/bin/prometheus",
                         "--config.file=" + directory + "/prometheus.yml",
                         "--storage.tsdb.path=" + directory, "--web.listen-address=" + address_},
                        directory + "/log");
  if (started) pid_ = *started;
  const bool is_up = started && Eventually([&] { return HasReadAll(); });
  if (!is_up) ADD_FAILURE() << TextOfFile(directory + "/log");
  return is_up;
}

bool Prometheus::HasReadAll() const {
  const nlohmann::json rules = Ask("/api/v1/rules");
  if (!rules.contains("data") || rules["data"]["groups"].empty()) return false;
  for (const nlohmann::json& group : rules["data"]["groups"]) {
    for (const nlohmann::json& rule : group["rules"]) {
      if (rule["health"] == "unknown") return false;
    }
  }
  return !SeriesOf("up").empty() && SeriesOf("up == 0").empty() &&
         SeriesOf("up").size() == Ask("/api/v1/targets")["data"]["activeTargets"].size();
}

nlohmann::json Prometheus::Ask(const std::string& path, const std::string& expression) const {
  io::HttpCall call;
  call.path = path + (expression.empty() ? "" : "?query=" + PercentEncoded(expression));
  const Result<io::HttpReply> reply = io::HttpClient("http://" + address_, 5s).Fetch(call);
  const auto answer = nlohmann::json::parse(reply ? reply->body : "", nullptr, false);
  return answer.is_object() ? answer : nlohmann::json{{"error", "Prometheus does not answer"}};
}

nlohmann::json Prometheus::SeriesOf(const std::string& expression) const {
  const nlohmann::json answer = Ask("/api/v1/query", expression);
  return answer.contains("data") ? answer["data"]["result"] : nlohmann::json::array();
}

}  // namespace meridian::process_tests

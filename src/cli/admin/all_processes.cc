#include "cli/admin/all_processes.h"

#include <algorithm>
#include <future>
#include <nlohmann/json.hpp>

#include "cli/connect.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kFetchesAtOnce = 128;
constexpr std::chrono::seconds kFetchTimeout{5};

EndpointReply FetchFrom(const Endpoint& endpoint, const io::HttpCall& call) {
  io::HttpClient client(UrlOf(endpoint.http), kFetchTimeout);
  Result<io::HttpReply> reply = client.Fetch(call);
  if (!reply) return {.was_sent = client.was_sent()};
  return {reply->status, std::move(reply->body), true};
}

}  // namespace

std::vector<Endpoint> EndpointsOf(const topology::Topology& topology) {
  std::vector<Endpoint> all;
  for (const topology::Region& region : topology.regions) {
    if (region.state == topology::RegionState::kRemoved) continue;
    for (const auto& node : region.nodes) all.push_back({node.name, node.http, true});
    for (const auto& gateway : region.gateways) all.push_back({gateway.name, gateway.http, false});
  }
  return all;
}

std::string EndpointReply::Problem() const {
  if (status == 0) return "no answer";
  const auto error = nlohmann::json::parse(body, nullptr, false);
  const bool has_message = error.contains("message") && error["message"].is_string();
  if (!has_message) return "HTTP status " + std::to_string(status);
  const std::string message = error["message"];
  return message.starts_with("unknown path") ? "it runs an earlier release" : message;
}

std::vector<EndpointReply> FetchFromAll(const std::vector<Endpoint>& endpoints,
                                        const io::HttpCall& call) {
  std::vector<EndpointReply> replies(endpoints.size());
  std::vector<std::future<void>> workers(std::min(kFetchesAtOnce, endpoints.size()));
  for (std::size_t first = 0; first < workers.size(); ++first) {
    workers[first] = std::async(std::launch::async, [&, first] {
      for (std::size_t i = first; i < endpoints.size(); i += kFetchesAtOnce) {
        replies[i] = FetchFrom(endpoints[i], call);
      }
    });
  }
  for (auto& worker : workers) worker.get();
  return replies;
}

}  // namespace meridian::cli

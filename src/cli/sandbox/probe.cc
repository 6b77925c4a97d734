#include "cli/sandbox/probe.h"

#include <algorithm>
#include <chrono>
#include <future>

#include "api/clocks.h"
#include "api/loading.h"
#include "cli/connect.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "io/url/url_encoding.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

template <class T>
std::optional<T> NumberIn(const json& object, const char* name) {
  if (!object.contains(name) || !object[name].is_number()) return std::nullopt;
  return object[name].get<T>();
}

std::string TextIn(const json& object, const char* name) {
  return object.contains(name) && object[name].is_string() ? object[name].get<std::string>()
                                                           : std::string();
}

std::optional<double> ClockLeadOf(const std::string& origin, const json& status) {
  const auto at = json::json_pointer("/clock/regions") / origin;
  if (!status.contains(at)) return std::nullopt;
  const std::optional<double> ahead = NumberIn<double>(status[at], "ahead_at_least_ms");
  return ahead > static_cast<double>(Milliseconds(api::kClockSkewMax)) ? ahead : std::nullopt;
}

void AddFrom(const std::string& gateway, const json& status, WanFigures& figures) {
  if (status.contains("lag") && status["lag"].is_array()) {
    for (const json& lag : status["lag"]) {
      if (!lag.is_object()) continue;
      figures.lags.push_back(
          {TextIn(lag, "origin"), TextIn(lag, "target"), gateway,
           lag.value("unknown", json(false)) == json(true), NumberIn<double>(lag, "seconds"),
           NumberIn<std::uint64_t>(lag, "mutations"), NumberIn<double>(lag, "p50_ms"),
           NumberIn<double>(lag, "p99_ms"), NumberIn<double>(lag, "max_ms"),
           ClockLeadOf(TextIn(lag, "origin"), status),
           lag.value("paused", json(false)) == json(true)});
    }
  }
  if (!status.contains("links") || !status["links"].is_array()) return;
  for (const json& link : status["links"]) {
    if (!link.is_object()) continue;
    figures.links.push_back({gateway, TextIn(link, "peer"),
                             NumberIn<std::uint64_t>(link, "bytes_sent"),
                             NumberIn<std::uint64_t>(link, "bytes_received"),
                             NumberIn<std::uint64_t>(link, "plain_bytes_sent")});
  }
}

}  // namespace

namespace {

// From another continent the handshakes of TCP and TLS alone take most of a second.
constexpr std::chrono::seconds kProbeTimeout{3};

bool IsReadyOver(io::HttpClient& client) {
  const Result<io::HttpReply> reply = client.Fetch({.path = "/ready"});
  return reply && reply->status == 200;
}

json JsonIn(const io::HttpReply& reply) {
  json object = json::parse(reply.body, nullptr, false);
  return object.is_object() ? object : json();
}

std::optional<json> ObjectAt(const topology::Address& http, std::string path,
                             const std::string& method = "GET") {
  io::HttpClient client(UrlOf(http), kProbeTimeout);
  const Result<io::HttpReply> reply = client.Fetch({.method = method, .path = std::move(path)});
  if (!reply || reply->status != 200) return std::nullopt;
  json object = JsonIn(*reply);
  return object.is_object() ? std::optional(std::move(object)) : std::nullopt;
}

Answer Ask(const topology::Address& http) {
  io::HttpClient client(UrlOf(http), kProbeTimeout);
  const WallTime asked = io::Now().wall;
  const Result<io::HttpReply> reply = client.Fetch({.path = "/status"});
  const WallTime answered = io::Now().wall;
  if (!reply) {
    const std::string& why = reply.error().message;
    if (why.find("certificate") != std::string::npos) return {{}, false, why};
    if (!client.was_cut_off()) return {};
    return {{}, false, "closes new connections, as it does at --max-connections (" + why + ')'};
  }
  json told = JsonIn(*reply);
  if (reply->status != 200) {
    const std::string why = told.is_object() ? TextIn(told, "message") : "";
    return {{}, false, why.empty() ? "HTTP status " + std::to_string(reply->status) : why};
  }
  if (!told.is_object()) return {};
  return {std::move(told), IsReadyOver(client), {}, asked, answered};
}

}  // namespace

bool IsReady(const topology::Address& http) {
  io::HttpClient client(UrlOf(http), kProbeTimeout);
  const Result<io::HttpReply> reply = client.Fetch({.path = "/ready"});
  if (!reply || reply->status == 200) return reply.has_value();
  if (reply->body.find(api::LoadingRefusal("").message) == std::string::npos) return false;
  const std::optional<json> status = StatusOf(http);
  return status && status->value("awaits_other_regions", false);
}

void AwaitReturn(const topology::Address& http, Duration patience) {
  const Instant deadline = io::Now().monotonic + patience;
  while (io::Now().monotonic < deadline) {
    const std::optional<json> status = StatusOf(http);
    if (!status || !api::SparesHomes(status->value("why_loading", std::string()))) return;
    io::SleepFor(std::chrono::milliseconds(50));
  }
}

std::vector<Answer> AskAll(const std::vector<topology::Address>& http) {
  std::vector<std::future<Answer>> asked;
  for (const topology::Address& each : http) {
    asked.push_back(std::async(std::launch::async, [&each] { return Ask(each); }));
  }
  std::vector<Answer> answers;
  for (std::future<Answer>& each : asked) answers.push_back(each.get());
  return answers;
}

std::optional<json> BeginAudit(const topology::Address& http, bool rebuild) {
  return ObjectAt(http, rebuild ? "/audit/rebuild" : "/audit", "POST");
}

bool AwaitsPlace(const topology::Address& http) {
  const auto topology = ObjectAt(http, "/topology");
  return topology && topology->value("member", json(true)) == json(false);
}

bool HasStarted(const topology::Address& http) {
  const auto status = StatusOf(http);
  return status && status->value("ready", json(false)) == json(true);
}

std::optional<json> StatusOf(const topology::Address& http) {
  return ObjectAt(http, "/status");
}

std::optional<json> HotKeysOf(const topology::Address& http) {
  return ObjectAt(http, "/hot");
}

std::optional<json> CopyOf(const topology::Address& http, const std::string& space, ByteView key) {
  return ObjectAt(http, "/ns/" + io::PercentEncoded(space) + "/ring/" + io::PercentEncoded(key));
}

std::optional<json> ConflictsOf(const topology::Address& http, const std::string& space,
                                ByteView key) {
  return ObjectAt(http,
                  "/ns/" + io::PercentEncoded(space) + "/conflicts/" + io::PercentEncoded(key));
}

WanFigures AskGateways(const topology::Topology& topology) {
  std::vector<std::string> names;
  std::vector<topology::Address> addresses;
  for (const topology::Region& region : topology.regions) {
    if (topology.IsRemoved(region.id)) continue;
    for (const topology::Gateway& gateway : region.gateways) {
      names.push_back(gateway.name);
      addresses.push_back(gateway.http);
    }
  }
  WanFigures figures;
  const std::vector<Answer> answers = AskAll(addresses);
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (answers[i].status) {
      AddFrom(names[i], *answers[i].status, figures);
    } else {
      figures.silent.push_back(names[i]);
    }
  }
  // A gateway keeps its link to a removed region, for a rescue.
  std::erase_if(figures.links, [&](const LinkFigures& link) {
    return std::ranges::find(names, link.peer) == names.end();
  });
  return figures;
}

std::optional<bool> AllHold(const topology::Topology& topology, const WanFigures& figures,
                            const std::string& origin) {
  bool all = true;
  for (const topology::Region& region : topology.regions) {
    if (region.name == origin || region.state == topology::RegionState::kRemoved) continue;
    bool told = false;
    for (const Lag& lag : figures.lags) {
      if (lag.origin != origin || lag.target != region.name || !lag.mutations) continue;
      told = true;
      all = all && !lag.unknown && *lag.mutations == 0 && lag.seconds.value_or(0) <= 0;
    }
    if (!told) return std::nullopt;
  }
  return all;
}

}  // namespace meridian::cli

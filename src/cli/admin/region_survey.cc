#include "cli/admin/region_survey.h"

#include <future>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "cli/admin/clock_readings.h"
#include "cli/connect.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

// From another continent, the handshakes alone take most of a second.
constexpr std::chrono::seconds kEvidenceTimeout{3};
constexpr Duration kBetweenSurveys = std::chrono::milliseconds(300);
// A gateway takes up comparisons with a region at its first beat after their link is back.
constexpr Duration kAfterRefusedComparison = std::chrono::milliseconds(1100);
constexpr Duration kBetweenLooksAtComparison = std::chrono::milliseconds(50);

nlohmann::json ObjectOf(const Result<io::HttpReply>& reply) {
  nlohmann::json body =
      reply ? nlohmann::json::parse(reply->body, nullptr, false) : nlohmann::json();
  return body.is_object() ? body : nlohmann::json::object();
}

// Empty unless the process answered, and refused this client or its certificate was refused.
std::string RefusalIn(const Result<io::HttpReply>& reply) {
  if (!reply) {
    const std::string& why = reply.error().message;
    return why.find("certificate") == std::string::npos ? "" : why;
  }
  const std::string why =
      ObjectOf(reply).value("message", "HTTP status " + std::to_string(reply->status));
  return reply->status >= 400 && reply->status <= 403 ? why : "";
}

struct Surveyed {
  std::string name;
  topology::Address http;
};

std::vector<api::ClockReading> AskForClocks(io::HttpClient& client, RegionId region) {
  const WallTime asked = io::Now().wall;
  const Result<io::HttpReply> reply = client.Fetch({.path = "/status"});
  const WallTime answered = io::Now().wall;
  return ClocksIn(ObjectOf(reply), region, asked, answered);
}

api::RegionSurvey AskForEvidence(const topology::Region& region, const Surveyed& process) {
  io::HttpClient client(UrlOf(process.http), kEvidenceTimeout);
  const WallTime asked = io::Now().wall;
  const Result<io::HttpReply> reply = client.Fetch({.path = "/region/evidence"});
  const WallTime answered = io::Now().wall;
  if (!reply || reply->status != 200) return {{}, RefusalIn(reply)};
  Result<api::Evidence> evidence = api::DecodeEvidence(reply->body);
  if (!evidence || evidence->region != region.id) return {};
  std::vector<api::ClockReading> clocks = AskForClocks(client, region.id);
  // A gateway of the previous release tells its clock only here.
  if (evidence->clock_ms != 0) {
    clocks.push_back(
        {process.name, region.id, api::OffsetOfClock(evidence->clock_ms, asked, answered)});
  }
  return {{std::move(*evidence)}, {}, std::move(clocks)};
}

api::RegionSurvey AskAllOf(const topology::Region& region, const std::vector<Surveyed>& processes) {
  std::vector<std::future<api::RegionSurvey>> asked;
  asked.reserve(processes.size());
  for (const Surveyed& process : processes) {
    asked.push_back(std::async(std::launch::async,
                               [&region, &process] { return AskForEvidence(region, process); }));
  }
  api::RegionSurvey all;
  for (std::future<api::RegionSurvey>& each : asked) {
    api::RegionSurvey one = each.get();
    for (api::Evidence& evidence : one.told) all.told.push_back(std::move(evidence));
    all.clocks.insert(all.clocks.end(), one.clocks.begin(), one.clocks.end());
    if (!one.refusal.empty()) all.refusal = std::move(one.refusal);
  }
  return all;
}

api::RegionSurvey SurveyRegion(const topology::Topology& topology, const topology::Region& region) {
  std::vector<Surveyed> processes;
  // A region that shares nothing has no dots to show, and its nodes speak for themselves.
  if (!api::PeersOf(topology, region.id).empty()) {
    for (const topology::Gateway& gateway : region.gateways) {
      processes.push_back({gateway.name, gateway.http});
    }
  }
  api::RegionSurvey survey = AskAllOf(region, processes);
  if (!survey.told.empty() || !survey.refusal.empty()) return survey;
  processes.clear();
  for (const topology::Node& node : region.nodes) processes.push_back({node.name, node.http});
  return AskAllOf(region, processes);
}

api::Survey SurveyAll(const topology::Topology& topology, Instant began) {
  api::Survey survey;
  survey.asked_at = io::Now().monotonic - began;
  std::vector<std::pair<RegionId, std::future<api::RegionSurvey>>> asked;
  for (const topology::Region& region : topology.regions) {
    if (topology.IsRemoved(region.id)) continue;
    asked.emplace_back(
        region.id, std::async(std::launch::async, [&] { return SurveyRegion(topology, region); }));
  }
  for (auto& [region, answer] : asked) survey.regions[region] = answer.get();
  survey.ended_at = io::Now().monotonic - began;
  return survey;
}

api::Compared AwaitComparison(io::HttpClient& client, std::uint64_t id, Instant deadline) {
  while (io::Now().monotonic < deadline) {
    const nlohmann::json state = ObjectOf(client.Fetch({.path = "/repair/" + std::to_string(id)}));
    if (!state.value("running", false)) {
      return {state.value("complete", false),
              state.value("ttl_values", false),
              state.value("rows_differing", std::uint64_t{0}),
              {}};
    }
    io::SleepFor(kBetweenLooksAtComparison);
  }
  return {};
}

api::Compared CompareRegions(const topology::Region& region, const topology::Region& with,
                             Instant deadline) {
  for (const topology::Gateway& gateway : region.gateways) {
    io::HttpClient client(UrlOf(gateway.http), kEvidenceTimeout);
    const auto begun = client.Fetch({.method = "POST", .path = "/repair?region=" + with.name});
    if (begun && begun->status == 200) {
      return AwaitComparison(client, ObjectOf(begun).value("id", std::uint64_t{0}), deadline);
    }
    if (std::string refusal = RefusalIn(begun); !refusal.empty())
      return {.refusal = std::move(refusal)};
  }
  io::SleepFor(kAfterRefusedComparison);
  return {};
}

}  // namespace

void RunInquiry(api::Inquiry& inquiry, Duration comparison_timeout) {
  using Kind = api::Inquiry::Step::Kind;
  const topology::Topology& topology = inquiry.topology();
  const Instant began = io::Now().monotonic;
  bool has_just_surveyed = false;
  for (auto step = inquiry.Next(); step.kind != Kind::kDone; step = inquiry.Next()) {
    if (step.kind == Kind::kCompare) {
      inquiry.Add(step.with,
                  CompareRegions(*topology.FindRegion(inquiry.region()),
                                 *topology.FindRegion(step.with), began + comparison_timeout));
    } else {
      if (has_just_surveyed) io::SleepFor(kBetweenSurveys);
      inquiry.Add(SurveyAll(topology, began));
    }
    has_just_surveyed = step.kind == Kind::kSurvey;
  }
}

api::Verdict JudgeWithoutComparison(api::Inquiry inquiry) {
  const Instant began = io::Now().monotonic;
  inquiry.Add(SurveyAll(inquiry.topology(), began));
  while (inquiry.Next().kind == api::Inquiry::Step::Kind::kSurvey) {
    io::SleepFor(kBetweenSurveys);
    inquiry.Add(SurveyAll(inquiry.topology(), began));
  }
  const api::Verdict verdict = inquiry.Judge();
  return verdict.uncompared ? api::Verdict{} : verdict;
}

}  // namespace meridian::cli

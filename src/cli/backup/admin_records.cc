#include "cli/backup/admin_records.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/admin_event.h"
#include "api/backup_note.h"
#include "api/token_id.h"
#include "cli/admin/all_processes.h"
#include "cli/backup/patience.h"
#include "cli/connect.h"

namespace meridian::cli {
namespace {

constexpr const char* kRevocationsPath = "/revocations/";

std::vector<Endpoint> NodeEndpointsOf(const topology::Region& region) {
  std::vector<Endpoint> nodes;
  nodes.reserve(region.nodes.size());
  for (const topology::Node& node : region.nodes) nodes.push_back({node.name, node.http});
  return nodes;
}

// The node that takes the call moves to the front, so that the next call goes to it at once.
Result<Done> SendToAnyNode(std::vector<Endpoint>& nodes, const io::HttpCall& call) {
  EndpointReply reply;
  for (Endpoint& node : nodes) {
    reply = FetchFromAll({node}, call).front();
    if (reply.status / 100 == 4) return Fail(ErrorCode::kInvalidArgument, reply.Problem());
    if (reply.status != 200) continue;
    std::swap(node, nodes.front());
    return Done{};
  }
  return Fail(ErrorCode::kIo, reply.Problem());
}

Result<Done> SendNote(std::vector<Endpoint> nodes, const api::NoteRestore& note) {
  return SendToAnyNode(
      nodes,
      {"POST", "/backup", {"Content-Type: application/octet-stream"}, api::EncodeCommand(note)});
}

struct RevocationSurvey {
  std::vector<Endpoint> listing;  // These nodes have listed theirs.
  TokenIds ids;
};

Result<RevocationSurvey> SurveyRevocations(const topology::Region& region) {
  const std::vector<Endpoint> nodes = NodeEndpointsOf(region);
  const std::vector<EndpointReply> replies = FetchFromAll(nodes, {.path = kRevocationsPath});
  RevocationSurvey survey;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto body = nlohmann::json::parse(replies[i].body, nullptr, false);
    if (replies[i].status != 200 || !body.contains("revoked")) continue;
    survey.listing.push_back(nodes[i]);
    for (const nlohmann::json& id : body["revoked"]) {
      if (id.is_string()) survey.ids.insert(id.get<std::string>());
    }
  }
  if (!survey.listing.empty()) return survey;
  return Fail(ErrorCode::kIo,
              "no node of " + region.name + " lists revoked tokens: " + replies.front().Problem());
}

}  // namespace

bool UsesCredentials(const topology::Region& region) {
  return UrlOf(region.nodes.front().http).starts_with("https:");
}

Result<TokenIds> RevocationsIn(const topology::Region& region) {
  Result<RevocationSurvey> survey = Patiently([&] { return SurveyRevocations(region); });
  if (!survey) return survey.failure();
  return std::move(survey->ids);
}

Result<std::size_t> RestoreRevocations(const topology::Region& region, const TokenIds& saved) {
  if (saved.empty()) return std::size_t{0};
  const Result<TokenIds> known = RevocationsIn(region);
  if (!known) return known.failure();
  std::vector<Endpoint> nodes = NodeEndpointsOf(region);
  std::size_t count = 0;
  for (const std::string& id : saved) {
    if (!api::IsTokenId(id) || known->contains(id)) continue;
    const Result<Done> stored = Patiently([&] {
      return SendToAnyNode(nodes, {"PUT", kRevocationsPath + id});
    });
    if (!stored) {
      return Fail(stored.error().code, "the backup has token " + id +
                                           " as revoked, which fails: " + stored.error().message);
    }
    ++count;
  }
  return count;
}

Result<Done> NoteInAuditLog(const topology::Region& region, const api::NoteRestore& note) {
  return SendNote(NodeEndpointsOf(region), note);
}

std::set<std::string> RestoresLoggedSince(const topology::Topology& topology,
                                          std::uint64_t time_ms) {
  const std::string path = "/events?limit=" + std::to_string(api::GetEvents::kLimitMax);
  std::set<std::string> details;
  for (const EndpointReply& reply : FetchFromAll(EndpointsOf(topology), {.path = path})) {
    const auto page = nlohmann::json::parse(reply.body, nullptr, false);
    if (reply.status != 200 || !page.contains("events")) continue;
    for (const nlohmann::json& event : page["events"]) {
      if (event.value("time_ms", std::uint64_t{0}) >= time_ms &&
          event.value("action", "") == "restore")
        details.insert(event.value("detail", ""));
    }
  }
  return details;
}

Result<Done> NoteGoodBackup(const topology::Region& region, bool omits_homes) {
  return Patiently([&]() -> Result<Done> {
    const Result<RevocationSurvey> survey = SurveyRevocations(region);
    if (!survey) return survey.failure();
    if (survey->listing.empty()) return Done{};
    const std::string detail = region.name + (omits_homes ? api::kWithoutHomes : "");
    return SendNote(survey->listing, api::BackupNoteOf(detail));
  });
}

}  // namespace meridian::cli

// The part of GatewayNode that tells how things stand: to operators, to nodes and to other regions.

#include <nlohmann/json.hpp>

#include "api/exchange.h"
#include "api/readiness.h"
#include "api/request_rules.h"
#include "api/survey.h"
#include "base/overloaded.h"
#include "local/membership/quorum_health.h"
#include "local/membership/shortage.h"
#include "wan/audit/region_audit_status.h"
#include "wan/gateway.h"
#include "wan/gateway_evidence.h"
#include "wan/region_status.h"

namespace meridian::wan {
namespace {

constexpr Duration kNodeAliveFor = std::chrono::seconds(4);

api::ClientAnswer NotForGateways() {
  return Refused(api::Status::kBadRequest, "this is a gateway; ask a node of the region");
}

}  // namespace

// The first shard of a node stands for those that are just starting.
bool GatewayNode::Hears(Moment now, NodeId node) const {
  const auto heard = heard_.find(heard_.contains(node) ? node : ring_.NodeOf(node));
  return heard != heard_.end() && now.monotonic - heard->second < kNodeAliveFor;
}

std::size_t GatewayNode::PartitionsWithoutQuorum(Moment now) const {
  return local::CountWithoutQuorum(
      ring_, ring_.Partitions(), [&](NodeId node, crdt::PartitionKey) { return Hears(now, node); });
}

local::Liveness GatewayNode::NodesAsHeard(Moment now) const {
  local::Liveness nodes;
  for (const NodeId node : ring_.Nodes()) {
    if (!Hears(now, node)) nodes.Set(node, local::PeerState::kDown);
  }
  for (const auto& [node, told] : ailments_) {
    if (now.monotonic - told.first < options_.beat * 3 / 2) nodes.SetHealth(node, told.second);
  }
  return nodes;
}

// A region without room invites nobody, so no other sends its clients away for that one.
bool GatewayNode::InvitesClients(Moment now) const {
  const local::Liveness nodes = NodesAsHeard(now);
  const auto serves = [&](NodeId node, crdt::PartitionKey) {
    return nodes.IsUp(node) && nodes.HealthOf(node).CountsAsReplica();
  };
  const api::ReadinessEvidence evidence{
      ring_.Partitions().size(), local::CountWithoutQuorum(ring_, ring_.Partitions(), serves),
      life_.returned().holds_all && !loading_.IsLoading(now)};
  return ring_.IsKnown() && api::JudgeReadiness(ring_, evidence).status == api::Status::kOk &&
         api::HasEnoughQuorums(evidence.partitions, local::CountWithoutRoom(ring_, nodes));
}

// To the other regions, and to this region's nodes.
void GatewayNode::TellStanding(Moment now) {
  if (!view_.ready()) return;
  const std::optional<std::uint64_t> lag_ms = LagBehindPeers(now, ring_, remotes_, relay_);
  local::RegionStanding standing{life_.returned(), lag_ms.has_value(), lag_ms.value_or(0)};
  reports_.AddTo(now, standing);
  const bool is_unheard = ring_.Supports(Capability::kOneWayCuts) && relay_.IsUnheard(now);
  if (is_unheard) standing.serving_without_it = reports_.ServingWithOthers(now);
  const Bytes body = local::Pack(standing);
  for (const NodeId node : ring_.Nodes()) turn_.Send(ring_.Process(node), body);
  if (ring_.removed() != Epoch{}) return;
  RegionReport report = PlacementsReport(ring_);
  report.invites_clients = InvitesClients(now);
  report.misses_a_node = view_.MissesANode() && PartitionsWithoutQuorum(now) == 0;
  // An isolated region is never the better one.
  report.lag_ms = is_unheard ? UINT64_MAX : lag_ms.value_or(UINT64_MAX);
  for (auto& [id, remote] : remotes_) remote.AskAll(report);
}

api::Evidence GatewayNode::Testify(Moment now) {
  RegionPhase phase = life_.figures().phase;
  if (phase == RegionPhase::kReady && loading_.IsLoading(now)) phase = RegionPhase::kReturning;
  api::Evidence evidence{ring_.self().region, ring_.IsKnown() ? ring_.topology().epoch : Epoch{},
                         true, NameOf(phase)};
  evidence.has_quorums = view_.ready() && PartitionsWithoutQuorum(now) == 0;
  evidence.invites_clients = InvitesClients(now);
  if (const std::optional<std::size_t> share = Share()) {
    evidence.share = static_cast<std::uint32_t>(*share);
    evidence.shares = static_cast<std::uint32_t>(sharing());
  }
  for (auto& [id, remote] : remotes_) remote.Measure(now);
  AddDotsAndWatermarks(now, view_, remotes_, evidence);
  return evidence;
}

api::ClientAnswer GatewayNode::ReadyAnswer(Moment now) const {
  if (!view_.ready()) {
    return Refused(api::Status::kUnavailable, "this gateway has not heard from enough nodes yet");
  }
  return local::QuorumHealth(ring_, view_.partitions(),
                             [&](NodeId node, crdt::PartitionKey) { return Hears(now, node); });
}

void GatewayNode::Serve(Moment now, Request request) {
  now_ = now;
  const Result<api::Command> command = api::TakeCommand(request);
  const auto* admin = command ? std::get_if<api::AdminCommand>(&*command) : nullptr;
  if (admin != nullptr) return ServeAdmin(now, request.tag, *admin);
  turn_.Reply(request.tag, api::EncodeAnswer(NotForGateways()));
}

void GatewayNode::ServeAdmin(Moment now, RequestTag tag, const api::AdminCommand& command) {
  const auto* const for_log = std::get_if<api::AdminLogCommand>(&command);
  if (for_log == nullptr) return turn_.Reply(tag, api::EncodeAnswer(Administer(now, command)));
  admin_log_.Serve(now, tag, *for_log, [&](const auto& inner) { ServeAdmin(now, tag, inner); });
}

api::ClientAnswer GatewayNode::BeginRescue() {
  if (ring_.removed() == Epoch{}) {
    return Refused(api::Status::kBadRequest,
                   "region " + ring_.region().name +
                       " was not removed, as far as its nodes know: there is nothing to rescue");
  }
  life_.Rescue();
  api::ClientAnswer answer;
  answer.values = {StateJson(ring_.topology(), life_.figures(), 0).dump()};
  return answer;
}

api::ClientAnswer GatewayNode::Administer(Moment now, const api::AdminCommand& command) {
  api::ClientAnswer answer;
  std::visit(
      Overloaded{
          [&](const api::GetStatus&) {
            for (auto& [id, remote] : remotes_) remote.Measure(now);
            answer.values = {StatusJson(now)};
          },
          [&](const api::GetMetrics&) { answer.values = {api::EncodeMetrics(Metrics(now))}; },
          [&](const api::GetReadiness&) { answer = ReadyAnswer(now); },
          [&](const api::GetCopy&) { answer = NotForGateways(); },
          [&](const api::BeginAudit&) { answer = NotForGateways(); },
          [&](const api::GetTopology&) { answer = NotForGateways(); },
          [&](const api::GetPartitionSizes&) { answer = NotForGateways(); },
          [&](const api::GetLayout&) { answer = NotForGateways(); },
          [&](const api::ApplyTopology&) { answer = NotForGateways(); },
          [&](const api::TakeBackTopology&) { answer = NotForGateways(); },
          [&](const api::FinalizeUpgrade&) { answer = NotForGateways(); },
          [&](const api::GetClock&) { answer = NotForGateways(); },
          [&](const api::BeginComparison& m) { answer = BeginComparison(ring_, audit_, now, m); },
          [&](const api::GetComparison& m) {
            answer = ShowComparison(ring_.topology(), audit_, m);
          },
          [&](const api::GetRegionReadiness&) { answer = NotForGateways(); },
          [&](const api::GetRegionReadinessWithin&) { answer = NotForGateways(); },
          [&](const api::GetNodeReadiness&) { answer = NotForGateways(); },
          [&](const api::GetEvidence&) { answer.values = {api::EncodeEvidence(Testify(now))}; },
          [&](const api::AdmitClients&) {
            life_.Admit();
            answer.values = {"{}"};
          },
          [&](const api::RescueRegion&) { answer = BeginRescue(); },
          [&](const api::Broadcast&) { answer = NotForGateways(); },
          [&](const api::ChangeSubscribers&) { answer = NotForGateways(); },
          [&](const api::SettlePops&) { answer = NotForGateways(); },
          [&](const api::OrderHome&) { answer = NotForGateways(); },
          [&](const api::AnswerNotice&) { answer = NotForGateways(); },
          [&](const api::GetClusterMap&) { answer = NotForGateways(); },
          [&](const api::PlanTopology&) { answer = NotForGateways(); },
          [&](const api::GetHotKeys&) { answer = NotForGateways(); },
          [&](const api::ReadBackup&) { answer = NotForGateways(); },
          [&](const api::ReadHome&) { answer = NotForGateways(); },
          [&](const api::RestoreBackup&) { answer = NotForGateways(); },
          [&](const api::AdminLogCommand&) {},  // ServeAdmin has taken these.
      },
      command);
  return answer;
}

std::string GatewayNode::StatusJson(Moment now) const {
  nlohmann::json json;
  json["name"] = ring_.topology().NameOf(options_.self);
  json["role"] = "gateway";
  json["region"] = ring_.region().name;
  json["epoch"] = ring_.topology().epoch.value;
  json["ready"] = view_.ready();
  json["region_state"] = StateJson(ring_.topology(), life_.figures(), stored_.PerSecond(),
                                   ReceivedBytes() - received_when_ready_, most_missing_);
  if (source_.current() && life_.figures().phase == RegionPhase::kJoining) {
    if (const topology::Region* const source = ring_.topology().FindRegion(*source_.current())) {
      json["region_state"]["source"] = source->name;
    }
  }
  for (const ExitFigures& figures : exits_.figures()) {
    json["region_state"]["giving_up"].push_back(
        {{"placement", ring_.topology().FindPlacement(figures.placement)->name},
         {"missing", figures.missing ? nlohmann::json(*figures.missing) : nlohmann::json()},
         {"waits_for", figures.awaited}});
  }
  json["region_state"]["bytes_stored"] = writer_.bytes_stored() + cuts_.page_bytes();
  if (!api::PeersOf(ring_.topology(), ring_.self().region).empty()) {
    json["region_state"]["isolated"] = !LagBehindPeers(now, ring_, remotes_, relay_);
  }
  json["format"] = {{"in_force", ring_.format()},
                    {"known", formats_.known()},
                    {"newest", local::FormatGossip::kOwnRelease.format},
                    {"revision", local::FormatGossip::kOwnRelease.revision}};
  json["clock"] = clocks_.Json(now, ring_.topology());
  json["rows_fed"] = rows_fed_;
  json["dangling_log_rows"] = dangling_;
  json["lag"] = nlohmann::json::array();
  json["outbound"] = nlohmann::json::array();
  for (const auto& [id, remote] : remotes_) {
    json["lag"].push_back(LagJson(remote, ring_.region().name, now));
    json["outbound"].push_back(OutboundJson(remote, now));
    const std::optional<RegionId> via = relay_.Via(id);
    const topology::Region* const third = via ? ring_.topology().FindRegion(*via) : nullptr;
    if (third != nullptr) json["outbound"].back()["via"] = third->name;
  }
  json["audits"] = AuditsJson(ring_.topology(), audit_, now);
  return json.dump();
}

api::MetricSet GatewayNode::Metrics(Moment now) const {
  api::Report report("meridian_gateway_");
  formats_.Describe(report);
  clocks_.AddMetrics(now, ring_.topology(), report);
  api::MetricSet set = report.metrics();
  const auto add = [&](api::MetricKind kind, const char* name, const char* help,
                       std::map<std::string, std::string> labels, std::uint64_t value) {
    set.metrics.push_back({kind, std::string("meridian_gateway_") + name, help, std::move(labels),
                           static_cast<std::int64_t>(value)});
  };
  const auto counter = api::MetricKind::kCounter;
  const auto gauge = api::MetricKind::kGauge;
  add(counter, "rows_fed_total", "Rows pushed by the region's nodes.", {}, rows_fed_);
  add(counter, "dangling_log_rows_total", "Log rows whose data row is missing.", {}, dangling_);
  add(counter, "corrupt_messages_total", "Messages that could not be used.", {}, corrupt_messages_);
  add(gauge, "ready", "1 when a quorum of nodes has reported.", {}, view_.ready() ? 1 : 0);
  add(counter, "relayed_bytes_total", "Bytes passed on between two other regions.", {},
      relay_.bytes_passed_on());
  for (const auto& [id, remote] : remotes_) {
    AddRemoteMetrics(remote, now, set);
    add(gauge, "detour", "1 while the target is reached through a third region.",
        {{"target", remote.region().name}}, relay_.Via(id) ? 1 : 0);
  }
  AddAuditMetrics(ring_.topology(), audit_, now, set);
  return set;
}

}  // namespace meridian::wan

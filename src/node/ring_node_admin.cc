// What a node answers to operators: probes, verdicts, backups and changes of the topology.

#include <nlohmann/json.hpp>

#include "api/evidence.h"
#include "api/request_rules.h"
#include "base/overloaded.h"
#include "local/membership/shortage.h"
#include "node/ring_node.h"
#include "node/standbys/home_logs.h"
#include "node/status/audit_status.h"
#include "node/status/cluster_map.h"
#include "node/status/copy_json.h"
#include "node/status/hot_keys_json.h"
#include "node/status/node_status.h"
#include "node/status/plan_json.h"
#include "node/status/sizes_json.h"
#include "node/status/topology_json.h"

namespace meridian::node {
namespace {

api::ClientAnswer ForGateways() {
  return Refused(api::Status::kBadRequest, "this is a node; ask a gateway of the region");
}

// These only show how things stand, or end the wait for the format.
bool IsServedWhileHeld(const api::AdminCommand& command) {
  const auto is_one_of = [&]<class... T>(const T&...) {
    return (std::holds_alternative<T>(command) || ...);
  };
  // The earlier release could be started again, and would accept a token that was revoked.
  if (const auto* logged = std::get_if<api::AdminLogCommand>(&command)) {
    return !std::holds_alternative<api::RevokeToken>(*logged);
  }
  return is_one_of(api::GetStatus{}, api::GetMetrics{}, api::GetTopology{}, api::GetLayout{},
                   api::GetClock{}, api::FinalizeUpgrade{}, api::AdmitClients{});
}

}  // namespace

auto RingNode::ForBackups(RequestTag tag) {
  const auto reply = [tag, this](const api::ClientAnswer& answer) {
    turn_.Reply(tag, api::EncodeAnswer(answer),
                answer.status == api::Status::kOk ? turn_.Barrier() : BatchId{});
  };
  return Overloaded{
      [=, this](const api::ReadBackup& m) {
        Take({{tag, {m}, false, now_.monotonic}, {}});
      },
      [=, this](const api::ReadRootedBackup& m) {
        Take({{tag, m, true, now_.monotonic}, {}});
      },
      [=, this](const api::RestoreBackup& m) {
        turn_.prefetches().AllowBlocking();
        reply(backups_.Restore(m));
      },
      [=, this](const api::ReadHome& m) { clients_.homes().ServeBackup(now_, tag, m.step, false); },
      [=, this](const api::RestoreHome& m) {
        Bytes step;
        if (const auto answer = backups_.Gather(m, step)) return reply(*answer);
        clients_.homes().ServeBackup(now_, tag, step, true);
      },
      [=, this](const api::RestoreLayout& m) {
        reply(backups_.TakeLayout(now_, m, view_change_));
        TellProgress(now_);
      },
  };
}

// A new system of one region, and one on old disks, wait only for the format: a part of their
// start.
api::ClientAnswer RingNode::ServesAnswer() const {
  if (IsHeld()) return loading_.Refusal();
  api::ClientAnswer answer = ReadyAnswer(now_, ring_, replica_, detector_);
  const bool is_starting =
      loading_.IsLoading() && (ring_.topology().regions.size() == 1 || upgrade_.has_old_disk());
  const bool refuses = is_starting || loading_.withholds();
  return answer.status == api::Status::kOk && refuses ? loading_.Refusal() : answer;
}

api::ClientAnswer RingNode::RegionAnswer(std::optional<std::uint64_t> max_lag_ms) const {
  const std::size_t lacking = PartitionsWithoutQuorum(now_, ring_, replica_, detector_);
  api::ClientAnswer answer = region_readiness_.Answer(now_, ring_, lacking, max_lag_ms,
                                                      local::CountWithoutRoom(ring_, liveness_));
  return answer.status == api::Status::kOk && loading_.IsLoading() ? loading_.Refusal() : answer;
}

auto RingNode::ForVerdicts(RequestTag tag) {
  const auto reply = [tag, this](const auto& answer) {
    const char* const why_not = !ring_.IsKnown() || !ring_.HasSelf()
                                    ? "this node is not part of the ring"
                                : !replica_.HasStarted() ? "this node is starting"
                                                         : nullptr;
    turn_.Reply(
        tag, api::EncodeAnswer(why_not == nullptr ? answer()
                                                  : Refused(api::Status::kUnavailable, why_not)));
  };
  const auto evidence = [this] {
    api::Evidence own{ring_.self().region, ring_.topology().epoch};
    own.has_quorums = ReadyAnswer(now_, ring_, replica_, detector_).status == api::Status::kOk;
    own.invites_clients = RegionAnswer().status == api::Status::kOk;
    return api::ClientAnswer{.values = {api::EncodeEvidence(own)}};
  };
  return Overloaded{
      [=, this](const api::GetRegionReadiness&) { reply([&] { return RegionAnswer(); }); },
      [=, this](const api::GetRegionReadinessWithin& m) {
        reply([&] { return RegionAnswer(m.max_lag_ms); });
      },
      [=, this](const api::GetNodeReadiness&) {
        reply([&] { return NodeReadyAnswer(now_, ring_, replica_, detector_); });
      },
      [=](const api::GetEvidence&) { reply(evidence); },
      [=, this](const api::AdmitClients&) {
        if (upgrade_.gossip().MeetsRetiredFormat()) {
          return turn_.Reply(tag, api::EncodeAnswer(loading_.Refusal()));
        }
        region_readiness_.Admit();
        loading_.Force(now_, tag);
      },
  };
}

auto RingNode::ForRedisServer(RequestTag tag) {
  return Overloaded{
      [=, this](const api::Broadcast& m) { broadcasts_.Begin(now_, tag, m); },
      [=, this](const api::AnswerNotice& m) {
        broadcasts_.OnAnswer(m);
        turn_.Reply(tag, api::EncodeAnswer({}));
      },
      [=, this](const api::ChangeSubscribers& m) {
        broadcasts_.OnSubscribers(m);
        turn_.Reply(tag, api::EncodeAnswer({}));
      },
      [=, this](const api::SettlePops& m) {
        clients_.homes().requests().Settle(now_, m);
        turn_.Reply(tag, api::EncodeAnswer({}));
      },
      [=, this](const api::OrderHome& m) { clients_.homes().logs().Obey(tag, m); },
  };
}

void RingNode::Administer(RequestTag tag, const api::AdminCommand& command) {
  const auto reply = [&](const api::ClientAnswer& answer) {
    turn_.Reply(tag, api::EncodeAnswer(answer));
  };
  if (IsHeld() && !IsServedWhileHeld(command)) return reply(loading_.Refusal());
  if (const auto lease = api::LeaseRequestIn(command)) return reply(backups_.Lease(now_, *lease));
  const auto show = [&](Bytes value) { reply({.values = {std::move(value)}}); };
  const auto if_member = [&](const auto& answer) {
    if (ring_.IsKnown() && ring_.HasSelf()) return reply(answer());
    reply(Refused(api::Status::kUnavailable, "this node is not part of the ring"));
  };
  std::visit(
      Overloaded{
          [&](const api::GetStatus&) { show(StatusJson(Describe()).dump()); },
          [&](const api::GetMetrics&) { show(api::EncodeMetrics(Describe().metrics())); },
          [&](const api::GetReadiness&) { if_member([&] { return ServesAnswer(); }); },
          [&](const api::GetCopy& m) {
            turn_.prefetches().AllowBlocking();
            if_member([&] { return CopyAnswer(ring_, replica_, m); });
          },
          [&](const api::BeginAudit& m) {
            if_member([&] { return BeginAudit(now_, replica_, audit_, m); });
          },
          [&](const api::GetTopology&) {
            show(TopologyJson(ring_, view_change_, bootstrap_.figures(), receiver_.Progress(now_),
                              partition_handoff_.partitions(), moves_.progress()));
          },
          [&](const api::GetPartitionSizes& m) {
            turn_.prefetches().AllowBlocking();
            reply(SizesAnswer(ring_, replica_.log(), turn_, options_.receiver, m.from));
          },
          [&](const api::GetLayout& m) { reply(NewerLayout(ring_, m.known_view)); },
          [&](const api::ApplyTopology& m) { view_change_.Apply(now_, tag, m); },
          [&](const api::TakeBackTopology& m) { view_change_.TakeBack(now_, tag, m); },
          [&](const api::FinalizeUpgrade&) { upgrade_.Finalize(now_, tag); },
          [&](const api::GetClock&) { reply(api::AnswerWithClock(now_.monotonic)); },
          [&](const api::BeginComparison&) { reply(ForGateways()); },
          [&](const api::GetComparison&) { reply(ForGateways()); },
          ForVerdicts(tag),
          [&](const api::RescueRegion&) { reply(ForGateways()); },
          [&](const api::GetClusterMap& m) {
            if_member([&] { return ClusterMapAnswer(ring_, liveness_, m.space); });
          },
          ForRedisServer(tag),
          [&](const api::PlanTopology& m) { reply(PlanAnswer(view_change_.view(), m.file)); },
          ForBackups(tag),
          [&](const api::AdminLogCommand& m) {
            admin_log_.Serve(
                now_, tag, m, [&](const auto& inner) { Administer(tag, inner); },
                [&](const auto& inner) { return clients_.homes().logs().IsMisdirected(inner); });
          },
          [&](const api::GetHotKeys&) {
            show(HotKeysJson(ring_.topology().NameOf(ring_.self()), ring_.topology(),
                             clients_.hot_keys(), now_.monotonic));
          },
      },
      command);
}

}  // namespace meridian::node

#include "sim/outages/status_checker.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace meridian::sim {

api::ClientAnswer StatusChecker::Ask(ProcessId node, const api::Command& command) {
  const auto answer = std::make_shared<api::ClientAnswer>();
  answer->status = api::Status::kTimeout;
  cluster_.Ask(node, command, [answer](const api::ClientAnswer& got) { *answer = got; });
  cluster_.RunFor(std::chrono::milliseconds(1));
  return *answer;
}

std::string StatusChecker::Status() {
  static constexpr ByteView kProblems = R"("problems":{)";
  std::string text;
  for (const ProcessId node : std::vector(cluster_.nodes())) {
    if (!cluster_.ring(node.region).HasNode({node.number})) continue;
    const api::ClientAnswer status = Ask(node, api::GetStatus{});
    if (status.values.empty()) {
      text.append(ToString(node)).append(" is down. ");
      continue;
    }
    const Bytes& page = status.values.front();
    const std::size_t begin = page.find(kProblems) + kProblems.size();
    text += page.substr(begin, page.find('}', begin) - begin);
    text += Ask(node, api::GetReadiness{}).message;
  }
  return text;
}

void StatusChecker::CheckFailures() {
  const SteadyClient* failing = nullptr;
  for (const SteadyClient& client : clients_.all()) {
    if (cluster_.now() - client.served_at < kToldWithin) continue;
    failing = &client;
    if (!plan_.MayFail(client)) return violations_.Add("stopped: " + client.ToString());
  }
  if (failing == nullptr) return;
  const std::string status = Status();
  const auto is_named = [&](const Outage& one) { return status.find(one.Cause()) != Bytes::npos; };
  if (std::ranges::any_of(plan_.outages(), is_named)) return;
  // The cause may have passed a moment ago, which the client has yet to find out.
  if (std::exchange(was_untold_, true))
    violations_.Add("untold: " + failing->ToString() + " fail, and status says: " + status);
}

void StatusChecker::CheckReadiness() {
  const Outage& outage = plan_.outages().front();
  if (plan_.outages().size() > 1 || outage.nodes.empty()) return;
  for (const topology::Region& region : cluster_.topology().regions)
    CheckReadinessOf(outage, region.id);
}

void StatusChecker::CheckReadinessOf(const Outage& outage, RegionId region) {
  const topology::Ring& ring = cluster_.ring(region);
  const auto is_struck = [&](NodeId node) {
    return std::ranges::count(outage.nodes, NodeProcess(region, node)) != 0;
  };
  std::size_t failing = 0;
  for (const crdt::PartitionKey key : ring.Partitions()) {
    const std::vector<NodeId> replicas = ring.ListOf(key)->Primaries();
    const auto struck = static_cast<std::size_t>(std::ranges::count_if(replicas, is_struck));
    if (outage.kind == Outage::Kind::kLowDisks ? struck == replicas.size()
                                               : 2 * struck > replicas.size())
      ++failing;
  }
  const bool is_region_ready = outage.is_everywhere || failing * 20 <= ring.Partitions().size();
  for (const NodeId id : ring.Nodes()) {
    const ProcessId node = NodeProcess(region, id);
    const auto expect = [&](const char* route, const api::Command& command, bool is_ready) {
      const api::ClientAnswer answer = Ask(node, command);
      if ((answer.status == api::Status::kOk) == is_ready) return;
      violations_.Add("readiness: " + ToString(node) + " says of " + route + ": " +
                      (is_ready ? answer.message : "yes"));
    };
    if (!cluster_.IsUp(node)) continue;
    const bool is_cut_off = outage.IsOneWay() && is_struck(id);
    expect("/ready", api::GetReadiness{}, !is_cut_off && (failing == 0 || outage.IsOfSpace()));
    expect("/ready/region", api::GetRegionReadiness{}, !is_cut_off && is_region_ready);
    if (outage.kind > Outage::Kind::kHungSyncs && !outage.IsOneWay()) continue;
    expect("/ready/node", api::GetNodeReadiness{},
           !is_struck(id) || std::ranges::all_of(ring.Nodes(), is_struck));
  }
}

std::optional<std::string> StatusChecker::Complaint(Instant healed_at) {
  bool needs_operator = false;
  for (const SteadyClient& client : clients_.all()) {
    if (client.served_at > healed_at) continue;
    if (!plan_.NeedsOperator(client)) return "stopped after the healing: " + client.ToString();
    needs_operator = true;
  }
  const std::string status = Status();
  if (needs_operator ? status.find("`meridian home ") != Bytes::npos : status.empty())
    return std::nullopt;
  return (needs_operator ? "untold: no command is named in: " : "false alarm: ") + status;
}

}  // namespace meridian::sim

#include "sim/outages/status_checker.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "api/cut_off.h"

namespace meridian::sim {

api::ClientAnswer StatusChecker::Ask(ProcessId node, const api::Command& command,
                                     Duration patience) {
  const auto answer = std::make_shared<api::ClientAnswer>();
  answer->status = api::Status::kTimeout;
  cluster_.Ask(node, command, [answer](const api::ClientAnswer& got) { *answer = got; });
  cluster_.RunFor(patience);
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

// A write that waits for other regions has a sentence of its own, whatever holds it up.
void StatusChecker::CheckFailures() {
  std::vector<const SteadyClient*> failing;
  for (const SteadyClient& client : clients_.all()) {
    if (cluster_.now() - client.served_at < kToldWithin) continue;
    failing.push_back(&client);
    if (!plan_.MayFail(client)) return violations_.Add("stopped: " + client.ToString());
  }
  if (failing.empty()) return;
  const std::string status = Status();
  const auto is_told = [&](const SteadyClient* client) {
    const auto names = [&](const char* words) { return status.find(words) != Bytes::npos; };
    const bool is_global = client->door == SteadyClient::Door::kGlobal;
    if (is_global || client->door == SteadyClient::Door::kEach) {
      if (names(is_global ? "global_quorum writes" : "each_quorum writes")) return true;
      if (plan_.outages().front().SparesNodes()) return false;
    }
    return std::ranges::any_of(plan_.outages(), names, &Outage::Cause);
  };
  const auto untold = std::ranges::find_if_not(failing, is_told);
  // The cause may have passed a moment ago, which the client has yet to find out.
  if (untold != failing.end() && std::exchange(was_untold_, true))
    violations_.Add("untold: " + (*untold)->ToString() + " fail, and status says: " + status);
}

void StatusChecker::CheckIsolation(const Outage& outage) {
  for (const ProcessId node : std::vector(cluster_.nodes())) {
    const api::ClientAnswer answer = Ask(node, api::GetRegionReadiness{});
    const bool is_isolated = outage.CutsOffRegion() && outage.Strikes(node.region);
    const auto wanted =
        is_isolated ? api::RegionStanding::kIsolated : api::RegionStanding::kHearsOthers;
    if (!answer.values.empty() && api::StandingIn(answer.values.front()) == wanted) continue;
    violations_.Add("readiness: " + ToString(node) + " says of /ready/region: " +
                    (answer.values.empty() ? answer.message : answer.values.front()));
  }
}

bool StatusChecker::IsSaidToBeAhead(ProcessId node) {
  static constexpr ByteView kLead = R"("ahead_at_least_ms":)";
  const Bytes page = Ask({node.region, Role::kGateway, 1}, api::GetStatus{}).values.at(0);
  const std::size_t at = page.find(kLead, page.find('"' + cluster_.topology().NameOf(node) + '"'));
  return at != Bytes::npos && std::stoll(page.substr(at + kLead.size())) > 2000;
}

// Both puts are concurrent, so only their timestamps decide.
void StatusChecker::CheckClockIsRight() {
  using std::chrono::milliseconds;
  const Outage& outage = plan_.outages().front();
  if (outage.kind != Outage::Kind::kClockAhead) return;
  const ProcessId node = outage.nodes.front();
  const ProcessId other = NodeProcess({static_cast<std::uint16_t>(node.region.value % 3 + 1)}, {1});
  const api::OnKey on{"last", "after the wrong clock"};
  cluster_.Delay("the earlier put", cluster_.now() + std::chrono::seconds(1));
  Ask(node, api::Put{on, "the earlier put"}, milliseconds(500));
  Ask(other, api::Put{on, "the later put"}, std::chrono::seconds(15));
  if (Ask(other, api::Get{on}, milliseconds(500)).values != std::vector<Bytes>{"the later put"})
    violations_.Add("clock: the puts of " + ToString(node) + " go on winning");
  if (IsSaidToBeAhead(node)) violations_.Add("false alarm: the clock of " + ToString(node));
}

void StatusChecker::CheckReadiness() {
  const Outage& outage = plan_.outages().front();
  if (outage.kind == Outage::Kind::kClockAhead && !IsSaidToBeAhead(outage.nodes.front()))
    violations_.Add("untold: the clock of " + ToString(outage.nodes.front()) + " is ahead");
  if (outage.SparesNodes()) return CheckIsolation(outage);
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

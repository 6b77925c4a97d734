#include "sim/checkers/revocation_checker.h"

#include <algorithm>

#include "api/token_id.h"

namespace meridian::sim {

void RevocationChecker::Start() {
  is_on_ = true;
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(1, 1500)), [this] {
    if (!is_on_) return;
    const Revocation revocation{random_.Pick(cluster_.nodes()),
                                api::TokenIdFrom(std::to_string(++asked_))};
    const api::Attributed request{{"operator", "", ""},
                                  api::EncodeCommand(api::RevokeToken{revocation.token_id})};
    cluster_.Ask(revocation.node, request, [this, revocation](const api::ClientAnswer& answer) {
      if (answer.status == api::Status::kOk) acknowledged_.push_back(revocation);
    });
    Start();
  });
}

std::optional<std::string> RevocationChecker::Lack(ProcessId process,
                                                   const Revocation& revocation) const {
  const local::AdminLog& log = cluster_.admin_log(process);
  const std::string& id = revocation.token_id;
  if (!log.revoked().contains(id)) return ToString(process) + " lacks the revocation of " + id;
  const auto is_its_event = [&](const auto& entry) {
    return entry.second.detail == id && entry.second.caller.subject == "operator";
  };
  if (std::ranges::count_if(log.Events({api::GetEvents::kLimitMax}).events, is_its_event) == 1) {
    return std::nullopt;
  }
  return ToString(process) + " does not have exactly one event for " + id;
}

void RevocationChecker::Look(Violations& violations) const {
  for (const Revocation& revocation : acknowledged_) {
    if (!cluster_.IsUp(revocation.node) || cluster_.WasReplaced(revocation.node)) continue;
    if (const auto lack = Lack(revocation.node, revocation)) violations.Add("forgotten: " + *lack);
  }
}

std::vector<ProcessId> RevocationChecker::Members() const {
  std::vector<ProcessId> members = cluster_.gateways();
  for (const ProcessId node : cluster_.nodes()) {
    if (cluster_.ring(node.region).HasNode({node.number})) members.push_back(node);
  }
  std::erase_if(members, [this](ProcessId process) { return !cluster_.IsUp(process); });
  return members;
}

std::optional<std::string> RevocationChecker::Complaint() const {
  if (asked_ == 0) return std::nullopt;
  const std::vector<ProcessId> members = Members();
  for (const Revocation& revocation : acknowledged_) {
    // The only copy may have gone with its disk, its node or its region.
    if (cluster_.WasReplaced(revocation.node) ||
        std::ranges::count(members, revocation.node) == 0) {
      continue;
    }
    for (const ProcessId process : members) {
      if (auto lack = Lack(process, revocation)) return lack;
    }
  }
  // Until the upgrade is finalized, events must stay with their process.
  const auto gossips = [this](ProcessId one) { return cluster_.admin_log(one).gossip().IsOn(); };
  if (std::ranges::none_of(members, gossips)) return std::nullopt;
  for (const ProcessId process : members) {
    const local::AdminLog& first = cluster_.admin_log(members.front());
    const local::AdminLog& log = cluster_.admin_log(process);
    if (log.revoked() != first.revoked() ||
        log.gossip().events().records() != first.gossip().events().records()) {
      return ToString(process) + " differs from the others in its revocations or events";
    }
  }
  return std::nullopt;
}

}  // namespace meridian::sim

#include "redis/sentinel/sentinel_referrals.h"

namespace meridian::redis {
namespace {

// A host that was told of a replica is noted once more, under this name.
std::string AsReplicaReader(const std::string& host) {
  return "replica-" + host;
}

}  // namespace

void SentinelReferrals::Refer(Instant now, const SentinelNode& node, const std::string& host,
                              SentinelRole role) {
  const auto note = [&](const std::string& name) {
    if (node.vicinity == Vicinity::kSelf) return OnReferred(now, name);
    if (auto& hosts = to_pass_on_[node.name]; hosts.size() < kHostsMax) hosts[name] = now;
  };
  note(host);
  if (role == SentinelRole::kReplica) note(AsReplicaReader(host));
}

void SentinelReferrals::OnReferred(Instant now, const std::string& host) {
  if (referred_at_.size() < kHostsMax || referred_at_.contains(host)) referred_at_[host] = now;
}

bool SentinelReferrals::Explains(Instant now, const std::string& host, Instant opened) const {
  const auto at = referred_at_.find(host);
  return now <= opened + kWindow && at != referred_at_.end() && at->second + kWindow >= opened;
}

bool SentinelReferrals::ExplainsAsReplica(Instant now, const std::string& host,
                                          Instant opened) const {
  return Explains(now, AsReplicaReader(host), opened);
}

void SentinelReferrals::NoteHomeClient(const std::string& host) {
  if (home_clients_.size() < kHostsMax) home_clients_.insert(host);
}

std::vector<std::string> SentinelReferrals::TakeHostsFor(const std::string& node,
                                                         std::size_t most) {
  std::vector<std::string> hosts;
  auto& waiting = to_pass_on_[node];
  while (!waiting.empty() && hosts.size() < most) {
    hosts.push_back(std::move(waiting.extract(waiting.begin()).key()));
  }
  if (waiting.empty()) to_pass_on_.erase(node);
  return hosts;
}

void SentinelReferrals::Forget(Instant now, const SentinelView& view) {
  const auto is_old = [&](const auto& one) { return now > one.second + 2 * kWindow; };
  std::erase_if(referred_at_, is_old);
  for (auto& [node, hosts] : to_pass_on_) std::erase_if(hosts, is_old);
  std::erase_if(to_pass_on_, [](const auto& one) { return one.second.empty(); });
  if (!view.is_stranded) home_clients_.clear();
}

}  // namespace meridian::redis

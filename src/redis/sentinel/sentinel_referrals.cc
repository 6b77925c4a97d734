#include "redis/sentinel/sentinel_referrals.h"

namespace meridian::redis {

bool SentinelReferrals::Refer(Instant now, const SentinelView& view, const SentinelNode& master,
                              const std::string& host) {
  if (view.is_stranded && home_clients_.contains(host)) return false;
  if (master.vicinity == Vicinity::kSelf) {
    OnReferred(now, host);
  } else if (auto& hosts = to_pass_on_[master.name]; hosts.size() < kHostsMax) {
    hosts[host] = now;
  }
  return true;
}

void SentinelReferrals::OnReferred(Instant now, const std::string& host) {
  if (referred_at_.size() < kHostsMax || referred_at_.contains(host)) referred_at_[host] = now;
}

bool SentinelReferrals::Explains(Instant now, const std::string& host, Instant opened) const {
  const auto at = referred_at_.find(host);
  return now <= opened + kWindow && at != referred_at_.end() && at->second + kWindow >= opened;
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

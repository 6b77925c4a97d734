#include "redis/sentinel/sentinel_referrals.h"

namespace meridian::redis {

const SentinelNode* SentinelReferrals::Refer(Instant now, const SentinelView& view,
                                             const std::string& host) {
  if (!view.master || (view.is_stranded && home_clients_.contains(host))) return nullptr;
  if (view.NamesSelf()) {
    OnReferred(now, host);
  } else if (to_pass_on_.size() < kHostsMax) {
    to_pass_on_.insert(host);
  }
  return &*view.master;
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

std::vector<std::string> SentinelReferrals::TakeHostsToPassOn(std::size_t most) {
  std::vector<std::string> hosts;
  while (!to_pass_on_.empty() && hosts.size() < most) {
    hosts.push_back(std::move(to_pass_on_.extract(to_pass_on_.begin()).value()));
  }
  return hosts;
}

void SentinelReferrals::Forget(Instant now, const SentinelView& view) {
  std::erase_if(referred_at_, [&](const auto& one) { return now > one.second + 2 * kWindow; });
  if (!view.is_stranded) home_clients_.clear();
  if (!view.master || view.NamesSelf()) to_pass_on_.clear();
}

}  // namespace meridian::redis

// Tells the connections that came by way of Sentinel from those that did not.
//
// A client asks on one connection and works on another, and only its host is common to both. So a
// connection counts as referred if it was opened at about the time when its host was named this
// node. A node that names another passes the host on to it. All tables are bounded.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "redis/sentinel/sentinel_view.h"

namespace meridian::redis {

class SentinelReferrals {
 public:
  // A referral explains the connections that are opened within this time before or after it.
  static constexpr Duration kWindow = std::chrono::seconds(4);
  static constexpr std::size_t kHostsMax = 16'384;

  // Whether the clients on that host have to ask another sentinel.
  bool TurnsAway(const SentinelView& view, const std::string& host) const {
    return view.is_stranded && home_clients_.contains(host);
  }
  // A client on that host is told of that node.
  void Refer(Instant now, const SentinelNode& node, const std::string& host, SentinelRole role);
  // Another node has named this one to that host.
  void OnReferred(Instant now, const std::string& host);
  // Ask this while the connection is young, for referrals of other nodes arrive late.
  bool Explains(Instant now, const std::string& host, Instant opened) const;
  bool ExplainsAsReplica(Instant now, const std::string& host, Instant opened) const;
  // A client on that host was sent away because it needs a home.
  void NoteHomeClient(const std::string& host);

  bool HasHostsFor(const std::string& node) const { return to_pass_on_.contains(node); }
  std::vector<std::string> TakeHostsFor(const std::string& node, std::size_t most);
  void Forget(Instant now, const SentinelView& view);

 private:
  std::map<std::string, Instant> referred_at_;
  std::map<std::string, std::map<std::string, Instant>> to_pass_on_;  // These are keyed by node.
  std::set<std::string> home_clients_;
};

}  // namespace meridian::redis

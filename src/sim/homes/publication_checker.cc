#include "sim/homes/publication_checker.h"

#include <algorithm>
#include <set>
#include <string>

#include "redis/subscriptions.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

bool HasRedisPort(const SimCluster& cluster, ProcessId node) {
  return std::ranges::any_of(cluster.ring(node.region).region().nodes, [&](const auto& member) {
    return member.id.value == node.number && member.redis.port != 0;
  });
}

}  // namespace

void PublicationChecker::Look() {
  for (const ProcessId node : cluster_.nodes()) {
    if (node.region > last_region_) continue;
    SimProcess& process = cluster_.at(node);
    process.WatchNotices([this, node](const Notice& notice) { OnNotice(node, notice); });
    const std::pair key(node, process.starts());
    if (!HasRedisPort(cluster_, node)) {
      if (subscribers_.contains(key)) subscribers_.at(key).last_without_port = cluster_.now();
    } else if (process.up() && cluster_.ring_node(node).replica().HasStarted()) {
      subscribers_.try_emplace(key, Subscriber{node, process.starts(), cluster_.now()});
    }
  }
}

void PublicationChecker::OnNotice(ProcessId node, const Notice& notice) {
  Heard heard{cluster_.now(), std::nullopt};
  if (notice.body != api::kMissedNotice) {
    cluster_.Ask(node, api::AnswerNotice{notice.id, Encode(redis::Finding{.counts = {1}})},
                 [](const api::ClientAnswer&) {});
    const Result<redis::Question> question = Decode<redis::Question>(notice.body);
    if (!question || question->words.at(0) != kHomeChannel) return;
    heard.op = std::stoull(question->words.at(1));
  }
  cluster_.trace().Add(heard.at, ToString(node) + (heard.op ? " hears #" + std::to_string(*heard.op)
                                                            : " is told of a gap"));
  const auto subscriber = subscribers_.find({node, cluster_.at(node).starts()});
  if (subscriber != subscribers_.end()) subscriber->second.heard.push_back(heard);
}

void PublicationChecker::CheckHeard(const Subscriber& subscriber, const HomeHistory& history,
                                    HomeCoverage& coverage, Violations& violations) const {
  std::set<std::size_t> all;
  std::map<std::size_t, std::size_t> last_of_connection;
  for (const Heard& heard : subscriber.heard) {
    if (!heard.op) ++coverage.gaps;
    if (!heard.op || history.at(*heard.op).node.region == subscriber.node.region) continue;
    const HomeOp& op = history[*heard.op];
    const std::string what = ToString(subscriber.node) + " has heard " + ToString(op);
    ++coverage.publications;
    if (!cluster_.topology().MayEnter(kHomePlacement, subscriber.node.region)) {
      violations.Add("leaked: " + what);
    } else if (!all.insert(op.id).second) {
      violations.Add("repeated: " + what + " twice");
    } else if (const std::size_t last = std::exchange(last_of_connection[op.connection], op.id);
               last > op.id) {
      violations.Add("reordered: " + what + " after #" + std::to_string(last));
    }
  }
}

bool PublicationChecker::HasMissed(const Subscriber& subscriber, const HomeOp& op,
                                   const HomeHistory& history, const HomeOutages& outages) {
  if (std::ranges::count(subscriber.heard, op.id, &Heard::op) != 0) return false;
  for (const Heard& heard : subscriber.heard) {
    if (heard.at < op.invoked) continue;
    if (!heard.op) return false;
    if (*heard.op > op.id && history[*heard.op].connection == op.connection) return true;
  }
  return subscriber.last_without_port < op.invoked &&
         !outages.IsGone(op.node, op.start, op.invoked) &&
         !outages.IsGone(subscriber.node, subscriber.start, op.invoked);
}

void PublicationChecker::Check(const HomeHistory& history, const HomeOutages& outages,
                               HomeCoverage& coverage, Violations& violations) const {
  for (const auto& [key, subscriber] : subscribers_) {
    const RegionId region = subscriber.node.region;
    CheckHeard(subscriber, history, coverage, violations);
    if (!cluster_.topology().MayEnter(kHomePlacement, region)) continue;
    for (const HomeOp& op : history) {
      const bool is_for_it = op.topic == HomeTopic::kMessages && op.node.region != region &&
                             op.outcome == RedisOutcome::kDone && op.invoked >= subscriber.since;
      if (!is_for_it || !HasMissed(subscriber, op, history, outages)) continue;
      violations.Add("missed: " + ToString(subscriber.node) + " was told neither of " +
                     ToString(op) + ", from " + ToString(op.node) + ", nor of a gap");
    }
  }
}

}  // namespace meridian::sim

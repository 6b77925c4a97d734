#include "sim/checkers/audit_checker.h"

#include <algorithm>

#include "local/messages/copy_messages.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {
namespace {

constexpr Duration kAuditPatience = std::chrono::seconds(30);

std::uint64_t FindingsOf(const local::AuditFigures& figures) {
  std::uint64_t all = 0;
  for (const std::uint64_t count : figures.findings) all += count;
  return all;
}

}  // namespace

void AuditChecker::OnSent(const Message& message) {
  if (message.to.role != Role::kNode || !expects_nothing_) return;
  if (message.from.role == Role::kGateway) return OnMend(message);
  const auto mend = UnpackIf<local::AuditMend>(message.body);
  const auto restore = UnpackIf<local::AuditRestore>(message.body);
  if (!mend && !restore) return;
  std::string what = "the audit of " + ToString(message.from) + " has " + ToString(message.to);
  if (mend && !mend->rows.empty()) {
    what += std::string(" mend ") + NameOf(mend->rows.front().cause);
  } else if (restore) {
    what += restore->rows.empty()
                ? std::string(" recount")
                : std::string(" restore ") + restore->rows.front().update.key.key + " for " +
                      NameOf(restore->rows.front().mend.cause);
  }
  violations_.Add(what);
}

void AuditChecker::OnMend(const Message& message) {
  const auto mend = UnpackIf<local::CopyMend>(message.body);
  if (!mend || mend->rows.empty()) return;
  const local::Restored& row = mend->rows.front();
  violations_.Add("the audit between regions has " + ToString(message.to) + " take " +
                  row.update.key.key + " for " + NameOf(row.mend.cause));
}

void AuditChecker::Check(SimCluster& cluster) {
  std::map<ProcessId, std::uint64_t> before;
  for (const ProcessId process : cluster.nodes()) {
    before[process] = cluster.ring_node(process).audit().Figures().rounds;
    cluster.Ask(process, api::BeginAudit{.rebuild = true}, [](const api::ClientAnswer&) {});
  }
  const auto is_done = [&](ProcessId process) {
    const local::AuditFigures figures = cluster.ring_node(process).audit().Figures();
    return figures.rounds > before[process] && !figures.running;
  };
  const Instant until = cluster.queue().now() + kAuditPatience;
  do {
    cluster.RunFor(std::chrono::milliseconds(100));
  } while (!std::ranges::all_of(cluster.nodes(), is_done) && cluster.queue().now() < until);
  for (const ProcessId process : cluster.nodes()) {
    const node::RingNode& node = cluster.ring_node(process);
    if (!is_done(process)) violations_.Add("the audit of " + ToString(process) + " does not end");
    if (FindingsOf(node.audit().Figures()) != 0) {
      violations_.Add("the audit of " + ToString(process) + " found something");
    }
    if (!node.audit().Figures().ttl_values) {
      violations_.Add("the audit of " + ToString(process) + " leaves values with a TTL out");
    }
    if (node.replica().counters().rows_unreadable != 0) {
      violations_.Add(ToString(process) + " met rows that cannot be read");
    }
  }
}

}  // namespace meridian::sim

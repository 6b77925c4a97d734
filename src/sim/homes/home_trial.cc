#include "sim/homes/home_trial.h"

#include <algorithm>

#include "sim/homes/delivery_checker.h"
#include "sim/homes/home_census.h"
#include "sim/homes/home_order_checker.h"
#include "sim/homes/home_workload.h"
#include "sim/homes/publication_checker.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

constexpr Duration kBetweenHomeLooks = std::chrono::milliseconds(50);
// An origin repeats its last number every second.
constexpr Duration kGapsToldWithin = std::chrono::milliseconds(2500);

}  // namespace

struct HomeTrial::Parts {
  Parts(SimCluster& cluster, Random random) : workload(cluster, random), publications(cluster) {}

  HomeWorkload workload;
  PublicationChecker publications;
  HomeOutages outages;
};

HomeTrial::HomeTrial(SimCluster& cluster, Random random) : cluster_(cluster) {
  if (cluster.topology().FindPlacement(kHomePlacement) == nullptr) return;
  parts_ = std::make_unique<Parts>(cluster, random);
}

HomeTrial::~HomeTrial() = default;

void HomeTrial::FormCrowds() {
  parts_->workload.FormCrowds();
}

void HomeTrial::Start(bool clocks_agree) {
  if (!parts_) return;
  Look();
  parts_->workload.Start(clocks_agree);
}

void HomeTrial::Look() {
  parts_->outages.Look(cluster_);
  parts_->publications.Look();
  cluster_.queue().After(kBetweenHomeLooks, [this] { Look(); });
}

void HomeTrial::Stop() {
  if (!parts_) return;
  parts_->workload.Stop();
  parts_->outages.healed_at = cluster_.now();
}

std::optional<std::string> HomeTrial::Complaint() {
  if (!parts_) return std::nullopt;
  const HomeCensus census = CensusOfHome(cluster_, ReplicasOfHome(cluster_).front());
  coverage_.pages = std::max(coverage_.pages, census.pages);
  const std::vector<const HomeOp*> waiting = parts_->workload.Waiting();
  for (const HomeOp* const op : waiting) {
    const std::string client = "a client of " + meridian::ToString(op->node) + " waits for ";
    const std::vector<Bytes> keys = op->AwaitedForEver();
    if (keys.empty()) return client + sim::ToString(*op);
    for (const Bytes& key : keys) {
      if (census.sizes.contains(key)) return client + key + ", which has elements";
    }
  }
  if (waiting.empty()) return census.complaint;
  parts_->workload.FeedWaiters();
  return "clients still wait for elements of the home";
}

void HomeTrial::Judge(Violations& violations) {
  if (!parts_) return;
  cluster_.RunFor(kGapsToldWithin);
  parts_->workload.ReadAllGroups();
  const HomeHistory& history = parts_->workload.history();
  coverage_.sent = history.size();
  CheckDeliveries(history, parts_->outages, coverage_, violations);
  CheckHomeOrder(history, parts_->outages, coverage_, violations);
  parts_->publications.Check(history, parts_->outages, coverage_, violations);
}

std::string HomeTrial::ToString() const {
  if (!parts_) return {};
  const topology::Placement& home = *cluster_.topology().FindPlacement(kHomePlacement);
  return std::string(home.restricted ? "; a restricted home" : "; a home") + " in region " +
         std::to_string(home.home.value);
}

}  // namespace meridian::sim

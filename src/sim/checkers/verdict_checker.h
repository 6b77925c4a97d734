// Asks for verdicts (api/verdict.h) at random instants, as an operator would, and holds them
// against what clients were told and what the replicas really have.
//
//     called safe  a region is called fit for clients, or fit to be stopped, although a put that a
//                  quorum had acknowledged before the inquiry is lacking where it should be
//     understated  a put that was acknowledged before the announced loss window is in no other
//                  region

#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "api/verdict.h"
#include "base/random.h"
#include "sim/checkers/dot_checker.h"
#include "sim/checkers/history.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class VerdictChecker {
 public:
  // The references must outlive this object.
  VerdictChecker(SimCluster& cluster, const History& history, const DotChecker& dots,
                 Violations& violations, Random random)
      : cluster_(cluster),
        history_(history),
        dots_(dots),
        violations_(violations),
        random_(random) {}

  void Start();
  // No further request is made.
  void Stop() { is_on_ = false; }
  std::size_t safe_verdicts() const { return safe_verdicts_; }

 private:
  void Begin();
  void Step();
  void Survey();
  void Compare(RegionId with);
  void AwaitComparison(ProcessId gateway, RegionId with, std::uint64_t id, Instant deadline);
  void CheckVerdict();
  void CheckLoss();
  // Whether the put was acknowledged before then by a quorum, none of whose disks was lost.
  bool IsPromised(const Op& put, Instant before) const;

  SimCluster& cluster_;
  const History& history_;
  const DotChecker& dots_;
  Violations& violations_;
  Random random_;
  bool is_on_ = false;
  api::Question question_ = api::Question::kFitForClients;
  std::optional<api::Inquiry> inquiry_;
  Instant began_;
  std::size_t safe_verdicts_ = 0;
};

}  // namespace meridian::sim

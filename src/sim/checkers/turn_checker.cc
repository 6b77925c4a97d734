#include "sim/checkers/turn_checker.h"

#include <algorithm>
#include <array>
#include <string>

#include "api/command.h"
#include "local/messages/ring_message.h"

namespace meridian::sim {
namespace {

// Remove an entry when its work is bounded. Do not add any.
constexpr std::array<Step, 6> kUnboundedSteps = {{
    // A repair recounts the leaf of each row that it restores, and each leaf that it adopts.
    {Step::Kind::kMessage, local::AuditRows::kNumber},
    {Step::Kind::kMessage, local::AuditRestore::kNumber},
    {Step::Kind::kMessage, local::CopyMend::kNumber},
    // A transaction reads its keys whole, up to its limit of about 20,000 rows.
    {Step::Kind::kMessage, local::OrderCall::kNumber},
    {Step::Kind::kRequest, api::Transact::kNumber},
    // It samples many partitions at once.
    {Step::Kind::kRequest, api::GetPartitionSizes::kNumber},
}};

std::string NameOfStep(Step step) {
  switch (step.kind) {
    case Step::Kind::kMessage: return "message " + std::to_string(step.number);
    case Step::Kind::kRequest: return "command " + std::to_string(step.number);
    case Step::Kind::kTimer: return "its timers";
    case Step::Kind::kDurable: return "a completed sync";
    case Step::Kind::kPrefetched: return "a completed prefetch";
    case Step::Kind::kOutput: break;
  }
  return "the end of a turn";
}

}  // namespace

void CheckRowsRead(ProcessId process, Step step, std::uint64_t rows, Violations& violations) {
  if (rows <= kRowsPerCallMax) return;
  const auto is_it = [&](Step known) {
    return known.kind == step.kind && known.number == step.number;
  };
  if (std::ranges::any_of(kUnboundedSteps, is_it)) return;
  violations.Add("unbounded: " + ToString(process) + " read " + std::to_string(rows) +
                 " rows for " + NameOfStep(step));
}

void ReportBlockingRead(ProcessId process, Step step, const std::string& entry,
                        Violations& violations) {
  violations.Add("blocked: " + ToString(process) + " waited for " + entry + ", for " +
                 NameOfStep(step));
}

}  // namespace meridian::sim

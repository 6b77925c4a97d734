// A node's parts for moves of keys: it reports to the mover, and may be the mover itself. Their
// messages go to other regions by way of a gateway.

#pragma once

#include <string>
#include <vector>

#include "node/client_service.h"
#include "node/moves/key_mover.h"
#include "node/moves/move_reporter.h"

namespace meridian::node {

class MoveService final : public local::Part {
 public:
  // All of these must outlive the service.
  struct Host {
    const topology::Ring& ring;
    Turn& turn;
    Log& log;
    const RingNodeOptions& options;
    local::ViewChange& views;
    const local::Liveness& liveness;
    local::Replica& replica;
    const local::HintStore& hints;
    ClientService& clients;
    std::function<bool()> serves;
  };

  explicit MoveService(const Host& host);

  void OnCall(Moment now, ProcessId way, local::KeyMoveCall call);
  void OnReport(Moment now, const local::KeyMoveReport& report) { mover_.OnReport(now, report); }
  // Call this with the answers of each turn, before any leaves.
  void TakeAnswers(std::vector<Answer>& answers) { mover_.TakeAnswers(answers); }
  const std::string& progress() const { return reporter_.progress(); }

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override { mover_.Describe(now, report); }

 private:
  void SendCall(Moment now, local::KeyMoveCall call, std::size_t repeats);
  void SendReport(local::KeyMoveReport report);
  void Serve(Moment now, RequestTag tag, const std::shared_ptr<api::Exchange>& exchange);

  const topology::Ring& ring_;
  Turn& turn_;
  ClientService& clients_;
  MoveReporter reporter_;
  KeyMover mover_;
  std::uint64_t view_ = 0;
  ProcessId way_;  // The last call has come from this node or gateway.
  // These are between this node's own two parts.
  std::vector<local::KeyMoveCall> own_calls_;
  std::vector<local::KeyMoveReport> own_reports_;
};

}  // namespace meridian::node

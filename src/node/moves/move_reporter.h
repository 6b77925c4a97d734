// A node's answers to the mover of keys: whether all of earlier terms has ended here, which keys
// have changed, and which writes it has seen.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "local/hints/hint_store.h"
#include "local/messages/key_move_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "node/moves/change_tracker.h"

namespace meridian::node {

class MoveReporter final : public local::Part {
 public:
  // All references must outlive the reporter.
  struct Host {
    const topology::Ring& ring;
    local::Replica& replica;
    const local::HintStore& hints;
    ChangeTracker& tracker;
    std::function<bool()> serves;  // The node has begun, and does not load.
    std::function<bool(std::uint64_t view)> has_request_before;
    // The report must not leave before all that was written is durable.
    std::function<void(Moment, local::KeyMoveReport)> send;
  };

  explicit MoveReporter(Host host) : host_(std::move(host)) {}

  // A call that meets a hindrance is answered again as soon as that is over.
  void OnCall(Moment now, local::KeyMoveCall call);
  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return hindered_ ? look_at_ : kNever; }

  // This is what the mover has said last of this move.
  const std::string& progress() const { return progress_; }

 private:
  std::string HindranceOf(const local::KeyMoveCall& call) const;
  std::string HindranceIn(PlacementId placement) const;
  void Answer(Moment now, const local::KeyMoveCall& call, std::string hindrance);

  const Host host_;
  std::uint64_t term_ = 0;
  std::uint64_t term_view_ = 0;  // The node has entered the term with this view, and at that time.
  Instant term_began_{};
  std::optional<local::KeyMoveCall> hindered_;
  Instant hindered_at_{};
  Instant look_at_{};
  std::string progress_;
};

}  // namespace meridian::node

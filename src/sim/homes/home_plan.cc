#include "sim/homes/home_plan.h"

#include "sim/faults/faults.h"
#include "wan/messages/messages.h"

namespace meridian::sim {

void HomePlan::Start() {
  if (random_.OneIn(2)) crashes_left_ = 4;
  if (random_.OneIn(2)) return;
  cluster_.network().Watch([this](const Message& message) {
    const bool is_request =
        message.body.starts_with(static_cast<char>(wan::RegionHomeRequest::kNumber));
    if (is_stopped_ || !is_request || !random_.OneIn(3)) return;
    cluster_.queue().After(DrawBetween(random_, {}, std::chrono::seconds(1)),
                           [this, message] { cluster_.network().Send(message); });
  });
}

void HomePlan::Stop() {
  is_stopped_ = true;
}

void HomePlan::OnPop(ProcessId node, Duration within) {
  if (crashes_left_ == 0 || !random_.OneIn(6)) return;
  --crashes_left_;
  cluster_.queue().After(DrawBetween(random_, {}, within), [this, node] {
    if (is_stopped_ || !cluster_.IsUp(node)) return;
    cluster_.Crash(node, false);
    cluster_.queue().After(DrawBetween(random_, {}, std::chrono::seconds(1)), [this, node] {
      if (!cluster_.IsUp(node)) cluster_.Start(node);
    });
  });
}

}  // namespace meridian::sim

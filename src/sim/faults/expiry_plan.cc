#include "sim/faults/expiry_plan.h"

#include <string>

#include "sim/checkers/region_checker.h"

namespace meridian::sim {

void ExpiryPlan::Start() {
  is_on_ = true;
  Race();
}

void ExpiryPlan::Race() {
  using std::chrono::milliseconds;
  if (!is_on_) return;
  cluster_.queue().After(milliseconds(random_.Between(1000, 3000)), [this] { Race(); });
  const ProcessId loser = random_.Pick(cluster_.nodes());
  const ProcessId winner = random_.Pick(cluster_.nodes());
  if (loser.region == winner.region) return;
  const api::OnKey on{"last", "race-" + std::to_string(++races_), {}};
  const Bytes value = "loser of " + on.key;
  const auto ignore = [](const api::ClientAnswer&) {};
  cluster_.Delay(value, cluster_.now() + milliseconds(random_.Between(3000, 12'000)));
  cluster_.Ask(loser, api::Put{on, value, {}}, ignore);
  const api::OnKey login{"last", "login-" + std::to_string(races_ % 4), {}};
  cluster_.Ask(winner, api::Put{login, "login of " + on.key, {}, kLongTtlMs}, ignore);
  const api::Put put{on, "winner of " + on.key, {}, random_.Between(100, 1500)};
  cluster_.queue().After(milliseconds(random_.Between(5, 300)),
                         [this, winner, put, ignore] { cluster_.Ask(winner, put, ignore); });
}

}  // namespace meridian::sim

#include "sim/checkers/count_checker.h"

#include <string>

namespace meridian::sim {

void CountChecker::OnIncrementEnded(const Bytes& counter, bool is_acknowledged) {
  Count& count = counts_[counter];
  --count.uncertain;
  if (is_acknowledged) ++count.acknowledged;
}

void CountChecker::OnPromised(RegionId region, const Bytes& what) {
  if (promised_.emplace(region, what).second || forgiven_.contains(region)) return;
  violations_.Add("given twice: " + what + " in region " + std::to_string(region.value));
}

void CountChecker::CheckCount(RegionId region, const Bytes& counter, std::int64_t found) {
  const Count& count = counts_[counter];
  if (found >= count.acknowledged && found <= count.acknowledged + count.uncertain) return;
  violations_.Add("miscounted: " + counter + " is " + std::to_string(found) + " in region " +
                  std::to_string(region.value) + ", but " + std::to_string(count.acknowledged) +
                  " increments were acknowledged and " + std::to_string(count.uncertain) +
                  " are uncertain");
}

}  // namespace meridian::sim

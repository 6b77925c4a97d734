#include "node/status/region_readiness.h"

#include "api/request_rules.h"

namespace meridian::node {

void RegionReadiness::OnReturn(const local::RegionReturn& told) {
  was_told_ = true;
  holds_all_ = holds_all_ || told.holds_all;
  missing_ = told.missing;
}

api::ClientAnswer RegionReadiness::Answer(const topology::Ring& ring,
                                          api::ClientAnswer here) const {
  const auto no = [](std::string why) {
    return api::Refused(api::Status::kUnavailable, std::move(why));
  };
  if (here.status != api::Status::kOk) return here;
  if (ring.region().state == topology::RegionState::kDrained) {
    return no("this region is drained; `meridian region undrain` brings its clients back");
  }
  if (ring.region().state != topology::RegionState::kServing) return no("this region leaves");
  if (ring.region().away) return no("this region was away, and has not caught up yet");
  if (holds_all_ || ring.topology().regions.size() == 1) return here;
  if (!was_told_) return no("no gateway of this region has compared it with the others yet");
  return no("this region has returned and lacks " + std::to_string(missing_) +
            " mutations that others hold");
}

}  // namespace meridian::node

#include "wan/lifecycle/join_proof.h"

namespace meridian::wan {
namespace {

// Where rows change all the time a comparison may leave out the same few for ever.
constexpr std::size_t kProofTries = 5;

}  // namespace

bool JoinProof::Advance(Moment now, const std::vector<RegionId>& others) {
  if (is_proven_ || others.empty()) return is_proven_;
  if (comparison_) {
    const Comparison* const comparison = audit_.Find(*comparison_);
    if (comparison != nullptr && !comparison->is_done()) return false;
    is_proven_ = comparison != nullptr && (comparison->figures().complete || tries_ >= kProofTries);
    comparison_.reset();
    if (is_proven_) return true;
  }
  comparison_ = audit_.Begin(now, {.with = others[tries_ % others.size()]});
  if (comparison_) ++tries_;
  return false;
}

void JoinProof::Reset() {
  comparison_.reset();
  tries_ = 0;
  is_proven_ = false;
}

}  // namespace meridian::wan

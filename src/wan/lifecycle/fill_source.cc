#include "wan/lifecycle/fill_source.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr Duration kFillPatience = std::chrono::seconds(4);
// An operator's choice outlasts the restart of a node.
constexpr Duration kNamedFillPatience = std::chrono::seconds(60);

}  // namespace

void FillSource::Choose(Moment now, const std::vector<Candidate>& alive, std::uint64_t missing) {
  if (missing != missing_) changed_ = now.monotonic;
  missing_ = missing;
  const auto named = std::ranges::find_if(alive, &Candidate::is_named);
  if (named != alive.end() && current_ != named->id && !tried_.contains(named->id)) {
    current_ = named->id;
    changed_ = now.monotonic;
  }
  if (current_) {
    const bool is_alive = std::ranges::find(alive, *current_, &Candidate::id) != alive.end();
    const bool is_named = named != alive.end() && named->id == current_;
    if (is_alive && now.monotonic - changed_ < (is_named ? kNamedFillPatience : kFillPatience)) {
      return;
    }
    tried_.insert(*current_);
    current_.reset();
  }
  const Candidate* nearest = nullptr;
  for (const Candidate& candidate : alive) {
    if (tried_.contains(candidate.id)) continue;
    if (nearest == nullptr || candidate.round_trip < nearest->round_trip) nearest = &candidate;
  }
  if (nearest == nullptr) return;
  current_ = nearest->id;
  changed_ = now.monotonic;
}

}  // namespace meridian::wan

// Which region fills this one while it joins: the nearest from which anything comes.
//
//     source.Choose(now, {{eu, 20 ms}, {us, 80 ms}}, missing)    each second
//     source.current()    eu; when eu falls silent or brings nothing for a while: us;
//                         nobody once all were tried: then each region brings its own rows
//
// All regions hold the same, so one of them is enough, and the others' links stay free. What it
// does not have itself comes from the others at the end.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "base/ids.h"
#include "base/time.h"

namespace meridian::wan {

class FillSource {
 public:
  struct Candidate {
    RegionId id;
    Duration round_trip{};
    bool is_named = false;  // The topology prefers it to the nearest one.
  };

  // `alive`: the regions that hold what is to come and can be heard. `missing`: a figure that
  // changes while the source brings anything, such as the mutations that are still to come.
  void Choose(Moment now, const std::vector<Candidate>& alive, std::uint64_t missing);
  std::optional<RegionId> current() const { return current_; }
  void Reset() { *this = {}; }

 private:
  std::optional<RegionId> current_;
  std::set<RegionId> tried_;
  std::uint64_t missing_ = 0;
  Instant changed_{};
};

}  // namespace meridian::wan

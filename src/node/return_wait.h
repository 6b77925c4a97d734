// How long a node that has started waits for its region to catch up with the others.
//
// The wait has no limit while some gateway says that rows are still to come. It ends a few seconds
// after the last gateway has fallen silent, and soon after all of them have given up.

#pragma once

#include <algorithm>
#include <map>

#include "base/ids.h"
#include "base/time.h"

namespace meridian::node {

class ReturnWait {
 public:
  bool is_open() const { return is_open_; }
  void Open() { is_open_ = true; }
  void End() { is_open_ = false; }

  // The gateways get their few seconds from now on.
  void Renew(Instant now) { first_answers_by_ = now + kGatewayIsSilentAfter; }
  void OnAnswer(Instant now, ProcessId gateway, bool has_given_up) {
    awaited_until_[gateway] = has_given_up ? now : now + kGatewayIsSilentAfter;
    // Another gateway may hear the regions that this one is cut off from.
    first_answers_by_ = std::min(first_answers_by_, now + kOtherGatewaysAnswerWithin);
  }
  bool HasRunOut(Instant now) const {
    return now >= first_answers_by_ &&
           std::ranges::all_of(awaited_until_, [&](const auto& one) { return now >= one.second; });
  }

 private:
  static constexpr Duration kGatewayIsSilentAfter = std::chrono::seconds(5);
  static constexpr Duration kOtherGatewaysAnswerWithin = std::chrono::milliseconds(500);

  bool is_open_ = false;
  Instant first_answers_by_ = kNever;
  std::map<ProcessId, Instant> awaited_until_;
};

}  // namespace meridian::node

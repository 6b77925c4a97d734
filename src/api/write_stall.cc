#include "api/write_stall.h"

#include <string>

#include "api/request_rules.h"

namespace meridian::api {
namespace {

// Released clients and nodes cannot decode a new status, so a hung disk is known by these words.
constexpr std::string_view kHungEnding = ", and has made no progress for seconds; try again later";

}  // namespace

ClientAnswer StallRefusal(std::string_view node, Duration stalled_for) {
  return Refused(Status::kOverloaded,
                 std::string("the disk of ")
                     .append(node)
                     .append(" is behind with its writes")
                     .append(stalled_for < kDiskHungAfter ? "; try again later" : kHungEnding));
}

bool IsPassingOverload(const ClientAnswer& answer) {
  return answer.status == Status::kOverloaded && !answer.maybe &&
         !answer.message.ends_with(kHungEnding);
}

}  // namespace meridian::api

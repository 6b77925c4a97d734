// Requests to a gateway that compares its region with another one, as commands.
//
//     POST /repair?region=eu-west&namespace=packages&prefix=a&mend=true  ->  BeginComparison
//     GET /repair/7?from=1000                                            ->  GetComparison{7, 1000}
//
// Only `region` has to be there. Other parameters are refused, for a misspelt one would have more
// rows mended than were meant.

#pragma once

#include "api/command.h"
#include "base/result.h"

namespace meridian::io {

Result<std::uint64_t> NumberOf(const std::string& what, ByteView text);

// `id` is what follows /repair/. Failures are kInvalidArgument.
Result<api::Command> ReadRepairOrder(ByteView query);
Result<api::Command> ReadRepairQuestion(ByteView id, ByteView query);

}  // namespace meridian::io

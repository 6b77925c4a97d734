// Reads the parts of a URL: percent escapes, and the parameters of a query.
//
//     PercentDecode("a%2Fb+%00")     the bytes a / b + and 0
//     ParseQuery("R=2&&after=a%26b&all")     {R, 2}, {after, a&b}, {all, ""}
//
// A plus sign and dots stand for themselves. A percent sign without two hex digits is refused.
// Every failure is kInvalidArgument, with a message for the client.
//
// The servers use this for each HTTP request. They do not load libcurl, and Boost.URL needs a newer
// Boost than they do and refuses paths such as /kv/{user}:1.

#pragma once

#include <initializer_list>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

using QueryParameters = std::vector<std::pair<Bytes, Bytes>>;
using Named = std::map<Bytes, Bytes>;

Result<Bytes> PercentDecode(ByteView text);
// Returns the decoded names and values, in their order.
Result<QueryParameters> ParseQuery(ByteView query);
// Refuses a name that is not among `known`, or that is there twice.
Result<Named> ParseNamed(ByteView query, std::initializer_list<std::string_view> known);

}  // namespace meridian::io

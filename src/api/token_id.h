// The id by which an access token is logged and revoked: 16 hex digits and 4 check digits.
//
// Servers keep no list of the tokens that exist, so only the check digits can expose a mistyped id.

#pragma once

#include <string>
#include <string_view>

#include "base/bytes.h"

namespace meridian::api {

// The same seed always gives the same id.
std::string TokenIdFrom(ByteView seed);
bool IsTokenId(std::string_view text);

}  // namespace meridian::api

// The credentials that tools show to servers: those of the file that MERIDIAN_CREDENTIALS names.
//
//     export MERIDIAN_CREDENTIALS=$PWD/credentials/admin.keys
//     if (const Credentials* own = EnvironmentCredentials()) ...
//
// So whatever a tool starts shows the same.

#pragma once

#include "io/security/credentials.h"

namespace meridian::io {

inline constexpr const char* kCredentialsVariable = "MERIDIAN_CREDENTIALS";

// Null when the variable is not set, or its file cannot be read. The file is read again when a
// second has passed, so that a long command outlives a rotation. Earlier results stay valid.
const Credentials* EnvironmentCredentials();

}  // namespace meridian::io

// Who proves what between gateways. Both functions may be asked at any time: keys are replaced and
// topologies change while connections stand.

#pragma once

#include <functional>
#include <string>

#include "base/ids.h"
#include "io/security/tls.h"

namespace meridian::io {

struct WanSecurity {
  std::function<TlsContext()> tls;                // for the next connection
  std::function<std::string(ProcessId)> name_of;  // as certificates have it
};

}  // namespace meridian::io

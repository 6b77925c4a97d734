// Decides which local address a port of this process binds.

#pragma once

#include <string>

#include "io/security/exposure.h"
#include "topology/topology.h"

namespace meridian::apps {

// Like topology::Listening, but a process with a host name and no `listen` binds all IPv6 addresses
// as well, if the machine has IPv6 and `exposure` allows it.
topology::Address ListenAddress(const topology::Topology& topology, const std::string& process,
                                const topology::Address& port, const io::Exposure& exposure);

}  // namespace meridian::apps

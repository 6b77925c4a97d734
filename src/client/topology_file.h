// Reads the topology file that a client is opened with.
//
//     const auto topology = client::LoadTopology("/etc/meridian/topology.yaml");

#pragma once

#include <string>

#include "base/result.h"
#include "topology/topology.h"
#include "topology/topology_text.h"

namespace meridian::client {

// kIo if the file cannot be read; kInvalidArgument with every mistake, as "file:line: what".
Result<topology::Topology> LoadTopology(const std::string& file);

// The same for text that was read already, with what it is silent about.
Result<topology::TopologyFile> ParseTopologyFile(const std::string& file, const Bytes& text);

}  // namespace meridian::client

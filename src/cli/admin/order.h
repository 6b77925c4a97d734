// Gives an order about the topology to a region that decides, and tells what became of it.

#pragma once

#include "io/http/http_client.h"
#include "topology/topology.h"

namespace meridian::cli {

// Asks its nodes one after the other, until one has an answer. Prints "epoch 7 is decided", or
// complains. The exit code. While the nodes put the order off, as they do during the last steps of
// the change before, it is repeated four times a second.
int GiveOrder(const topology::Region& region, const io::HttpCall& call, int repeats = 60);

// The call that makes `file` the topology of that epoch.
io::HttpCall ApplyCall(std::uint64_t epoch, Bytes file);

}  // namespace meridian::cli

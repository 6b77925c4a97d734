// The topology in force as operators and clients are shown it: JSON of GET /topology; and where
// client libraries send their requests.
//
//     {"epoch": 2, "view": 3, "stage": "transitional", "complete": false,
//      "awaited": ["us-east-6"], ...}

#pragma once

#include <string>
#include <vector>

#include "local/membership/view_change.h"
#include "local/transfer/partition_bootstrap.h"

namespace meridian::node {

std::string TopologyJson(const topology::Ring& ring, const local::ViewChange& view_change,
                         const local::PartitionBootstrapFigures& filling,
                         const local::ReceiveProgress& fill, std::size_t partition_handoff,
                         const std::string& key_move_progress = {});

// For a client library that knows the view of this number: an encoded ClientLayout when there is a
// newer one, else nothing.
api::ClientAnswer NewerLayout(const topology::Ring& ring, std::uint64_t known_view);

}  // namespace meridian::node

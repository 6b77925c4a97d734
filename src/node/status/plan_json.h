// What a changed topology would do, as POST /topology/plan shows it to pages and programs.
//
//     {"from_epoch": 1, "to_epoch": 2, "changes": [...], "notes": [...], "risks": [...],
//      "refusals": [...],
//      "regions": {"us-east": {"copies": 768, "moves": [{"placement": 1, "partition": 17,
//                                                        "from": "us-east-1", "to": "us-east-4"}],
//                              "nodes": [{"name": "us-east-1", "before": 256, "after": 192}]}}}
//
// It is planned from what is in force here, as an apply would be. `meridian topology plan` shows
// the same with more detail.

#pragma once

#include "api/answer.h"
#include "topology/view.h"

namespace meridian::node {

// kBadRequest, with every mistake and its line, for a file that is no topology.
api::ClientAnswer PlanAnswer(const topology::View& view, const Bytes& file);

}  // namespace meridian::node

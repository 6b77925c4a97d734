// The page of /status: what the parts of a node report (api/report.h), as one JSON object. And
// /ready.

#pragma once

#include <nlohmann/json_fwd.hpp>

#include "api/answer.h"
#include "api/report.h"
#include "local/membership/failure_detector.h"
#include "local/replica/replica.h"

namespace meridian::node {

nlohmann::json StatusJson(const api::Report& report);

// Whether requests at local_quorum would succeed now, if they were sent to this node.
api::ClientAnswer ReadyAnswer(Moment now, const topology::Ring& ring, const local::Replica& replica,
                              const local::FailureDetector& detector);
// How many partitions lack a quorum, as this node sees it.
std::size_t PartitionsWithoutQuorum(Moment now, const topology::Ring& ring,
                                    const local::Replica& replica,
                                    const local::FailureDetector& detector);
// /ready/node: whether this node, with so much room on its disk, can serve as well as its peers.
api::ClientAnswer NodeReadyAnswer(Moment now, const topology::Ring& ring,
                                  const local::Replica& replica,
                                  const local::FailureDetector& detector);

}  // namespace meridian::node

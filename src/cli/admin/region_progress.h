// How far a region is with a change, put together from what each of its nodes tells: GET /topology.
//
//     us-east-1   view 3, waiting for us-east-4     moves nothing
//     us-east-4   view 3                            12 of 48 partitions, 3.1 MB, 9 s left
//     ──> view 3, waiting for us-east-4; 12 of 48 partitions, 3.1 MB, 9 s left
//
// The epoch and whom it waits for are the same at all who know the view. How much has moved is
// known only to the nodes that gain.

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace meridian::cli {

// The page of the node that is furthest, its `moving` that of all nodes in its epoch together; null
// without pages.
nlohmann::json RegionProgress(const std::vector<nlohmann::json>& pages);

// "us-east: epoch 2, view 3, staging, waiting for us-east-4; 12 of 48 partitions, 3.1 MB, 9 s left"
std::string ProgressLine(const std::string& region, const nlohmann::json& progress,
                         std::uint64_t newest_epoch);

// Describes the move of keys that the newest of the regions tell, or returns an empty text.
// `regions` has the progress of each by its name.
std::string KeyMoveLines(const nlohmann::json& regions);

std::uint64_t EpochOf(const nlohmann::json& page);

}  // namespace meridian::cli

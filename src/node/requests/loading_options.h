// What a node is told about its disk, to decide whether its region is loading (region_loading.h).

#pragma once

#include <cstdint>

namespace meridian::node {

struct LoadingOptions {
  // This differs between a disk and a copy of it. 0 means that it is not known.
  std::uint64_t disk_birth = 0;
  // The node has never had another disk. Only a simulation can know that.
  bool is_first_disk = false;
};

}  // namespace meridian::node

// The topology file that a process was started with, beside what the ring goes by.
//
//     the topology file says other than epoch 1, which the ring goes by: 512 partitions instead of
//     256; namespace carts comes. To apply it, give it epoch 2:
//     meridian topology apply FILE --version 2
//
// A ring goes on with what was applied to it, whatever the files of its processes say by now. Who
// edits a file and restarts, as with any other configuration, has to be told.

#pragma once

#include <optional>
#include <string>

#include "topology/topology.h"

namespace meridian::topology {

// What differs, shortly, and what to do; nothing when both say the same. `name`: of the file.
std::optional<std::string> FileMismatch(const Topology& file, const Topology& in_force,
                                        const std::string& name = "FILE");

// Compares once, as soon as it is known what is in force.
class StartFile {
 public:
  explicit StartFile(Topology file) : file_(std::move(file)) {}

  // What to tell. A process may have missed an epoch while it was down, so a file of a later one is
  // judged only when the others have had time to speak.
  std::optional<std::string> Compare(const Topology& in_force, bool others_had_time);

 private:
  std::optional<Topology> file_;  // until it is compared
};

}  // namespace meridian::topology

// Whose disk this is: the node of the system that first started on it, for good. The same record
// says which format the disk has (base/format.h).
//
//     RequireOwnDisk(disk, {"production", {1}, {2}, "us-east-2"})
//       an empty disk                              ──> fine; the node writes its name on it
//       staging's volume, or that of another node  ──> refused, with both names
//
// Checked before anything else is read or written. A node that ran on another's disk would show
// staging's rows in production, or be believed to hold what is elsewhere.

#pragma once

#include "base/check.h"
#include "base/format.h"
#include "base/ports.h"
#include "base/turn.h"
#include "topology/topology.h"

namespace meridian::local {

struct DiskOwner {
  std::string system;
  RegionId region;
  NodeId node;
  std::string name;  // for people; it may change

  // Requires a node.
  static DiskOwner Of(const topology::Topology& topology, ProcessId self) {
    MERIDIAN_CHECK(self.role == Role::kNode);
    return {topology.system, self.region, {self.number}, topology.NameOf(self)};
  }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(system, region, node, name);
  }
};

// kInvalidArgument with what to do when the disk is another's, or of a format or revision that
// this release does not run on.
Result<Done> RequireOwnDisk(const Storage& disk, const DiskOwner& self);
// The same of the record alone, which is stored under this key. kCorrupt when it is none.
inline constexpr ByteView kOwnerKey = "owner";
Result<Done> RequireOwner(ByteView record, const DiskOwner& self);

// Returns kNoFormat for a disk that is empty, or has not learned its system's format.
Format FormatOfDisk(const Storage& disk);

// Once, at the start: writes the name on a disk that has none. Returns the disk's format.
Format ClaimDisk(Turn& turn, const DiskOwner& self);

// Requires a format above the disk's. Releases that lack the format refuse the disk from then on.
void SetDiskFormat(Turn& turn, const DiskOwner& self, Format format);

}  // namespace meridian::local

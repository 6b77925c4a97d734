// What one process knows about its region at this moment. Verdicts are made from it (verdict.h).
//
// A gateway has the reports of all nodes of its region, so any one gateway can speak for the
// region's disks. Only its watermarks are limited to its own share of the partitions. A node tells
// just its region, its epoch and whether it has its quorums.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/codec.h"
#include "base/result.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"

namespace meridian::api {

struct PartitionEvidence {
  crdt::PartitionKey key;
  // What some live replica has. That includes every write that was acknowledged at a quorum. It is
  // missing while hints wait, or while too few replicas report.
  std::optional<crdt::SeenVector> acknowledged;
  crdt::SeenVector held;  // by a quorum of live replicas

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, acknowledged, held);
  }
};

// The watermarks between this region and another one.
struct LinkEvidence {
  RegionId region;
  bool is_heard = false;
  // This region holds what the other had acknowledged by then, by the other's clock. 0: unknown.
  std::uint64_t received_until_ms = 0;
  std::uint64_t unreceived = 0;  // mutations after that
  // The other region holds what this one had acknowledged so long ago, of this gateway's share.
  std::optional<std::uint64_t> delivered_ms_ago;
  std::uint64_t undelivered = 0;  // mutations of that share

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, is_heard, received_until_ms, unreceived, delivered_ms_ago, undelivered);
  }
};

struct Evidence {
  RegionId region;
  Epoch epoch;
  bool is_of_gateway = false;
  std::string state = "ready";  // as `region status` names it
  bool has_quorums = false;     // in every partition
  bool invites_clients = false;
  std::uint64_t clock_ms = 0;  // since 1970
  std::uint32_t share = 0;
  std::uint32_t shares = 0;  // 0: The gateway has no share yet.
  std::vector<LinkEvidence> links;
  std::uint64_t age_ms = 0;                   // of the oldest report that `partitions` is made from
  std::vector<PartitionEvidence> partitions;  // of placements that other regions hold too

  template <class Archive>
  void serialize(Archive& archive) {
    // Release 0.5 reads the second `is_of_gateway` as saying that there are dots.
    archive(region, epoch, is_of_gateway, state, has_quorums, invites_clients, clock_ms, share,
            shares, links, is_of_gateway, age_ms, partitions);
  }
};

Bytes EncodeEvidence(const Evidence& evidence);
Result<Evidence> DecodeEvidence(ByteView bytes);

}  // namespace meridian::api

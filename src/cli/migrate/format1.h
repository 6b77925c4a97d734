// Reads what a node of format 1 (release 0.1) left on its disk.
//
//     row key  =  placement:u16  token:u64  namespace:u16  length:u16  key
//
// The token was XXH3-64 of the key, seeded with the namespace's number. Rows have today's encoding.
// There were only registers, nothing expired, and tombstones were never collected. The structs here
// mirror that release's records and must not follow later changes.

#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ports.h"
#include "crdt/partition_key.h"
#include "crdt/policy.h"
#include "crdt/row.h"
#include "crdt/seen_vector.h"

namespace meridian::cli::format1 {

// The first byte of every record.
inline constexpr std::uint8_t kRecordVersion = 1;

// A process has three addresses, each a host and a port.
using Addresses = std::array<std::pair<std::string, std::uint16_t>, 3>;

struct Node {
  NodeId id;
  std::string name;
  std::string rack;
  std::uint32_t weight = 0;
  Addresses addresses;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, rack, weight, addresses);
  }
};

struct Gateway {
  std::uint32_t id = 0;
  std::string name;
  Addresses addresses;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, addresses);
  }
};

struct Region {
  RegionId id;
  std::string name;
  std::vector<Node> nodes;
  std::vector<Gateway> gateways;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, nodes, gateways);
  }
};

struct Placement {
  PlacementId id;
  std::string name;
  std::map<RegionId, std::uint32_t> replicas;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, replicas);
  }
};

struct Namespace {
  NamespaceId id;
  std::string name;
  PlacementId placement;
  crdt::Policy policy = crdt::Policy::kSiblings;
  std::uint8_t durability = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, placement, policy, durability);
    codec::Require(policy <= crdt::Policy::kLww, "unknown policy");
  }
};

struct Topology {
  Epoch epoch{1};
  unsigned partition_bits = 0;
  std::uint32_t key_bytes = 0;
  std::uint32_t value_bytes = 0;
  std::vector<Region> regions;
  std::vector<Placement> placements;
  std::vector<Namespace> namespaces;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch, partition_bits, key_bytes, value_bytes, regions, placements, namespaces);
  }
};

struct PreferenceList {
  std::vector<NodeId> nodes;  // The primaries come first, then the fallback nodes.
  std::uint32_t primaries = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nodes, primaries);
  }
};

struct Layout {
  Topology topology;
  Bytes text;
  // The innermost vector has one list for each partition.
  std::map<RegionId, std::map<PlacementId, std::vector<PreferenceList>>> tables;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(topology, text, tables);
  }
};

struct View {
  static constexpr std::uint8_t kFilling = 1;

  std::uint64_t number = 0;
  std::uint8_t stage = 0;
  Layout layout;
  std::optional<Layout> former;

  // Returns the layout whose primaries hold all rows.
  const Layout& Serving() const { return stage == kFilling && former ? *former : layout; }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, stage, layout, former);
  }
};

struct Hint {
  std::uint64_t since_ms = 0;
  std::uint32_t needed = 0;
  crdt::Row row;
  crdt::SeenVector listed;
  std::vector<NodeId> absent;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(since_ms, needed, row, listed, absent);
  }
};

// A node's incarnation and mark. Both only rise, so they tell an outdated copy of its disk.
using DiskAge = std::pair<std::uint32_t, std::uint64_t>;

// What a disk says about itself and its system. It does not name its own node.
struct DiskFacts {
  std::optional<View> view;  // A node that never joined has none.
  DiskAge age;
  std::map<NodeId, DiskAge> peers;       // These are the other nodes of its region.
  std::set<crdt::PartitionKey> filling;  // These partitions still lack rows.
  std::set<PlacementId> placements;      // The log has writes to these placements,
  std::set<Actor> writers;               // which were made by these actors.
};

// Fails with kInvalidArgument for a disk of a later format, and with kCorrupt for a damaged one.
Result<DiskFacts> ReadDiskFacts(const Storage& disk);

struct RowName {
  PlacementId placement;
  NamespaceId space;
  Bytes key;
};

Bytes StorageKeyOf(const RowName& name);
Result<RowName> ParseRowName(ByteView storage_key);

// Decodes a value of the column `data` or `hint`.
Result<crdt::Row> DecodeCopy(Column column, ByteView value);

// Joins two copies as that release did. Under lww the highest stamp wins, even a tombstone's.
// Fails if the copies have different contents under one dot.
Result<crdt::Row> JoinCopies(const crdt::Row& one, crdt::Row other, crdt::Policy policy);

// Returns what a read showed: equal values once, in the order of their dots.
std::vector<Bytes> LiveValues(crdt::Row row);

}  // namespace meridian::cli::format1

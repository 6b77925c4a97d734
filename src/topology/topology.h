// The topology: every region, rack, node, gateway, placement and namespace, at one epoch.
//
//     Topology ── regions ── nodes (rack, weight, addresses)
//         │            └──── gateways
//         ├────── placements: which regions, N in each, restricted
//         └────── namespaces: placement, policy, durability, grow_only, write level
//
// An immutable value. Everything in a region that must agree on "who" (preference lists, WAN
// shares) is a pure function of it. topology/topology_text reads it from YAML and vouches for the
// invariants: ids and names are unique, references resolve, N is at most the region's nodes with a
// weight above 0. As bytes it travels between processes that agreed on it, and on disk.
//
// Fields of format 3 are encoded only where they are used, behind a mark that makes the previous
// release refuse the bytes. A topology that uses none of them has the bytes of format 2. Those of
// later formats come last, each behind a mark of their own.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/cluster_slot.h"
#include "base/codec.h"
#include "base/host_port.h"
#include "base/ids.h"
#include "base/shards.h"
#include "crdt/policy.h"

namespace meridian::topology {

// Where others reach something, and where the process itself listens when that is another place:
// behind a translation of addresses, in a container, or under a name.
struct Address {
  std::string host;  // a name or an address; IPv6 without brackets
  std::uint16_t port = 0;
  std::string listen_host = {};   // an address of the process's own machine; empty: see Listening
  std::uint16_t listen_port = 0;  // 0: `port`

  friend bool operator==(const Address&, const Address&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(host, port, listen_host, listen_port);
  }
};

// Where the process listens: at the host itself if that is an address, else on all of its machine.
Address Listening(const Address& address);

// "127.0.0.1:7101", "[::1]:7101"
inline std::string ToString(const Address& address) {
  return JoinHostPort(address.host, address.port);
}

struct Node {
  NodeId id;
  std::string name;  // unique in the system: "us-east-1"
  std::string rack;
  std::uint32_t weight = 100;  // share of partitions, relative to the other nodes of the region
  Address http;
  Address ring;           // ZeroMQ, for peers and gateways of the region
  Address client;         // ZeroMQ, for the client library
  Address redis;          // for clients of Redis; port 0: they are not served
  Address sentinel = {};  // Sentinel clients ask here, unless the port is 0.

  // A weight that no node has tells that `redis` follows: so the bytes of all others, on disks and
  // between processes, are as they were before there was one.
  template <class Archive>
  void serialize(Archive& archive) {
    constexpr std::uint32_t kHasRedis = 1U << 16;
    std::uint32_t marked = weight + (redis.port == 0 ? 0 : kHasRedis);
    archive(id, name, rack, marked, http, ring, client);
    if (marked >= kHasRedis) {
      archive(redis);
      codec::Require(redis.port != 0, "a port for clients of Redis that is none");
    }
    if (weight != marked % kHasRedis) weight = marked % kHasRedis;  // never while it is written
  }
};

struct Gateway {
  std::uint32_t id = 0;  // unique in the region
  std::string name;      // "us-east-gw-1"
  Address http;
  Address ring;  // ZeroMQ, for the nodes of the region
  Address wan;   // TCP, for gateways of other regions

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, http, ring, wan);
  }
};

enum class RegionState : std::uint8_t {
  kServing,
  kDrained,  // serves as before, and says that clients should go elsewhere
  kLeaving,  // refuses writes, until the others hold all that it has
  kRemoved,  // for good: it holds no placement, and its id is never used again
};

struct Region {
  RegionId id;
  std::string name;
  RegionState state = RegionState::kServing;
  std::vector<Node> nodes;        // ascending id
  std::vector<Gateway> gateways;  // ascending id
  bool away = false;          // the others collect without waiting for it, until it has caught up
  RegionId filled_from = {};  // While it joins, it prefers this source to the nearest one.
  std::uint32_t shards = 1;   // Each of its nodes has so many (base/shards.h).

  // Returns the ids of all shards of all nodes, ascending.
  std::vector<NodeId> Members() const;
  bool HasMember(NodeId member) const;
  // Returns the node that runs this member, or that would with more shards, or else null.
  const Node* NodeOf(NodeId member) const;
  bool AllowsShards() const { return nodes.empty() || nodes.back().id.value <= kShardedNodeIdMax; }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, state, nodes, gateways, away);
    codec::Require(state <= RegionState::kRemoved, "unknown state of a region");
  }
};

// Reads or writes a 16-bit number together with a mark, and returns the mark.
template <class Archive, class Number>
bool SerializeMarked(Archive& archive, Number& number, bool is_marked) {
  const std::uint32_t mark = 1U << 16;
  std::uint32_t both = number + (is_marked ? mark : 0U);
  archive(both);
  codec::Require(both < 2 * mark, "number out of range");
  if (number != both % mark) number = static_cast<Number>(both % mark);  // Only when reading.
  return both >= mark;
}

// What a home can lose without losing an answered write. With either, it keeps a log for standbys.
enum class Survives : std::uint8_t { kUnset, kNode, kRegion };

struct Placement {
  PlacementId id;
  std::string name;
  std::map<RegionId, std::uint32_t> replicas;  // N of each region that holds it; at least 1
  bool restricted = false;   // Its rows neither reach nor pass through any other region.
  PlacementId file_id = {};  // See Namespace::file_id.
  // If this is set, the placement acts as one Redis server there, and other regions forward to it.
  // With a log, this is only where that begins, and the log says where the home is now.
  RegionId home = {};

  // The system keeps these two (topology/placement_holders.h); no file has them.
  RegionId leaving = {};  // One of `replicas` that serves no clients, and is handing its rows over.
  std::vector<RegionId> released = {};  // Former holders that must erase their rows, ascending.

  Survives survives = Survives::kUnset;
  // Unless this is 0, the oldest keys are deleted to keep one copy near so many live bytes.
  std::uint64_t evict_above = 0;

  // Whether clients may read and write it in that region.
  bool IsServedIn(RegionId region) const { return region != leaving && replicas.contains(region); }
  // `replicas` as a file gives them: without the region that is leaving.
  std::map<RegionId, std::uint32_t> Staying() const;
  bool HasReleased(RegionId region) const;
  bool IsCache() const { return evict_above != 0; }
  bool IsHome() const { return home != RegionId{}; }
  // Then each region has a private copy, whose rows are never merged with another's.
  bool HasLog() const { return survives != Survives::kUnset; }
  // Whether rows are merged between regions.
  bool IsShared() const { return replicas.size() > 1 && !HasLog(); }
  bool IsSharedWith(RegionId region) const { return replicas.contains(region) && !HasLog(); }
  bool UsesFormat3() const {
    return restricted || file_id != PlacementId{} || leaving != RegionId{} || !released.empty();
  }

  template <class Archive>
  void serialize(Archive& archive) {
    const bool has_more = SerializeMarked(archive, id.value, UsesFormat3());
    archive(name, replicas);
    if (has_more) archive(restricted, file_id, leaving, released);
    codec::Require(has_more == UsesFormat3(), "a mark without fields");
    codec::Require(leaving == RegionId{} || replicas.contains(leaving),
                   "a leaver that holds nothing");
  }
};

using Policy = crdt::Policy;
enum class Durability : std::uint8_t { kSync, kOs };
enum class WriteLevel : std::uint8_t { kLocalQuorum, kGlobalQuorum };
enum class ReadLevel : std::uint8_t { kLocalQuorum, kOne };
// How the regions of a Redis database without a home get along (base/merge_rules.h).
enum class Merge : std::uint8_t {
  kUnset,  // The file has no `merge`. In a running system, the database is of an earlier format.
  kStrict,
  kLoose,
  kUndecided,  // The system has noted that the database began in format 6, without a `merge`.
};

struct Namespace {
  NamespaceId id;
  std::string name;
  PlacementId placement;
  Policy policy = Policy::kSiblings;
  Durability durability = Durability::kSync;
  bool grow_only = false;       // counters refuse to go down, and sets to lose members
  std::uint32_t changes_s = 0;  // for how long its feed of changes reaches back; 0: it has none
  WriteLevel write_level = WriteLevel::kLocalQuorum;  // The default for its writes.
  // The id in the operator's file, if that might have been used before and the system therefore
  // chose another `id` to store rows under (topology/stored_ids.h). Otherwise 0.
  NamespaceId file_id = {};
  // Its Redis database, unless the order of ids gives it (topology/databases.h).
  std::optional<std::uint16_t> database = {};
  bool linearizable = false;  // Redis commands are refused where they cannot be put in order.
  bool allow_flush = false;   // FLUSHDB may delete all of its keys.
  std::string keyspace_events = {};  // These are the letters of Redis' notify-keyspace-events.
  ReadLevel read_level = ReadLevel::kLocalQuorum;  // This is the default of its Redis clients.
  Merge merge = Merge::kUnset;
  // With any, it has only the keys of its database that begin so. They ascend.
  std::vector<std::string> prefixes = {};
  // The file no longer has it, and the system keeps it until its keys have moved.
  bool is_leaving = false;

  bool UsesFormat3() const {
    return write_level != WriteLevel::kLocalQuorum || file_id != NamespaceId{} ||
           database.has_value() || linearizable || allow_flush;
  }

  template <class Archive>
  void serialize(Archive& archive) {
    const bool has_more = SerializeMarked(archive, id.value, UsesFormat3());
    archive(name, placement, policy, durability, grow_only, changes_s);
    if (has_more) archive(write_level, file_id, database, linearizable, allow_flush);
    codec::Require(has_more == UsesFormat3(), "a mark without fields");
    codec::Require(write_level <= WriteLevel::kGlobalQuorum, "unknown write level");
    codec::Require(policy <= Policy::kLww, "unknown policy");
    codec::Require(durability <= Durability::kOs, "unknown durability");
  }
};

struct Limits {
  std::uint32_t key_bytes = 1024;
  std::uint32_t value_bytes = 1 << 20;
  // What log rows that wait for a region may take of a node's disk (local/collection/cut_budget.h).
  std::uint32_t held_percent = 10;  // 0: no bound
  std::uint64_t held_bytes = 0;     // in its place, unless 0

  friend bool operator==(const Limits&, const Limits&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(key_bytes, value_bytes, held_percent, held_bytes);
  }
};

// The settings of the link between two regions. They hold in both directions.
struct Link {
  RegionId one;
  RegionId other;                         // This is the higher id.
  std::uint64_t cap_bits_per_second = 0;  // With 0, each gateway's own setting holds.
  bool paused = false;                    // Merged rows wait, and everything else passes.

  friend bool operator==(const Link&, const Link&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(one, other, cap_bits_per_second, paused);
    codec::Require(one < other, "the regions of a link are out of order");
  }
};

// The keys of the database that begin with the prefix, and with no longer one, are in the
// namespace.
struct KeyRoute {
  std::uint16_t database = 0;
  std::string prefix;
  NamespaceId space;

  friend auto operator<=>(const KeyRoute&, const KeyRoute&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(database, prefix, space);
  }
};

// Keys on their way to the namespaces that the file gives them (topology/key_moves.h).
struct KeyMove {
  enum class Stage : std::uint8_t { kCopying, kHolding, kErasing };

  Stage stage = Stage::kCopying;
  // All routes of the databases that change. Until the stage of erasing, these serve.
  std::vector<KeyRoute> former;
  std::uint64_t mover = 0;  // This names the start of the node that drives it, or is 0.
  std::uint64_t term = 0;   // The move last changed in this epoch. The mover's writes name it.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(stage, former, mover, term);
    codec::Require(stage <= Stage::kErasing, "unknown stage of a move");
  }
};

// A move takes epochs of its own, which must not make the operator's next file seem outdated.
struct LastEdit {
  Epoch stated;   // The file had this epoch.
  Epoch applied;  // It became this one.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(stated, applied);
  }
};

struct Topology {
  std::string system;           // its name, by which disks and processes of another one are refused
  Epoch epoch{1};               // 0: a file that leaves it out
  unsigned partition_bits = 8;  // Q = 2^bits, fixed at creation
  Limits limits;
  RegionId decided_by;                // 0: the first region that serves
  std::vector<Region> regions;        // ascending id
  std::vector<Placement> placements;  // ascending id
  std::vector<Namespace> namespaces;  // ascending id
  // Web pages of these origins may use HTTP (topology/web_origin.h); {"*"}: all pages.
  std::vector<std::string> cors;
  // Clients of Redis are told who holds what, as by a cluster of Redis.
  bool redis_cluster = false;
  // Namespaces that were taken out, in ascending id. Their rows are still stored, so their ids and
  // Redis databases go to no other namespace. The system keeps this list; no file has it.
  std::vector<Namespace> retired = {};
  // Messages of Pub/Sub reach other regions from every database, and not only from those of homes.
  bool global_pubsub = false;
  std::vector<Link> links = {};  // They ascend by their regions.
  // With `redis_cluster`, a node lists and counts only the keys of its own slots.
  bool redis_sharded = false;
  // It was read from a file that has no `pubsub`. This is not encoded.
  bool omits_pubsub = false;
  // The system keeps these three; no file has them.
  std::optional<KeyMove> key_move = {};
  std::uint32_t committed_moves = 0;
  std::optional<LastEdit> last_edit = {};

  std::uint32_t partitions() const { return 1U << partition_bits; }

  // Null when there is none of that name or id.
  const Region* FindRegion(RegionId id) const;
  const Region* FindRegion(const std::string& name) const;
  // The region whose nodes decide about the next topology. Null when no region serves.
  const Region* DecidingRegion() const;
  bool IsRemoved(RegionId id) const;
  bool IsAway(RegionId id) const;
  // The regions may come in either order. A link that is not listed has the defaults.
  Link LinkBetween(RegionId one, RegionId other) const;

  bool Has(ProcessId process) const;
  // Whether the region serves, drained or not.
  static bool Serves(const Region& region) { return region.state < RegionState::kLeaving; }
  const Placement* FindPlacement(PlacementId id) const;
  // Whether rows of the placement may be sent to the region, if only to be passed on. False for a
  // placement that this topology does not have.
  bool MayEnter(PlacementId placement, RegionId region) const;
  const Namespace* FindNamespace(NamespaceId id) const;
  const Namespace* FindNamespace(const std::string& name) const;
  // Whether a write there is acknowledged when it is durable only; of an unknown one, it is.
  bool Syncs(NamespaceId id) const;
  // "us-east-1", "eu-west-gw-1"; "2.7" for a process that the topology does not have. A shard has
  // the name of its node.
  std::string NameOf(ProcessId process) const;
  // Returns the placement of the namespace if that is a home, or else null.
  const Placement* HomeOf(const Namespace& space) const;
  // A home keeps all its rows in this one of its partitions.
  PartitionId PartitionOfHome(PlacementId id) const {
    return {static_cast<std::uint16_t>(id.value % partitions())};
  }
  // Whether release 0.2 could not read it.
  bool UsesFormat3() const;
  // Whether release 0.3 could not read it.
  bool UsesFormat4() const;
  // Whether it has fields that came with release 0.5.
  bool UsesFormat5() const {
    return HasLinkSettings() || HasCaches() || HasDiscovery() || HasReadLevels();
  }
  bool HasLinkSettings() const;
  bool HasCaches() const;
  bool HasDiscovery() const;  // Whether it has a sentinel port, or is sharded.
  bool HasReadLevels() const;
  // Whether any namespace has a `merge`, which came with release 0.6.
  bool HasMerging() const;
  // Whether it has prefixes, or keys have ever moved. Those came with release 0.6 too.
  bool HasKeyRoutes() const;
  // Whether the nodes of any region have several shards. They are of release 0.6 as well.
  bool HasShards() const;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(system, epoch);
    constexpr unsigned kOfFormat4 = 1U << 8;
    constexpr unsigned kOfLinks = 1U << 9;
    constexpr unsigned kOfCaches = 1U << 10;
    constexpr unsigned kOfDiscovery = 1U << 11;
    constexpr unsigned kOfReadLevels = 1U << 12;
    constexpr unsigned kOfMerging = 1U << 13;
    constexpr unsigned kOfKeyRoutes = 1U << 14;
    constexpr unsigned kOfShards = 1U << 15;
    unsigned bits = partition_bits + (UsesFormat4() ? kOfFormat4 : 0U) +
                    (HasLinkSettings() ? kOfLinks : 0U) + (HasCaches() ? kOfCaches : 0U) +
                    (HasDiscovery() ? kOfDiscovery : 0U) + (HasReadLevels() ? kOfReadLevels : 0U) +
                    (HasMerging() ? kOfMerging : 0U) + (HasKeyRoutes() ? kOfKeyRoutes : 0U) +
                    (HasShards() ? kOfShards : 0U);
    const bool has_retired = SerializeMarked(archive, bits, !retired.empty());
    if (partition_bits != bits % kOfFormat4) partition_bits = bits % kOfFormat4;  // when reading
    archive(limits, decided_by, regions, placements, namespaces, cors, redis_cluster);
    if (has_retired) archive(retired);
    codec::Require(has_retired == !retired.empty(), "a mark without fields");
    codec::Require(partition_bits <= kSlotBits, "too many partitions");
    if ((bits & kOfFormat4) != 0) SerializeFormat4(archive);
    if ((bits & kOfLinks) != 0) SerializeLinks(archive);
    if ((bits & kOfCaches) != 0) SerializeCaches(archive);
    if ((bits & kOfDiscovery) != 0) SerializeDiscovery(archive);
    if ((bits & kOfReadLevels) != 0) SerializeReadLevels(archive);
    if ((bits & kOfMerging) != 0) SerializeMerging(archive);
    if ((bits & kOfKeyRoutes) != 0) SerializeKeyRoutes(archive);
    if ((bits & kOfShards) != 0) SerializeShards(archive);
  }

 private:
  // Whether each key of each database has one namespace, before and after a move.
  bool HasSoundKeyRoutes() const;
  template <class Archive>
  void SerializeShards(Archive& archive) {
    for (Region& region : regions) {
      archive(region.shards);
      const bool fits = region.shards != 0 && region.shards <= kShardsMax && region.AllowsShards();
      codec::Require(region.shards == 1 || fits, "a number of shards that cannot be");
    }
    codec::Require(HasShards(), "a mark without fields");
  }
  template <class Archive>
  void SerializeKeyRoutes(Archive& archive) {
    for (Namespace& space : namespaces) archive(space.prefixes, space.is_leaving);
    archive(key_move, committed_moves, last_edit);
    codec::Require(HasKeyRoutes(), "a mark without fields");
    if constexpr (Archive::is_loading::value) {
      codec::Require(HasSoundKeyRoutes(), "keys without a namespace");
    }
  }
  template <class Archive>
  void SerializeMerging(Archive& archive) {
    for (Namespace& space : namespaces) {
      archive(space.merge);
      codec::Require(space.merge <= Merge::kUndecided, "unknown way to merge");
    }
    codec::Require(HasMerging(), "a mark without fields");
  }
  template <class Archive>
  void SerializeReadLevels(Archive& archive) {
    for (Namespace& space : namespaces) {
      archive(space.read_level);
      codec::Require(space.read_level <= ReadLevel::kOne, "unknown read level");
    }
    codec::Require(HasReadLevels(), "a mark without fields");
  }
  template <class Archive>
  void SerializeCaches(Archive& archive) {
    for (Placement& placement : placements) archive(placement.evict_above);
    codec::Require(HasCaches(), "a mark without fields");
  }
  template <class Archive>
  void SerializeDiscovery(Archive& archive) {
    for (Region& region : regions) {
      for (Node& node : region.nodes) archive(node.sentinel);
    }
    archive(redis_sharded);
    codec::Require(HasDiscovery(), "a mark without fields");
  }
  template <class Archive>
  void SerializeLinks(Archive& archive) {
    for (Region& region : regions) archive(region.filled_from);
    archive(links);
    codec::Require(HasLinkSettings(), "a mark without fields");
  }
  template <class Archive>
  void SerializeFormat4(Archive& archive) {
    for (Placement& placement : placements) {
      if (!SerializeMarked(archive, placement.home.value, placement.HasLog())) continue;
      archive(placement.survives);
      codec::Require(
          placement.HasLog() && placement.survives <= Survives::kRegion && placement.IsHome(),
          "an unknown kind of home");
    }
    for (Namespace& space : namespaces) archive(space.keyspace_events);
    archive(global_pubsub);
    codec::Require(UsesFormat4(), "a mark without fields");
  }
};

// The epoch with which `region` takes the decisions over from a region that is lost, above all that
// the lost one may still decide: epochs go up by a million and then belong to who took over. Of two
// that do it at once the higher one lasts everywhere.
Epoch TakeOverEpoch(Epoch present, RegionId region);
// How many take-overs lie behind this epoch.
std::uint64_t TakeOversBefore(Epoch epoch);

}  // namespace meridian::topology

// What a server of Redis' protocol knows: of one connection's client, and around all of them.

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/access.h"
#include "api/cluster_map.h"
#include "base/command_limits.h"
#include "base/database_routing.h"
#include "base/merge_rules.h"
#include "base/result.h"
#include "base/time.h"
#include "redis/reply.h"
#include "redis/sentinel/sentinel_view.h"
#include "redis/user_session.h"

namespace meridian::redis {

class Subscriber;
struct Division;

// What SELECT chooses: a namespace in which the last write of a value is shown.
struct Database {
  std::string space;
  std::uint16_t placement = 0;   // where lists of its keys begin
  bool is_linearizable = false;  // Its commands never fall back.
  bool allows_flush = false;
  bool is_global = false;  // Its writes are at global_quorum.
  unsigned partition_bits = 0;
  unsigned write_quorum = 1;  // So many nodes of the region hold each acknowledged write.
  bool is_home = false;
  bool publishes_everywhere = false;  // Its messages reach other regions.
  std::string keyspace_events{};
  std::uint64_t evict_above = 0;  // This is the size of its placement, if that is a cache.
  bool is_sharded = false;        // A node lists and counts only the keys of its own slots.
  bool syncs = true;              // Its writes are on disk when they are acknowledged.
  bool reads_nearest = false;     // In a call, this is what holds for its client.
  MergeRules merge{};
  bool scopes_channels = false;  // The system has Capability::kSystemWidePubSub.
  std::string main_space{};      // This stands for the whole database, if `space` is only a part.
  // If its keys lie in several namespaces or move, the fields above are those of its other keys.
  std::shared_ptr<const Division> division{};
  std::uint32_t committed_moves = 0;  // Keys have changed their namespace if this has changed.

  // A confined token needs this namespace to use the database's channels.
  const std::string& ChannelSpace() const { return main_space.empty() ? space : main_space; }
};

struct Division {
  std::size_t PlaceOf(ByteView key) const {
    const auto& servers = routing->servers;
    return static_cast<std::size_t>(std::ranges::lower_bound(servers, routing->ServerOf(key)) -
                                    servers.begin());
  }

  std::shared_ptr<const DatabaseRouting> routing;
  std::vector<Database> parts;  // There is one for each of the routing's servers.
};

// Why a command is run as several requests, and not as one step in its partition's order.
enum class Fallback : std::uint8_t { kNoMajority, kTooLarge };

// Whether the client wants its replies (CLIENT REPLY).
enum class Hearing : std::uint8_t { kOn, kSkipsNext, kOff };

struct Client {
  void NoteWriteTo(const Database& written) {
    fewest_copies = std::min(fewest_copies.value_or(written.write_quorum), written.write_quorum);
    are_writes_synced = are_writes_synced.value_or(true) && written.syncs;
  }

  std::uint64_t id = 0;
  std::string address;  // "127.0.0.1:50312"
  std::string local_address;
  Instant since;
  Resp resp = Resp::k2;
  std::size_t database = 0;
  Bytes name;
  Bytes library;
  Bytes library_version;
  Hearing hearing = Hearing::kOn;
  Bytes token;                      // that it has logged in with
  std::optional<api::Grant> grant;  // what the token grants
  Bytes last_command;
  Instant last_command_at;
  std::size_t channels = 0;  // These three count its subscriptions.
  std::size_t patterns = 0;
  std::size_t shard_channels = 0;
  std::optional<std::size_t> queued_commands;  // This has a value between MULTI and EXEC.
  bool is_blocked = false;
  bool is_monitor = false;
  bool has_killed_itself = false;
  UserSession session;
  std::optional<bool> reads_nearest;      // If it has not chosen, each database does.
  std::optional<unsigned> fewest_copies;  // This is the lowest quorum of any of its writes.
  std::optional<bool> are_writes_synced;  // This too has a value once it has written.
  Subscriber* subscriber = nullptr;       // who is told what is published; null: nobody can be
  bool has_asked_role = false;
  std::shared_ptr<const api::ClusterMap> told_map;  // It was the last that CLUSTER has shown it.
};

// Whether its access token is not for all of the system.
inline bool IsForSomeSpaces(const Client& client) {
  return client.grant && !client.grant->spaces.empty();
}

inline bool IsReadOnly(const Client& client) {
  return client.grant && client.grant->role <= api::Role::kRead;
}

// These are counted on one node, from its start.
struct EndedKeys {
  std::uint64_t evicted = 0;
  std::uint64_t expired = 0;
};

class Activity;
class ScanPlaces;
class ScriptCache;
class Subscriptions;
struct SpareCalls;

// Each may be empty, but for `databases` and `places`.
struct Surroundings {
  std::function<std::vector<Database>()> databases;  // in the order of their numbers
  // Judges access tokens; empty: there are no keys, and everybody may do everything.
  std::function<Result<api::Grant>(std::string_view token)> check;
  // For the log: who could not log in, and why.
  std::function<void(const std::string& who, const std::string& why)> refused;
  std::function<std::vector<Client>()> clients;  // all that are connected
  std::function<std::size_t()> client_count;     // If this is empty, `clients` are counted.
  std::function<std::size_t()> blocked_count;    // So many clients wait in a blocking command.
  // Closes the connections with these ids. It must not be empty if there are other clients.
  std::function<void(const std::set<std::uint64_t>& ids)> disconnect;
  // Says how to get a database with a home, for the error of a command that needs one.
  std::function<std::string()> home_advice;
  std::function<CommandLimits()> limits;  // They change with the topology.
  std::function<void(const Client&, std::string_view error)> on_over_limit;
  std::function<void(Fallback)> on_fallback;
  // Called with the name of each command that runs only because the upgrade is not finalized.
  std::function<void(std::string_view command)> on_cross_slot_write;
  // Called once for each answered command, except connection commands and those queued by MULTI.
  std::function<void(WallTime now, Duration latency, bool failed)> on_reply;
  Activity* activity = nullptr;            // If this is null, no commands are counted or shown.
  ScanPlaces* places = nullptr;            // where SSCAN and HSCAN go on
  ScriptCache* scripts = nullptr;          // null: none is kept
  Subscriptions* subscriptions = nullptr;  // null: nothing is published here
  // Whether clients are told who holds what, as by a cluster of Redis; empty: they are not.
  std::function<bool()> is_cluster;
  // Why the region is loading (api/loading.h), or an empty string while it serves.
  std::function<std::string()> why_loading;
  std::function<EndedKeys()> ended_keys;
  // Returns the present map of database 0, if it is sharded. It has no ranges otherwise.
  std::function<std::shared_ptr<const api::ClusterMap>()> shards;
  // Called before each command that may write. If it returns a reason, the connection ends with it.
  std::function<std::string_view(const Client&)> why_read_only;
  // This one must not be empty.
  std::function<std::shared_ptr<const SentinelView>()> sentinel = [] {
    return std::make_shared<const SentinelView>();
  };
  // A Sentinel client is told of that node, as the master of that name or as one of its replicas.
  std::function<void(const SentinelView&, const std::string& name, const SentinelNode&,
                     const Client&, SentinelRole)>
      refer;
  // Whether the client has to find another sentinel, because it needs a home that is out of reach.
  std::function<bool(const SentinelView&, const Client&)> is_turned_away;
  // Whether this node was listed as a replica to the client's host, at about the time it connected.
  std::function<bool(const Client&)> may_want_replica;
  // So many bytes of writes are on their way, of all connections with these surroundings.
  std::shared_ptr<std::size_t> write_bytes = std::make_shared<std::size_t>();
  mutable std::shared_ptr<SpareCalls> spare_calls;  // The first of those connections makes this.
  // These lines of INFO tell of the operating system and the process.
  std::vector<std::pair<std::string, std::string>> process_facts;
  std::string node;  // its name
  std::uint16_t port = 0;
  bool is_sentinel = false;  // This is the sentinel port, which serves no keys.
  std::size_t clients_max = 0;
  Instant started;

  CommandLimits Limits() const { return limits ? limits() : CommandLimits(); }
  std::string WhyLoading() const { return why_loading ? why_loading() : std::string(); }
};

}  // namespace meridian::redis

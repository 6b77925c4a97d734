#include "cli/transfer/region_databases.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "cli/database_namespaces.h"
#include "cli/in_force.h"
#include "cli/redis_ports.h"
#include "cli/transfer/region_deadlines.h"
#include "topology/databases.h"
#include "topology/key_routing.h"

namespace meridian::cli {
namespace {

// Requires a key of that namespace.
ByteView LongestPrefixIn(const topology::Namespace& space, ByteView key) {
  auto prefix = std::ranges::upper_bound(space.prefixes, key);
  while (prefix != space.prefixes.begin()) {
    if (key.starts_with(*--prefix)) return *prefix;
  }
  return {};
}

KeySpaces KeySpacesOf(const topology::Topology& topology) {
  return [&topology, databases = NamespacesByDatabase(topology),
          routing = topology::KeyRouting(topology)](std::uint32_t database, ByteView key) {
    const topology::Namespace* space = databases.at(database).front();
    if (const DatabaseRouting* const divided = routing.Of(space->id))
      space = topology.FindNamespace(divided->ServerOf(key));
    return KeySpace{topology.HomeOf(*space) == nullptr, LongestPrefixIn(*space, key), space->name};
  };
}

// Returns a key of each namespace that may have chosen ones. A prefix is a key of its namespace.
std::vector<Bytes> KeysOfChosenSpaces(const topology::Topology& topology, const Namespaces& spaces,
                                      const KeyChoice& choice) {
  const Bytes start = choice.pattern.substr(0, choice.pattern.find_first_of("*?[\\"));
  const NamespaceId of_start = NamespaceOfKey(topology, spaces.front()->id, start).id;
  const auto may_match = [&](const Bytes& prefix) { return prefix.starts_with(start); };
  std::vector<Bytes> keys;
  for (const topology::Namespace* const space : spaces) {
    if (choice.without.contains(space->name)) continue;
    if (space->id == of_start || std::ranges::any_of(space->prefixes, may_match))
      keys.push_back(space->prefixes.empty() ? Bytes() : space->prefixes.front());
  }
  return keys;
}

std::set<std::uint32_t> MovingDatabasesOf(const topology::Topology& topology) {
  std::set<std::uint32_t> numbers;
  if (!topology.key_move) return numbers;
  for (const topology::KeyRoute& route : topology.key_move->former) numbers.insert(route.database);
  return numbers;
}

std::set<std::uint32_t> DatabasesMovedSince(const topology::Topology& began,
                                            const topology::Topology& now) {
  std::set<std::uint32_t> numbers = MovingDatabasesOf(now);
  if (now.committed_moves == began.committed_moves) return numbers;
  std::vector<topology::KeyRoute> changed;
  std::ranges::set_symmetric_difference(StatedRoutesOf(began), StatedRoutesOf(now),
                                        std::back_inserter(changed));
  for (const topology::KeyRoute& route : changed) numbers.insert(route.database);
  return numbers;
}

}  // namespace

Result<RedisStoreOptions> RegionOptionsOf(const topology::Topology& topology,
                                          const topology::Region& region, const KeyChoice& choice) {
  for (const std::string& name : choice.without) {
    if (topology.FindNamespace(name) == nullptr)
      return Fail(ErrorCode::kInvalidArgument, "there is no namespace '" + name + "' to leave out");
  }
  RedisStoreOptions options{.addresses = RedisUrlsOf(region), .tls = RedisTlsOfSystem()};
  if (options.addresses.empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                "region " + region.name +
                    " serves no Redis clients: give its nodes a `redis` port in the topology file");
  }
  std::set<std::uint32_t>& served = options.region_databases.emplace();
  const auto is_left_out = [&](const auto* space) { return choice.without.contains(space->name); };
  const auto has_home = [&](const auto* space) { return topology.HomeOf(*space) != nullptr; };
  for (const auto& [number, spaces] : NamespacesByDatabase(topology)) {
    if (std::ranges::all_of(spaces, is_left_out) ||
        UnservedIn(topology, spaces, region.id) != nullptr)
      continue;
    served.insert(number);
    if (std::ranges::any_of(spaces, has_home)) options.home_databases.insert(number);
    if (spaces.size() > 1)
      options.keys_of_spaces[number] = KeysOfChosenSpaces(topology, spaces, choice);
  }
  options.space_of = KeySpacesOf(topology);
  options.region_deadlines =
      std::make_shared<RegionDeadlines>(topology, region.id, options.space_of);
  options.may_be_sharded = [&region](std::uint64_t epoch) {
    const std::optional<InForce> told = AskRegion(region);
    return !told || told->topology.epoch.value != epoch || told->topology.redis_sharded ||
           told->serving.topology.redis_sharded;
  };
  options.committed_moves = topology.committed_moves;
  options.moving_databases = MovingDatabasesOf(topology);
  options.databases_moved_since = [&topology, &region] {
    const std::optional<InForce> told = AskRegion(region);
    return told && told->topology.epoch > topology.epoch
               ? DatabasesMovedSince(topology, told->topology)
               : std::set<std::uint32_t>();
  };
  return options;
}

}  // namespace meridian::cli

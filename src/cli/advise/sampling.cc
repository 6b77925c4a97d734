#include "cli/advise/sampling.h"

#include <algorithm>
#include <future>
#include <memory>
#include <utility>

#include "cli/advise/monitoring.h"
#include "cli/redis_ports.h"
#include "cli/text.h"
#include "cli/transfer/server_info.h"
#include "io/loop/clocks.h"
#include "topology/databases.h"

namespace meridian::cli {
namespace {

using io::redis::RedisLink;

constexpr std::size_t kTtlsAtOnce = 1000;
constexpr int kRoundTripsMeasured = 3;
// After many deletes, pages may be empty.
constexpr std::uint32_t kKeysOfAPageMin = 50;

using StoresByDatabase = std::map<std::uint32_t, KeyStore*>;

Result<std::vector<ParsedReply>> AskAboutKeys(KeyStore& store, std::uint32_t database,
                                              const Bytes& command, std::span<const Bytes> keys) {
  std::vector<CommandWords> commands;
  commands.reserve(keys.size());
  for (const Bytes& key : keys) commands.push_back({command, key});
  Result<std::vector<ParsedReply>> replies = store.Ask(database, commands);
  if (!replies) return replies;
  const auto refused = std::ranges::find_if(*replies, &ParsedReply::IsError);
  return refused == replies->end() ? std::move(replies) : Fail(ErrorCode::kIo, refused->text);
}

Result<Done> SampleStoredKeys(KeyStore& store, std::uint32_t database, std::size_t shard,
                              std::size_t wanted, TrafficSample& sample) {
  Bytes cursor = "0";
  for (std::size_t met = 0; met < wanted;) {
    const Result<KeyPageOfStore> page = store.Scan(database, shard, cursor, "*");
    if (!page) return page.failure();
    const auto types = AskAboutKeys(store, database, "TYPE", page->keys);
    const auto ttls = types ? AskAboutKeys(store, database, "PTTL", page->keys) : types;
    if (!ttls) return ttls.failure();
    for (std::size_t i = 0; i < page->keys.size(); ++i)
      sample.AddStoredKey(database, page->keys[i], (*types)[i].text, (*ttls)[i].number);
    met += std::max<std::size_t>(page->keys.size(), kKeysOfAPageMin);
    cursor = page->cursor;
    if (cursor == "0") break;
  }
  return Done{};
}

Result<Done> CheckTtls(KeyStore& store, std::uint32_t database, std::span<const Bytes> keys,
                       TrafficSample& sample) {
  while (!keys.empty()) {
    const std::span<const Bytes> some = keys.first(std::min(keys.size(), kTtlsAtOnce));
    const auto ttls = AskAboutKeys(store, database, "PTTL", some);
    if (!ttls) return ttls.failure();
    for (std::size_t i = 0; i < some.size(); ++i)
      sample.AddTtl(database, some[i], (*ttls)[i].number);
    keys = keys.subspan(some.size());
  }
  return Done{};
}

void NoteUnreadKeys(std::uint32_t database, const std::string& why, Observation& seen) {
  seen.gaps.push_back("the keys of database " + std::to_string(database) +
                      " cannot be read: " + Escaped(why));
}

// Each server has its own scripts. Redis does not know SCRIPT SHOW.
void FetchScripts(const std::vector<MonitoredServer>& servers, TrafficSample& sample) {
  for (const MonitoredServer& server : servers) {
    const std::vector<Bytes> digests = sample.UnreadScripts();
    if (digests.empty()) return;
    if (!server.failure.empty()) continue;
    const auto link = RedisLink::Open(server.url, server.tls);
    std::vector<CommandWords> commands;
    commands.reserve(digests.size());
    for (const Bytes& digest : digests) commands.push_back({"SCRIPT", "SHOW", digest});
    if (!link || !(*link)->Send(commands)) continue;
    for (std::size_t i = 0; i < commands.size(); ++i) {
      const Result<ParsedReply> reply = (*link)->Receive();
      if (!reply) break;
      if (reply->kind == ParsedReply::Kind::kText) sample.AddScript(reply->text);
    }
  }
}

Result<Done> TakeSample(std::vector<MonitoredServer>& servers, StoresByDatabase stores,
                        std::size_t shards, SampleSize size, Observation& seen) {
  std::erase_if(stores, [&](const auto& entry) {
    for (std::size_t shard = 0; shard < shards; ++shard) {
      const Result<Done> read = SampleStoredKeys(*entry.second, entry.first, shard,
                                                 (size.keys + shards - 1) / shards, seen.sample);
      if (!read) return NoteUnreadKeys(entry.first, read.error().message, seen), true;
    }
    return false;
  });
  const Result<Duration> time = Monitor(servers, std::chrono::seconds(size.seconds), seen.sample);
  if (!time) return time.failure();
  seen.time = *time;
  for (const MonitoredServer& server : servers) {
    if (server.failure.empty()) {
      ++seen.servers;
    } else {
      seen.gaps.push_back("the sample lacks commands of " + server.name + ": " +
                          Escaped(server.failure));
    }
  }
  FetchScripts(servers, seen.sample);
  for (const auto& [database, keys] : seen.sample.KeysToCheck()) {
    const auto store = stores.find(database);
    const Result<Done> checked =
        store == stores.end() ? Done{} : CheckTtls(*store->second, database, keys, seen.sample);
    if (!checked) NoteUnreadKeys(database, checked.error().message, seen);
  }
  seen.sample.Conclude();
  return Done{};
}

std::optional<Duration> ShortestTimeOf(RedisLink& link, const CommandWords& command) {
  Duration shortest = Duration::max();
  for (int i = 0; i < kRoundTripsMeasured; ++i) {
    const Instant began = io::Now().monotonic;
    const auto replies = link.Ask({command});
    if (!replies || replies->front().IsError()) return std::nullopt;
    shortest = std::min(shortest, io::Now().monotonic - began);
  }
  return shortest;
}

// A PING takes as long as the way from here to the node.
std::optional<Duration> RoundTripToHome(const MonitoredServer& server, std::uint32_t database,
                                        const Bytes& key) {
  const auto link = RedisLink::Open(server.url, server.tls);
  if (!link || !(*link)->Ask({{"SELECT", std::to_string(database)}, {"MERIDIAN.READS", "ordered"}}))
    return std::nullopt;
  const std::optional<Duration> ping = ShortestTimeOf(**link, {"PING"});
  const std::optional<Duration> read = ShortestTimeOf(**link, {"EXISTS", key});
  if (!ping || !read) return std::nullopt;
  return std::max(*read - *ping, Duration());
}

void MeasureRoundTrips(const std::vector<MonitoredServer>& servers, Observation& seen) {
  const DatabaseLayout& layout = *seen.layout;
  std::map<std::pair<NamespaceId, RegionId>, std::future<std::optional<Duration>>> asked;
  for (const PrefixAdvice& entry : AdviceFor(seen.sample.tree())) {
    const topology::Namespace* const owner = layout.OwnerOf(entry.database, entry.prefix);
    if (owner == nullptr || layout.topology.HomeOf(*owner) == nullptr ||
        entry.evidence.requests.empty())
      continue;
    for (const MonitoredServer& server : servers) {
      if (!server.failure.empty() || asked.contains({owner->id, server.region})) continue;
      asked[{owner->id, server.region}] = std::async(std::launch::async, RoundTripToHome, server,
                                                     entry.database, entry.prefix + "\x01probe");
    }
  }
  for (auto& [way, answer] : asked) {
    if (const std::optional<Duration> time = answer.get())
      seen.round_trips[way.first][way.second] = *time;
  }
}

// Returns all nodes that serve Redis clients. Those that cannot be reached have their failure.
std::vector<MonitoredServer> ServersOfSystem(const topology::Topology& topology) {
  std::vector<MonitoredServer> servers;
  for (const topology::Region& region : topology.regions) {
    if (topology.IsRemoved(region.id)) continue;
    for (const io::redis::RedisUrl& url : RedisUrlsOf(region)) {
      const auto node = std::ranges::find_if(region.nodes, [&](const topology::Node& one) {
        return one.redis.host == url.host && one.redis.port == url.port;
      });
      servers.push_back({node->name, url, RedisTlsOfSystem(), region.id});
    }
  }
  std::vector<std::future<void>> tried;
  tried.reserve(servers.size());
  for (MonitoredServer& server : servers) {
    tried.push_back(std::async(std::launch::async, [&server] {
      const auto link = RedisLink::Open(server.url, server.tls);
      if (!link) server.failure = link.error().message;
    }));
  }
  for (std::future<void>& one : tried) one.get();
  return servers;
}

// Returns the region that is best asked for the keys of the namespace, or none.
RegionId RegionForKeys(const topology::Topology& topology, const topology::Namespace& space,
                       const std::vector<MonitoredServer>& servers) {
  const topology::Placement& placement = *topology.FindPlacement(space.placement);
  RegionId chosen{};
  for (const MonitoredServer& server : servers) {
    const bool serves = placement.IsHome() ? topology.MayEnter(placement.id, server.region)
                                           : placement.IsServedIn(server.region);
    if (server.failure.empty() && serves &&
        (chosen == RegionId{} || server.region == placement.home))
      chosen = server.region;
  }
  return chosen;
}

}  // namespace

Result<Done> ObserveRedis(const RedisStoreOptions& options, SampleSize size, Observation& seen) {
  const auto store = RedisStore::Open(options);
  const Result<StoreState> state = store ? (*store)->Inspect() : store.failure();
  if (!state) return state.failure();
  const auto link = RedisLink::Open(options.addresses.front(), options.tls);
  if (!link) return link.failure();
  const auto told = (*link)->Ask({{"INFO"}, {"CONFIG", "GET", "notify-keyspace-events"}});
  if (!told) return told.failure();
  std::vector<MonitoredServer> servers;
  for (const io::redis::RedisUrl& url : (*store)->servers())
    servers.push_back({ToString(url), url, (*store)->tls()});
  if (InfoField(told->front(), "server_name") == "server_name:meridian") {
    seen.gaps.emplace_back("this is a node of Meridian; to sample all nodes, give no URL");
  } else if (InfoField(told->front(), "role") == "role:slave" &&
             InfoField(told->front(), "cluster_enabled") != "cluster_enabled:1") {
    return Fail(ErrorCode::kInvalidArgument,
                "this is a replica, which does not see the commands of clients; name the primary");
  }
  if (told->back().list.size() == 2 && !told->back().list[1].text.empty())
    seen.warnings.emplace_back(
        "This Redis sends keyspace notifications. Prefixes that merge send none.");
  StoresByDatabase stores;
  for (const std::uint32_t database : (*store)->databases()) stores[database] = store->get();
  return TakeSample(servers, stores, state->shards, size, seen);
}

Result<Done> ObserveSystem(SampleSize size, Observation& seen) {
  const topology::Topology& topology = seen.layout->topology;
  std::vector<MonitoredServer> servers = ServersOfSystem(topology);
  if (servers.empty())
    return Fail(ErrorCode::kInvalidArgument, "no node of the topology has a `redis` port");
  std::map<RegionId, std::set<std::uint32_t>> databases;
  for (std::uint32_t number = 0; number < topology::DatabasesOf(topology).size(); ++number) {
    if (const topology::Namespace* const space = seen.layout->OwnerOf(number, ""))
      databases[RegionForKeys(topology, *space, servers)].insert(number);
  }
  std::vector<std::unique_ptr<RedisStore>> opened;
  StoresByDatabase stores;
  for (const auto& [region, numbers] : databases) {
    RedisStoreOptions options{
        .addresses = {}, .tls = RedisTlsOfSystem(), .region_databases = numbers};
    for (const MonitoredServer& server : servers) {
      if (server.region == region && server.failure.empty())
        options.addresses.push_back(server.url);
    }
    auto store = RedisStore::Open(std::move(options));
    for (const std::uint32_t number : numbers) {
      store ? void(stores[number] = store->get())
            : NoteUnreadKeys(number, store.error().message, seen);
    }
    if (store) opened.push_back(std::move(*store));
  }
  if (const Result<Done> taken = TakeSample(servers, stores, 1, size, seen); !taken)
    return taken.failure();
  MeasureRoundTrips(servers, seen);
  return Done{};
}

}  // namespace meridian::cli

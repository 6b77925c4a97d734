#include "redis/server_facts.h"

#include <algorithm>
#include <cstdio>

#include "api/loading.h"
#include "base/hash.h"
#include "redis/activity.h"
#include "redis/commands/sentinel_commands.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// Of the facts of the process, only this one is not in the section of the server.
constexpr ByteView kSystemMemoryField = "total_system_memory";

// 40 digits, others after each start.
std::string RunId(const Surroundings& around) {
  const std::string start = around.node + std::to_string(around.started.time_since_epoch().count());
  char digits[41];
  std::snprintf(digits, sizeof digits, "%016llx%016llx%08x",
                static_cast<unsigned long long>(HashOf(start)),
                static_cast<unsigned long long>(HashOf(start + '/')), 0U);
  return digits;
}

std::string WithDecimals(double number, int decimals) {
  char digits[48];
  std::snprintf(digits, sizeof digits, "%.*f", decimals, number);
  return digits;
}

// Returns "1.50M", as Redis writes it.
std::string BytesForPeople(std::uint64_t bytes) {
  static constexpr ByteView kUnits = "KMGT";
  if (bytes < 1024) return std::to_string(bytes) + 'B';
  double number = static_cast<double>(bytes) / 1024;
  std::size_t unit = 0;
  for (; number >= 1024 && unit + 1 < kUnits.size(); ++unit) number /= 1024;
  return WithDecimals(number, 2) + kUnits[unit];
}

InfoLines ServerSection(const Call& call) {
  const Surroundings& around = *call.around;
  const std::int64_t up = (call.now.monotonic - around.started) / std::chrono::seconds(1);
  InfoLines lines = {{"redis_version", std::string(kRedisVersion)},
                     {"redis_mode", std::string(ModeOf(around))},
                     {"server_name", "meridian"},
                     {"node", around.node},
                     {"arch_bits", "64"},
                     {"run_id", RunId(around)},
                     {"tcp_port", std::to_string(around.port)},
                     {"server_time_usec", std::to_string(call.now.wall.time_since_epoch().count())},
                     {"uptime_in_seconds", std::to_string(up)},
                     {"uptime_in_days", std::to_string(up / 86'400)}};
  for (const auto& fact : around.process_facts) {
    if (fact.first != kSystemMemoryField) lines.push_back(fact);
  }
  return lines;
}

InfoLines ClientsSection(const Call& call) {
  const Surroundings& around = *call.around;
  const std::size_t clients = around.client_count ? around.client_count()
                              : around.clients    ? around.clients().size()
                                                  : 0;
  InfoLines lines = {
      {"connected_clients", std::to_string(clients)},
      {"blocked_clients", std::to_string(around.blocked_count ? around.blocked_count() : 0)},
      {"tracking_clients", "0"}};
  if (around.clients_max != 0) lines.emplace_back("maxclients", std::to_string(around.clients_max));
  return lines;
}

// Job queues refuse a server that may evict, so only the databases of a cache say that it does.
const char* EvictionPolicyOf(const Database& database) {
  return database.evict_above == 0 ? "noeviction" : "allkeys-lru";
}

// The memory budget is no `maxmemory`: caches fill it, and it does not limit the data.
InfoLines MemorySection(const Call& call) {
  const Activity* const activity = call.around->activity;
  const ProcessUse use = activity == nullptr ? ProcessUse() : activity->UseOfProcess();
  InfoLines lines;
  const auto add = [&](const std::string& name, std::uint64_t bytes) {
    if (bytes == 0) return;
    lines.emplace_back(name, std::to_string(bytes));
    lines.emplace_back(name + "_human", BytesForPeople(bytes));
  };
  add("used_memory", use.resident_bytes);
  add("used_memory_rss", use.resident_bytes);
  add("used_memory_peak", use.peak_resident_bytes);
  if (use.peak_resident_bytes != 0) {
    const double part =
        static_cast<double>(use.resident_bytes) / static_cast<double>(use.peak_resident_bytes);
    lines.emplace_back("used_memory_peak_perc", WithDecimals(100 * part, 2) + '%');
  }
  for (const auto& [name, value] : call.around->process_facts) {
    if (name == kSystemMemoryField)
      add(name, static_cast<std::uint64_t>(IntegerIn(value).value_or(0)));
  }
  lines.emplace_back("number_of_functions", "0");
  lines.emplace_back("number_of_libraries", "0");
  lines.emplace_back("maxmemory", std::to_string(call.database.evict_above));
  lines.emplace_back("maxmemory_human", BytesForPeople(call.database.evict_above));
  lines.emplace_back("maxmemory_policy", EvictionPolicyOf(call.database));
  return lines;
}

InfoLines PersistenceSection(const Call& call) {
  const std::string why = call.around->WhyLoading();
  const bool serves = why.empty() || (call.database.is_home && api::SparesHomes(why));
  return {{"loading", serves ? "0" : "1"},  {"async_loading", "0"},
          {"rdb_bgsave_in_progress", "0"},  {"aof_enabled", "0"},
          {"aof_rewrite_in_progress", "0"}, {"aof_rewrite_scheduled", "0"}};
}

InfoLines StatsSection(const Call& call) {
  if (call.around->activity == nullptr) return {};
  const Traffic traffic = call.around->activity->TrafficAt(call.now.monotonic);
  std::uint64_t calls = 0;
  for (const CommandCounts& counts : traffic.commands) calls += counts.calls;
  const EndedKeys ended = call.around->ended_keys ? call.around->ended_keys() : EndedKeys();
  return {{"total_connections_received", std::to_string(traffic.connections)},
          {"total_commands_processed", std::to_string(calls)},
          {"instantaneous_ops_per_sec", std::to_string(traffic.calls_last_second)},
          {"total_net_input_bytes", std::to_string(traffic.input_bytes)},
          {"total_net_output_bytes", std::to_string(traffic.output_bytes)},
          {"rejected_connections", std::to_string(traffic.rejected_connections)},
          {"expired_keys", std::to_string(ended.expired)},
          {"evicted_keys", std::to_string(ended.evicted)},
          {"keyspace_hits", std::to_string(traffic.lookups.hits)},
          {"keyspace_misses", std::to_string(traffic.lookups.misses)}};
}

// A client that wants a replica leaves a master, and one that wants a master leaves a replica. Both
// stay with a server that names no role.
InfoLines ReplicationSection(const Call& call) {
  InfoLines lines = {{"role", "master"},
                     {"connected_slaves", "0"},
                     {"master_failover_state", "no-failover"},
                     {"repl_backlog_active", "0"}};
  const auto& may_want_replica = call.around->may_want_replica;
  if (may_want_replica && may_want_replica(*call.client)) lines.erase(lines.begin());
  return lines;
}

InfoLines CpuSection(const Call& call) {
  if (call.around->activity == nullptr) return {};
  const ProcessUse use = call.around->activity->UseOfProcess();
  const auto seconds = [](std::chrono::duration<double> time) {
    return WithDecimals(time.count(), 6);
  };
  return {{"used_cpu_sys", seconds(use.system_time)}, {"used_cpu_user", seconds(use.user_time)}};
}

// These counts would tell a tenant what the others send.
InfoLines CommandsSection(const Call& call) {
  if (call.around->activity == nullptr || IsForSomeSpaces(*call.client)) return {};
  const Traffic traffic = call.around->activity->TrafficAt(call.now.monotonic);
  InfoLines lines;
  for (std::size_t i = 0; i < traffic.commands.size(); ++i) {
    const auto& [calls, micros, rejected, failed] = traffic.commands[i];
    if (calls == 0 && rejected == 0) continue;
    const double each = calls == 0 ? 0 : static_cast<double>(micros) / static_cast<double>(calls);
    lines.emplace_back("cmdstat_" + std::string(AllCommands()[i].name),
                       "calls=" + std::to_string(calls) + ",usec=" + std::to_string(micros) +
                           ",usec_per_call=" + WithDecimals(each, 2) + ",rejected_calls=" +
                           std::to_string(rejected) + ",failed_calls=" + std::to_string(failed));
  }
  return lines;
}

InfoLines ModulesSection(const Call&) {
  return {};
}

InfoLines ClusterSection(const Call& call) {
  return {{"cluster_enabled", ModeOf(*call.around) == "cluster" ? "1" : "0"}};
}

struct InfoSection {
  ByteView name;
  InfoLines (*lines)(const Call&);
  bool is_default = true;
};

constexpr InfoSection kInfoSections[] = {
    {"Server", ServerSection},
    {"Clients", ClientsSection},
    {"Memory", MemorySection},
    {"Persistence", PersistenceSection},
    {"Stats", StatsSection},
    {"Replication", ReplicationSection},
    {"CPU", CpuSection},
    {"Modules", ModulesSection},
    {"Commandstats", CommandsSection, false},
    {"Cluster", ClusterSection},
};

constexpr InfoSection kInfoSectionsOfSentinel[] = {
    {"Server", ServerSection}, {"Clients", ClientsSection},   {"Stats", StatsSection},
    {"CPU", CpuSection},       {"Sentinel", SentinelSection},
};

bool WantsSection(const std::vector<Bytes>& words, ByteView section, bool is_default) {
  if (words.size() == 1) return is_default;
  return std::any_of(words.begin() + 1, words.end(), [&](const Bytes& word) {
    return IsWord(word, section) || IsWord(word, "all") || IsWord(word, "everything") ||
           (is_default && IsWord(word, "default"));
  });
}

void AppendSection(ByteView name, const InfoLines& lines, std::string& page) {
  page.append(page.empty() ? "# " : "\r\n# ").append(name).append("\r\n");
  for (const auto& [field, value] : lines)
    page.append(field).append(":").append(value).append("\r\n");
}

}  // namespace

std::string NodeIdOf(const std::string& node) {
  char digits[41];
  std::snprintf(digits, sizeof digits, "%016llx%016llx%08x",
                static_cast<unsigned long long>(HashOf(node)),
                static_cast<unsigned long long>(HashOf(node + '/')),
                static_cast<unsigned>(HashOf(node + '+')));
  return digits;
}

ByteView ModeOf(const Surroundings& around) {
  if (around.is_sentinel) return "sentinel";
  return around.is_cluster && around.is_cluster() ? "cluster" : "standalone";
}

bool InfoCountsKeys(const std::vector<Bytes>& words) {
  return WantsSection(words, "Keyspace", true);
}

std::string InfoPage(const Call& call, const InfoLines& keyspace) {
  std::string page;
  std::span<const InfoSection> sections = kInfoSections;
  if (call.around->is_sentinel) sections = kInfoSectionsOfSentinel;
  for (const auto& [name, lines, is_default] : sections) {
    if (WantsSection(call.words, name, is_default)) AppendSection(name, lines(call), page);
  }
  if (InfoCountsKeys(call.words) && !call.around->is_sentinel)
    AppendSection("Keyspace", keyspace, page);
  return page;
}

InfoLines Settings(const Call& call) {
  const Surroundings& around = *call.around;
  InfoLines settings = {{"appendonly", "no"},
                        {"databases", std::to_string(around.databases().size())},
                        {"maxmemory", std::to_string(call.database.evict_above)},
                        {"maxmemory-policy", EvictionPolicyOf(call.database)},
                        {"notify-keyspace-events", call.database.keyspace_events},
                        {"port", std::to_string(around.port)},
                        {"replica-read-only", "yes"},
                        {"save", ""},
                        {"slave-read-only", "yes"},
                        {"timeout", "0"}};
  if (around.clients_max != 0) {
    settings.emplace_back("maxclients", std::to_string(around.clients_max));
  }
  if (around.activity != nullptr) {
    settings.emplace_back(kSlowFromSetting, std::to_string(around.activity->SlowFrom().count()));
    settings.emplace_back("slowlog-max-len", std::to_string(SlowLog::kEntriesMax));
  }
  return settings;
}

}  // namespace meridian::redis

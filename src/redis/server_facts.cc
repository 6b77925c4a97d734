#include "redis/server_facts.h"

#include <algorithm>
#include <cstdio>

#include "base/hash.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

struct Section {
  std::string name;
  InfoLines lines;
};

std::int64_t SecondsSince(Instant then, Moment now) {
  return std::chrono::duration_cast<std::chrono::seconds>(now.monotonic - then).count();
}

// 40 digits, others after each start.
std::string RunId(const Surroundings& around) {
  const std::string start = around.node + std::to_string(around.started.time_since_epoch().count());
  char digits[41];
  std::snprintf(digits, sizeof digits, "%016llx%016llx%08x",
                static_cast<unsigned long long>(HashOf(start)),
                static_cast<unsigned long long>(HashOf(start + '/')), 0U);
  return digits;
}

std::vector<Section> AllSections(const Call& call, const InfoLines& keyspace) {
  const Surroundings& around = *call.around;
  const std::int64_t up = SecondsSince(around.started, call.now);
  const std::size_t clients = around.client_count ? around.client_count()
                              : around.clients    ? around.clients().size()
                                                  : 0;
  return {
      {"Server",
       {{"redis_version", std::string(kRedisVersion)},
        {"redis_mode", std::string(ModeOf(around))},
        {"server_name", "meridian"},
        {"node", around.node},
        {"arch_bits", "64"},
        {"run_id", RunId(around)},
        {"tcp_port", std::to_string(around.port)},
        {"uptime_in_seconds", std::to_string(up)},
        {"uptime_in_days", std::to_string(up / 86'400)}}},
      {"Clients",
       {{"connected_clients", std::to_string(clients)},
        {"blocked_clients", std::to_string(around.blocked_count ? around.blocked_count() : 0)}}},
      {"Memory", {{"maxmemory", "0"}, {"maxmemory_policy", "noeviction"}}},
      {"Persistence",
       {{"loading", around.WhyLoading().empty() ? "0" : "1"},
        {"rdb_bgsave_in_progress", "0"},
        {"aof_enabled", "0"}}},
      {"Replication", {{"role", "master"}, {"connected_slaves", "0"}}},
      {"Cluster", {{"cluster_enabled", ModeOf(around) == "cluster" ? "1" : "0"}}},
      {"Keyspace", keyspace},
  };
}

bool IsAll(const Bytes& section) {
  return IsWord(section, "all") || IsWord(section, "everything") || IsWord(section, "default");
}

bool WantsSection(const std::vector<Bytes>& words, ByteView section) {
  return words.size() == 1 || std::any_of(words.begin() + 1, words.end(), [&](const Bytes& word) {
           return IsAll(word) || IsWord(word, section);
         });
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
  return around.is_cluster && around.is_cluster() ? "cluster" : "standalone";
}

bool InfoCountsKeys(const std::vector<Bytes>& words) {
  return WantsSection(words, "Keyspace");
}

std::string InfoPage(const Call& call, const InfoLines& keyspace) {
  std::string page;
  for (const Section& section : AllSections(call, keyspace)) {
    if (!WantsSection(call.words, section.name)) continue;
    page += (page.empty() ? "# " : "\r\n# ") + section.name + "\r\n";
    for (const auto& [name, value] : section.lines) page += name + ':' + value + "\r\n";
  }
  return page;
}

InfoLines Settings(const Call& call) {
  return {{"appendonly", "no"},
          {"databases", std::to_string(call.around->databases().size())},
          {"maxmemory", "0"},
          {"maxmemory-policy", "noeviction"},
          {"notify-keyspace-events", call.database.keyspace_events},
          {"port", std::to_string(call.around->port)},
          {"replica-read-only", "yes"},
          {"save", ""},
          {"slave-read-only", "yes"},
          {"timeout", "0"}};
}

std::string LineOf(const Client& client, Moment now) {
  return "id=" + std::to_string(client.id) + " addr=" + client.address + " name=" + client.name +
         " age=" + std::to_string(SecondsSince(client.since, now)) +
         " db=" + std::to_string(client.database) + " cmd=" + client.last_command +
         " user=" + (client.grant ? client.grant->holder : "default") +
         " resp=" + std::to_string(static_cast<int>(client.resp)) + " lib-name=" + client.library +
         " lib-ver=" + client.library_version;
}

}  // namespace meridian::redis

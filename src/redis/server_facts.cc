#include "redis/server_facts.h"

#include <algorithm>
#include <cstdio>

#include "api/pages.h"
#include "base/hash.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

using Lines = std::vector<std::pair<std::string, std::string>>;

struct Section {
  std::string name;
  Lines lines;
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

std::vector<Section> AllSections(const Call& call, const Lines& keyspace) {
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
      {"Clients", {{"connected_clients", std::to_string(clients)}}},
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

std::string InfoPage(const Call& call, const Lines& keyspace) {
  std::string page;
  for (const Section& section : AllSections(call, keyspace)) {
    if (!WantsSection(call.words, section.name)) continue;
    page += (page.empty() ? "# " : "\r\n# ") + section.name + "\r\n";
    for (const auto& [name, value] : section.lines) page += name + ':' + value + "\r\n";
  }
  return page;
}

bool MayCountKeys(const Call& call, const std::string& space) {
  if (space.empty() || !call.around->check) return !space.empty();
  const std::optional<api::Grant>& grant = call.client->grant;
  return grant && api::ObjectionTo(*grant, api::CountKeys{{space}}).empty();
}

Lines KeyspaceLines(const std::vector<std::size_t>& numbers, const std::vector<Bytes>& counts) {
  Lines lines;
  for (std::size_t i = 0; i < std::min(numbers.size(), counts.size()); ++i) {
    const Result<api::KeyCount> count = Decode<api::KeyCount>(counts[i]);
    if (!count || count->keys == 0) continue;
    lines.emplace_back("db" + std::to_string(numbers[i]),
                       "keys=" + std::to_string(count->keys) +
                           ",expires=" + std::to_string(count->expiring) + ",avg_ttl=0");
  }
  return lines;
}

}  // namespace

ByteView ModeOf(const Surroundings& around) {
  return around.is_cluster && around.is_cluster() ? "cluster" : "standalone";
}

bool InfoCountsKeys(const std::vector<Bytes>& words) {
  return WantsSection(words, "Keyspace");
}

// Databases that the client may not read are left out, like empty ones.
void ReplyWithInfo(Call& call) {
  if (!InfoCountsKeys(call.words)) return call.reply.Page(InfoPage(call, {}));
  api::CountKeys count{.is_approximate = true};
  std::vector<std::size_t> numbers;
  const std::vector<Database> databases = call.around->databases();
  for (std::size_t number = 0; number < databases.size(); ++number) {
    if (!MayCountKeys(call, databases[number].space)) continue;
    count.spaces.push_back(databases[number].space);
    numbers.push_back(number);
  }
  if (numbers.empty()) return call.reply.Page(InfoPage(call, {}));
  call.takes_failures = true;
  call.Ask({std::move(count)}, [numbers](Call& asked) {
    asked.reply.Page(InfoPage(asked, KeyspaceLines(numbers, asked.answers[0].values)));
  });
}

Lines Settings(const Call& call) {
  return {{"appendonly", "no"},
          {"databases", std::to_string(call.around->databases().size())},
          {"maxmemory", "0"},
          {"maxmemory-policy", "noeviction"},
          {"notify-keyspace-events", ""},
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

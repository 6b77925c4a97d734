#include "node/shards/shard_answers.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "api/evidence.h"
#include "api/metrics.h"
#include "api/partition_name.h"
#include "base/fail_stop.h"
#include "node/hot_keys.h"

namespace meridian::node {
namespace {

using nlohmann::json;

bool IsAmong(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

void JoinNumber(json& all, const json& own, std::string_view name) {
  if (name == "incarnation") return;
  if (IsAmong(name, {"epoch", "rounds", "passes", "percent"})) {
    all = std::min(all, own);
  } else if (all.is_number_float() || name.ends_with("_ms") || name.ends_with("_seconds") ||
             name == "slowness") {
    all = std::max(all, own);
  } else {
    all = all.get<std::uint64_t>() + own.get<std::uint64_t>();
  }
}

void JoinField(json& all, const json& own, std::string_view name) {
  if (all.is_null()) {
    all = own;
    return;
  }
  if (own.is_null() || IsAmong(name, {"clock", "disk", "format", "backups"})) return;
  if (name == "homes" || name == "problems") {
    for (const auto& [inner, value] : own.items()) all.emplace(inner, value);
  } else if (all.is_object()) {
    for (const auto& [inner, value] : own.items()) JoinField(all[inner], value, inner);
  } else if (all.is_number()) {
    JoinNumber(all, own, name);
  } else if (all.is_boolean()) {
    const bool is_good = IsAmong(
        name, {"ready", "serves", "region_ready", "member", "counts_as_replica", "ttl_values"});
    if (own.get<bool>() != is_good) all = own;
  } else if (IsAmong(all.get<std::string>(), {"", "alive", "plenty", "stable"})) {
    all = own;
  }
}

bool IsAmountOfShard(std::string_view gauge) {
  if (gauge.ends_with("_bytes")) return !gauge.starts_with("disk_");
  return gauge.ends_with("_waiting") || gauge.ends_with("_open") ||
         gauge.starts_with("partitions_") || gauge.starts_with("key_index_") ||
         IsAmong(gauge, {"hints_held", "hints_held_for", "home_waiters", "seen_vector_entries",
                         "stable_cut_held_log_rows"});
}

void JoinMetric(api::Metric& all, const api::Metric& own) {
  static constexpr std::string_view kPrefix = "meridian_node_";
  const std::string_view name = std::string_view(all.name).substr(kPrefix.size());
  if (all.kind != api::MetricKind::kGauge || IsAmountOfShard(name)) {
    all.value += own.value;
  } else if (name.ends_with("backed_up") || IsAmong(name, {"ready", "serves", "epoch", "format"})) {
    all.value = std::min(all.value, own.value);
  } else {
    all.value = std::max(all.value, own.value);
  }
  all.count += own.count;
  for (std::size_t i = 0; i < all.buckets.size(); ++i)
    all.buckets[i].count += own.buckets.at(i).count;
}

crdt::PartitionKey PartitionOfSize(const json& size) {
  return {{size.at("placement").get<std::uint16_t>()}, {size.at("partition").get<std::uint16_t>()}};
}

}  // namespace

api::ClientAnswer JoinedAnswer(std::vector<api::ClientAnswer> answers, JoinAnswers join) {
  std::vector<Bytes> values;
  for (api::ClientAnswer& answer : answers) {
    if (answer.status != api::Status::kOk) return std::move(answer);
    if (join != nullptr) values.push_back(std::move(answer.values.at(0)));
  }
  if (join == nullptr) return std::move(answers.front());
  return {.values = {join(values)}};
}

api::ClientAnswer WithoutGauges(const api::ClientAnswer& metrics) {
  api::MetricSet set;
  if (metrics.status == api::Status::kOk) set = OrStop(api::DecodeMetrics(metrics.values.at(0)));
  std::erase_if(set.metrics,
                [](const api::Metric& metric) { return metric.kind == api::MetricKind::kGauge; });
  return {.values = {api::EncodeMetrics(set)}};
}

Bytes JoinStatuses(const std::vector<Bytes>& values) {
  json all;
  for (const Bytes& value : values) JoinField(all, json::parse(value), "");
  return all.dump();
}

Bytes JoinMetrics(const std::vector<Bytes>& values) {
  api::MetricSet all;
  std::map<std::pair<std::string, std::map<std::string, std::string>>, std::size_t> places;
  for (const Bytes& value : values) {
    for (api::Metric& metric : OrStop(api::DecodeMetrics(value)).metrics) {
      const auto [at, is_new] = places.try_emplace({metric.name, metric.labels}, places.size());
      is_new ? all.metrics.push_back(std::move(metric))
             : JoinMetric(all.metrics[at->second], metric);
    }
  }
  return api::EncodeMetrics(all);
}

Bytes JoinHotKeys(const std::vector<Bytes>& values) {
  json all = json::parse(values.front());
  for (const char* const use : {"read", "written"}) {
    std::vector<json> keys;
    for (const Bytes& value : values) {
      const json page = json::parse(value);
      keys.insert(keys.end(), page.at(use).begin(), page.at(use).end());
    }
    std::ranges::stable_sort(keys, std::greater<>(),
                             [](const json& key) { return key.at("per_second").get<double>(); });
    keys.resize(std::min(keys.size(), HotKeys::kTold));
    all[use] = keys;
  }
  return all.dump();
}

// The page ends where the first of theirs does.
Bytes JoinSizes(const std::vector<Bytes>& values) {
  json all = json::parse(values.front());
  std::map<crdt::PartitionKey, json> sizes;
  std::optional<crdt::PartitionKey> next;
  std::uint64_t bytes_per_second = 0;
  for (const Bytes& value : values) {
    const json page = json::parse(value);
    bytes_per_second += page.at("bytes_per_second").get<std::uint64_t>();
    for (const json& size : page.at("sizes")) sizes[PartitionOfSize(size)] = size;
    if (page.at("next").is_null()) continue;
    const std::optional<crdt::PartitionKey> own =
        api::ParsePlace(page.at("next").get<std::string>());
    if (!next || own < next) next = own;
  }
  all["bytes_per_second"] = bytes_per_second;
  all["next"] = next ? json(api::TextOf(*next)) : json();
  all["sizes"] = json::array();
  for (const auto& [key, size] : sizes) {
    if (!next || key < *next) all["sizes"].push_back(size);
  }
  return all.dump();
}

Bytes JoinEvidence(const std::vector<Bytes>& values) {
  api::Evidence all = OrStop(api::DecodeEvidence(values.front()));
  for (const Bytes& value : values) {
    const api::Evidence own = OrStop(api::DecodeEvidence(value));
    all.has_quorums = all.has_quorums && own.has_quorums;
    all.invites_clients = all.invites_clients && own.invites_clients;
  }
  return api::EncodeEvidence(all);
}

// The first shard knows which members a change waits for, and each knows what it has moved itself.
Bytes JoinTopologies(const std::vector<Bytes>& values) {
  json all = json::parse(values.front());
  json moving;
  for (const Bytes& value : values) JoinField(moving, json::parse(value).at("moving"), "moving");
  all["moving"] = std::move(moving);
  return all.dump();
}

}  // namespace meridian::node

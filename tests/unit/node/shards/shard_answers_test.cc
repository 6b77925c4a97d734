#include "node/shards/shard_answers.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "api/report.h"

namespace meridian::node {
namespace {

nlohmann::json JoinedJson(JoinAnswers join, const Bytes& one, const Bytes& other) {
  return nlohmann::json::parse(join({one, other}));
}

TEST(ShardAnswersTest, AStatusAddsAmountsAndShowsTheWorstState) {
  EXPECT_EQ(JoinedJson(JoinStatuses,
                       R"({"name":"a","ready":true,"loading":false,"partitions":3,"incarnation":7,
                           "filling":null,"disk":{"free_bytes":9},"problems":{},
                           "audit":{"rounds":2,"age_seconds":1},"peers":{"b":{"state":"alive"}}})",
                       R"({"name":"a","ready":false,"loading":true,"partitions":4,"incarnation":8,
                           "filling":{"rows":5},"disk":{"free_bytes":8},"problems":{"disk":"hangs"},
                           "audit":{"rounds":1,"age_seconds":6},"peers":{"b":{"state":"down"}}})"),
            nlohmann::json::parse(
                R"({"name":"a","ready":false,"loading":true,"partitions":7,"incarnation":7,
                    "filling":{"rows":5},"disk":{"free_bytes":9},"problems":{"disk":"hangs"},
                    "audit":{"rounds":1,"age_seconds":6},"peers":{"b":{"state":"down"}}})"));
}

TEST(ShardAnswersTest, EachSeriesOfTheMetricsIsShownOnce) {
  std::vector<Bytes> values;
  for (const std::uint64_t value : {2U, 3U}) {
    api::Report report("meridian_node_");
    report.Counter("puts_total", "", value);
    for (const char* const name : {"hints_held_bytes", "disk_free_bytes", "serves", "disk_room"})
      report.Gauge(name, "", value);
    report.Gauge("peer_state", "", value, {{"peer", std::to_string(value)}});
    report.Add(
        {api::MetricKind::kHistogram, "duration_seconds", "", {}, 1, 1, value, {{5, value}}});
    values.push_back(api::EncodeMetrics(report.metrics()));
  }
  const std::vector<api::Metric> all = api::DecodeMetrics(JoinMetrics(values))->metrics;
  std::vector<std::int64_t> figures(all.size());
  std::ranges::transform(all, figures.begin(), &api::Metric::value);
  ASSERT_THAT(figures, testing::ElementsAre(5, 5, 3, 2, 3, 2, 2, 3));
  EXPECT_EQ(all[6].count, 5U);
  EXPECT_EQ(all[6].buckets.at(0).count, 5U);
}

TEST(ShardAnswersTest, APageOfSizesSkipsNoPartitionOfAnyShard) {
  EXPECT_EQ(
      JoinedJson(JoinSizes,
                 R"({"bytes_per_second":2,"next":null,"sizes":[{"placement":1,"partition":0},
                           {"placement":1,"partition":2},{"placement":1,"partition":4}]})",
                 R"({"bytes_per_second":2,"next":"1/3","sizes":[{"placement":1,"partition":1}]})"),
      nlohmann::json::parse(
          R"({"bytes_per_second":4,"next":"1/3","sizes":[{"placement":1,"partition":0},
                    {"placement":1,"partition":1},{"placement":1,"partition":2}]})"));
}

TEST(ShardAnswersTest, TheHottestKeysOfAllShardsComeFirst) {
  EXPECT_EQ(
      JoinedJson(JoinHotKeys, R"({"read":[{"per_second":1.5}],"written":[]})",
                 R"({"read":[{"per_second":9.5}],"written":[]})"),
      nlohmann::json::parse(R"({"read":[{"per_second":9.5},{"per_second":1.5}],"written":[]})"));
}

}  // namespace
}  // namespace meridian::node

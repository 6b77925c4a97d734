#include "node/request_meter.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace meridian::node {
namespace {

using std::chrono::microseconds;

Moment Micros(std::int64_t count) {
  return {Instant(microseconds(count)), {}};
}

Answer Answered(std::uint64_t tag, api::Status status, std::uint64_t after = 0) {
  api::ClientAnswer answer;
  answer.status = status;
  answer.message = "why";
  return {{tag}, api::EncodeAnswer(answer), {after}};
}

api::Metric MetricOf(const RequestMeter& meter, const std::string& name,
                     const std::string& operation, const std::string& status = "") {
  api::Report report("");
  meter.Describe({}, report);
  for (const api::Metric& metric : report.metrics().metrics) {
    if (metric.name != name || metric.labels.at("operation") != operation) continue;
    if (status.empty() || metric.labels.at("status") == status) return metric;
  }
  return {};
}

TEST(RequestMeterTest, CountsRequestsByOperationAndStatus) {
  RequestMeter meter;
  meter.Begin(Micros(0).monotonic, {1}, "put");
  meter.Begin(Micros(0).monotonic, {2}, "put");
  meter.Begin(Micros(0).monotonic, {3}, "get");
  meter.End(Micros(5).monotonic, Answered(1, api::Status::kOk));
  meter.End(Micros(5).monotonic, Answered(2, api::Status::kConflict));
  meter.End(Micros(5).monotonic, Answered(3, api::Status::kNotFound));
  meter.End(Micros(5).monotonic, Answered(4, api::Status::kOk));  // of another kind
  EXPECT_EQ(MetricOf(meter, "requests_total", "put", "ok").value, 1);
  EXPECT_EQ(MetricOf(meter, "requests_total", "put", "conflict").value, 1);
  EXPECT_EQ(MetricOf(meter, "requests_total", "get", "not_found").value, 1);
  EXPECT_EQ(MetricOf(meter, "request_duration_seconds", "put").count, 2U);
  EXPECT_EQ(MetricOf(meter, "request_duration_seconds", "delete").count, 0U);
}

TEST(RequestMeterTest, BucketsHoldAllThatTookNoLonger) {
  RequestMeter meter;
  std::uint64_t tag = 0;
  for (const std::int64_t took : {250, 251, 60'000'000}) {
    meter.Begin(Micros(0).monotonic, {++tag}, "get");
    meter.End(Micros(took).monotonic, Answered(tag, api::Status::kOk));
  }
  const api::Metric times = MetricOf(meter, "request_duration_seconds", "get");
  EXPECT_EQ(times.kind, api::MetricKind::kHistogram);
  EXPECT_EQ(times.value, 60'000'501);
  EXPECT_EQ(times.scale, api::kMicroseconds);
  EXPECT_EQ(times.count, 3U);
  ASSERT_GE(times.buckets.size(), 3U);
  EXPECT_EQ(times.buckets[0].bound, 250U);
  EXPECT_EQ(times.buckets[0].count, 1U);
  EXPECT_EQ(times.buckets[1].count, 2U);
  EXPECT_EQ(times.buckets.back().count, 2U) << "a minute is above all bounds";
}

TEST(RequestMeterTest, AnAnswerThatWaitsForTheDiskTakesUntilItIsDurable) {
  RequestMeter meter;
  meter.Begin(Micros(0).monotonic, {1}, "put");
  meter.End(Micros(10).monotonic, Answered(1, api::Status::kOk, 7));
  meter.OnDurable(Micros(900), {6});
  EXPECT_EQ(MetricOf(meter, "request_duration_seconds", "put").count, 0U);
  meter.OnDurable(Micros(2'000), {7});
  EXPECT_EQ(MetricOf(meter, "request_duration_seconds", "put").value, 2'000);
}

TEST(RequestMeterTest, AnAnswerThatWaitsTooLongForTheDiskFailsOnce) {
  RequestMeter meter;
  const Instant start = Micros(0).monotonic;
  meter.Begin(start, {1}, "get", TermsOf(api::KeyCommand(api::Get{})));
  meter.Begin(start, {2}, "put", TermsOf(api::KeyCommand(api::Put{})));
  meter.Begin(start, {3}, "get", {.timeout = 2 * kSyncPatience});
  for (const std::uint64_t tag : {1U, 2U, 3U}) meter.End(start, Answered(tag, api::Status::kOk, 7));
  EXPECT_TRUE(meter.TakeOverdue(start + kSyncPatience - microseconds(1)).empty());
  const std::vector<Answer> failures = meter.TakeOverdue(meter.NextDeadline());
  ASSERT_EQ(failures.size(), 2U);
  EXPECT_FALSE(api::DecodeAnswer(failures[0].body)->maybe);
  EXPECT_TRUE(api::DecodeAnswer(failures[1].body)->maybe);
  EXPECT_EQ(meter.NextDeadline(), start + 2 * kSyncPatience);
  meter.OnDurable(Micros(6'000'000), {7});
  EXPECT_EQ(MetricOf(meter, "requests_total", "get", "timeout").value, 1);
  EXPECT_EQ(MetricOf(meter, "requests_total", "get", "ok").value, 1);
  EXPECT_EQ(meter.NextDeadline(), kNever);
}

}  // namespace
}  // namespace meridian::node

#include "node/request_meter.h"

#include <algorithm>

#include "api/exchange.h"
#include "base/overloaded.h"

namespace meridian::node {

std::string_view LabelOf(const api::KeyCommand& command) {
  return Visit(Overloaded{
                   [](const api::Get&) { return std::string_view("get"); },
                   [](const api::GetConflicts&) { return std::string_view("get_conflicts"); },
                   [](const api::List&) { return std::string_view("list"); },
                   [](const api::GetCounter&) { return std::string_view("get_counter"); },
                   [](const api::Increment&) { return std::string_view("increment"); },
                   [](const api::Clear&) { return std::string_view("clear"); },
                   [](const api::Expire&) { return std::string_view("expire"); },
                   [](const api::Put&) { return std::string_view("put"); },
                   [](const api::Delete&) { return std::string_view("delete"); },
                   [](const api::WriteIf&) { return std::string_view("write_if"); },
                   [](const api::Transact&) { return std::string_view("transaction"); },
               },
               command);
}

std::string_view LabelOf(const api::ManyKeysCommand& command) {
  return std::visit(Overloaded{
                        [](const api::ListKeys&) { return std::string_view("list_keys"); },
                        [](const api::ReadChanges&) { return std::string_view("changes"); },
                        [](const api::Batch&) { return std::string_view("batch"); },
                        [](const api::CountKeys&) { return std::string_view("count_keys"); },
                    },
                    command);
}

void RequestMeter::Begin(Instant now, RequestTag tag, std::string_view operation) {
  under_way_.emplace_hint(under_way_.end(), tag, UnderWay{operation, now});
}

void RequestMeter::End(Instant now, const Answer& answer) {
  const auto request = under_way_.find(answer.tag);
  if (request == under_way_.end()) return;
  const api::Status status = api::StatusOf(answer);
  if (answer.after == BatchId{}) {
    Count(now, request->second, status);
  } else {
    waiting_.push_back({request->second, status, answer.after});
  }
  under_way_.erase(request);
}

void RequestMeter::OnDurable(Moment now, BatchId up_to) {
  std::erase_if(waiting_, [&](const Waiting& one) {
    if (one.after > up_to) return false;
    Count(now.monotonic, one.request, one.status);
    return true;
  });
}

void RequestMeter::Count(Instant now, const UnderWay& request, api::Status status) {
  recent_.Add(now, now - request.began);
  Ended& ended = ended_[request.operation];
  const std::int64_t took = std::max<std::int64_t>((now - request.began).count(), 0);
  const auto bound = std::ranges::lower_bound(kBounds, static_cast<std::uint64_t>(took));
  ++ended.by_time[static_cast<std::size_t>(bound - kBounds.begin())];
  ended.microseconds += took;
  ++ended.by_status[status];
}

void RequestMeter::Describe(Moment, api::Report& report) const {
  for (const auto& [operation, ended] : ended_) {
    api::Metric times{api::MetricKind::kHistogram,
                      "request_duration_seconds",
                      "Request latency at this node.",
                      {{"operation", std::string(operation)}},
                      ended.microseconds,
                      api::kMicroseconds};
    for (std::size_t i = 0; i < ended.by_time.size(); ++i) {
      times.count += ended.by_time[i];
      if (i < kBounds.size()) times.buckets.push_back({kBounds[i], times.count});
    }
    report.Add(std::move(times));
    for (const auto& [status, count] : ended.by_status) {
      report.Counter(
          "requests_total", "Requests that this node answered.", count,
          {{"operation", std::string(operation)}, {"status", std::string(CodeOf(status))}});
    }
  }
}

}  // namespace meridian::node

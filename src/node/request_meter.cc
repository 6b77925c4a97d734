#include "node/request_meter.h"

#include <algorithm>

#include "api/exchange.h"
#include "api/perhaps_done.h"
#include "api/request_rules.h"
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

RequestTerms TermsOf(const api::KeyCommand& command) {
  return {api::IsWrite(command),
          std::chrono::milliseconds(api::OnKeyOf(command).options.timeout_ms)};
}

RequestTerms TermsOf(const api::ManyKeysCommand& command) {
  const auto* const listing = std::get_if<api::ListKeys>(&command);
  return {std::holds_alternative<api::Batch>(command),
          std::chrono::milliseconds(listing == nullptr ? 0 : listing->timeout_ms)};
}

void RequestMeter::Begin(Instant now, RequestTag tag, std::string_view operation,
                         RequestTerms terms) {
  under_way_.emplace_hint(under_way_.end(), tag, UnderWay{operation, now, terms});
}

void RequestMeter::End(Instant now, const Answer& answer) {
  const auto request = under_way_.find(answer.tag);
  if (request == under_way_.end()) return;
  const api::Status status = api::StatusOf(answer);
  if (answer.after == BatchId{} && answer.exchange && !answer.exchange->steps.empty()) {
    std::uint64_t succeeded = 0;
    for (const api::Step& step : answer.exchange->steps) {
      const api::Status own = api::StatusOf(step);
      own == api::Status::kOk ? void(++succeeded) : Count(now, request->second, own);
    }
    if (succeeded != 0) Count(now, request->second, api::Status::kOk, succeeded);
  } else if (answer.after == BatchId{}) {
    Count(now, request->second, status);
  } else {
    const Instant due =
        std::max(now + kSyncPatience, request->second.began + request->second.terms.timeout);
    waiting_.push_back({request->second, status, answer.after, answer.tag, due});
    next_due_ = std::min(next_due_, due);
  }
  under_way_.erase(request);
}

void RequestMeter::OnDurable(Moment now, BatchId up_to) {
  std::erase_if(waiting_, [&](const Waiting& one) {
    if (one.after > up_to) return false;
    Count(now.monotonic, one.request, one.status);
    return true;
  });
  if (waiting_.empty()) next_due_ = kNever;
}

std::vector<Answer> RequestMeter::TakeOverdue(Instant now) {
  std::vector<Answer> failures;
  if (now < next_due_) return failures;
  next_due_ = kNever;
  std::erase_if(waiting_, [&](const Waiting& one) {
    if (one.due > now) {
      next_due_ = std::min(next_due_, one.due);
      return false;
    }
    api::ClientAnswer failure =
        api::Refused(api::Status::kTimeout, "this node's disk did not sync in time; try again");
    if (one.request.terms.may_write) api::MarkPerhapsDone(failure);
    failures.push_back({one.tag, api::EncodeAnswer(failure), {}});
    Count(now, one.request, failure.status);
    return true;
  });
  return failures;
}

void RequestMeter::Count(Instant now, const UnderWay& request, api::Status status,
                         std::uint64_t times) {
  recent_.Add(now, now - request.began, times);
  Ended& ended = ended_[request.operation];
  const std::int64_t took = std::max<std::int64_t>((now - request.began).count(), 0);
  const auto bound = std::ranges::lower_bound(kBounds, static_cast<std::uint64_t>(took));
  ended.by_time[static_cast<std::size_t>(bound - kBounds.begin())] += times;
  ended.microseconds += took * static_cast<std::int64_t>(times);
  ended.by_status[status] += times;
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

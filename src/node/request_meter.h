// How long clients' requests take and how they end, by operation; of those that clients brought to
// this node, whoever coordinated them.
//
//     meter.Begin(now, tag, Put{...});
//     meter.End(now, answer);        the time until `answer` may leave counts
//
//     meridian_node_request_duration_seconds_bucket{operation="put",le="0.005"} 1200
//     meridian_node_requests_total{operation="put",status="ok"} 1210
//
// A disk that hangs or has run out syncs nothing. So an answer that has waited for it too long is
// replaced by a failure.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/ports.h"
#include "base/recent_times.h"
#include "local/part.h"

namespace meridian::node {

// What a command is called in figures: "put", "list_keys".
std::string_view LabelOf(const api::KeyCommand& command);
std::string_view LabelOf(const api::ManyKeysCommand& command);

// How long an answer waits for its sync, unless its request has a longer timeout.
inline constexpr Duration kSyncPatience = std::chrono::seconds(5);

struct RequestTerms {
  bool may_write = false;
  Duration timeout{};
};
RequestTerms TermsOf(const api::KeyCommand& command);
RequestTerms TermsOf(const api::ManyKeysCommand& command);

class RequestMeter final : public local::Part {
 public:
  // Of reads and writes only.
  void Begin(Instant now, RequestTag tag, std::string_view operation, RequestTerms terms = {});
  // Answers to other requests are ignored. Steps that have come together count one by one.
  void End(Instant now, const Answer& answer);

  // Answers that waited for the disk leave.
  void OnDurable(Moment now, BatchId up_to) override;
  // Returns a failure for each answer that has waited too long. It replaces that answer.
  std::vector<Answer> TakeOverdue(Instant now);
  Instant NextDeadline() const override { return next_due_; }
  void Describe(Moment now, api::Report& report) const override;

  // Of the last five to ten seconds; zero without requests.
  Duration RecentP99(Instant now) { return recent_.Percentile(now, 99); }

 private:
  // In microseconds. Above the last is what nothing but a deadline ends.
  static constexpr std::array<std::uint64_t, 14> kBounds{
      250,    500,     1'000,   2'500,   5'000,     10'000,    25'000,
      50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 10'000'000};
  struct UnderWay {
    std::string_view operation;  // as its label says
    Instant began;
    RequestTerms terms;
  };
  struct Waiting {
    UnderWay request;
    api::Status status = api::Status::kOk;
    BatchId after;
    RequestTag tag;
    Instant due;
  };
  struct Ended {
    std::array<std::uint64_t, kBounds.size() + 1> by_time{};
    std::int64_t microseconds = 0;  // of all
    std::map<api::Status, std::uint64_t> by_status;
  };
  void Count(Instant now, const UnderWay& request, api::Status status, std::uint64_t times = 1);

  std::map<RequestTag, UnderWay> under_way_;
  std::vector<Waiting> waiting_;  // answered, but not yet durable
  Instant next_due_ = kNever;     // None of those is due earlier.
  RecentTimes recent_;
  std::map<std::string_view, Ended> ended_{{"get", {}}, {"put", {}}, {"delete", {}}};
};

}  // namespace meridian::node

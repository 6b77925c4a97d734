#include "local/admin/event_recorder.h"

#include <algorithm>
#include <charconv>

#include "api/answer.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "base/hex_digits.h"
#include "topology/topology_plan.h"

namespace meridian::local {
namespace {

constexpr std::uint8_t kEventVersion = 1;
constexpr std::size_t kDetailBytesMax = 1000;
constexpr std::size_t kMessageBytesMax = 300;
constexpr std::size_t kNameBytesMax = 100;
constexpr Duration kSeriesPause = std::chrono::seconds(30);
constexpr Duration kSeriesLength = std::chrono::hours(1);

std::string Clipped(const std::string& text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && (text[most] & 0xc0) == 0x80) --most;
  return text.substr(0, most) + "...";
}

api::ActionOutcome OutcomeOfFailure(const api::ClientAnswer& answer) {
  if (answer.maybe) return api::ActionOutcome::kUnknown;
  return api::HttpStatusOf(answer.status) < 500 ? api::ActionOutcome::kRefused
                                                : api::ActionOutcome::kFailed;
}

std::string LogLineOf(const api::AdminEvent& event, const char* state) {
  const api::Caller& caller = event.caller;
  std::string line = "admin: " + event.action;
  if (!event.detail.empty()) line += " (" + event.detail + ')';
  if (!caller.subject.empty()) line += " by " + caller.subject + " with token " + caller.token_id;
  if (!caller.host.empty()) line += " from " + caller.host;
  line += std::string(": ") + state;
  if (!event.message.empty()) line += ": " + event.message;
  return line;
}

}  // namespace

// Ids sort by time, but a new one follows all known ones. Otherwise a full log would drop the
// events of a process whose clock is behind.
std::string EventRecorder::NextId(Moment now) {
  std::uint64_t latest = 0;
  if (const auto& known = gossip_.events().records(); !known.empty()) {
    const ByteView digits = ByteView(known.rbegin()->first).substr(0, kHexDigitsOfWord);
    std::from_chars(digits.data(), digits.data() + digits.size(), latest, 16);
  }
  return HexDigitsOf(std::max(latest + 1, EpochMilliseconds(now.wall))) +
         HexDigitsOf(HashOf(ToString(ring_.self()), boot_id_));
}

void EventRecorder::Publish(const Running& running, const char* state) {
  api::AdminEvent event = running.event;
  event.detail = Clipped(event.detail, kDetailBytesMax);
  const Fixed64 before = gossip_.events().digest();
  gossip_.Publish(AdminSet::kEvents, running.id, EncodeVersioned(kEventVersion, event));
  if (gossip_.events().digest() == before) return;
  log_.Write(Severity::kInfo, LogLineOf(running.event, state));
}

void EventRecorder::Begin(Moment now, RequestTag tag, const api::Caller& caller,
                          const api::AdminAction& action) {
  Running running{NextId(now), {}, action.on_success};
  api::AdminEvent& event = running.event;
  event.time_ms = EpochMilliseconds(now.wall);
  event.caller = {Clipped(caller.subject, kNameBytesMax), Clipped(caller.token_id, kNameBytesMax),
                  Clipped(caller.host, kNameBytesMax)};
  event.process = ring_.topology().NameOf(ring_.self());
  event.action = action.name;
  event.detail = Clipped(action.detail, kMessageBytesMax);
  if (action.changes_topology) running.topology_before = ring_.topology();
  if (action.is_series) {
    const Instant time = now.monotonic;
    std::erase_if(series_, [&](const auto& entry) {
      return time - entry.second.last > kSeriesPause || time - entry.second.began > kSeriesLength;
    });
    const Bytes key = Encode(event.caller) + event.action + event.detail;
    Series& series = series_.try_emplace(key, Series{running, time, time}).first->second;
    series.last = time;
    running = series.first;
  }
  Publish(running, "requested");
  running_.emplace(tag, std::move(running));
}

void EventRecorder::Note(Moment now, const api::AdminAction& action) {
  const api::AdminEvent event{action.on_success,
                              EpochMilliseconds(now.wall),
                              {},
                              ring_.topology().NameOf(ring_.self()),
                              action.name,
                              action.detail,
                              {}};
  Publish({NextId(now), event}, NameOf(event.outcome));
}

void EventRecorder::End(const Answer& answer) {
  MERIDIAN_CHECK(Awaits(answer.tag));
  Running& running = answered_.emplace_back(std::move(running_.extract(answer.tag).mapped()));
  running.after = answer.after;
  api::AdminEvent& event = running.event;
  if (api::StatusIn(answer.body) != api::Status::kOk) {
    const api::ClientAnswer failure = OrStop(api::DecodeAnswer(answer.body));
    event.outcome = OutcomeOfFailure(failure);
    event.message = Clipped(failure.message, kMessageBytesMax);
    return;
  }
  event.outcome = running.on_success;
  if (!running.topology_before) return;
  const topology::TopologyPlan plan = Compare(*running.topology_before, ring_.topology());
  for (const std::string& change : plan.changes) event.detail += "; " + change;
}

bool EventRecorder::CanSettle(BatchId durable) const {
  return std::ranges::any_of(answered_, [&](const Running& one) { return one.after <= durable; });
}

void EventRecorder::Settle(BatchId durable) {
  std::erase_if(answered_, [&](const Running& running) {
    if (running.after > durable) return false;
    Publish(running, NameOf(running.event.outcome));
    return true;
  });
}

api::EventPage EventRecorder::Page(const api::GetEvents& request) const {
  const RecordSet::Records& all = gossip_.events().records();
  auto record = request.before.empty() ? all.end() : all.lower_bound(request.before);
  api::EventPage page;
  const std::uint64_t limit = std::min(request.limit, api::GetEvents::kLimitMax);
  while (record != all.begin() && page.events.size() < limit) {
    --record;
    auto event = DecodeVersioned<api::AdminEvent>(kEventVersion, record->second);
    page.events.emplace_back(record->first,
                             event ? std::move(*event) : api::AdminEvent{.action = "unreadable"});
  }
  page.more = record != all.begin();
  return page;
}

}  // namespace meridian::local

#include "cli/advise/monitoring.h"

#include <algorithm>
#include <future>
#include <memory>
#include <mutex>

#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/signals.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

using io::redis::RedisLink;

constexpr Duration kBetweenPings = std::chrono::milliseconds(20);
constexpr Duration kMonitorLagMax = std::chrono::seconds(5);

Result<std::unique_ptr<RedisLink>> OpenMonitor(const MonitoredServer& server) {
  if (!server.failure.empty()) return Fail(ErrorCode::kIo, server.failure);
  Result<std::unique_ptr<RedisLink>> link = RedisLink::Open(server.url, server.tls);
  if (!link) return link;
  const auto replies = (*link)->Ask({{"MONITOR"}});
  if (!replies) return replies.failure();
  if (!replies->front().IsError()) return link;
  return Fail(ErrorCode::kInvalidArgument,
              server.name + " refuses MONITOR: " + replies->front().text);
}

// Each server has a thread, so that one which hangs holds up no other.
class Listening {
 public:
  Listening(TrafficSample& sample, Instant end) : sample_(sample), end_(end) {}

  // A read of a quiet server would not return in time, so it reads up to the reply of a PING.
  Result<Done> Follow(std::size_t number, const MonitoredServer& server, RedisLink& link) {
    const std::vector<io::redis::CommandWords> ping = {{"PING"}};
    for (bool is_last = false; !is_last; io::SleepFor(kBetweenPings)) {
      const Instant asked = io::Now().monotonic;
      if (io::WasInterrupted()) EndAt(asked);
      is_last = asked >= end();
      if (const Result<Done> sent = link.Send(ping); !sent) return sent;
      for (;;) {
        const Result<io::redis::ParsedReply> reply = link.Receive();
        if (!reply) return reply.failure();
        const std::optional<MonitorLine> line = ParseMonitorLine(reply->text);
        if (!line) break;
        if (const Instant now = io::Now().monotonic; now - asked > kMonitorLagMax) {
          EndAt(now);
          return Fail(ErrorCode::kOverloaded,
                      "they came faster than they could be read, so the sample ended early");
        }
        if (server.url.database && line->database != *server.url.database) continue;
        const std::scoped_lock lock(mutex_);
        sample_.AddLine(number, server.region, *line);
      }
    }
    return Done{};
  }

  Instant end() {
    const std::scoped_lock lock(mutex_);
    return end_;
  }

 private:
  void EndAt(Instant now) {
    const std::scoped_lock lock(mutex_);
    end_ = std::min(end_, now);
  }

  std::mutex mutex_;
  TrafficSample& sample_;
  Instant end_;
};

}  // namespace

Result<Duration> Monitor(std::vector<MonitoredServer>& servers, Duration time,
                         TrafficSample& sample) {
  std::vector<std::future<Result<std::unique_ptr<RedisLink>>>> opening;
  opening.reserve(servers.size());
  for (const MonitoredServer& server : servers)
    opening.push_back(std::async(std::launch::async, OpenMonitor, server));
  std::vector<Result<std::unique_ptr<RedisLink>>> links;
  links.reserve(servers.size());
  for (auto& one : opening) links.push_back(one.get());
  if (std::ranges::none_of(links, [](const auto& link) { return link.has_value(); }))
    return links.front().failure();

  io::CatchInterrupt();
  Complain("listening for " + FormatDuration(time) + "; Ctrl-C ends the sample early");
  const Instant began = io::Now().monotonic;
  Listening listening(sample, began + time);
  std::vector<std::future<void>> following;
  following.reserve(servers.size());
  for (std::size_t i = 0; i < servers.size(); ++i) {
    following.push_back(std::async(std::launch::async, [&, i] {
      const Result<std::unique_ptr<RedisLink>> link = std::move(links[i]);
      const Result<Done> followed = link ? listening.Follow(i, servers[i], **link) : link.failure();
      if (!followed) servers[i].failure = followed.error().message;
    }));
  }
  for (std::future<void>& one : following) one.get();
  return std::min(listening.end(), io::Now().monotonic) - began;
}

}  // namespace meridian::cli

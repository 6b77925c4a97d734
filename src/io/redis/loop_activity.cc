#include "io/redis/loop_activity.h"

#include <sys/resource.h>
#include <fstream>
#include <nlohmann/json.hpp>

#include "io/loop/clocks.h"
#include "redis/shown_words.h"

namespace meridian::io::redis {
namespace {

// The page has to stay small enough for another process to carry it (io/http/errand.h).
constexpr std::size_t kSlowLineBytesMax = 256;

std::uint64_t SecondNumberOf(Instant time) {
  return static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::seconds(1));
}

Duration DurationOfTimeval(timeval time) {
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_usec);
}

}  // namespace

Instant LoopActivity::Time() const {
  return Now().monotonic;
}

void LoopActivity::Count(const meridian::redis::RedisCommand& command,
                         meridian::redis::Ending ending, Duration took, Instant now) {
  using meridian::redis::Ending;
  Counters& counters = commands_[static_cast<std::size_t>(&command - table_.data())];
  if (ending == Ending::kRejected) return counters.rejected.Add(1);
  counters.calls.Add(1);
  counters.micros.Add(static_cast<std::uint64_t>(took.count()));
  if (ending == Ending::kFailed) counters.failed.Add(1);
  const std::uint64_t number = SecondNumberOf(now);
  Second& second = seconds_[number % 2];
  second.calls.Set(second.number.get() == number ? second.calls.get() + 1 : 1);
  second.number.Set(number);
}

void LoopActivity::AddTo(meridian::redis::Traffic& traffic, Instant now) const {
  for (std::size_t i = 0; i < commands_.size(); ++i) {
    meridian::redis::CommandCounts& sum = traffic.commands[i];
    sum.calls += commands_[i].calls.get();
    sum.micros += commands_[i].micros.get();
    sum.rejected += commands_[i].rejected.get();
    sum.failed += commands_[i].failed.get();
  }
  for (const Second& second : seconds_) {
    if (second.number.get() + 1 == SecondNumberOf(now)) {
      traffic.calls_last_second += second.calls.get();
    }
  }
  traffic.connections += connections.get();
  traffic.rejected_connections += rejected_connections.get();
  traffic.input_bytes += input_bytes.get();
  traffic.output_bytes += output_bytes.get();
  traffic.lookups.hits += hits_.get();
  traffic.lookups.misses += misses_.get();
}

meridian::redis::Traffic LoopActivity::TrafficAt(Instant now) const {
  meridian::redis::Traffic traffic;
  traffic.commands.resize(commands_.size());
  for (const LoopActivity& loop : node_.loops) loop.AddTo(traffic, now);
  return traffic;
}

// The peak that getrusage tells may be that of the program which started this one.
meridian::redis::ProcessUse LoopActivity::UseOfProcess() const {
  meridian::redis::ProcessUse use;
  std::ifstream status("/proc/self/status");
  for (std::string line; use.resident_bytes == 0 && std::getline(status, line);) {
    const auto read = [&](std::string_view field, std::uint64_t& bytes) {
      if (line.starts_with(field)) bytes = std::strtoull(&line[field.size()], nullptr, 10) << 10;
    };
    read("VmHWM:", use.peak_resident_bytes);
    read("VmRSS:", use.resident_bytes);
  }
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  use.user_time = DurationOfTimeval(usage.ru_utime);
  use.system_time = DurationOfTimeval(usage.ru_stime);
  return use;
}

void LoopActivity::KeepKeyTotals(const std::string& space, meridian::redis::KeyTotals totals) {
  const std::scoped_lock lock(node_.key_totals_mutex);
  node_.key_totals[space] = totals;
}

std::optional<meridian::redis::KeyTotals> LoopActivity::LastKeyTotals(
    const std::string& space) const {
  const std::scoped_lock lock(node_.key_totals_mutex);
  const auto last = node_.key_totals.find(space);
  return last == node_.key_totals.end() ? std::nullopt : std::optional(last->second);
}

Duration LoopActivity::SlowFrom() const {
  return node_.slow_from.load(std::memory_order_relaxed);
}

void LoopActivity::SetSlowFrom(Duration least) {
  node_.slow_from = least;
}

void LoopActivity::KeepSlow(const meridian::redis::Call& call, Duration took) {
  const std::scoped_lock lock(slow_mutex_);
  slow_log_.Keep(node_.next_slow_id++, call, took);
}

std::vector<LoopActivity::SlowCommand> LoopActivity::SlowCommands() const {
  std::vector<SlowCommand> newest;
  for (const LoopActivity& loop : node_.loops) {
    const std::scoped_lock lock(loop.slow_mutex_);
    loop.slow_log_.MergeInto(newest);
  }
  return newest;
}

void LoopActivity::ForgetSlow(const meridian::redis::Client& viewer) {
  for (LoopActivity& loop : node_.loops) {
    const std::scoped_lock lock(loop.slow_mutex_);
    loop.slow_log_.Forget(viewer);
  }
}

bool LoopActivity::IsMonitored() const {
  return node_.monitors.has_any();
}

void LoopActivity::TellMonitors(ByteView line) {
  node_.monitors.Tell(line);
}

std::string SlowCommandsJson(const meridian::redis::Activity& activity) {
  nlohmann::json commands = nlohmann::json::array();
  for (const meridian::redis::SlowCommand& slow : activity.SlowCommands()) {
    std::string line = meridian::redis::QuotedWords(slow.words);
    if (line.size() > kSlowLineBytesMax) line.replace(kSlowLineBytesMax, line.size(), "...");
    commands.push_back({{"id", slow.id},
                        {"time_ms", EpochMilliseconds(slow.ended)},
                        {"duration_us", slow.took.count()},
                        {"command", line},
                        {"namespace", slow.space},
                        {"client", slow.address},
                        {"client_name", slow.client_name}});
  }
  const nlohmann::json page{{"threshold_us", activity.SlowFrom().count()},
                            {"commands", std::move(commands)}};
  return page.dump() + '\n';
}

}  // namespace meridian::io::redis

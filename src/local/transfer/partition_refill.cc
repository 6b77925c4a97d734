#include "local/transfer/partition_refill.h"

#include <algorithm>

namespace meridian::local {
namespace {

// A seen vector is full of gaps while its pages come.
constexpr std::ptrdiff_t kRefillsAtOnce = 2;
constexpr int kTriesOfRequest = 10;
constexpr int kTriesOfSource = 5;  // after these another one may take its place
constexpr Duration kFirstPatience = std::chrono::seconds(2);  // each try waits that much longer
constexpr Duration kRefillTick = std::chrono::milliseconds(500);

}  // namespace

// PartitionReceiver gets the same kind of answers, and counts in the lower half of the ids.
void PartitionRefill::Start(Actor actor) {
  last_id_ = FirstIdOf(actor) + (std::uint64_t{1} << 31);
  jobs_.clear();
}

// A partition may be erased and begin anew, and then no page has passed any of it.
void PartitionRefill::FollowView(Moment) {
  jobs_.clear();
  std::erase_if(ended_, [&](const auto& one) { return !IsWhole(one.first); });
}

// What is incomplete is PartitionBootstrap's to fill.
bool PartitionRefill::IsWhole(crdt::PartitionKey key) const {
  const topology::Ring& ring = replica_.ring();
  return ring.IsWritten(key, {ring.self().number}) && !replica_.Lacks(key);
}

void PartitionRefill::OnTrimmed(Moment now, ProcessId from, const Trimmed& trimmed) {
  if (!replica_.HasStarted()) return;  // ids are of an incarnation that may be lost
  for (const auto& [key, dots] : trimmed.partitions) {
    if (!IsWhole(key) || replica_.log().Seen(key).Covers(dots)) continue;
    const Job fresh{trimmed.source, from, FillPass(key, FillPass::Until::kFirstPageIsCovered)};
    Job& job = jobs_.try_emplace(key, fresh).first->second;
    const bool is_near = job.way == job.source;
    if (!is_near && from != trimmed.source) job.way = from;  // that gateway runs
    if (job.source != fresh.source && (job.id == 0 || job.tries > kTriesOfSource)) job = fresh;
  }
  Pump(now);
}

void PartitionRefill::RehearsePage(const FillRows& rows) const {
  const auto job = jobs_.find(rows.key);
  if (job == jobs_.end() || rows.id == 0 || job->second.id != rows.id) return;
  job->second.pass.RehearsePage(replica_, rows);
}

bool PartitionRefill::OnRows(Moment now, ProcessId source, FillRows& rows) {
  const auto found = jobs_.find(rows.key);
  if (found == jobs_.end() || rows.id == 0) return false;
  Job& job = found->second;
  if (job.id != rows.id || job.source != source) return false;
  job.pass.Take(turn_, replica_, rows);
  job.tries = 0;
  if (rows.more) return Ask(now, job), true;
  ++refilled_;
  ended_.insert_or_assign(rows.key,
                          std::pair(now.monotonic + kRepairsWaitAfterRefill, std::move(job.pass)));
  jobs_.erase(found);
  Pump(now);
  return true;
}

// A request keeps its id when it is repeated, so that a slow answer counts.
void PartitionRefill::Ask(Moment now, Job& job) {
  if (job.tries++ == 0) job.id = ++last_id_;
  job.ask_again = now.monotonic + kFirstPatience * job.tries;
  const FillRequest request = job.pass.Request(job.id, replica_.log());
  turn_.Send(job.way,
             job.way == job.source ? Pack(request) : Pack(FillElsewhere{job.source, request}));
}

void PartitionRefill::Pump(Moment now) {
  auto running = std::ranges::count_if(jobs_, [](const auto& job) { return job.second.id != 0; });
  for (auto& [key, job] : jobs_) {
    if (job.id == 0 && running++ < kRefillsAtOnce) Ask(now, job);
  }
  if (!jobs_.empty() || !ended_.empty()) next_ = std::min(next_, now.monotonic + kRefillTick);
}

void PartitionRefill::Tick(Moment now) {
  if (now.monotonic < next_) return;
  next_ = kNever;
  std::erase_if(ended_, [&](const auto& one) { return one.second.first <= now.monotonic; });
  std::erase_if(jobs_, [&](const auto& job) {
    return job.second.tries == kTriesOfRequest && now.monotonic >= job.second.ask_again;
  });
  for (auto& [key, job] : jobs_) {
    if (job.id != 0 && now.monotonic >= job.ask_again) Ask(now, job);
  }
  Pump(now);
}

void PartitionRefill::Describe(Moment, api::Report& report) const {
  report.Show({"refilling"}, jobs_.size());
  report.Gauge(
      "partitions_refilling",
      "Partitions that lack what others have trimmed, and are compared with them row by row.",
      jobs_.size());
  report.Counter("partitions_refilled_total",
                 "Completed row-by-row comparisons of partitions that lacked trimmed log entries.",
                 refilled_);
}

}  // namespace meridian::local

#include "local/transfer/partition_refill.h"

#include <algorithm>
#include <set>

namespace meridian::local {
namespace {

// A seen vector is full of gaps while its pages come, and is stored and reported whole. So a pass
// waits while those before it have this many intervals.
constexpr std::size_t kRefillIntervalsMax = 65'536;
constexpr int kTriesOfRequest = 10;
constexpr int kTriesOfSource = 5;  // after these another one may take its place
constexpr Duration kFirstPatience = std::chrono::seconds(2);  // each try waits that much longer
constexpr Duration kRefillTick = std::chrono::milliseconds(500);

std::size_t IntervalCountOf(const crdt::SeenVector& seen) {
  std::size_t count = 0;
  for (const auto& [actor, sequences] : seen.entries()) count += sequences.intervals().size();
  return count;
}

std::size_t ApproximateBytesOf(const FillRows& answer) {
  constexpr std::size_t kKnownRowBytes = 20;
  std::size_t bytes = answer.page ? answer.page->known.size() * kKnownRowBytes : 0;
  for (const crdt::RowUpdate& row : answer.rows) bytes += row.ApproximateBytes();
  return bytes;
}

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
    if (job.source != fresh.source && (!job.has_begun || job.tries > kTriesOfSource)) job = fresh;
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
  if (job.tries == 1 && job.way != job.source) {
    windows_[source.region].OnAnswer(now.monotonic, job.request, ApproximateBytesOf(rows));
  }
  job.pass.Take(turn_, replica_, rows);
  job.id = 0;
  job.tries = 0;
  job.intervals = IntervalCountOf(replica_.log().Seen(rows.key));
  if (rows.more) return Pump(now), true;
  ++refilled_;
  ended_.insert_or_assign(rows.key,
                          std::pair(now.monotonic + kRepairsWaitAfterRefill, std::move(job.pass)));
  jobs_.erase(found);
  Pump(now);
  return true;
}

// A request keeps its id when it is repeated, so that a slow answer counts.
void PartitionRefill::Ask(Moment now, Job& job) {
  FillWindow& window = windows_[job.source.region];
  if (job.tries++ == 0) {
    job.id = ++last_id_;
    job.has_begun = true;
    job.request = window.OnRequest(now.monotonic);
  } else {
    window.OnTimeout();
  }
  job.ask_again = now.monotonic + kFirstPatience * job.tries;
  const FillRequest request = job.pass.Request(job.id, replica_.log());
  turn_.Send(job.way,
             job.way == job.source ? Pack(request) : Pack(FillElsewhere{job.source, request}));
}

void PartitionRefill::Pump(Moment now) {
  std::size_t under_way = 0;
  std::map<RegionId, std::size_t> under_way_to;
  for (const auto& [key, job] : jobs_) {
    if (job.id == 0) continue;
    ++under_way;
    ++under_way_to[job.source.region];
  }
  std::size_t intervals_before = 0;
  const auto turn_of = [&](const Job& job) {
    if (under_way < FillWindow::kRequestsMin) return Instant{};
    const FillWindow& window = windows_[job.source.region];
    const bool has_room = window.limit() > FillWindow::kRequestsMin &&
                          under_way < window.memory_limit() &&
                          intervals_before <= kRefillIntervalsMax;
    return has_room ? window.NextRequestAt(under_way_to[job.source.region]) : kNever;
  };
  next_request_ = kNever;
  for (const bool has_begun : {true, false}) {
    for (auto& [key, job] : jobs_) {
      if (job.has_begun != has_begun) continue;
      const Instant turn = job.id == 0 ? turn_of(job) : kNever;
      intervals_before += job.intervals;
      if (turn > now.monotonic) {
        next_request_ = std::min(next_request_, turn);
        continue;
      }
      Ask(now, job);
      ++under_way;
      ++under_way_to[job.source.region];
    }
  }
  if (jobs_.empty()) windows_.clear();  // The links may have changed before the next refill.
  if (!jobs_.empty() || !ended_.empty()) next_ = std::min(next_, now.monotonic + kRefillTick);
}

// Paused passes would otherwise find out two at a time that their source is gone.
void PartitionRefill::DropJobsOfSilentSources(Moment now) {
  std::set<ProcessId> silent;
  for (const auto& [key, job] : jobs_) {
    if (job.tries >= kTriesOfSource) silent.insert(job.source);
  }
  std::erase_if(jobs_, [&](const auto& one) {
    const Job& job = one.second;
    if (job.id == 0) return job.has_begun && silent.contains(job.source);
    return job.tries == kTriesOfRequest && now.monotonic >= job.ask_again;
  });
}

void PartitionRefill::Tick(Moment now) {
  if (now.monotonic >= next_request_) Pump(now);
  if (now.monotonic < next_) return;
  next_ = kNever;
  std::erase_if(ended_, [&](const auto& one) { return one.second.first <= now.monotonic; });
  DropJobsOfSilentSources(now);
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

#include "local/transfer/partition_receiver.h"

#include <algorithm>

namespace meridian::local {
namespace {

constexpr Duration kTick = std::chrono::milliseconds(200);
// So far ahead of the rate it may be: a wait for each answer would be a wait for each tick.
constexpr Duration kBurst = std::chrono::milliseconds(20);
// Between gentle asks: so many times the delay of the last answer, and no longer than that.
constexpr int kRest = 8;
constexpr Duration kHarmlessDelay = std::chrono::milliseconds(1);  // An idle node varies so much.
constexpr Duration kRestMost = std::chrono::milliseconds(200);

}  // namespace

std::string Summary(const ReceiveProgress& done) {
  return "bootstrapped: " + std::to_string(done.partitions) + " partitions, " +
         std::to_string(done.rows) + " rows, " + std::to_string(done.bytes) + " bytes in " +
         std::to_string(Milliseconds(done.elapsed)) + " ms";
}

void PartitionReceiver::Add(Moment now, crdt::PartitionKey key, std::vector<NodeId> nodes,
                            std::size_t sound_needed, bool gently) {
  MERIDIAN_CHECK(replica_.log().Holds(key));
  std::erase(filled_, key);  // a fill that has ended in this turn is not the one that is wanted now
  if (jobs_.empty()) {
    began_ = now.monotonic;
    added_ = ended_ = 0;
    paces_.clear();
  }
  Job job;
  job.sound_needed = sound_needed;
  job.gently = gently;
  for (const NodeId node : nodes) job.sources.push_back({node, FillPass(key)});
  if (gently) {
    for (const NodeId node : nodes) paces_.try_emplace(node);
  }
  // Partitions begin with different nodes, so that all of them share the work.
  if (!nodes.empty()) {
    const std::size_t first = key.partition.value % nodes.size();
    std::ranges::rotate(job.sources, job.sources.begin() + static_cast<std::ptrdiff_t>(first));
  }
  added_ += jobs_.insert_or_assign(key, std::move(job)).second ? 1U : 0U;
  EndIfFilled(now, jobs_.find(key));
  next_tick_ = jobs_.empty() ? kNever : now.monotonic;
}

std::size_t PartitionReceiver::AsksOut(NodeId node) const {
  return static_cast<std::size_t>(std::ranges::count_if(asks_, [&](const auto& ask) {
    const auto job = jobs_.find(ask.second);
    return job != jobs_.end() && job->second.sources[job->second.at].node == node;
  }));
}

// Partitions in their order, so those begun are ended before others are.
void PartitionReceiver::Pump(Moment now) {
  std::set<NodeId> rested = RestedSources(now);
  for (auto& [key, job] : jobs_) {
    if (now.monotonic + kBurst < not_before_) break;
    const bool has_room = job.gently ? asks_.size() < options_.gentle_asks_in_all && !rested.empty()
                                     : asks_.size() < options_.asks_in_all;
    if (!has_room || job.ask_id != 0 || !Choose(now, job, rested)) continue;
    Ask(now, key, job);
    rested.erase(job.sources[job.at].node);
  }
  next_tick_ = jobs_.empty() ? kNever : now.monotonic + kTick;
  for (const auto& [node, pace] : paces_) {
    if (now.monotonic < pace.rest_until) next_tick_ = std::min(next_tick_, pace.rest_until);
  }
  if (now.monotonic + kBurst < not_before_) next_tick_ = std::min(next_tick_, not_before_ - kBurst);
}

bool PartitionReceiver::IsSilent(Moment now, NodeId node) const {
  const auto silent = silent_until_.find(node);
  return silent != silent_until_.end() && now.monotonic < silent->second;
}

std::set<NodeId> PartitionReceiver::RestedSources(Moment now) const {
  std::set<NodeId> rested;
  for (const auto& [node, pace] : paces_) {
    if (now.monotonic >= pace.rest_until && !IsSilent(now, node)) rested.insert(node);
  }
  for (const auto& [id, key] : asks_) {
    const auto job = jobs_.find(key);
    if (job != jobs_.end()) rested.erase(job->second.sources[job->second.at].node);
  }
  return rested;
}

bool PartitionReceiver::Choose(Moment now, Job& job, const std::set<NodeId>& rested) const {
  for (std::size_t i = 0; i < job.sources.size(); ++i) {
    const std::size_t at = (job.at + i) % job.sources.size();
    const Source& source = job.sources[at];
    if ((source.passed && source.sound) || now.monotonic < source.not_before) continue;
    if (IsSilent(now, source.node)) continue;
    // It waits for this one: another source would begin the partition again.
    if (job.gently && !rested.contains(source.node)) return false;
    if (AsksOut(source.node) >= options_.asks_per_node) continue;
    job.at = at;
    return true;
  }
  return false;
}

void PartitionReceiver::Rest(Moment now, NodeId source, Duration took) {
  Pace& pace = paces_[source];
  pace.quickest = std::min(pace.quickest, took);
  const Duration delay = took - pace.quickest - kHarmlessDelay;
  // A single late answer has waited for the disk, which then has read far ahead.
  const Duration lasting = std::min(delay, std::exchange(pace.last_delay, delay));
  pace.rest_until = now.monotonic + std::clamp<Duration>(kRest * lasting, {}, kRestMost);
}

void PartitionReceiver::Ask(Moment now, crdt::PartitionKey key, Job& job) {
  Source& source = job.sources[job.at];
  job.ask_id = ++last_id_;
  job.asked_at = now.monotonic;
  asks_.emplace(job.ask_id, key);
  turn_.Send(ring_.Process(source.node), Pack(source.pass.Request(job.ask_id, replica_.log())));
}

// The next ask waits for as long as these rows should have taken.
void PartitionReceiver::Apply(Moment now, FillRows& rows, FillPass* pass) {
  const auto ask = asks_.find(rows.id);
  const auto job = ask == asks_.end() ? jobs_.end() : jobs_.find(ask->second);
  const bool gently = job != jobs_.end() && job->second.gently;
  const std::uint64_t applied = replica_.counters().rows_applied;
  const std::uint64_t bytes =
      pass != nullptr ? pass->Take(replica_, rows) : ApplyAll(replica_, rows.rows);
  rows_ += rows.rows.size();
  rows_new_ += replica_.counters().rows_applied - applied;
  bytes_ += bytes;
  const std::chrono::duration<double> takes(
      static_cast<double>(bytes) /
      static_cast<double>(gently ? options_.bytes_per_second_gently : options_.bytes_per_second));
  not_before_ = std::max(not_before_, now.monotonic) + std::chrono::duration_cast<Duration>(takes);
}

void PartitionReceiver::Rehearse(const FillRows& rows) const {
  const auto job = jobs_.find(rows.key);
  if (job != jobs_.end() && rows.id != 0 && job->second.ask_id == rows.id) {
    job->second.sources[job->second.at].pass.Scan(replica_, rows);
  } else {
    for (const crdt::RowUpdate& row : rows.rows) replica_.RehearseApply(row.key);
  }
}

void PartitionReceiver::OnRows(Moment now, NodeId from, FillRows rows) {
  const auto ask = asks_.find(rows.id);
  const auto job = ask == asks_.end() ? jobs_.end() : jobs_.find(ask->second);
  if (job != jobs_.end() && job->second.ask_id == rows.id) {
    Source& source = job->second.sources[job->second.at];
    if (source.node != from) return Apply(now, rows);
    Apply(now, rows, &source.pass);
    job->second.ask_id = 0;
    // The last answer of a pass is short, and says nothing about how quick a full one can be.
    if (job->second.gently && rows.more) Rest(now, from, now.monotonic - job->second.asked_at);
    if (!rows.more) OnPassed(now, job->first, source, rows.sound);
    EndIfFilled(now, job);
  } else {
    Apply(now, rows);
  }
  if (ask == asks_.end()) return;
  asks_.erase(ask);
  Pump(now);
}

// Asked again later when it was not sound: by then it may be.
void PartitionReceiver::OnPassed(Moment now, crdt::PartitionKey key, Source& source, bool sound) {
  source.passed = true;
  source.sound = sound && source.pass.is_whole();
  source.not_before = now.monotonic + options_.pause;
  source.pass = FillPass(key);
}

bool PartitionReceiver::EndIfFilled(Moment now, Jobs::iterator job) {
  const std::vector<Source>& sources = job->second.sources;
  const auto sound = static_cast<std::size_t>(
      std::ranges::count_if(sources, [](const Source& s) { return s.passed && s.sound; }));
  const bool filled =
      sound >= job->second.sound_needed || std::ranges::all_of(sources, &Source::passed);
  if (!filled || job->second.is_kept_open) return false;
  filled_.push_back(job->first);
  jobs_.erase(job);
  ++ended_;
  ended_at_ = now.monotonic;
  return true;
}

void PartitionReceiver::Tick(Moment now) {
  if (now.monotonic < next_tick_) return;
  for (auto ask = asks_.begin(); ask != asks_.end();) {
    const auto job = jobs_.find(ask->second);
    const bool current = job != jobs_.end() && job->second.ask_id == ask->first;
    if (current && now.monotonic - job->second.asked_at < options_.ask_timeout) {
      ++ask;
      continue;
    }
    if (current) {
      job->second.ask_id = 0;
      silent_until_[job->second.sources[job->second.at].node] = now.monotonic + options_.pause;
    }
    ask = asks_.erase(ask);
  }
  Pump(now);
}

ReceiveProgress PartitionReceiver::Progress(Moment now) const {
  ReceiveProgress progress;
  progress.partitions = added_;
  progress.filled = ended_;
  progress.rows = rows_;
  progress.rows_new = rows_new_;
  progress.bytes = bytes_;
  progress.elapsed = (jobs_.empty() ? ended_at_ : now.monotonic) - began_;
  if (jobs_.empty()) return progress;
  double done = static_cast<double>(ended_);
  for (const auto& [key, job] : jobs_) {
    double share = 0;
    for (const Source& source : job.sources) {
      const double of_rows = source.passed ? 1 : source.pass.Share(ring_.topology().partition_bits);
      share = std::max(share, of_rows);
    }
    done += share;
  }
  // All rows may be there while the last words of a second source are awaited.
  progress.share = std::min(0.99, done / static_cast<double>(added_));
  if (progress.share > 0) {
    const double seconds = std::chrono::duration<double>(progress.elapsed).count();
    const double left = seconds * (1 - progress.share) / progress.share;
    progress.left = std::chrono::duration_cast<Duration>(std::chrono::duration<double>(left));
  }
  return progress;
}

void PartitionReceiver::Describe(Moment now, api::Report& report) const {
  const ReceiveProgress fill = Progress(now);
  report.Show({"filling"}, nullptr);
  if (!idle()) {
    const auto show = [&](const char* name, auto value) { report.Show({"filling", name}, value); };
    show("partitions", fill.partitions);
    show("filled", fill.filled);
    show("percent", static_cast<int>(100 * fill.share));
    show("rows", fill.rows);
    show("bytes", fill.bytes);
    show("elapsed_ms", Milliseconds(fill.elapsed));
    if (fill.left) show("left_ms", Milliseconds(*fill.left));
  }
  report.Gauge("partitions_filling",
               "Partitions that are bootstrapping from peers, and serve no reads yet.",
               idle() ? 0 : fill.partitions - fill.filled);
  report.Counter("fill_rows_received_total", "Rows received by bootstrap.", fill.rows);
  report.Counter("fill_bytes_received_total", "Bytes received by bootstrap.", fill.bytes);
}

}  // namespace meridian::local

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
// Without a page for so long, nobody can say how much time is left.
constexpr Duration kFillStandsStillAfter = std::chrono::seconds(5);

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
    earlier_rows_ += std::exchange(rows_, 0);
    earlier_bytes_ += std::exchange(bytes_, 0);
    rows_new_ = 0;
    paces_.clear();
  }
  EndPasses(key);
  Job job;
  job.sound_needed = sound_needed;
  job.gently = gently;
  for (const NodeId node : nodes) job.sources.push_back({node});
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

void PartitionReceiver::EndPasses(crdt::PartitionKey key) {
  std::erase(asking_, key);
  const auto job = jobs_.find(key);
  if (job == jobs_.end()) return;
  for (Source& source : job->second.sources) {
    if (source.pass != nullptr) pages_.End(*std::exchange(source.pass, nullptr));
  }
}

void PartitionReceiver::Drop(crdt::PartitionKey key) {
  EndPasses(key);
  added_ -= jobs_.erase(key);
}

std::size_t PartitionReceiver::StreamsFrom(NodeId node) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      asking_, [&](crdt::PartitionKey key) { return jobs_.at(key).node() == node; }));
}

bool PartitionReceiver::UsesWindow(const PagePass& pass) const {
  return pass.stream.under_way() != 0 && !jobs_.at(pass.key).gently;
}

Instant PartitionReceiver::NotBefore() const {
  return std::max(not_before_ - kBurst, Instant{});
}

// Partitions in their order, so those begun are ended before others are.
void PartitionReceiver::Pump(Moment now) {
  std::set<NodeId> rested = RestedSources(now);
  for (auto& [key, job] : jobs_) {
    if (now.monotonic < NotBefore()) break;
    const bool has_room = job.gently
                              ? asking_.size() < options_.gentle_streams_in_all && !rested.empty()
                              : asking_.size() < options_.streams_in_all;
    if (!has_room || std::ranges::count(asking_, key) != 0 || !Choose(now, job, rested)) continue;
    Ask(now, key, job);
    rested.erase(job.node());
  }
  next_tick_ = jobs_.empty() ? kNever : now.monotonic + kTick;
  for (const auto& [node, pace] : paces_) {
    if (now.monotonic < pace.rest_until) next_tick_ = std::min(next_tick_, pace.rest_until);
  }
  if (now.monotonic < NotBefore()) next_tick_ = std::min(next_tick_, NotBefore());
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
  for (const crdt::PartitionKey key : asking_) rested.erase(jobs_.at(key).node());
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
    if (StreamsFrom(source.node) >= options_.streams_per_node) continue;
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
  if (source.pass == nullptr) {
    source.pass = &pages_.Open(*this, key, replica_.ring().Process(source.node),
                               PageStream::Copy::kIncomplete);
  }
  asking_.push_back(key);
  pages_.Ask(now, *source.pass);
}

// The next answer waits for as long as these rows should have taken.
void PartitionReceiver::Count(Moment now, std::size_t rows, std::uint64_t bytes, bool gently) {
  rows_ += rows;
  bytes_ += bytes;
  const std::chrono::duration<double> takes(
      static_cast<double>(bytes) /
      static_cast<double>(gently ? options_.bytes_per_second_gently : options_.bytes_per_second));
  not_before_ = std::max(not_before_, now.monotonic) + std::chrono::duration_cast<Duration>(takes);
}

void PartitionReceiver::OnHandedOn(Moment now, FillRows rows) {
  const std::uint64_t applied = replica_.counters().rows_applied;
  Count(now, rows.rows.size(), ApplyAll(replica_, rows.rows), false);
  rows_new_ += replica_.counters().rows_applied - applied;
}

// The last answer of a pass is short, and says nothing about how quick a full one can be.
void PartitionReceiver::OnFullPage(Moment now, const PagePass& pass) {
  if (jobs_.at(pass.key).gently) Rest(now, {pass.source.number}, now.monotonic - pass.waits_since);
}

void PartitionReceiver::OnTaken(Moment now, PagePass& pass, const TakenPage& page) {
  const auto job = jobs_.find(pass.key);
  MERIDIAN_CHECK(job != jobs_.end() && &job->second.pass() == &pass);
  rows_new_ += page.new_rows;
  Count(now, page.rows, page.bytes, job->second.gently);
  if (pass.stream.under_way() == 0 || pass.stream.has_ended()) std::erase(asking_, pass.key);
  if (pass.stream.has_ended()) {
    OnPassed(now, job->second.sources[job->second.at], page.is_sound);
    EndIfFilled(now, job);
  }
  Pump(now);
}

// Asked again later when it was not sound: by then it may be.
void PartitionReceiver::OnPassed(Moment now, Source& source, bool sound) {
  source.passed = true;
  source.sound = sound && source.pass->stream.pass().is_whole();
  source.not_before = now.monotonic + options_.pause;
  pages_.End(*std::exchange(source.pass, nullptr));
}

bool PartitionReceiver::EndIfFilled(Moment now, Jobs::iterator job) {
  const std::vector<Source>& sources = job->second.sources;
  const auto sound = static_cast<std::size_t>(
      std::ranges::count_if(sources, [](const Source& s) { return s.passed && s.sound; }));
  const bool filled =
      sound >= job->second.sound_needed || std::ranges::all_of(sources, &Source::passed);
  if (!filled || job->second.is_kept_open) return false;
  filled_.push_back(job->first);
  EndPasses(job->first);
  jobs_.erase(job);
  ++ended_;
  ended_at_ = now.monotonic;
  return true;
}

// The sources forget their cursors.
void PartitionReceiver::FollowView(Moment now) {
  asking_.clear();
  for (auto& [key, job] : jobs_) {
    for (const Source& source : job.sources) {
      if (source.pass != nullptr) source.pass->stream.Close();
    }
    next_tick_ = now.monotonic;
  }
}

void PartitionReceiver::Tick(Moment now) {
  if (now.monotonic < next_tick_) return;
  std::erase_if(asking_, [&](crdt::PartitionKey key) {
    const Job& job = jobs_.at(key);
    PagePass& pass = job.pass();
    if (pass.stream.HasNext() || now.monotonic - pass.waits_since < options_.ask_timeout)
      return false;
    pages_.Suspend(pass);
    silent_until_[job.node()] = now.monotonic + options_.pause;
    return true;
  });
  Pump(now);
  pages_.Pump(now);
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
  const auto partition_bits = replica_.ring().topology().partition_bits;
  double done = static_cast<double>(ended_);
  for (const auto& [key, job] : jobs_) {
    double share = 0;
    for (const Source& source : job.sources) {
      if (source.passed) share = 1;
      if (source.pass != nullptr)
        share = std::max(share, source.pass->stream.pass().Share(partition_bits));
    }
    done += share;
  }
  // All rows may be there while the last words of a second source are awaited.
  progress.share = std::min(0.99, done / static_cast<double>(added_));
  const bool is_moving = now.monotonic - std::max(not_before_, began_) < kFillStandsStillAfter;
  if (progress.share > 0 && is_moving) {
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
  report.Counter("fill_rows_received_total", "Rows received by bootstrap.", earlier_rows_ + rows_);
  report.Counter("fill_bytes_received_total", "Bytes received by bootstrap.",
                 earlier_bytes_ + bytes_);
}

}  // namespace meridian::local

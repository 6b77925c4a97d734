#include "local/transfer/partition_refill.h"

#include <algorithm>
#include <set>

namespace meridian::local {
namespace {

constexpr int kRepeatsOfRequest = 9;
// After so many a source takes up no window, and another one may take its place.
constexpr int kRepeatsOfSilentSource = 2;
constexpr int kRepeatsOfLostSource = 5;
constexpr Duration kRefillIsStuckAfter = std::chrono::seconds(30);
constexpr Duration kRefillTick = std::chrono::milliseconds(100);

}  // namespace

void PartitionRefill::Start() {
  while (!sources_.empty()) Drop(sources_.begin()->first);
}

// A partition may be erased and begin anew, and then no page has passed any of it.
void PartitionRefill::FollowView(Moment) {
  while (!sources_.empty()) Drop(sources_.begin()->first);
  std::erase_if(ended_, [&](const auto& one) { return !IsWhole(one.first); });
}

// What is incomplete is PartitionBootstrap's to fill.
bool PartitionRefill::IsWhole(crdt::PartitionKey key) const {
  const topology::Ring& ring = replica_.ring();
  return ring.IsWritten(key, {ring.self().number}) && !replica_.Lacks(key);
}

void PartitionRefill::Drop(crdt::PartitionKey key) {
  const auto source = sources_.extract(key);
  if (!source) return;
  const auto offers = offers_.find(source.mapped());
  if (offers != offers_.end() && offers->second.erase(key) != 0) {
    if (offers->second.empty()) offers_.erase(offers);
  } else if (const PagePass* const pass = PassOf(key)) {
    pages_.End(*pass);
  }
}

PagePass* PartitionRefill::PassOf(crdt::PartitionKey key) const {
  PagePass* const pass = pages_.Find(key);
  return pass != nullptr && pass->policy == this ? pass : nullptr;
}

bool PartitionRefill::UsesWindow(const PagePass& pass) const {
  return pass.repeats < kRepeatsOfSilentSource;
}

std::size_t PartitionRefill::CountRepeating(ProcessId source, int repeats) const {
  return static_cast<std::size_t>(std::ranges::count_if(pages_.passes(), [&](const PagePass& pass) {
    return pass.repeats >= repeats && pass.source == source;
  }));
}

bool PartitionRefill::GivesWay(crdt::PartitionKey key, ProcessId present, ProcessId offered) const {
  const PagePass* const pass = PassOf(key);
  if (present == offered) return pass == nullptr;
  if (pass != nullptr && pass->stream.under_way() != 0) return !UsesWindow(*pass);
  return CountRepeating(present, kRepeatsOfSilentSource) != 0 ||
         (pass == nullptr && (!IsPeer(present) || IsPeer(offered)));
}

void PartitionRefill::OnTrimmed(Moment now, ProcessId from, const Trimmed& trimmed) {
  if (!replica_.HasStarted()) return;  // ids are of an incarnation that may be lost
  if (sources_.empty()) moved_at_ = now.monotonic;
  pages_.NoteWay(trimmed.source.region, from);
  for (const auto& [key, dots] : trimmed.partitions) {
    if (!IsWhole(key) || replica_.log().Seen(key).Covers(dots)) continue;
    const auto present = sources_.find(key);
    if (present != sources_.end() && !GivesWay(key, present->second, trimmed.source)) continue;
    Drop(key);
    sources_.emplace(key, trimmed.source);
    offers_[trimmed.source].emplace(key, dots);
  }
  pages_.Pump(now);
  if (!sources_.empty()) next_ = std::min(next_, now.monotonic + kRefillTick);
}

void PartitionRefill::OnTaken(Moment now, PagePass& pass, const TakenPage& page) {
  if (!IsPeer(pass.source)) remote_bytes_ += page.bytes;
  moved_at_ = now.monotonic;
  if (pass.stream.has_ended()) Finish(now, pass);
}

void PartitionRefill::Finish(Moment now, const PagePass& ended) {
  ++refilled_;
  const FillPass& pass = ended.stream.pass();
  ended_.insert_or_assign(ended.key, std::pair(now.monotonic + kRepairsWaitAfterRefill, pass));
  if (!IsPeer(ended.source) && !pass.brought().empty()) {
    const topology::Ring& ring = replica_.ring();
    const Bytes offer = Pack(Trimmed{0, {{ended.key, pass.brought()}}, ring.self()});
    for (const NodeId node : ring.Nodes()) {
      const ProcessId peer = ring.Process(node);
      if (peer != ring.self() && ring.IsWritten(ended.key, node))
        turn_.Send(peer, offer, turn_.Barrier());
    }
  }
  Drop(ended.key);
}

// The sources take turns, so that they work side by side.
PagePass* PartitionRefill::Begin(RegionId region) {
  const auto is_open = [&](const auto& one) {
    return one.first.region == region && CountRepeating(one.first, 1) < FillWindow::kRequestsMin;
  };
  for (;;) {
    auto next = std::find_if(offers_.upper_bound(last_sources_[region]), offers_.end(), is_open);
    if (next == offers_.end()) next = std::ranges::find_if(offers_, is_open);
    if (next == offers_.end()) return nullptr;
    const ProcessId source = last_sources_[region] = next->first;
    const auto [key, dots] = *next->second.begin();
    Drop(key);
    if (!IsWhole(key) || pages_.Find(key) != nullptr || replica_.log().Seen(key).Covers(dots))
      continue;
    sources_.emplace(key, source);
    return &pages_.Open(*this, key, source, PageStream::Copy::kComplete);
  }
}

void PartitionRefill::RepeatOverdue(Moment now) {
  std::set<ProcessId> lost;
  for (PagePass& pass : pages_.passes()) {
    if (pass.policy != this || !pages_.IsOverdue(now, pass)) continue;
    if (pass.repeats == kRepeatsOfRequest) {
      lost.insert(pass.source);
    } else {
      pages_.Repeat(now, pass);
    }
  }
  if (lost.empty()) return;
  for (const auto& [key, source] : std::map(sources_)) {
    if (lost.contains(source)) Drop(key);
  }
}

void PartitionRefill::Tick(Moment now) {
  if (now.monotonic < next_) return;
  std::erase_if(ended_, [&](const auto& one) { return one.second.first <= now.monotonic; });
  RepeatOverdue(now);
  pages_.Pump(now);
  next_ = sources_.empty() && ended_.empty() ? kNever : now.monotonic + kRefillTick;
}

bool PartitionRefill::IsMoving(Moment now, ProcessId source) const {
  return now.monotonic - moved_at_ < kRefillIsStuckAfter && replica_.TakesCopies() &&
         CountRepeating(source, IsPeer(source) ? 1 : kRepeatsOfLostSource) == 0;
}

RefillReport PartitionRefill::Report(Moment now) const {
  std::map<ProcessId, std::vector<crdt::PartitionKey>> by_source;
  for (const auto& [key, source] : sources_) by_source[source].push_back(key);
  RefillReport report{{}, remote_bytes_};
  for (auto& [source, keys] : by_source) {
    if (IsMoving(now, source)) report.under_way.push_back({source, std::move(keys)});
  }
  return report;
}

bool PartitionRefill::ComesFromPeer(Moment now, crdt::PartitionKey key) const {
  const auto source = sources_.find(key);
  return source != sources_.end() && IsPeer(source->second) && IsMoving(now, source->second);
}

const crdt::SeenVector* PartitionRefill::Arriving(Moment now, crdt::PartitionKey key) const {
  const PagePass* const pass = PassOf(key);
  const bool arrives = pass != nullptr && UsesWindow(*pass) && IsMoving(now, pass->source);
  return arrives ? &pass->stream.pass().brought() : nullptr;
}

void PartitionRefill::Describe(Moment, api::Report& report) const {
  report.Show({"refilling"}, sources_.size());
  report.Gauge(
      "partitions_refilling",
      "Partitions that lack a large backlog or trimmed log entries, and get them in pages.",
      sources_.size());
  report.Counter(
      "partitions_refilled_total",
      "Completed passes over partitions that lacked a large backlog or trimmed log entries.",
      refilled_);
}

}  // namespace meridian::local

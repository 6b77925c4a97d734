#include "local/hints/hinted_handoff.h"

#include <algorithm>
#include <limits>

#include "base/check.h"
#include "base/fail_stop.h"
#include "local/hints/stand_ins.h"

namespace meridian::local {
namespace {

// A row whose dots are many travels in parts, each with the row: a message has to end somewhere.
constexpr std::size_t kListedPerUpdate = 4096;
constexpr std::size_t kNeverNeeded = std::numeric_limits<std::size_t>::max();

void AppendUpdates(const HintStore::Stored& stored, std::vector<crdt::RowUpdate>& rows) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(stored.storage_key));
  rows.push_back({key, stored.hint.row, {}});
  for (const auto& [actor, sequences] : stored.hint.listed.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) {
      for (std::uint64_t sequence = interval.first; sequence <= interval.last; ++sequence) {
        if (rows.back().listed.size() == kListedPerUpdate) {
          rows.push_back({key, stored.hint.row, {}});
        }
        rows.back().listed.push_back({actor, sequence});
      }
    }
  }
}

// In seconds; 0 when there is none.
std::uint64_t AgeOfOldest(const HintTally& tally, WallTime wall) {
  const auto since = tally.oldest_ms();
  const std::int64_t now = Milliseconds(wall.time_since_epoch());
  if (!since || now < static_cast<std::int64_t>(*since)) return 0;
  return (static_cast<std::uint64_t>(now) - *since) / 1000;
}

}  // namespace

void HintedHandoff::PartitionReceiver(Moment now) {
  const auto rate = static_cast<std::int64_t>(options_.bytes_per_second);
  const Duration since = std::min<Duration>(now.monotonic - refilled_, std::chrono::seconds(1));
  refilled_ = now.monotonic;
  allowance_ = std::min(MostAllowed(), allowance_ + rate * since.count() / 1'000'000);
}

void HintedHandoff::Tick(Moment now) {
  for (auto page = pages_.begin(); page != pages_.end();) {
    const auto at = page++;
    if (at->second.asked.contains(self()) && turn_.durable() >= at->second.own) {
      at->second.holders.insert(self());
      if (DropHeld(at)) continue;
    }
    if (now.monotonic < at->second.deadline) continue;
    ++counters_.timeouts;
    End(at);
  }
  if (!gate_.TakeWake(turn_) && now.monotonic < next_) return;
  next_ = now.monotonic + options_.interval;
  if (!replica_.HasStarted() || hints_.total().rows() == 0) return;
  PartitionReceiver(now);
  std::vector<crdt::PartitionKey> kept;
  for (const auto& [key, count] : hints_.partitions()) kept.push_back(key);
  for (const crdt::PartitionKey key : kept) {
    if (allowance_ <= 0) break;
    Begin(now, key);
  }
}

std::vector<const topology::PreferenceList*> HintedHandoff::ListsOf(crdt::PartitionKey key) const {
  std::vector<const topology::PreferenceList*> lists;
  for (const topology::PreferenceList* list : {ring_.ListOf(key), ring_.AlsoWrittenTo(key)}) {
    if (list != nullptr) lists.push_back(list);
  }
  return lists;
}

std::optional<std::vector<HintStore::Stored>> HintedHandoff::ReadPage(crdt::PartitionKey key,
                                                                      const Bytes& from) {
  std::vector<HintStore::Stored> hints;
  const auto read = [&] {
    hints = hints_.Read(key, from, options_.page_bytes);
    for (const HintStore::Stored& hint : hints) {
      const crdt::RowKey row = OrStop(crdt::ParseStorageKey(hint.storage_key));
      hints_.Rehearse(row);
      if (replica_.log().Holds(key)) replica_.RehearseApply(row);
    }
  };
  if (!gate_.Try(turn_, read)) return std::nullopt;
  return hints;
}

// Such a hint came late. The region was released only when the others had every write.
void HintedHandoff::Discard(crdt::PartitionKey key) {
  const auto hints = ReadPage(key, {});
  if (!hints) return;
  for (const HintStore::Stored& hint : *hints) hints_.Drop(hint);
  replica_.minter().EndStandIn(key);
}

// The next page of the partition, if one can be delivered now.
void HintedHandoff::Begin(Moment now, crdt::PartitionKey key) {
  if (ring_.WasReleased(key.placement)) return Discard(key);
  const std::vector<const topology::PreferenceList*> lists = ListsOf(key);
  if (lists.empty() || under_way_.contains(key)) return;
  if (const auto paused = paused_until_.find(key); paused != paused_until_.end()) {
    if (now.monotonic < paused->second) return;
    paused_until_.erase(paused);
  }
  std::vector<NodeId> up;
  std::size_t needed_most = kNeverNeeded;  // of what can be dropped now
  for (const topology::PreferenceList* list : lists) {
    const std::vector<NodeId> of_list = HealthyOf(*list, liveness_, self()).primaries;
    if (of_list.size() < CopiesBeforeDrop(0, list->primaries)) return;
    if (of_list.size() < list->primaries) needed_most = std::min(needed_most, of_list.size());
    for (const NodeId node : of_list) {
      if (std::ranges::find(up, node) == up.end()) up.push_back(node);
    }
  }

  Page page;
  page.partition = key;
  page.deadline = now.monotonic + options_.ack_timeout;
  Bytes& cursor = cursors_[key];
  std::optional<std::vector<HintStore::Stored>> read = ReadPage(key, cursor);
  if (!read) return;
  std::vector<HintStore::Stored>& hints = *read;
  if (!hints.empty()) cursor = hints.back().storage_key + '\0';
  for (HintStore::Stored& hint : hints) {
    if (hint.hint.needed <= needed_most) page.left.push_back(std::move(hint));
  }
  if (hints.empty()) {  // the end of a round that left something
    cursors_.erase(key);
    paused_until_[key] = now.monotonic + options_.pause;
  } else if (!page.left.empty()) {
    const std::uint64_t id = replica_.minter().NewMessageId();
    under_way_.insert(key);
    Send(id, pages_.emplace(id, std::move(page)).first->second, up);
  }
}

void HintedHandoff::Send(std::uint64_t id, Page& page, const std::vector<NodeId>& primaries) {
  std::vector<crdt::RowUpdate> rows;
  std::size_t bytes = 0;
  for (const HintStore::Stored& hint : page.left) {
    AppendUpdates(hint, rows);
    bytes += hint.bytes;
  }
  counters_.rows_sent += rows.size() * primaries.size();
  allowance_ -= static_cast<std::int64_t>(bytes * primaries.size());
  const Bytes body = Pack(Replicate{id, crdt::EncodedRows(rows), {}});
  for (const NodeId node : primaries) {
    page.asked.insert(node);
    if (node != self()) {
      turn_.Send(ring_.Process(node), body);
      continue;
    }
    bool holds = true;  // not over a copy that cannot be read
    for (crdt::RowUpdate& update : rows) holds &= replica_.Apply(std::move(update));
    if (!holds) page.asked.erase(node);
    page.own = turn_.Barrier();
  }
}

bool HintedHandoff::OnReplicateAck(Moment now, NodeId from, std::uint64_t id) {
  const auto page = pages_.find(id);
  if (page == pages_.end()) return false;
  const crdt::PartitionKey key = page->second.partition;
  if (page->second.asked.contains(from)) page->second.holders.insert(from);
  if (!DropHeld(page)) return true;
  PartitionReceiver(now);
  if (allowance_ > 0 && hints_.partitions().contains(key)) Begin(now, key);
  return true;
}

bool HintedHandoff::DropHeld(PageMap::iterator at) {
  Page& page = at->second;
  const std::vector<const topology::PreferenceList*> lists = ListsOf(page.partition);
  const auto is_held = [&](const topology::PreferenceList* list, std::size_t needed) {
    const std::vector<NodeId> primaries = list->Primaries();
    const auto holders =
        std::ranges::count_if(primaries, [&](NodeId node) { return page.holders.contains(node); });
    return static_cast<std::size_t>(holders) >= CopiesBeforeDrop(needed, primaries.size());
  };
  const std::size_t before = page.left.size();
  std::erase_if(page.left, [&](const HintStore::Stored& hint) {
    for (const topology::PreferenceList* list : lists) {
      if (!is_held(list, hint.hint.needed)) return false;
    }
    // A hint has counted toward W, so it stays until a quorum holds it (rule 8).
    for (const topology::PreferenceList* list : lists) {
      MERIDIAN_CHECK(page.holders.size() >=
                     std::min<std::size_t>(hint.hint.needed, list->primaries));
      MERIDIAN_CHECK(2 * page.holders.size() >= list->primaries);
    }
    hints_.Drop(hint);  // one that has changed goes with a later page
    return true;
  });
  if (page.left.size() != before) replica_.minter().EndStandIn(page.partition);
  if (!page.left.empty()) return false;
  End(at);
  return true;
}

void HintedHandoff::End(PageMap::iterator page) {
  under_way_.erase(page->second.partition);
  pages_.erase(page);
}

void HintedHandoff::Describe(Moment now, api::Report& report) const {
  // One that is kept for two primaries counts for each, and once in the whole.
  const auto show = [&](api::Report::Path path, const HintTally& tally) {
    const auto field = [&](const char* name, std::uint64_t value) {
      path.push_back(name);
      report.Show(path, value);
      path.pop_back();
    };
    field("rows", tally.rows());
    field("bytes", tally.bytes());
    field("oldest_seconds", AgeOfOldest(tally, now.wall));
  };
  const HintTally& total = hints_.total();
  const HintCounters& kept = hints_.counters();
  show({"hints"}, total);
  report.Show({"hints", "kept"}, kept.kept);
  report.Show({"hints", "handed_over"}, kept.handed_over);
  report.Show({"hints", "refused"}, kept.refused);
  report.Counter("hints_kept_total", "Hints stored for unavailable replicas.", kept.kept);
  report.Counter("hints_refused_total", "Hints refused because hint storage was full.",
                 kept.refused);
  report.Counter("hints_handed_over_total", "Hints dropped because W replicas hold them durably.",
                 kept.handed_over);
  report.Counter("hint_rows_sent_total", "Rows sent to replicas by hinted handoff.",
                 counters_.rows_sent);
  report.Counter("hint_pages_unacknowledged_total",
                 "Pages of hints that too few replicas acknowledged in time.", counters_.timeouts);
  report.Gauge("hints_held", "Hints kept here now.", total.rows());
  report.Gauge("hints_held_bytes", "Bytes of hints kept here now.", total.bytes());
  report.Gauge("hints_oldest_seconds", "Age of the oldest hint kept here.",
               AgeOfOldest(total, now.wall));
  report.Show({"hints", "for"}, api::Report::Section{});
  for (const auto& [node, tally] : hints_.targets()) {
    const std::string name = ring_.topology().NameOf(ring_.Process(node));
    show({"hints", "for", name}, tally);
    report.Gauge("hints_held_for", "Hints kept here now, by the replica they are for.",
                 tally.rows(), {{"target", name}});
  }
}

}  // namespace meridian::local

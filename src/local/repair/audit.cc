#include "local/repair/audit.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr std::size_t kSuspectsMax = 4096;  // more wait for the next round

constexpr std::size_t kPagesPerListing = 16;
constexpr int kLooksMax = 3;
constexpr std::size_t kCountedMax = 10'000;
constexpr std::size_t kDeferredMax = 65'536;
constexpr Duration kTtlCountInterval = std::chrono::milliseconds(20);

const PageRows* PageOf(const AuditRows& rows, const LeafPage& page) {
  const auto at = std::ranges::find(rows.pages, page, &PageRows::page);
  return at == rows.pages.end() ? nullptr : &*at;
}

const ListedSeen* SeenOf(const AuditRows& rows, crdt::PartitionKey key) {
  const auto at = std::ranges::find(rows.seen, key, &ListedSeen::key);
  return at == rows.seen.end() ? nullptr : &*at;
}

// What a tree counts of a page. Contexts, tombstones and what has expired are collected at
// different times.
using LiveRow = std::pair<Bytes, std::vector<VersionPrint>>;
std::vector<LiveRow> LiveOf(const PageRows& page, std::uint64_t now_ms) {
  std::vector<LiveRow> rows;
  for (const RowPrint& row : page.rows) {
    std::vector<VersionPrint> live;
    std::ranges::copy_if(row.versions, std::back_inserter(live), [&](const VersionPrint& version) {
      return version.live && !version.IsErasable(now_ms);
    });
    if (!live.empty()) rows.emplace_back(row.storage_key, std::move(live));
  }
  return rows;
}

const RowPrint* RowOf(const PageRows& page, const Bytes& storage_key) {
  const auto at = std::ranges::find(page.rows, storage_key, &RowPrint::storage_key);
  return at == page.rows.end() ? nullptr : &*at;
}

}  // namespace

Audit::Audit(const topology::Ring& ring, Turn& turn, Replica& replica, AuditOptions options)
    : ring_(ring),
      replica_(replica),
      options_(options),
      peer_(ring, turn, replica),
      rebuild_(ring, turn, replica, options.rebuild) {}

void Audit::Start(Moment now) {
  MERIDIAN_CHECK(replica_.minter().HasBegun());
  last_id_ = FirstIdOf(replica_.actor());
  random_ = Random(replica_.actor().packed);
  for (const crdt::PartitionKey key : replica_.log().partitions()) audited_[key] = now.monotonic;
  const auto spread = static_cast<std::uint64_t>(options_.interval.count());
  next_round_ = now.monotonic + Duration(static_cast<std::int64_t>(random_.Below(spread + 1)));
  figures_.last_end = now.monotonic;
  rebuild_.Start(now);
  peer_.SetClock(EpochMilliseconds(now.wall));
}

std::vector<NodeId> Audit::PrimariesOf(crdt::PartitionKey key) const {
  const topology::PreferenceList* list = ring_.ListOf(key);
  if (list == nullptr) return {};
  return {list->nodes.begin(), list->nodes.begin() + list->primaries};
}

// An earlier round may have asked a peer that was down then, which must not fail this one.
void Audit::Begin(Moment now, bool rebuild) {
  dialogues_.clear();
  listing_gate_ = {};
  Listing open = std::exchange(listing_, {});
  for (std::size_t i = 0; i < open.pages.size(); ++i)
    Suspect(now.monotonic, std::move(open.pages[i]), open.times[i]);
  counted_.clear();
  in_round_ = true;
  round_covers_ttl_ = replica_.trees().CoversTtl();
  compare_after_rebuild_ = rebuild;
  if (rebuild) return rebuild_.Hurry(now);
  Compare(now, true);
}

void Audit::Compare(Moment now, bool all) {
  in_round_ = true;
  const NodeId self{ring_.self().number};
  std::map<NodeId, std::vector<crdt::PartitionKey>> shared;
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    const std::vector<NodeId> primaries = PrimariesOf(key);
    if (replica_.log().IsIncomplete(key)) continue;  // lacks what it is known to lack
    const bool late = now.monotonic - audited_[key] > 3 * options_.interval;
    // What is being filled here, or handed on, has its own ways.
    if (primaries.empty() || !ring_.IsMine(key) || (!all && !late && primaries.front() != self))
      continue;
    audited_[key] = now.monotonic;
    for (const NodeId node : primaries) {
      if (node != self) shared[node].push_back(key);
    }
  }
  for (const LeafPage& page : std::exchange(deferred_, {})) Suspect(now.monotonic, page, 0);
  const crdt::TtlScope ttl = ScopeWithErasures(EpochMilliseconds(now.wall));
  for (auto& [node, keys] : shared) {
    dialogues_[node] = {std::move(keys), {}, 0, {}, ttl.OnlyIf(round_covers_ttl_), {}, {}};
    SendNext(now, node, dialogues_[node]);
  }
}

// What differs is descended first; then the next group of roots.
void Audit::SendNext(Moment now, NodeId node, Dialogue& dialogue) {
  if (dialogue.left.empty() && dialogue.branches.empty() && dialogue.doubted.empty()) {
    dialogues_.erase(node);
    return;
  }
  dialogue.awaited = ++last_id_;
  dialogue.sent_at = now.monotonic;
  if (!dialogue.doubted.empty()) return peer_.Send(node, Pack(DoubtedLeaves(dialogue)));
  if (dialogue.branches.empty()) return peer_.Send(node, Pack(NextRoots(dialogue)));
  peer_.Send(node, Pack(NextLeaves(dialogue)));
}

AuditRoots Audit::NextRoots(Dialogue& dialogue) {
  AuditRoots roots{dialogue.awaited, {}, dialogue.ttl};
  dialogue.asked.clear();
  while (!dialogue.left.empty() && roots.partitions.size() < kAuditGroup) {
    const crdt::PartitionKey key = dialogue.left.back();
    dialogue.left.pop_back();
    dialogue.asked.push_back(key);
    roots.partitions.push_back({key, {replica_.trees().Compared(key, dialogue.ttl).root()}});
    ++figures_.partitions_compared;
  }
  return roots;
}

BranchLeaves Audit::LeavesOf(crdt::PartitionKey key, std::size_t branch, crdt::TtlScope ttl) const {
  BranchLeaves leaves{key, static_cast<std::uint8_t>(branch), {}};
  const SummedTrees tree = replica_.trees().Compared(key, ttl);
  const std::size_t first = branch * crdt::MerkleTree::kLeavesPerBranch;
  for (std::size_t i = 0; i < leaves.sums.size(); ++i) leaves.sums[i] = {tree.leaf(first + i)};
  return leaves;
}

AuditLeaves Audit::NextLeaves(Dialogue& dialogue) const {
  AuditLeaves leaves{dialogue.awaited, {}, dialogue.ttl};
  while (!dialogue.branches.empty() && leaves.branches.size() < kAuditGroup) {
    const auto [key, number] = dialogue.branches.back();
    dialogue.branches.pop_back();
    leaves.branches.push_back(LeavesOf(key, number, dialogue.ttl));
  }
  return leaves;
}

// A replica that has restarted, or was filled, does not know all that was erased recently.
AuditLeaves Audit::DoubtedLeaves(const Dialogue& dialogue) const {
  AuditLeaves leaves{dialogue.awaited, {}, crdt::TtlScope::StoredOnly()};
  for (const LeafName& name : dialogue.doubted) {
    const std::size_t branch = name.leaf / crdt::MerkleTree::kLeavesPerBranch;
    const bool is_there = !leaves.branches.empty() && leaves.branches.back().key == name.key &&
                          leaves.branches.back().branch == branch;
    if (!is_there) leaves.branches.push_back(LeavesOf(name.key, branch, leaves.ttl));
  }
  return leaves;
}

void Audit::OnRoots(Moment now, NodeId from, const AuditRoots& roots) {
  for (const PartitionRoot& root : roots.partitions) {
    const auto known = audited_.find(root.key);
    if (known != audited_.end()) known->second = now.monotonic;
  }
  peer_.OnRoots(from, roots);
}

void Audit::OnBranches(Moment now, NodeId from, const AuditBranches& branches) {
  const auto found = dialogues_.find(from);
  if (found == dialogues_.end() || found->second.awaited != branches.id) return;
  Dialogue& dialogue = found->second;
  if (dialogue.ttl.IsOn() && !branches.ttl.IsOn()) {
    // The peer cannot compare versions with a TTL yet, so it is asked again without them.
    round_covers_ttl_ = false;
    dialogue.ttl = {};
    dialogue.left.insert(dialogue.left.end(), dialogue.asked.begin(), dialogue.asked.end());
    figures_.partitions_compared -= dialogue.asked.size();
    return SendNext(now, from, dialogue);
  }
  for (const PartitionBranches& theirs : branches.differing) {
    const SummedTrees mine = replica_.trees().Compared(theirs.key, dialogue.ttl);
    for (std::size_t i = 0; i < crdt::MerkleTree::kBranches; ++i) {
      if (mine.branch(i) != theirs.sums[i].value) dialogue.branches.emplace_back(theirs.key, i);
    }
  }
  SendNext(now, from, dialogue);
}

void Audit::OnDiffering(Moment now, NodeId from, const AuditDiffering& differing) {
  const auto found = dialogues_.find(from);
  if (found == dialogues_.end() || found->second.awaited != differing.id) return;
  Dialogue& dialogue = found->second;
  round_covers_ttl_ = round_covers_ttl_ && differing.ttl.IsOn();
  const std::set<LeafName> doubted = std::exchange(dialogue.doubted, {});
  for (const LeafName& leaf : differing.leaves) {
    if (dialogue.ttl.IsOn() && doubted.empty()) {
      dialogue.doubted.insert(leaf);
    } else if (doubted.empty() || doubted.contains(leaf)) {
      // Most of it is in flight, and gone when it is looked at again.
      Suspect(now.monotonic + options_.settle, {leaf, {}}, 0);
    }
  }
  SendNext(now, from, dialogue);
}

void Audit::Suspect(Instant due, LeafPage page, int times) {
  if (!replica_.log().Holds(page.leaf.key)) return;
  if (suspects_.size() >= kSuspectsMax && !suspects_.contains(page)) {
    // Not all of them would be met again: of rows that differ from their tree only a whole pass
    // over the disk tells.
    if (deferred_.size() < kDeferredMax) deferred_.push_back(std::move(page));
    overflowed_ = true;
    return;
  }
  const auto [at, is_new] = suspects_.try_emplace(std::move(page), Look{due, times});
  if (!is_new) at->second.due = std::min(at->second.due, due);
}

// What is known without peers: leaves that deviate from their tree, rows that cannot be read.
void Audit::GatherSuspects(Moment now) {
  for (const LeafName& leaf : rebuild_.TakeDeviating()) Suspect(now.monotonic, {leaf, {}}, 0);
  for (const Bytes& storage_key : replica_.TakeUnreadable()) {
    const PlacementId placement{ReadBigEndian<std::uint16_t>(storage_key)};
    const Token token{ReadBigEndian<std::uint64_t>(ByteView(storage_key).substr(2))};
    const std::size_t leaf = crdt::LeafOf(token, ring_.topology().partition_bits);
    Suspect(now.monotonic,
            {{ring_.PartitionOfToken(placement, token), static_cast<std::uint16_t>(leaf)}, {}}, 0);
  }
}

void Audit::GiveUpOnSilent(Moment now) {
  figures_.peers_silent += std::erase_if(dialogues_, [&](const auto& dialogue) {
    return now.monotonic - dialogue.second.sent_at >= options_.answer_timeout;
  });
  const bool has_own_rows = listing_gate_.TakeWake(replica_.turn());
  if (listing_.id == 0 || listing_gate_.IsWaiting(replica_.turn())) return;
  if (has_own_rows || now.monotonic - listing_.sent_at >= options_.answer_timeout) EndListing(now);
}

bool Audit::IsComparing() const {
  return !dialogues_.empty() || compare_after_rebuild_ || !suspects_.empty() || listing_.id != 0;
}

void Audit::CountTtlValues(Moment now) {
  if (!replica_.trees().IsCounting() || now.monotonic < next_count_) return;
  next_count_ = now.monotonic + kTtlCountInterval;
  replica_.trees().Count(options_.rebuild.rows_per_step, options_.rebuild.bytes_per_step);
}

void Audit::Tick(Moment now) {
  if (next_round_ == kNever) return;  // not started
  peer_.SetClock(EpochMilliseconds(now.wall));
  CountTtlValues(now);
  rebuild_.Tick(now);
  GatherSuspects(now);
  if (compare_after_rebuild_ && !rebuild_.hurries()) {
    compare_after_rebuild_ = false;
    Compare(now, true);
  }
  GiveUpOnSilent(now);
  if (now.monotonic >= next_round_) {
    next_round_ = now.monotonic + options_.interval;
    replica_.trees().ForgetOldErasures(EpochMilliseconds(now.wall));
    if (!in_round_) {
      counted_.clear();
      round_covers_ttl_ = replica_.trees().CoversTtl();
      Compare(now, false);
    }
  }
  ListNext(now);
  if (in_round_ && !IsComparing()) {
    in_round_ = false;
    ++figures_.rounds;
    figures_.ttl_values = round_covers_ttl_ && replica_.trees().CoversTtl();
    figures_.last_end = now.monotonic;
    if (std::exchange(overflowed_, false)) next_round_ = now.monotonic;
  }
}

Instant Audit::NextDeadline() const {
  if (next_round_ == kNever) return kNever;
  Instant next = std::min(next_round_, rebuild_.NextDeadline());
  if (replica_.HasUnreadable()) return Instant{};
  if (replica_.trees().IsCounting()) next = std::min(next, next_count_);
  for (const auto& [node, dialogue] : dialogues_) {
    next = std::min(next, dialogue.sent_at + options_.answer_timeout);
  }
  next = listing_gate_.Wake(replica_.turn(), next);
  if (listing_gate_.IsWaiting(replica_.turn())) return next;
  if (listing_.id != 0) return std::min(next, listing_.sent_at + options_.answer_timeout);
  for (const auto& [page, look] : suspects_) next = std::min(next, look.due);
  return in_round_ && !IsComparing() ? Instant{} : next;
}

AuditFigures Audit::Figures() const {
  AuditFigures figures = figures_;
  figures.running = in_round_;
  figures.leaves_open = suspects_.size() + listing_.pages.size();
  return figures;
}

std::vector<std::string> Audit::TakeLines() {
  std::vector<std::string> lines = std::exchange(lines_, {});
  for (std::string& line : peer_.TakeLines()) lines.push_back(std::move(line));
  return lines;
}

struct Audit::PageView {
  struct Side {
    NodeId node;
    const PageRows* page = nullptr;
    const ListedSeen* seen = nullptr;
  };
  LeafPage page;
  std::vector<Side> sides;
  Bytes to;              // what all have shown ends here; empty: with the leaf
  std::set<Bytes> rows;  // storage keys, of any side
};

void Audit::ListNext(Moment now) {
  if (listing_.id != 0) return;
  std::vector<NodeId> nodes;
  AuditList list{0, {}, crdt::TtlScope::StoredOnly()};
  for (auto suspect = suspects_.begin();
       suspect != suspects_.end() && list.pages.size() < kPagesPerListing;) {
    std::vector<NodeId> primaries = PrimariesOf(suspect->first.leaf.key);
    std::ranges::sort(primaries);
    if (suspect->second.due > now.monotonic || (!nodes.empty() && primaries != nodes)) {
      ++suspect;
      continue;
    }
    nodes = std::move(primaries);
    list.pages.push_back(suspect->first);
    listing_.times.push_back(suspect->second.times);
    suspect = suspects_.erase(suspect);
  }
  std::erase(nodes, NodeId{ring_.self().number});
  if (list.pages.empty() || nodes.empty()) {
    // Without other replicas here nothing can be shown to be right.
    for (const LeafPage& page : list.pages) {
      Count({ring_.self().number}, AuditCause::kUndecided, LeafBeginOf(page.leaf));
      if (ring_.LeavesRegion(page.leaf.key.placement)) peer_.Recount(page.leaf);
    }
    listing_ = {};
    return;
  }
  list.id = ++last_id_;
  listing_.id = list.id;
  listing_.pages = list.pages;
  listing_.nodes = nodes;
  listing_.ttl = list.ttl;
  listing_.sent_at = now.monotonic;
  for (const NodeId node : nodes) peer_.Send(node, Pack(list));
}

void Audit::OnRows(Moment now, NodeId from, AuditRows rows) {
  if (rows.id != listing_.id || listing_.id == 0 ||
      std::ranges::find(listing_.nodes, from) == listing_.nodes.end()) {
    return;
  }
  listing_.answers[from] = std::move(rows);
  if (listing_.answers.size() == listing_.nodes.size()) EndListing(now);
}

void Audit::EndListing(Moment now) {
  AuditRows own;
  const auto list = [&] { own = peer_.List({listing_.id, listing_.pages, listing_.ttl}); };
  if (!listing_.answers.empty() && !listing_gate_.Try(replica_.turn(), list)) return;
  listing_gate_ = {};
  Listing listing = std::exchange(listing_, {});
  figures_.peers_silent += listing.nodes.size() - listing.answers.size();
  if (listing.answers.empty()) {
    for (LeafPage& page : listing.pages) {
      if (deferred_.size() < kDeferredMax) deferred_.push_back(std::move(page));
    }
    return;
  }
  listing.answers[{ring_.self().number}] = std::move(own);
  for (std::size_t i = 0; i < listing.pages.size(); ++i) JudgePage(now, listing, i);
  SendMends();
  ListNext(now);
}

void Audit::JudgePage(Moment now, const Listing& listing, std::size_t index) {
  PageView view;
  view.page = listing.pages[index];
  bool all_fitted = true;
  for (const auto& [node, rows] : listing.answers) {
    const PageRows* page = PageOf(rows, view.page);
    const ListedSeen* seen = SeenOf(rows, view.page.leaf.key);
    if (page == nullptr || seen == nullptr) {
      all_fitted = false;
      continue;
    }
    if (!page->to.empty() && (view.to.empty() || page->to < view.to)) view.to = page->to;
    view.sides.push_back({node, page, seen});
  }
  const int times = listing.times[index];
  if (!all_fitted && times < kLooksMax) {
    // Beside an earlier page there may not have been room. The first of a listing always has some.
    return Suspect(now.monotonic, view.page, times + (index == 0 ? 1 : 0));
  }
  if (view.sides.size() < 2) return;
  for (const PageView::Side& side : view.sides) {
    for (const RowPrint& row : side.page->rows) {
      if (view.to.empty() || row.storage_key < view.to) view.rows.insert(row.storage_key);
    }
  }
  const bool found = JudgeRows(view) + (Settle(view) ? 1U : 0U) > 0;
  if (!view.to.empty()) Suspect(now.monotonic, {view.page.leaf, view.to}, 0);
  if (found && times + 1 < kLooksMax) {
    Suspect(now.monotonic + options_.settle, view.page, times + 1);
  }
}

std::size_t Audit::JudgeRows(const PageView& view) {
  std::size_t found = 0;
  bool is_left = false;
  for (const Bytes& storage_key : view.rows) {
    std::vector<Copy> copies;
    for (const PageView::Side& side : view.sides) {
      copies.push_back({side.node, RowOf(*side.page, storage_key), &side.seen->seen,
                        side.page->deviates, &side.seen->cut, side.page->now_ms});
    }
    for (const Finding& finding : Judge(copies)) {
      ++found;
      Count(finding.wrong, finding.cause, storage_key);
      is_left |= !finding.source && finding.cause != AuditCause::kDangling;
      if (!finding.source) continue;
      const auto wrong = std::ranges::find(copies, finding.wrong, &Copy::node);
      MERIDIAN_CHECK(wrong != copies.end());
      const std::uint64_t digest = wrong->row == nullptr ? 0 : wrong->row->digest.value;
      mends_[{*finding.source, finding.wrong}].push_back(
          {storage_key, {digest}, finding.cause, finding.replaces});
    }
  }
  // Another region may know what is right, and compares trees: they are to show what is here.
  if (is_left && ring_.LeavesRegion(view.page.leaf.key.placement)) {
    for (const PageView::Side& side : view.sides) HaveRecounted(side.node, view.page.leaf);
  }
  return found;
}

void Audit::HaveRecounted(NodeId node, const LeafName& leaf) {
  if (node.value == ring_.self().number) return peer_.Recount(leaf);
  peer_.Send(node, Pack(AuditRestore{{}, {leaf}}));
}

// A tree that deviates from rows which are right: its sum is taken from them. Right is what all
// others show too.
bool Audit::Settle(const PageView& view) {
  if (!view.page.from.empty() || !view.to.empty()) return false;
  std::uint64_t now_ms = UINT64_MAX;
  for (const PageView::Side& side : view.sides) now_ms = std::min(now_ms, side.page->now_ms);
  const std::vector<LiveRow> first = LiveOf(*view.sides.front().page, now_ms);
  const bool equal = std::ranges::all_of(view.sides, [&](const PageView::Side& side) {
    return std::ranges::all_of(side.page->rows, &RowPrint::readable) &&
           LiveOf(*side.page, now_ms) == first;
  });
  bool found = false;
  for (const PageView::Side& side : view.sides) {
    if (!equal || !side.page->deviates) continue;
    found = true;
    Count(side.node, AuditCause::kTree, LeafBeginOf(view.page.leaf));
    HaveRecounted(side.node, view.page.leaf);
  }
  return found;
}

// Stands for the leaf where a row's key is asked for.
Bytes Audit::LeafBeginOf(const LeafName& name) const {
  return crdt::LeafBegin(name.key, name.leaf, ring_.topology().partition_bits);
}

void Audit::Count(NodeId wrong, AuditCause cause, const Bytes& storage_key) {
  if (counted_.size() >= kCountedMax) counted_.clear();
  if (!counted_.emplace(wrong, storage_key).second) return;
  ++figures_.findings[static_cast<std::size_t>(cause)];
  const auto key = crdt::ParseStorageKey(storage_key);
  lines_.push_back("audit: " + ring_.topology().NameOf(ring_.Process(wrong)) + " is wrong (" +
                   NameOf(cause) + ") about " + (key ? "key " + key->key : "a leaf of rows"));
}

void Audit::SendMends() {
  for (auto& [way, rows] : std::exchange(mends_, {})) {
    const auto& [source, wrong] = way;
    if (source.value == ring_.self().number) {
      replica_.turn().prefetches().AllowBlocking();
      peer_.Give(wrong, rows);
    } else {
      peer_.Send(source, Pack(AuditMend{wrong, std::move(rows)}));
    }
  }
}

void Audit::Describe(Moment now, api::Report& report) const {
  const AuditFigures figures = Figures();
  const auto age = std::max<std::int64_t>(
      std::chrono::duration_cast<std::chrono::seconds>(now.monotonic - figures.last_end).count(),
      0);
  const std::uint64_t unreadable = replica_.counters().rows_unreadable;
  const auto show = [&](const char* name, auto value) { report.Show({"audit", name}, value); };
  show("running", figures.running);
  show("rounds", figures.rounds);
  show("age_seconds", age);
  show("ttl_values", figures.ttl_values);
  show("partitions_compared", figures.partitions_compared);
  show("peers_silent", figures.peers_silent);
  show("leaves_open", figures.leaves_open);
  show("bytes_sent", peer_.counters().bytes_sent);
  show("rows_checked", rebuild_.rows_read());
  show("passes", rebuild_.passes());
  show("partitions_checked", rebuild_.partitions_done());
  show("rows_unreadable", unreadable);
  DescribeCauses(figures.findings, report);
  report.Counter("audit_rounds_total", "Completed audit rounds.", figures.rounds);
  report.Counter("audit_sent_bytes_total", "Bytes of the audit's messages.",
                 peer_.counters().bytes_sent);
  report.Counter("audit_rows_checked_total", "Rows read from disk and compared with the trees.",
                 rebuild_.rows_read());
  report.Counter("rows_unreadable_total", "Stored rows that could not be decoded.", unreadable);
  report.Gauge("audit_age_seconds", "Time since the last audit round finished, or since startup.",
               static_cast<std::uint64_t>(age));
}

void Audit::DescribeCauses(const CountByCause& findings, api::Report& report) const {
  const CountByCause& repairs = peer_.counters().repairs;
  report.Show({"audit", "findings"}, api::Report::Section{});
  report.Show({"audit", "repairs"}, api::Report::Section{});
  for (std::size_t i = 0; i < kAuditCauses; ++i) {
    const std::string cause = NameOf(static_cast<AuditCause>(i));
    if (findings[i] != 0) report.Show({"audit", "findings", cause}, findings[i]);
    if (repairs[i] != 0) report.Show({"audit", "repairs", cause}, repairs[i]);
    report.Counter("audit_findings_total", "Errors that the audit found, here or at a peer.",
                   findings[i], {{"cause", cause}});
    report.Counter("audit_repairs_total", "Rows on this node that the audit repaired.", repairs[i],
                   {{"cause", cause}});
  }
}

}  // namespace meridian::local

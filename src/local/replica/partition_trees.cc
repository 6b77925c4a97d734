#include "local/replica/partition_trees.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/row_key.h"
#include "local/replica/log_keys.h"

namespace meridian::local {
namespace {

using crdt::MerkleTree;

constexpr std::uint8_t kSnapshotVersion = 1;
// With more to recount than this, one pass over the partition is quicker than a seek a leaf.
constexpr std::size_t kLeavesSoughtMax = 128;

struct SnapshotHead {
  Fixed64 root;
  Fixed64 seen;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(root, seen);
  }
};
using SnapshotBranch = std::array<Fixed64, MerkleTree::kLeavesPerBranch>;

Bytes KeyIn(ByteView kind, crdt::PartitionKey key) {
  Bytes bytes(kind);
  AppendBigEndian(bytes, key.placement.value);
  AppendBigEndian(bytes, key.partition.value);
  return bytes;
}
// How the keys of a tree's snapshot begin.
struct SnapshotNames {
  ByteView head;
  ByteView branch;
};
constexpr SnapshotNames kLastingNames{"snap", "leaf"};
constexpr SnapshotNames kExpiringNames{"ttls", "ttll"};
constexpr ByteView kFromName = "from";

Bytes BranchKey(SnapshotNames names, crdt::PartitionKey key, std::size_t branch) {
  return KeyIn(names.branch, key) + static_cast<char>(branch);
}
Bytes MarkKey(crdt::PartitionKey key, std::size_t leaf) {
  Bytes bytes = KeyIn("mark", key);
  AppendBigEndian(bytes, static_cast<std::uint16_t>(leaf));
  return bytes;
}

// Rows that cannot be read add nothing.
crdt::Sums ShareOf(const Entry& entry) {
  const auto row = crdt::DecodeRow(entry.value);
  return row ? crdt::SumsOf(entry.key, *row) : crdt::Sums{};
}

bool ReadSnapshot(const Turn& turn, SnapshotNames names, crdt::PartitionKey key,
                  std::uint64_t digest, MerkleTree& tree) {
  const auto stored = OrStop(turn.Get(Column::kTree, KeyIn(names.head, key)));
  if (!stored) return false;
  const auto head = DecodeVersioned<SnapshotHead>(kSnapshotVersion, *stored);
  if (!head || head->seen.value != digest) return false;
  bool whole = true;
  const Bytes end = BranchKey(names, key, MerkleTree::kBranches);
  OrStop(turn.Scan(Column::kTree, BranchKey(names, key, 0), end, [&](const Entry& entry) {
    const auto branch = DecodeVersioned<SnapshotBranch>(kSnapshotVersion, entry.value);
    if (!branch) return whole = false;
    const auto first = static_cast<std::uint8_t>(entry.key.back()) * MerkleTree::kLeavesPerBranch;
    for (std::size_t i = 0; i < branch->size(); ++i) tree.Add(first + i, (*branch)[i].value);
    return true;
  }));
  return whole && tree.root() == head->root.value;
}

void WriteHead(Turn& turn, SnapshotNames names, crdt::PartitionKey key, SnapshotHead head) {
  turn.Put(Column::kTree, KeyIn(names.head, key), EncodeVersioned(kSnapshotVersion, head));
}

// Writes the branches that have changed, and clears the set.
void WriteBranches(Turn& turn, SnapshotNames names, crdt::PartitionKey key, const MerkleTree& tree,
                   std::bitset<MerkleTree::kBranches>& changed) {
  for (std::size_t branch = 0; branch < MerkleTree::kBranches; ++branch) {
    if (!changed.test(branch)) continue;
    SnapshotBranch leaves;
    for (std::size_t i = 0; i < leaves.size(); ++i) {
      leaves[i].value = tree.leaf(branch * MerkleTree::kLeavesPerBranch + i);
    }
    turn.Put(Column::kTree, BranchKey(names, key, branch),
             EncodeVersioned(kSnapshotVersion, leaves));
  }
  changed.reset();
}

bool HasAnyEntry(const Turn& turn, Column column, ByteView from, ByteView to) {
  bool has = false;
  OrStop(turn.Scan(column, from, to, [&](const Entry&) {
    has = true;
    return false;
  }));
  return has;
}

}  // namespace

std::uint64_t SummedTrees::root() const {
  std::uint64_t sum = 0;
  for (const MerkleTree* tree : trees_) sum += tree->root();
  return sum;
}

std::uint64_t SummedTrees::branch(std::size_t branch) const {
  std::uint64_t sum = 0;
  for (const MerkleTree* tree : trees_) sum += tree->branches()[branch];
  return sum;
}

std::uint64_t SummedTrees::leaf(std::size_t leaf) const {
  std::uint64_t sum = 0;
  for (const MerkleTree* tree : trees_) sum += tree->leaf(leaf);
  return sum;
}

void PartitionTrees::Kept::Add(std::size_t leaf, std::uint64_t change) {
  if (change == 0) return;
  tree.Add(leaf, change);
  changed.set(leaf / MerkleTree::kLeavesPerBranch);
}

crdt::Sums PartitionTrees::State::SumsAt(std::size_t leaf) const {
  return {lasting.tree.leaf(leaf), expiring ? expiring->tree.leaf(leaf) : 0};
}

void PartitionTrees::State::Add(std::size_t leaf, crdt::Sums change) {
  lasting.Add(leaf, change.lasting);
  if (change.expiring == 0) return;
  if (!expiring) expiring = std::make_unique<Kept>();
  expiring->Add(leaf, change.expiring);
}

void PartitionTrees::State::Set(std::size_t leaf, crdt::Sums sums) {
  const crdt::Sums now = SumsAt(leaf);
  Add(leaf, {sums.lasting - now.lasting, sums.expiring - now.expiring});
}

PartitionTrees::State& PartitionTrees::At(crdt::PartitionKey key) {
  auto found = std::ranges::lower_bound(places_, key, {}, &Place::key);
  if (found == places_.end() || found->key != key) {
    found = places_.insert(found, {key, std::make_unique<State>()});
  }
  return *found->state;
}

const PartitionTrees::State* PartitionTrees::Find(crdt::PartitionKey key) const {
  // That is its place at a node that holds all partitions of the first placement.
  const std::size_t likely = key.partition.value;
  if (likely < places_.size() && places_[likely].key == key) return places_[likely].state.get();
  const auto found = std::ranges::lower_bound(places_, key, {}, &Place::key);
  return found == places_.end() || found->key != key ? nullptr : found->state.get();
}

std::size_t PartitionTrees::LeafOfRow(ByteView storage_key) const {
  const Token token{ReadBigEndian<std::uint64_t>(storage_key.substr(2))};
  return crdt::LeafOf(token, ring_.topology().partition_bits);
}

// Every stored version with a TTL has a note of its expiry, so without notes the tree is empty.
void PartitionTrees::LoadExpiring(crdt::PartitionKey key, std::uint64_t digest, State& state) {
  auto kept = std::make_unique<Kept>();
  state.has_ttl_snapshot = ReadSnapshot(turn_, kExpiringNames, key, digest, kept->tree);
  if (state.has_ttl_snapshot) {
    if (kept->tree.root() != 0) state.expiring = std::move(kept);
    return;
  }
  const Bytes last_note = ExpiryKey(key, {UINT64_MAX, {}});
  const bool has_notes = HasAnyEntry(turn_, Column::kDead, ExpiryKey(key, {}), last_note);
  if (has_notes) uncounted_[key] = {};
  if (has_notes || HasAnyEntry(turn_, Column::kTree, BranchKey(kExpiringNames, key, 0),
                               BranchKey(kExpiringNames, key, kBranches))) {
    state.expiring = std::make_unique<Kept>();
    state.expiring->changed.set();
  }
}

void PartitionTrees::LoadMarks(crdt::PartitionKey key, State& state) const {
  const Bytes end = MarkKey(key, MerkleTree::kLeaves);
  OrStop(turn_.Scan(Column::kTree, MarkKey(key, 0), end, [&](const Entry& entry) {
    state.marked.set(ReadBigEndian<std::uint16_t>(entry.key.substr(entry.key.size() - 2)));
    return true;
  }));
}

bool PartitionTrees::Replay(crdt::PartitionKey key, State& state) {
  const auto stored = OrStop(turn_.Get(Column::kTree, KeyIn(kFromName, key)));
  if (!stored) return true;
  const auto from = DecodeVersioned<std::uint64_t>(kSnapshotVersion, *stored);
  const auto changes = from && journal_ ? journal_->Replay(key, *from) : std::nullopt;
  if (!changes || !state.has_ttl_snapshot) return false;
  state.is_journaled = true;
  state.first_unsaved = changes->empty() ? 0 : *from;
  Replayed replayed{RootOfBoth(key), {}};
  for (const LeafChange& change : *changes) {
    state.Add(change.leaf, change.sums);
    replayed.leaves.push_back(change.leaf);
  }
  if (state.marked.none()) state.replayed = std::move(replayed);
  return true;
}

std::optional<PartitionTrees::Replayed> PartitionTrees::TakeReplayed(crdt::PartitionKey key) {
  return std::exchange(At(key).replayed, std::nullopt);
}

// The journal may now lose what this snapshot lacks, so no later start may use it.
void PartitionTrees::Distrust(crdt::PartitionKey key) {
  if (!OrStop(turn_.Get(Column::kTree, KeyIn(kFromName, key)))) return;
  for (const ByteView name : {kFromName, kLastingNames.head, kExpiringNames.head}) {
    turn_.Erase(Column::kTree, KeyIn(name, key));
  }
}

void PartitionTrees::EndReplay() {
  for (const crdt::PartitionKey key : journal_->EndReplay()) Distrust(key);
}

void PartitionTrees::Flush() {
  journal_->Flush();
  if (!std::exchange(may_trim_journal_, false)) return;
  std::uint64_t first_needed = journal_->open();
  for (const Place& place : places_) {
    const std::uint64_t first = place.state->first_unsaved;
    if (first != 0) first_needed = std::min(first_needed, first);
  }
  journal_->EraseBelow(first_needed);
}

bool PartitionTrees::OnCheckpointRead(crdt::PartitionKey key, std::uint64_t digest) {
  State& state = At(key);
  LoadMarks(key, state);
  LoadExpiring(key, digest, state);
  if (ReadSnapshot(turn_, kLastingNames, key, digest, state.lasting.tree) && Replay(key, state)) {
    state.dirty = state.marked;
    return true;
  }
  Distrust(key);
  state.lasting.tree = {};
  state.dirty.set();
  return false;
}

void PartitionTrees::OnTail(crdt::PartitionKey key, ByteView storage_key) {
  State& state = At(key);
  if (state.is_journaled) return;
  if (storage_key.size() < 10) {
    state.dirty.set();
    return;
  }
  state.dirty.set(LeafOfRow(storage_key));
}

void PartitionTrees::FinishLoad() {
  for (const Place& place : places_) {
    State& state = *place.state;
    if (state.dirty.none()) continue;
    if (state.dirty.count() > kLeavesSoughtMax) {
      RecountAll(place.key, state);
    } else {
      RecountDirty(place.key, state);
    }
    state.dirty.reset();
  }
}

void PartitionTrees::RecountDirty(crdt::PartitionKey key, State& state) {
  for (std::size_t leaf = 0; leaf < MerkleTree::kLeaves; ++leaf) {
    if (!state.dirty.test(leaf)) continue;
    crdt::Sums sums;
    VisitLeaf(key, leaf, [&](const Entry& entry) {
      sums += ShareOf(entry);
      ++recounted_rows_;
    });
    if (uncounted_.contains(key)) sums.expiring = 0;
    state.Set(leaf, sums);
  }
}

// Clean leaves keep what the snapshot says: rows on disk may deviate from it, and that is for the
// audit to find.
void PartitionTrees::RecountAll(crdt::PartitionKey key, State& state) {
  const unsigned bits = ring_.topology().partition_bits;
  std::vector<crdt::Sums> counted(MerkleTree::kLeaves);
  OrStop(turn_.Scan(Column::kData, crdt::LeafBegin(key, 0, bits),
                    crdt::LeafBegin(key, MerkleTree::kLeaves, bits), [&](const Entry& entry) {
                      counted[LeafOfRow(entry.key)] += ShareOf(entry);
                      ++recounted_rows_;
                      return true;
                    }));
  const bool was_uncounted = uncounted_.erase(key) != 0;
  for (std::size_t leaf = 0; leaf < MerkleTree::kLeaves; ++leaf) {
    if (state.dirty.test(leaf)) {
      state.Set(leaf, counted[leaf]);
    } else if (was_uncounted) {
      state.Add(leaf, {0, counted[leaf].expiring});
    }
  }
  state.lasting.changed.set();
}

void PartitionTrees::Count(std::size_t rows_max, std::size_t bytes_max) {
  const unsigned bits = ring_.topology().partition_bits;
  turn_.prefetches().AllowBlocking();  // This runs once, after an upgrade.
  std::size_t rows = 0;
  std::size_t bytes = 0;
  for (bool has_room = true; has_room && !uncounted_.empty();) {
    const auto first = uncounted_.begin();
    State& state = At(first->first);
    const Bytes from = std::max(first->second, crdt::LeafBegin(first->first, 0, bits));
    const Bytes end = crdt::LeafBegin(first->first, MerkleTree::kLeaves, bits);
    OrStop(turn_.Scan(Column::kData, from, end, [&](const Entry& entry) {
      if (rows >= rows_max || bytes >= bytes_max) {
        first->second = entry.key;
        return has_room = false;
      }
      ++rows;
      bytes += entry.key.size() + entry.value.size();
      state.Add(LeafOfRow(entry.key), {0, ShareOf(entry).expiring});
      return true;
    }));
    if (!has_room) return;
    uncounted_.erase(first);
    has_room = ++rows < rows_max;  // An empty partition costs a seek.
  }
}

void PartitionTrees::Change(crdt::PartitionKey key, Token token, ByteView storage_key,
                            const crdt::Row& before, const crdt::Row& after, bool logged) {
  Apply(key, token, storage_key, crdt::SumChange(storage_key, before, after), logged);
}

void PartitionTrees::Apply(crdt::PartitionKey key, Token token, ByteView storage_key,
                           crdt::Sums change, bool logged) {
  if (change == crdt::Sums{}) return;
  State& state = At(key);
  const std::size_t leaf = crdt::LeafOf(token, ring_.topology().partition_bits);
  for (const SumsWatcher& watcher : watchers_) watcher(key, leaf, storage_key, change);
  if (change.expiring != 0) {
    const auto counted_to = uncounted_.find(key);
    if (counted_to != uncounted_.end() && storage_key >= counted_to->second) change.expiring = 0;
  }
  state.Add(leaf, change);
  if (state.is_journaled) {
    if (state.first_unsaved == 0) state.first_unsaved = journal_->open();
    journal_->Add({key, static_cast<std::uint16_t>(leaf), change});
  } else if (!logged && (change.lasting != 0 || state.has_ttl_snapshot)) {
    Mark(key, leaf);
  }
}

void PartitionTrees::Repair(crdt::PartitionKey key, Token token, ByteView storage_key,
                            const crdt::Row& before, const crdt::Row& after) {
  const std::size_t leaf = LeafOfRow(storage_key);
  const crdt::Sums on_disk = Recount(key, leaf);
  const crdt::Sums in_trees = At(key).SumsAt(leaf);
  crdt::Sums change = crdt::SumChange(storage_key, before, after);
  if (on_disk.lasting != in_trees.lasting) change.lasting = 0;
  if (on_disk.expiring != in_trees.expiring && !uncounted_.contains(key)) change.expiring = 0;
  Apply(key, token, storage_key, change, false);
  Mark(key, leaf);
}

void PartitionTrees::NoteErased(crdt::PartitionKey key, ByteView storage_key,
                                const crdt::Version& version) {
  if (!version.value) return;
  At(key).erasures.Add(LeafOfRow(storage_key), version.expires_ms,
                       crdt::PrintOf(storage_key, version));
}

void PartitionTrees::ForgetOldErasures(std::uint64_t now_ms) {
  for (const Place& place : places_) place.state->erasures.Forget(now_ms);
}

void PartitionTrees::Mark(crdt::PartitionKey key, std::size_t leaf) {
  State& state = At(key);
  if (state.marked.test(leaf)) return;
  state.marked.set(leaf);
  turn_.Put(Column::kTree, MarkKey(key, leaf), {});
}

bool PartitionTrees::KeepsTtlSnapshot(crdt::PartitionKey key, const State& state) const {
  return state.has_ttl_snapshot || !uncounted_.contains(key);
}

// Neither erasing an expired version nor counting logs a dot.
bool PartitionTrees::WantsCheckpoint(crdt::PartitionKey key) const {
  const State* const state = Find(key);
  if (state == nullptr) return false;
  return state->first_unsaved != 0 ||
         (state->expiring && state->expiring->changed.any() && KeepsTtlSnapshot(key, *state));
}

void PartitionTrees::OnCheckpoint(crdt::PartitionKey key, std::uint64_t digest) {
  State& state = At(key);
  WriteBranches(turn_, kLastingNames, key, state.lasting.tree, state.lasting.changed);
  WriteHead(turn_, kLastingNames, key, {{state.lasting.tree.root()}, {digest}});
  if (KeepsTtlSnapshot(key, state)) {
    Kept* const kept = state.expiring.get();
    if (kept != nullptr) WriteBranches(turn_, kExpiringNames, key, kept->tree, kept->changed);
    WriteHead(turn_, kExpiringNames, key, {{kept == nullptr ? 0 : kept->tree.root()}, {digest}});
    state.has_ttl_snapshot = true;
    state.is_journaled = journal_.has_value();
  }
  if (state.is_journaled) {
    journal_->DropOpen(key);
    state.first_unsaved = 0;
    may_trim_journal_ = true;
    turn_.Put(Column::kTree, KeyIn(kFromName, key),
              EncodeVersioned(kSnapshotVersion, journal_->open()));
  }
  for (std::size_t leaf = 0; leaf < MerkleTree::kLeaves; ++leaf) {
    if (state.marked.test(leaf)) turn_.Erase(Column::kTree, MarkKey(key, leaf));
  }
  state.marked.reset();
}

SummedTrees PartitionTrees::Compared(crdt::PartitionKey key, crdt::TtlScope scope) const {
  std::vector<const MerkleTree*> trees;
  if (const State* const state = Find(key)) {
    trees.push_back(&state->lasting.tree);
    if (scope.IsOn() && state->expiring) trees.push_back(&state->expiring->tree);
    state->erasures.AppendTo(trees, scope);
  }
  return SummedTrees(std::move(trees));
}

std::uint64_t PartitionTrees::RootOfBoth(crdt::PartitionKey key) const {
  return Compared(key, crdt::TtlScope::StoredOnly()).root();
}

std::uint64_t PartitionTrees::RootOf(crdt::PartitionKey key) const {
  const State* const state = Find(key);
  return state == nullptr ? 0 : state->lasting.tree.root();
}

std::uint64_t PartitionTrees::LeafOf(crdt::PartitionKey key, std::size_t leaf) const {
  const State* const state = Find(key);
  return state == nullptr ? 0 : state->lasting.tree.leaf(leaf);
}

bool PartitionTrees::LeafMatches(crdt::PartitionKey key, std::size_t leaf, crdt::Sums sums) const {
  const State* const state = Find(key);
  const crdt::Sums kept = state == nullptr ? crdt::Sums{} : state->SumsAt(leaf);
  return CoversTtl() ? sums == kept : sums.lasting == kept.lasting;
}

bool PartitionTrees::RootMatches(crdt::PartitionKey key, crdt::Sums sums) const {
  const std::uint64_t both = RootOfBoth(key);
  return sums.lasting == RootOf(key) && (!CoversTtl() || sums.lasting + sums.expiring == both);
}

void PartitionTrees::VisitLeaf(crdt::PartitionKey key, std::size_t leaf,
                               const std::function<void(const Entry&)>& visit) const {
  const unsigned bits = ring_.topology().partition_bits;
  OrStop(turn_.Scan(Column::kData, crdt::LeafBegin(key, leaf, bits),
                    crdt::LeafBegin(key, leaf + 1, bits), [&](const Entry& entry) {
                      visit(entry);
                      return true;
                    }));
}

crdt::Sums PartitionTrees::Recount(crdt::PartitionKey key, std::size_t leaf) const {
  crdt::Sums sums;
  VisitLeaf(key, leaf, [&](const Entry& entry) { sums += ShareOf(entry); });
  return sums;
}

void PartitionTrees::Adopt(crdt::PartitionKey key, std::size_t leaf, crdt::Sums sums) {
  State& state = At(key);
  if (uncounted_.contains(key)) sums.expiring = state.SumsAt(leaf).expiring;
  state.Set(leaf, sums);
  state.adopted.set(leaf);
  Mark(key, leaf);
}

bool PartitionTrees::IsAdopted(crdt::PartitionKey key, std::size_t leaf) const {
  const State* const state = Find(key);
  return state != nullptr && state->adopted.test(leaf);
}

// Marks of this turn are not on disk yet, and after a restart only the disk knows of any.
void PartitionTrees::EraseMarks(crdt::PartitionKey key) {
  const auto place = std::ranges::find(places_, key, &Place::key);
  for (std::size_t leaf = 0; place != places_.end() && leaf < MerkleTree::kLeaves; ++leaf) {
    if (place->state->marked.test(leaf)) turn_.Erase(Column::kTree, MarkKey(key, leaf));
  }
  OrStop(turn_.Scan(Column::kTree, MarkKey(key, 0), MarkKey(key, MerkleTree::kLeaves),
                    [&](const Entry& entry) {
                      turn_.Erase(Column::kTree, Bytes(entry.key));
                      return true;
                    }));
}

void PartitionTrees::Drop(crdt::PartitionKey key) {
  turn_.prefetches().AllowBlocking();
  EraseMarks(key);
  std::erase_if(places_, [&](const Place& place) { return place.key == key; });
  uncounted_.erase(key);
  if (journal_) journal_->DropOpen(key);
  may_trim_journal_ = true;
  turn_.Erase(Column::kTree, KeyIn(kFromName, key));
  for (const SnapshotNames names : {kLastingNames, kExpiringNames}) {
    turn_.Erase(Column::kTree, KeyIn(names.head, key));
    for (std::size_t branch = 0; branch < kBranches; ++branch) {
      turn_.Erase(Column::kTree, BranchKey(names, key, branch));
    }
  }
}

}  // namespace meridian::local

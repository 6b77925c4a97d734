#include "local/repair/copy_teller.h"

#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowBytesTold = std::size_t{4} << 20;  // of whole rows in one answer

}  // namespace

void CopyTeller::OnRead(ProcessId from, const CopyRead& read) {
  CopyTold told;
  told.id = read.id;
  TellSums(read, told);
  TellPages(read, told);
  TellRows(read, told);
  turn_.Send(from, Pack(told), turn_.Barrier());
}

void CopyTeller::TellSums(const CopyRead& read, CopyTold& told) const {
  const PartitionTrees& trees = replica_.trees();
  told.ttl = read.ttl.OnlyIf(trees.CoversTtl());
  for (const crdt::PartitionKey key : read.roots) {
    if (IsWhole(key)) told.roots.push_back({key, {trees.Compared(key, read.ttl).root()}});
  }
  for (const crdt::PartitionKey key : read.branches) {
    if (!IsWhole(key)) continue;
    PartitionBranches& branches = told.branches.emplace_back();
    branches.key = key;
    const SummedTrees tree = trees.Compared(key, read.ttl);
    for (std::size_t i = 0; i < branches.sums.size(); ++i) branches.sums[i] = {tree.branch(i)};
  }
  for (const BranchName& name : read.leaves) {
    if (!IsWhole(name.key)) continue;
    BranchLeaves& leaves = told.leaves.emplace_back();
    leaves.key = name.key;
    leaves.branch = name.branch;
    const std::size_t first = name.branch * crdt::MerkleTree::kLeavesPerBranch;
    const SummedTrees tree = trees.Compared(name.key, read.ttl);
    for (std::size_t i = 0; i < leaves.sums.size(); ++i) leaves.sums[i] = {tree.leaf(first + i)};
  }
  for (const LeafName& leaf : read.sums) {
    if (!IsWhole(leaf.key)) continue;
    told.sums.push_back({leaf, {trees.Compared(leaf.key, read.ttl).leaf(leaf.leaf)}});
  }
}

void CopyTeller::TellPages(const CopyRead& read, CopyTold& told) const {
  for (const LeafPage& page : read.pages) {
    const crdt::PartitionKey key = page.leaf.key;
    if (!IsWhole(key)) continue;
    if (told.pages.size() == kCopyPages) break;
    told.pages.push_back(mender_.ListOne(page, read.ttl, kCopyPageBytes));
    told.pages.back().deviates |= replica_.trees().IsAdopted(key, page.leaf.leaf);
    if (told.seen.empty() || told.seen.back().key != key) {
      told.seen.push_back({key, replica_.log().Seen(key), replica_.log().Floor(key)});
    }
  }
}

// From disk, past the cache: what was judged is what is given.
void CopyTeller::TellRows(const CopyRead& read, CopyTold& told) const {
  std::size_t bytes = 0;
  for (const Bytes& storage_key : read.rows) {
    const auto key = crdt::ParseStorageKey(storage_key);
    if (!key || !IsWhole(ring_.PartitionOfToken(key->placement, key->token()))) continue;
    const auto stored = OrStop(turn_.Get(Column::kData, storage_key));
    auto row = crdt::DecodeRow(stored.value_or(Bytes()));
    if (!row) continue;
    told.rows.push_back({*key, std::move(*row), {}});
    bytes += told.rows.back().ApproximateBytes();
    if (bytes >= kRowBytesTold) return;
  }
}

void CopyTeller::OnMend(ProcessId from, const CopyMend& mend) {
  turn_.prefetches().AllowBlocking();  // A repair recounts the row's leaf.
  CopyMended mended{mend.id, {}};
  for (std::uint32_t place = 0; place < mend.rows.size(); ++place) {
    const Restored& one = mend.rows[place];
    const crdt::RowKey& key = one.update.key;
    if (!IsWhole(ring_.PartitionOfToken(key.placement, key.token()))) continue;
    if (MakeRight(one)) mended.done.push_back(place);
  }
  turn_.Send(from, Pack(mended), turn_.Barrier());
}

// A wider context may mean a later write, or only that the other region has collected more. Such a
// copy keeps what it knows, and takes the content of the versions that both have.
bool CopyTeller::MakeRight(Restored one) {
  crdt::Row& right = one.update.row;
  const auto bytes = OrStop(turn_.Get(Column::kData, crdt::StorageKey(one.update.key)));
  const Result<crdt::Row> stored = crdt::DecodeRow(bytes.value_or(Bytes()));
  if (stored && stored->context != right.context && stored->context.Covers(right.context)) {
    right = crdt::Join(right, *stored);
  }
  return (stored && *stored == right) || mender_.Take(one, "another region");
}

}  // namespace meridian::local

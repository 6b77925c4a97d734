#include "local/repair/audit_peer.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/repair/leaf_list.h"

namespace meridian::local {
namespace {

using crdt::MerkleTree;

constexpr std::size_t kLeavesAnswered = kAuditGroup * crdt::MerkleTree::kLeavesPerBranch;
constexpr std::size_t kListBytesMax = 128 * 1024;
constexpr std::size_t kGiveBytesMax = 256 * 1024;

}  // namespace

void AuditPeer::Send(NodeId to, Bytes message) {
  if (turn_.HasMissed()) return;
  counters_.bytes_sent += message.size();
  turn_.Send(ring_.Process(to), std::move(message), turn_.Barrier());
}

void AuditPeer::OnRoots(NodeId from, const AuditRoots& roots) {
  AuditBranches answer{roots.id, {}, roots.ttl.OnlyIf(replica_.trees().CoversTtl())};
  for (const PartitionRoot& theirs : roots.partitions) {
    if (!replica_.log().Holds(theirs.key)) continue;
    const SummedTrees mine = replica_.trees().Compared(theirs.key, roots.ttl);
    if (mine.root() == theirs.root.value) continue;
    if (replica_.log().IsIncomplete(theirs.key)) continue;  // differs until it is filled
    if (answer.differing.size() == kAuditGroup) break;
    PartitionBranches& differing = answer.differing.emplace_back();
    differing.key = theirs.key;
    for (std::size_t i = 0; i < MerkleTree::kBranches; ++i) differing.sums[i] = {mine.branch(i)};
  }
  Send(from, Pack(answer));
}

void AuditPeer::OnLeaves(NodeId from, const AuditLeaves& leaves) {
  AuditDiffering answer{leaves.id, {}, leaves.ttl.OnlyIf(replica_.trees().CoversTtl())};
  for (const BranchLeaves& theirs : leaves.branches) {
    if (!replica_.log().Holds(theirs.key)) continue;
    const SummedTrees mine = replica_.trees().Compared(theirs.key, leaves.ttl);
    for (std::size_t i = 0; i < MerkleTree::kLeavesPerBranch; ++i) {
      const std::size_t leaf = theirs.branch * MerkleTree::kLeavesPerBranch + i;
      const bool differs = mine.leaf(leaf) != theirs.sums[i].value;
      if (differs && answer.leaves.size() < kLeavesAnswered) {
        answer.leaves.push_back({theirs.key, static_cast<std::uint16_t>(leaf)});
      }
    }
  }
  Send(from, Pack(answer));
}

// The clock may have been set back since this replica erased something.
PageRows AuditPeer::ListOne(const LeafPage& page, crdt::TtlScope ttl, std::size_t bytes_max) const {
  const auto now_ms = std::max<std::uint64_t>({now_ms_, replica_.log().PassedMs(page.leaf.key), 1});
  return ListPage(turn_, replica_.trees(), ring_.topology().partition_bits, page, bytes_max,
                  ttl.IsOn() ? now_ms : 0);
}

AuditRows AuditPeer::List(const AuditList& list) const {
  AuditRows rows{list.id, {}, {}};
  std::size_t bytes = 0;
  for (const LeafPage& page : list.pages) {
    const crdt::PartitionKey key = page.leaf.key;
    if (!replica_.log().Holds(key)) continue;
    if (bytes >= kListBytesMax) break;
    rows.pages.push_back(ListOne(page, list.ttl, kListBytesMax - bytes));
    for (const RowPrint& row : rows.pages.back().rows) bytes += ApproximateBytes(row);
    if (rows.seen.empty() || rows.seen.back().key != key) {
      rows.seen.push_back({key, replica_.log().Seen(key), replica_.log().Floor(key)});
    }
  }
  return rows;
}

void AuditPeer::OnList(NodeId from, const AuditList& list) {
  Send(from, Pack(List(list)));
}

void AuditPeer::OnMend(const AuditMend& mend) {
  Give(mend.to, mend.rows);
}

void AuditPeer::Give(NodeId to, const std::vector<Mend>& rows) {
  AuditRestore restore;
  std::size_t bytes = 0;
  for (const Mend& mend : rows) {
    const auto key = crdt::ParseStorageKey(mend.storage_key);
    if (!key || !replica_.log().Holds(ring_.PartitionOfToken(key->placement, key->token())))
      continue;
    // From disk, past the cache: what was judged is what is given.
    const auto stored = OrStop(turn_.Get(Column::kData, mend.storage_key));
    const auto row = crdt::DecodeRow(stored.value_or(Bytes()));
    if (!row) continue;
    restore.rows.push_back({mend, {*key, *row, {}}});
    bytes += restore.rows.back().update.ApproximateBytes();
    if (bytes < kGiveBytesMax) continue;
    Send(to, Pack(std::exchange(restore, {})));
    bytes = 0;
  }
  if (!restore.rows.empty()) Send(to, Pack(restore));
}

void AuditPeer::OnRestore(NodeId from, const AuditRestore& restore) {
  const std::string source = ring_.topology().NameOf(ring_.Process(from));
  for (const Restored& one : restore.rows) Take(one, source);
  for (const LeafName& leaf : restore.recount) Recount(leaf);
}

bool AuditPeer::Take(const Restored& one, const std::string& source) {
  if (!replica_.Restore(one.update, one.mend.expected.value, one.mend.replaces)) {
    ++counters_.overtaken;
    return false;
  }
  ++counters_.repairs[static_cast<std::size_t>(one.mend.cause)];
  lines_.push_back("audit: key " + one.update.key.key + " repaired (" + NameOf(one.mend.cause) +
                   ") with the copy of " + source);
  return true;
}

void AuditPeer::Recount(const LeafName& leaf) {
  if (!replica_.log().Holds(leaf.key)) return;
  turn_.prefetches().AllowBlocking();
  const crdt::Sums sums = replica_.trees().Recount(leaf.key, leaf.leaf);
  if (replica_.trees().LeafMatches(leaf.key, leaf.leaf, sums)) return;
  replica_.trees().Adopt(leaf.key, leaf.leaf, sums);
  replica_.keys().Rebuild(leaf.key);  // What has escaped the tree has escaped the index too.
  ++counters_.repairs[static_cast<std::size_t>(AuditCause::kTree)];
  lines_.push_back("audit: the hash of a Merkle leaf was wrong and is recomputed from its rows");
}

}  // namespace meridian::local

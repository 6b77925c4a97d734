#include "wan/audit/region_audit_peer.h"

#include <algorithm>

#include "base/hash.h"
#include "wan/messages/messages.h"

namespace meridian::wan {
namespace {

constexpr std::size_t kPartitionsAsked = 1024;
constexpr std::size_t kLeavesAsked = 16'384;

SumsAnswer DifferingFrom(const SumsRequest& ask, const local::CopyTold& mine) {
  SumsAnswer answer{ask.id, {}, {}, mine.ttl};
  answer.branches = mine.leaves;
  std::map<local::LeafName, std::uint64_t> sums;
  for (const local::LeafSum& leaf : mine.sums) sums[leaf.leaf] = leaf.sum.value;
  for (const local::LeafSum& leaf : ask.leaves) {
    const auto sum = sums.find(leaf.leaf);
    if (sum != sums.end() && sum->second != leaf.sum.value) answer.leaves.push_back(leaf.leaf);
  }
  return answer;
}

// The branches that are not what `theirs` says.
std::vector<local::BranchName> DifferingBranches(
    const std::vector<local::PartitionBranches>& theirs,
    const std::vector<local::PartitionBranches>& mine) {
  std::map<crdt::PartitionKey, const local::PartitionBranches*> by_key;
  for (const local::PartitionBranches& branches : mine) by_key[branches.key] = &branches;
  std::vector<local::BranchName> differing;
  for (const local::PartitionBranches& branches : theirs) {
    const auto same = by_key.find(branches.key);
    if (same == by_key.end()) continue;
    for (std::size_t i = 0; i < branches.sums.size(); ++i) {
      if (branches.sums[i] == same->second->sums[i]) continue;
      differing.push_back({branches.key, static_cast<std::uint8_t>(i)});
    }
  }
  return differing;
}

}  // namespace

Fixed64 DigestOfRoots(const std::vector<local::PartitionRoot>& roots) {
  std::uint64_t digest = 0;
  for (const local::PartitionRoot& root : roots)
    digest += HashOf(Encode(root.key), root.root.value);
  return {digest};
}

template <class Answer>
void RegionAuditPeer::Reply(ProcessId to, const Answer& answer) {
  under_way_.erase({to, answer.id});
  turn_.Send(to, Pack(answer));
}

void RegionAuditPeer::OnRoots(Moment now, ProcessId from, const RootsRequest& ask) {
  if (!under_way_.emplace(from, ask.id).second) return;
  const auto keys = copies_.SharedWith(from.region, ask.placement, ask.share, ask.shares);
  copies_.ReadRoots(now, keys, ask.ttl, [this, from, ask](Moment, local::CopyTold mine) {
    RootsAnswer answer{ask.id, DigestOfRoots(mine.roots) == ask.digest, {}, mine.ttl};
    if (!answer.equal) answer.roots = std::move(mine.roots);
    Reply(from, answer);
  });
}

void RegionAuditPeer::OnSums(Moment now, ProcessId from, const SumsRequest& ask) {
  if (ask.branches.size() > kPartitionsAsked || ask.leaves.size() > kLeavesAsked) return;
  if (!under_way_.emplace(from, ask.id).second) return;
  local::CopyRead read;
  read.ttl = ask.ttl;
  for (const local::PartitionBranches& branches : ask.branches) {
    read.branches.push_back(branches.key);
  }
  for (const local::LeafSum& leaf : ask.leaves) read.sums.push_back(leaf.leaf);
  copies_.ReadSums(now, read, [this, from, ask](Moment later, local::CopyTold mine) {
    mine.ttl = mine.ttl.OnlyIf(mine.branches.size() == ask.branches.size() &&
                               mine.sums.size() == ask.leaves.size());
    local::CopyRead leaves;
    leaves.ttl = ask.ttl;
    leaves.leaves = DifferingBranches(ask.branches, mine.branches);
    if (leaves.leaves.empty()) {
      Reply(from, DifferingFrom(ask, mine));
      return;
    }
    const std::size_t count = leaves.leaves.size();
    copies_.ReadSums(later, leaves, [this, from, ask, mine, count](Moment, local::CopyTold told) {
      told.ttl = told.ttl.OnlyIf(mine.ttl.IsOn() && told.leaves.size() == count);
      told.sums = mine.sums;
      Reply(from, DifferingFrom(ask, told));
    });
  });
}

void RegionAuditPeer::OnCopies(Moment now, ProcessId from, CopiesRequest ask) {
  if (ask.pages.size() > local::kCopyPages || !under_way_.emplace(from, ask.id).second) return;
  if (!ask.pages.empty()) return Compare(now, from, ask);
  if (!ask.mends.empty()) {
    copies_.Mend(now, ask.mends, [this, from, id = ask.id](Moment, const std::set<Bytes>& right) {
      Reply(from, CopiesAnswer{id, {}, {}, {right.begin(), right.end()}, {}});
    });
    return;
  }
  copies_.Fetch(now, ask.wanted,
                [this, from, id = ask.id](Moment, std::vector<crdt::RowUpdate> rows) {
                  Reply(from, CopiesAnswer{id, {}, {}, {}, std::move(rows)});
                });
}

void RegionAuditPeer::Compare(Moment now, ProcessId from, const CopiesRequest& ask) {
  std::vector<local::LeafPage> pages;
  for (const MarkedPage& page : ask.pages) pages.push_back(page.page);
  copies_.List(now, pages, ask.ttl, [this, from, ask](Moment, const NodeAnswers& answers) {
    CopiesAnswer answer;
    answer.id = ask.id;
    std::set<crdt::PartitionKey> differing;
    for (const MarkedPage& theirs : ask.pages) {
      auto mine = CopiesOf(theirs.page, theirs.to, answers);
      if (!mine) continue;
      const crdt::PartitionKey key = theirs.page.leaf.key;
      KeepDiffering(theirs.marks, copies_.SpeakerOf(key), *mine);
      if (!mine->rows.empty() || !mine->unmatched.empty()) differing.insert(key);
      answer.pages.push_back(std::move(*mine));
    }
    for (const auto& [node, told] : answers) {
      NodeSeen& seen = answer.seen.emplace_back();
      seen.node = node;
      for (const local::ListedSeen& partition : told.seen) {
        if (differing.contains(partition.key)) seen.partitions.push_back(partition);
      }
    }
    Reply(from, answer);
  });
}

}  // namespace meridian::wan

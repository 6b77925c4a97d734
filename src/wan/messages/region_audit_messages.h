// What gateways of two regions say to each other when one compares them (wan/audit/comparison.h).
//
//     asking region                 asked region
//     RootsRequest      ──>         a digest of all roots
//                       <──         RootsAnswer: equal, or its roots
//     SumsRequest       ──>         branches of partitions, sums of single leaves
//                       <──         SumsAnswer: the leaves of branches that differ; leaves that do
//     CopiesRequest     ──>         marks of rows: eight bytes each
//                       <──         CopiesAnswer: dots and hashes of the rows that differ
//     CopiesRequest     ──>         rows that are right, keys of rows that are wanted
//                       <──         CopiesAnswer: what was mended, whole rows
//
// Whoever is asked keeps nothing from one message to the next. An id is the asker's and comes back.
// From format 3 on, `ttl` in a request has versions with a TTL compared as well. An answer with
// sums repeats it if all nodes behind them cover such versions, and a SumsAnswer only if none was
// silent.

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "local/messages/copy_messages.h"

namespace meridian::wan {

// The partitions that both regions hold whose number leaves `share` when divided by `shares`; of
// one placement, or of all for 0.
struct RootsRequest {
  static constexpr std::uint8_t kNumber = 77;

  std::uint64_t id = 0;
  PlacementId placement;
  std::uint32_t share = 0;
  std::uint32_t shares = 1;
  Fixed64 digest;
  crdt::TtlScope ttl;

  template <class Archive>
  void save(Archive& archive) const {
    archive(id, placement, share, shares, digest, ttl);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(id, placement, share, shares, digest, ttl);
    codec::Require(share < shares, "no such share");
  }
};
struct RootsAnswer {
  static constexpr std::uint8_t kNumber = 78;

  std::uint64_t id = 0;
  bool equal = false;
  std::vector<local::PartitionRoot> roots;  // none when equal
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, equal, roots, ttl);
  }
};

struct SumsRequest {
  static constexpr std::uint8_t kNumber = 79;

  std::uint64_t id = 0;
  std::vector<local::PartitionBranches> branches;
  std::vector<local::LeafSum> leaves;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, branches, leaves, ttl);
  }
};
struct SumsAnswer {
  static constexpr std::uint8_t kNumber = 80;

  std::uint64_t id = 0;
  std::vector<local::BranchLeaves> branches;  // those that differ, as they are here
  std::vector<local::LeafName> leaves;        // those that differ
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, branches, leaves, ttl);
  }
};

// The live rows of a page of a leaf, a mark each (wan/audit/page_copies.h).
struct MarkedPage {
  local::LeafPage page;
  Bytes to;  // ends before this key; empty: with the leaf
  std::vector<Fixed64> marks;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(page, to, marks);
  }
};
// Rows that are wanted of one node, by storage key.
struct WantedRows {
  NodeId node;
  std::vector<Bytes> keys;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, keys);
  }
};
struct CopiesRequest {
  static constexpr std::uint8_t kNumber = 81;

  std::uint64_t id = 0;
  std::vector<MarkedPage> pages;
  std::vector<local::Restored> mends;  // to be put over wrong copies there
  std::vector<WantedRows> wanted;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, pages, mends, wanted, ttl);
  }
};

// One row as the replicas of a region have it: the forms that there are, and who has which.
struct RowCopies {
  std::vector<local::RowPrint> prints;  // all of one key, at least one
  std::vector<std::uint8_t> of;  // for each node of the page, which print, from 1; 0: it has none

  template <class Archive>
  void save(Archive& archive) const {
    archive(prints, of);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(prints, of);
    codec::Require(!prints.empty(), "a row without copies");
    for (const std::uint8_t which : of) codec::Require(which <= prints.size(), "no such copy");
  }
};
struct PageCopies {
  local::LeafPage page;
  Bytes to;                           // as in MarkedPage; may end earlier
  std::vector<Fixed64> unmatched;     // marks of the asker that no row here has
  std::vector<NodeId> nodes;          // whose copies are told
  std::vector<std::uint8_t> doubt;    // for each: 1 when its disk is in doubt
  std::vector<RowCopies> rows;        // ascending keys
  std::vector<std::uint64_t> now_ms;  // for each node: as in local::PageRows

  template <class Archive>
  void save(Archive& archive) const {
    std::vector<local::FlagAndTime> both;
    for (std::size_t i = 0; i < doubt.size(); ++i) {
      both.push_back({doubt[i] != 0, i < now_ms.size() ? now_ms[i] : 0});
    }
    archive(page, to, unmatched, nodes, both, rows);
  }
  template <class Archive>
  void load(Archive& archive) {
    std::vector<local::FlagAndTime> both;
    archive(page, to, unmatched, nodes, both, rows);
    for (const local::FlagAndTime& one : both) {
      doubt.push_back(one.flag ? 1 : 0);
      now_ms.push_back(one.ms);
    }
    codec::Require(doubt.size() == nodes.size(), "not every node's doubt");
    for (const RowCopies& row : rows) {
      codec::Require(row.of.size() == nodes.size(), "not every node's copy");
    }
  }
};
// What a node had seen in the turn in which it listed its rows.
struct NodeSeen {
  NodeId node;
  std::vector<local::ListedSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, partitions);
  }
};
struct CopiesAnswer {
  static constexpr std::uint8_t kNumber = 82;

  std::uint64_t id = 0;
  std::vector<PageCopies> pages;  // rows that differ only
  std::vector<NodeSeen> seen;
  std::vector<Bytes> mended;  // storage keys of rows that a quorum has right now
  std::vector<crdt::RowUpdate> rows;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, pages, seen, mended, rows);
  }
};

}  // namespace meridian::wan

// What a gateway that compares regions asks the nodes of its own about their copies.
//
//     gateway                      node
//     CopyRead          ─>
//                       <─         CopyTold: sums, rows without values, whole rows
//     CopyMend          ─>
//                       <─         CopyMended, once the rows are durable there
//
// A CopyRead may want several things at once, and all of one CopyTold are of one turn of the node:
// rows and the seen vector that says what their absence means. What the node does not hold, or not
// wholly yet, is missing in the answer. audit_messages.h explains `ttl`.

#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "local/messages/audit_messages.h"
#include "local/messages/message.h"

namespace meridian::local {

// Pages listed by one message; each has at most kCopyPageBytes of rows, but at least one row.
inline constexpr std::size_t kCopyPages = 128;
inline constexpr std::size_t kCopyPageBytes = std::size_t{16} << 10;

struct BranchName {
  crdt::PartitionKey key;
  std::uint8_t branch = 0;

  friend auto operator<=>(const BranchName&, const BranchName&) = default;
  template <class Archive>
  void save(Archive& archive) const {
    archive(key, branch);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(key, branch);
    codec::Require(branch < crdt::MerkleTree::kBranches, "no such branch");
  }
};

struct LeafSum {
  LeafName leaf;
  Fixed64 sum;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(leaf, sum);
  }
};

struct CopyRead {
  static constexpr std::uint8_t kNumber = 53;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t id = 0;
  std::vector<crdt::PartitionKey> roots;
  std::vector<crdt::PartitionKey> branches;  // all of each partition
  std::vector<BranchName> leaves;            // all of each branch
  std::vector<LeafName> sums;
  std::vector<LeafPage> pages;
  std::vector<Bytes> rows;  // storage keys
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, roots, branches, leaves, sums, pages, rows, ttl);
  }
};

struct CopyTold {
  static constexpr std::uint8_t kNumber = 54;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<PartitionRoot> roots;
  std::vector<PartitionBranches> branches;
  std::vector<BranchLeaves> leaves;
  std::vector<LeafSum> sums;
  std::vector<PageRows> pages;
  std::vector<ListedSeen> seen;  // of the partitions of `pages`
  std::vector<crdt::RowUpdate> rows;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, roots, branches, leaves, sums, pages, seen, rows, ttl);
  }
};

// Rows of another region over copies that were judged wrong.
struct CopyMend {
  static constexpr std::uint8_t kNumber = 55;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  std::uint64_t id = 0;
  std::vector<Restored> rows;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, rows);
  }
};

// Places (from 0) of the rows that this node now has, whether it had lost them or not.
struct CopyMended {
  static constexpr std::uint8_t kNumber = 56;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<std::uint32_t> done;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, done);
  }
};

}  // namespace meridian::local

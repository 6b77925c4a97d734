// What the replicas of a region say to each other about their Merkle trees (local/repair/audit.h).
//
//     owner                         peer
//     AuditRoots      ──>           compares
//                     <── AuditBranches    of the partitions whose roots differ; none: equal
//     AuditLeaves     ──>           of the branches that differ
//                     <── AuditDiffering   names of leaves
//     AuditList       ──>           to all primaries, an interval later
//                     <── AuditRows        what those leaves' rows are, and what was seen
//     AuditMend       ──>           to a replica that is right
//                                   AuditRestore ──> to the one that is wrong
//
// All are bounded; what does not fit waits for the next round.
//
// From format 3 on, `ttl` in a question has versions with a TTL compared as well. An answer with
// sums repeats it if the sender's trees cover all such versions.

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "crdt/merkle_tree.h"
#include "crdt/partition_key.h"
#include "crdt/row_update.h"
#include "local/messages/message.h"

namespace meridian::local {

// Partitions, or branches, compared in one message: all that differ fit into its answer.
inline constexpr std::size_t kAuditGroup = 128;

struct PartitionRoot {
  crdt::PartitionKey key;
  Fixed64 root;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, root);
  }
};
struct AuditRoots {
  static constexpr std::uint8_t kNumber = 27;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t id = 0;
  std::vector<PartitionRoot> partitions;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, partitions, ttl);
  }
};

struct PartitionBranches {
  crdt::PartitionKey key;
  std::array<Fixed64, crdt::MerkleTree::kBranches> sums;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, sums);
  }
};
struct AuditBranches {
  static constexpr std::uint8_t kNumber = 28;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<PartitionBranches> differing;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, differing, ttl);
  }
};

struct BranchLeaves {
  crdt::PartitionKey key;
  std::uint8_t branch = 0;
  std::array<Fixed64, crdt::MerkleTree::kLeavesPerBranch> sums;

  template <class Archive>
  void save(Archive& archive) const {
    archive(key, branch, sums);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(key, branch, sums);
    codec::Require(branch < crdt::MerkleTree::kBranches, "no such branch");
  }
};
struct AuditLeaves {
  static constexpr std::uint8_t kNumber = 29;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<BranchLeaves> branches;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, branches, ttl);
  }
};

struct LeafName {
  crdt::PartitionKey key;
  std::uint16_t leaf = 0;

  friend auto operator<=>(const LeafName&, const LeafName&) = default;
  template <class Archive>
  void save(Archive& archive) const {
    archive(key, leaf);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(key, leaf);
    codec::Require(leaf < crdt::MerkleTree::kLeaves, "no such leaf");
  }
};
struct AuditDiffering {
  static constexpr std::uint8_t kNumber = 30;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<LeafName> leaves;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, leaves, ttl);
  }
};

// The rows of a leaf from this storage key on; empty: from its first.
struct LeafPage {
  LeafName leaf;
  Bytes from;

  friend auto operator<=>(const LeafPage&, const LeafPage&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(leaf, from);
  }
};
struct AuditList {
  static constexpr std::uint8_t kNumber = 31;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t id = 0;
  std::vector<LeafPage> pages;
  crdt::TtlScope ttl;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, pages, ttl);
  }
};

// A flag and an instant in one number. Without an instant it has the byte of the flag alone, which
// is what release 0.2 sends and reads.
struct FlagAndTime {
  bool flag = false;
  std::uint64_t ms = 0;

  template <class Archive>
  void save(Archive& archive) const {
    archive((std::min<std::uint64_t>(ms, INT64_MAX) << 1U) | (flag ? 1U : 0U));
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(ms);
    flag = (ms & 1U) != 0;
    ms >>= 1U;
  }
};

struct VersionPrint {
  crdt::Dot dot;
  Fixed64 print;
  bool live = false;  // It has a value, and either lasts or was asked for with `ttl`.
  // From this instant on, a replica may erase the version by itself. 0: it never may.
  std::uint64_t erasable_ms = 0;

  bool IsErasable(std::uint64_t now_ms) const { return erasable_ms != 0 && erasable_ms <= now_ms; }

  friend bool operator==(const VersionPrint&, const VersionPrint&) = default;
  template <class Archive>
  void save(Archive& archive) const {
    archive(dot, print, FlagAndTime{live, erasable_ms});
  }
  template <class Archive>
  void load(Archive& archive) {
    FlagAndTime both;
    archive(dot, print, both);
    live = both.flag;
    erasable_ms = both.ms;
  }
};
// A row as a replica has it on disk.
struct RowPrint {
  Bytes storage_key;
  Fixed64 digest;        // of the stored bytes
  bool readable = true;  // else the rest is empty
  crdt::Context context;
  std::vector<VersionPrint> versions;  // ascending dot

  template <class Archive>
  void serialize(Archive& archive) {
    archive(storage_key, digest, readable, context, versions);
  }
};
struct PageRows {
  LeafPage page;
  Bytes to;               // the page ends before this key; empty: with the leaf
  bool deviates = false;  // the leaf on disk is not what the replica's tree says
  std::vector<RowPrint> rows;
  std::uint64_t now_ms = 0;  // The replica's clock, if the rows were asked for with `ttl`.

  template <class Archive>
  void save(Archive& archive) const {
    archive(page, to, FlagAndTime{deviates, now_ms}, rows);
  }
  template <class Archive>
  void load(Archive& archive) {
    FlagAndTime both;
    archive(page, to, both, rows);
    deviates = both.flag;
    now_ms = both.ms;
  }
};
// What the absence of a row or a version means where it is listed: its dot may not have been seen,
// or it may have been collected below the cut, which everybody holds.
struct ListedSeen {
  crdt::PartitionKey key;
  crdt::SeenVector seen;
  crdt::SeenVector cut;

  friend bool operator==(const ListedSeen&, const ListedSeen&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, seen, cut);
  }
};
struct AuditRows {
  static constexpr std::uint8_t kNumber = 32;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<PageRows> pages;   // those that fitted, in the order of the list
  std::vector<ListedSeen> seen;  // of their partitions

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, pages, seen);
  }
};

enum class AuditCause : std::uint8_t {
  kMissingRow,   // no row, though a dot of it was seen
  kLostVersion,  // the row lacks a version whose dot was seen and that nothing overwrote
  kContent,      // another stamp or value under the same dot
  kUnreadable,   // bytes that are no row
  kTree,         // rows are right, the sum in memory is not
  kDangling,     // a row that nobody else has and no log accounts for: reported, left alone
  kUndecided,    // replicas differ and none can be shown to be right: reported, left alone
};
inline constexpr std::size_t kAuditCauses = 7;
const char* NameOf(AuditCause cause);

// How a copy of a row is to be put right.
struct Mend {
  Bytes storage_key;
  Fixed64 expected;  // digest of the wrong copy; 0: there is none. Else nothing is done
  AuditCause cause = AuditCause::kMissingRow;
  bool replaces = false;  // the wrong copy is worth nothing; else it is joined

  template <class Archive>
  void save(Archive& archive) const {
    archive(storage_key, expected, static_cast<std::uint8_t>(cause), replaces);
  }
  template <class Archive>
  void load(Archive& archive) {
    std::uint8_t number = 0;
    archive(storage_key, expected, number, replaces);
    codec::Require(number < kAuditCauses, "no such cause");
    cause = static_cast<AuditCause>(number);
  }
};
struct AuditMend {
  static constexpr std::uint8_t kNumber = 33;
  static constexpr Needs kNeeds{.incarnation = true};

  NodeId to;
  std::vector<Mend> rows;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(to, rows);
  }
};
struct Restored {
  Mend mend;
  crdt::RowUpdate update;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(mend, update);
  }
};
struct AuditRestore {
  static constexpr std::uint8_t kNumber = 34;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  std::vector<Restored> rows;
  std::vector<LeafName> recount;  // rows are right; take the sum from them

  template <class Archive>
  void serialize(Archive& archive) {
    archive(rows, recount);
  }
};

}  // namespace meridian::local

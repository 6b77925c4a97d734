// What whoever coordinates a put or a get says to those who hold the row.
//
//     coordinator                  primary
//     Replicate         ─>
//                       <─         ReplicateAck, once the rows are durable there
//     ReadRow           ─>
//                       <─         RowRead, RowDigest, or ReadRefused
//     ReadRange         ─>
//                       <─         RangeRead, or ReadRefused
//
// A node that is no primary of the row answers ReadRow with a HintRead (hint_messages.h).

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/codec.h"
#include "base/ids.h"
#include "base/trailing_flag.h"
#include "crdt/encoded_rows.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"
#include "local/messages/message.h"
#include "local/messages/request_deadline.h"
#include "types/extent.h"

namespace meridian::local {

// Apply these rows; answer when they are durable. id 0: no answer wanted (read repair). Dropped
// when the asker's patience is over; catch-up brings the rows.
struct Replicate {
  static constexpr std::uint8_t kNumber = 0;
  static constexpr Needs kNeeds{.room = true, .same_view = true};

  std::uint64_t id = 0;
  crdt::EncodedRows rows;
  RequestDeadline deadline;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, rows, deadline);
  }
};

// Of one Replicate or more.
struct ReplicateAck {
  static constexpr std::uint8_t kNumber = 1;
  static constexpr Needs kNeeds{};

  std::vector<std::uint64_t> ids;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(ids);
  }
};

// Answered by RowRead, or by RowDigest if that will do for the asker.
struct ReadRow {
  static constexpr std::uint8_t kNumber = 2;
  static constexpr Needs kNeeds{.same_view = true, .checked_disk = true};

  std::uint64_t id = 0;
  crdt::RowKey key;
  bool digest = false;
  RequestDeadline deadline;
  TrailingFlag asks_increments{};  // The answer is to say whether there are any beside this value.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, digest, deadline);
    codec::Trailing(archive, asks_increments);
  }
};

// A row of a range, under its key in the `data` column without what the range's ends have in
// common.
struct StoredRow {
  Bytes key;
  crdt::Row row;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, row);
  }
};

struct RowRead {
  static constexpr std::uint8_t kNumber = 3;
  static constexpr Needs kNeeds{.checked_disk = true};

  std::uint64_t id = 0;
  crdt::Row row;  // with an empty context when there is none
  TrailingFlag has_increments{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, row);
    codec::Trailing(archive, has_increments);
  }
};

// "My row of that key has this digest" (local/replica/row_digest.h).
struct RowDigest {
  static constexpr std::uint8_t kNumber = 35;
  static constexpr Needs kNeeds{.checked_disk = true};

  std::uint64_t id = 0;
  Fixed64 digest;
  TrailingFlag has_increments{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, digest);
    codec::Trailing(archive, has_increments);
  }
};

// What a reader wants to know of a large set or map within which the page ends. This and the next
// come last in their messages, and take no bytes when they say nothing, as in format 2.
struct SummaryWish {
  enum class Kind : std::uint8_t {
    kNone,
    kIfDead,  // It is to be counted if it seems to show nothing.
    kOfKeys,  // The same, and the page need not have many rows of one key.
    kAlways,
  };
  Kind kind = Kind::kNone;

  template <class Archive>
  void save(Archive& archive) const {
    if (kind != Kind::kNone) archive(kind);
  }
  template <class Archive>
  void load(Archive& archive) {
    if (archive.empty()) return;
    archive(kind);
    codec::Require(kind != Kind::kNone && kind <= Kind::kAlways, "unknown wish for a summary");
  }
};

struct RangeSummary {
  Bytes collection{};  // Its rows begin with this storage key. It is empty if nothing is told.
  Fixed64 header{};    // This is a hash of what its header says.
  types::Extent extent{};
  std::optional<std::uint64_t> count{};  // It is unknown once a member's own TTL has passed.

  template <class Archive>
  void save(Archive& archive) const {
    if (!collection.empty()) archive(collection, header, extent, count);
  }
  template <class Archive>
  void load(Archive& archive) {
    if (archive.empty()) return;
    archive(collection, header, extent, count);
    codec::Require(!collection.empty(), "a summary of nothing");
  }
};

// A page of the rows of a partition from `from` on and before `to`, keys of the `data` column; from
// the last one backwards if so wanted. Answered by RangeRead.
struct ReadRange {
  static constexpr std::uint8_t kNumber = 51;
  static constexpr Needs kNeeds{.same_view = true, .checked_disk = true};

  std::uint64_t id = 0;
  crdt::PartitionKey partition;
  Bytes from;
  Bytes to;
  bool backward = false;
  std::uint32_t rows_max = 0;
  bool with_seen = false;  // the answer is to say which dots were seen here
  RequestDeadline deadline;
  Bytes life{};  // the storage key of one more row that is wanted; empty: none
  SummaryWish wish{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, partition, from, to, backward, rows_max, with_seen, deadline, life, wish);
  }
};

struct RangeRead {
  static constexpr std::uint8_t kNumber = 52;
  static constexpr Needs kNeeds{.checked_disk = true};

  std::uint64_t id = 0;
  std::vector<StoredRow> rows;  // in the order asked for
  bool is_last = false;         // there are none beyond
  crdt::SeenVector seen;
  crdt::Row life{};
  RangeSummary summary{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, rows, is_last, seen, life, summary);
  }
};

// The answer to a ReadRow or ReadRange of a partition that is being filled: ask another.
struct ReadRefused {
  static constexpr std::uint8_t kNumber = 41;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id);
  }
};

}  // namespace meridian::local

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
#include <vector>

#include "base/codec.h"
#include "base/ids.h"
#include "crdt/partition_key.h"
#include "crdt/row_update.h"
#include "crdt/seen_vector.h"
#include "local/messages/message.h"
#include "local/messages/request_deadline.h"

namespace meridian::local {

// Apply these rows; answer when they are durable. id 0: no answer wanted (read repair). Dropped
// when the asker's patience is over; catch-up brings the rows.
struct Replicate {
  static constexpr std::uint8_t kNumber = 0;
  static constexpr Needs kNeeds{.room = true, .same_view = true};

  std::uint64_t id = 0;
  std::vector<crdt::RowUpdate> rows;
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
  static constexpr Needs kNeeds{.same_view = true};

  std::uint64_t id = 0;
  crdt::RowKey key;
  bool digest = false;
  RequestDeadline deadline;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, digest, deadline);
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
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  crdt::Row row;  // with an empty context when there is none

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, row);
  }
};

// "My row of that key has this digest" (local/replica/row_digest.h).
struct RowDigest {
  static constexpr std::uint8_t kNumber = 35;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  Fixed64 digest;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, digest);
  }
};

// A page of the rows of a partition from `from` on and before `to`, keys of the `data` column; from
// the last one backwards if so wanted. Answered by RangeRead.
struct ReadRange {
  static constexpr std::uint8_t kNumber = 51;
  static constexpr Needs kNeeds{.same_view = true};

  std::uint64_t id = 0;
  crdt::PartitionKey partition;
  Bytes from;
  Bytes to;
  bool backward = false;
  std::uint32_t rows_max = 0;
  bool with_seen = false;  // the answer is to say which dots were seen here
  RequestDeadline deadline;
  Bytes life{};  // the storage key of one more row that is wanted; empty: none

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, partition, from, to, backward, rows_max, with_seen, deadline, life);
  }
};

struct RangeRead {
  static constexpr std::uint8_t kNumber = 52;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::vector<StoredRow> rows;  // in the order asked for
  bool is_last = false;         // there are none beyond
  crdt::SeenVector seen;
  crdt::Row life{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, rows, is_last, seen, life);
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

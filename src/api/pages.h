// Pages of what is read or removed piece by piece, as they travel in an answer's value.
//
//     List of a set, limit 2    ->  ElementPage{{{"bread"}, {"milk"}}, next}
//     List{after = next}        ->  ElementPage{{{"tea"}}, ""}                   the last one
//
// `next` is opaque; it is empty after the last page only. A page may have less than was asked for,
// or nothing, and still not be the last: much that was deleted may lie between.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "crdt/element.h"

namespace meridian::api {

// A member of a set, or a field of a map: a register, a counter, or both where regions disagreed.
// A member of a sorted set has its score as its value, and a count of 0 if that includes
// increments.
struct ListedElement {
  Bytes name;
  std::vector<Bytes> values;          // of a register; of a member none
  std::optional<std::int64_t> count;  // of a counter
  Bytes context;                      // of a field: for its next put or delete
  std::uint64_t expires_in_ms = 0;    // until the first of the values does; 0: none does

  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, values, count, context, expires_in_ms);
  }
};

struct ElementPage {
  std::vector<ListedElement> elements;
  Bytes next;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(elements, next);
  }
};

// What a page of a deletion did.
struct Cleared {
  std::uint64_t removed = 0;  // members, fields, or 1 for a counter
  Bytes next;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(removed, next);
  }
};

struct ListedKey {
  Bytes key;
  std::vector<crdt::Kind> kinds;  // what it has, ascending

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, kinds);
  }
};

struct KeyPage {
  std::vector<ListedKey> keys;
  Bytes next;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(keys, next);
  }
};

// Slots of Redis Cluster (base/cluster_slot.h). The end is not included.
struct SlotSpan {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(begin, end);
  }
};

struct KeyCount {
  std::uint64_t keys = 0;
  std::uint64_t expiring = 0;
  // An exact count leaves out the keys of these slots, which ascend. They have to be listed.
  std::vector<SlotSpan> uncounted{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(keys, expiring, uncounted);
  }
};

// A register, a member, a field or a counter.
struct ChangedRow {
  Bytes key;
  crdt::Kind kind = crdt::Kind::kRegister;
  Bytes name;             // of the member or field
  bool is_whole = false;  // instead: the end of the set or map has changed

  friend auto operator<=>(const ChangedRow&, const ChangedRow&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, kind, name, is_whole);
    codec::Require(kind <= crdt::kLastKind, "unknown kind");
  }
};

// A feed never ends, so `next` is never empty.
struct ChangePage {
  std::vector<ChangedRow> rows;
  Bytes next;
  bool has_more = false;  // right now

  template <class Archive>
  void serialize(Archive& archive) {
    archive(rows, next, has_more);
  }
};

}  // namespace meridian::api

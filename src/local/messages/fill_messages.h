// How a whole partition travels from a node that holds it to one that lacks it.
//
//     FillRequest(seen: -)                 ─>  page: rows in key order from the first ..... to k1
//     FillRequest(seen: -, after: k1)      ─>  page: the next ones .................... to the end
//     FillRequest(seen: 1-900, passed)     ─>  rows of logged dots that are not in `seen` ... done
//
// Each of these requests says all, so the sender need keep nothing. A page replaces its range: what
// its sender has seen and does not show there was replaced or collected, and goes at the receiver
// too. What else there is to know, overwritten dots, comes from the log. Who lacks little, and
// nothing that was trimmed, is sent that from the log at once.
//
// From format 5 on, a request may open a stream. Its pages follow each other under rising ids, as
// far as the asker has given credit (docs/adr/0074-page-streams.md).

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/codec.h"
#include "crdt/partition_key.h"
#include "crdt/row_update.h"
#include "local/messages/message.h"

namespace meridian::local {

// The sum of both Merkle trees for one leaf.
struct OfferedLeaf {
  std::uint16_t leaf = 0;
  Fixed64 sum;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(leaf, sum);
  }
};

struct StreamCredit {
  std::uint64_t number = 0;   // A stream replaces the earlier ones of its asker and partition.
  std::uint64_t last_id = 0;  // Pages may be sent up to this id.
  bool opens = false;         // Otherwise the rest of the request only names the partition.
  std::vector<OfferedLeaf> leaves = {};  // These are the asker's, without those that are 0.

  bool empty() const { return number == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, last_id, opens, leaves);
  }
};

// What a page of a stream says beside the others' fields.
struct StreamedPage {
  Bytes after;                // The page begins behind this key.
  crdt::IntervalSet skipped;  // These leaves, counted from 1, were not read.

  bool empty() const { return after.empty() && skipped.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(after, skipped);
  }
};

struct FillRequest {
  static constexpr std::uint8_t kNumber = 36;
  static constexpr Needs kNeeds{.same_view = true};

  std::uint64_t id = 0;
  crdt::PartitionKey key;
  crdt::SeenVector seen;  // of the asker; while `after` is set, as it was when the pass began
  Bytes after;            // where the last page ended; empty: from the beginning
  bool passed = false;    // all pages have come: only what is missing now
  StreamCredit stream = {};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, seen, after, passed);
    codec::Trailing(archive, stream);
  }
};
// A row that is not sent: the asker has seen all that it shows, or it is too large for the way.
struct KnownRow {
  Fixed64 key;  // hash of its storage key
  std::vector<crdt::Dot> shown;

  friend bool operator==(const KnownRow&, const KnownRow&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, shown);
  }
};
// All rows between two keys: those that are sent with it, and those that are known.
struct FillPage {
  Bytes to;               // its last key; empty: the partition's end
  crdt::SeenVector seen;  // of the sender
  std::vector<KnownRow> known;
  bool is_whole = true;    // false: a row is lost or unreadable, so absence says nothing
  crdt::SeenVector floor;  // of the sender: what it collected lies below

  friend bool operator==(const FillPage&, const FillPage&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(to, seen, known, is_whole, floor);
  }
};
// Not answered by who does not hold the partition.
struct FillRows {
  static constexpr std::uint8_t kNumber = 37;
  static constexpr Needs kNeeds{.room = true};

  std::uint64_t id = 0;
  crdt::PartitionKey key;
  std::vector<crdt::RowUpdate> rows;
  std::optional<FillPage> page;  // none: the rows are of logged dots
  crdt::SeenVector trimmed;      // wanted dots that are in no log any more: to be marked as seen
  bool more = false;             // false: the asker has everything that is here
  bool sound = false;            // the sender is not being filled itself
  StreamedPage streamed = {};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, rows, page, trimmed, more, sound);
    codec::Trailing(archive, streamed);
  }
};

// A FillRows as gateways pass it on. It has the same bytes, of which only the first are decoded, so
// it must be the last field of its message.
struct OpaqueFillRows {
  std::uint64_t id = 0;
  crdt::PartitionKey key;
  Bytes rest;

  template <class Archive>
  void save(Archive& archive) const {
    archive(id, key);
    archive.Raw(rest.data(), rest.size());
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(id, key);
    rest = archive.Rest();
  }
};

// The same two between a node and a gateway, when the node at the far end is of another region.
struct FillElsewhere {
  static constexpr std::uint8_t kNumber = 110;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  ProcessId peer;  // the node of the other region
  FillRequest request;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(peer, request);
  }
};
struct FilledElsewhere {
  static constexpr std::uint8_t kNumber = 111;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  ProcessId peer;
  FillRows answer;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(peer, answer);
  }
};

// A gateway reads and writes FilledElsewhere as this.
struct OpaqueFilledElsewhere {
  static constexpr std::uint8_t kNumber = FilledElsewhere::kNumber;

  ProcessId peer;
  OpaqueFillRows answer;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(peer, answer);
  }
};

}  // namespace meridian::local

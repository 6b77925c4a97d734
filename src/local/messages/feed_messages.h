// What the gateways of a region are told by its nodes, so that other regions get what is written
// here.
//
//     gateway                      node
//     FeedOrder         ─>
//                       <─         SeenReport: what the node has seen since the last one
//                       <─         FeedRows, as the node mints them
//     LogRead           ─>
//                       <─         LogRows: what another region still lacks
//     RegionMarks       ─>         up to when all of each other region is here
//     LastWords         <─>        what a lost region said last, kept by the nodes

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "base/trailing_flag.h"
#include "crdt/encoded_rows.h"
#include "crdt/partition_key.h"
#include "local/messages/message.h"

namespace meridian::local {

// A gateway's standing order: "send me my share of what you mint, and tell me what you have seen
// since your report number `since`." Renewed every second; lapses after five.
struct FeedOrder {
  static constexpr std::uint8_t kNumber = 9;
  static constexpr Needs kNeeds{.incarnation = true, .same_view = true};

  std::uint64_t incarnation = 0;  // of the report that `since` refers to; 0: none yet
  std::uint64_t since = 0;
  std::uint64_t asked_at_us = 0;  // by the gateway's own clock; it comes back with the report
  TrailingFlag had_loaded{};      // Some report of this node, of any start, has said so.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(incarnation, since, asked_at_us);
    codec::Trailing(archive, had_loaded);
  }
};

// Rows that this node has minted and holds durably.
struct FeedRows {
  static constexpr std::uint8_t kNumber = 10;
  static constexpr Needs kNeeds{};

  crdt::EncodedRows rows;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(rows);
  }
};

// Partitions whose pages come from one node, or wait for their turn to.
struct RefillsFrom {
  ProcessId source;
  std::vector<crdt::PartitionKey> partitions;  // They ascend.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(source, partitions);
  }
};
struct RefillReport {
  std::vector<RefillsFrom> under_way;
  std::uint64_t remote_bytes = 0;  // They have come from other regions since the node started.

  bool empty() const { return under_way.empty() && remote_bytes == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(under_way, remote_bytes);
  }
};

struct SeenReport {
  static constexpr std::uint8_t kNumber = 11;
  static constexpr Needs kNeeds{};

  std::uint64_t incarnation = 0;  // differs after every restart: numbers start anew
  std::uint64_t since = 0;        // only partitions that changed after this number are in here
  std::uint64_t number = 0;       // for the next order
  std::vector<std::uint32_t> gateways;  // whose orders stand, ascending: they share the partitions
  // From format 3 on, a vector has only the actors that changed after `since`.
  std::vector<crdt::PartitionSeen> partitions;
  // Of the order: all that this node had acknowledged by then is in here, or was reported before.
  std::uint64_t asked_at_us = 0;
  // Of these it cannot tell all: it keeps writes for primaries that lack them, or is being filled.
  std::vector<crdt::PartitionKey> hinted;
  std::uint32_t p99_us = 0;    // of its clients' requests in the last seconds
  std::uint64_t clock_ms = 0;  // its own, since 1970
  RefillReport refills = {};   // It is empty before format 5.
  TrailingFlag has_loaded{};   // Its disk is not an empty one that is still loading.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(incarnation, since, number, gateways, partitions, asked_at_us, hinted, p99_us,
            clock_ms);
    Tail tail{refills, has_loaded};
    codec::Trailing(archive, tail);
  }

 private:
  struct Tail {
    RefillReport& refills;
    TrailingFlag& has_loaded;

    bool empty() const { return refills.empty() && has_loaded.empty(); }
    template <class Archive>
    void serialize(Archive& archive) {
      archive(refills);
      codec::Trailing(archive, has_loaded);
    }
  };
};

// "Send me the rows of these dots from your durable log."
struct LogRead {
  static constexpr std::uint8_t kNumber = 12;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t id = 0;
  std::vector<crdt::PartitionSeen> wanted;
  // From format 5 on, a large backlog of these partitions may be answered with Trimmed.
  // They ascend.
  std::vector<crdt::PartitionKey> pageable = {};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, wanted);
    codec::Trailing(archive, pageable);
  }
};

struct LogRows {
  static constexpr std::uint8_t kNumber = 13;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  crdt::EncodedRows rows;
  // Log rows whose data row is missing; never shown as covered (rule 3).
  std::uint64_t dangling = 0;
  bool more = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, rows, dangling, more);
  }
};

// What was known of another region when it was last heard of.
struct LastWord {
  RegionId origin;
  std::uint64_t complete_until_ms = 0;  // by its clock: what it had acknowledged by then is here
  std::uint64_t mutations = 0;          // after that, which are not known to be here

  friend bool operator==(const LastWord&, const LastWord&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, complete_until_ms, mutations);
  }
};
// From a gateway to the nodes, which keep it on disk; and back, to a gateway that has just started.
struct LastWords {
  static constexpr std::uint8_t kNumber = 57;
  static constexpr Needs kNeeds{.room = true};

  std::vector<LastWord> words;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(words);
  }
};

// How much of another region is here.
struct RegionMark {
  RegionId origin;
  std::uint64_t complete_until_ms = 0;  // by its clock: what it had acknowledged by then is here

  friend bool operator==(const RegionMark&, const RegionMark&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, complete_until_ms);
  }
};
// From each gateway to the nodes before each FeedOrder, for sessions (node/requests/sessions.h).
struct RegionMarks {
  static constexpr std::uint8_t kNumber = 120;
  static constexpr Needs kNeeds{};

  std::uint64_t clock_ms = 0;  // the gateway's, since 1970
  std::vector<RegionMark> marks;
  // With Capability::kPrefixes, these are the regions that the gateway can exchange messages with.
  std::vector<RegionId> reached{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(clock_ms, marks);
    codec::Trailing(archive, reached);
  }
};

}  // namespace meridian::local

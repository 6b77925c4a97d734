// What a client may ask of a process: a struct a command.
//
//     Command command = Put{{"default", "cart"}, "milk", context};
//     EncodeCommand(command)  ->  02 21 ...      the version, the command's number, its fields
//
// HTTP, the client library and the simulator's clients all build these structs; Request.body of
// base/ports.h is their encoding (docs/wire.md). Commands are grouped by what they may do. Whoever
// serves a group visits it with one case a command and none for "all others": then the compiler
// names every place that a new command still has to be thought about.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "api/admin_log_commands.h"
#include "api/channels.h"
#include "api/home_ticket.h"
#include "api/program.h"
#include "base/bytes.h"
#include "base/codec.h"
#include "base/result.h"
#include "crdt/element.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"
#include "crdt/types/new_end.h"

namespace meridian::api {

enum class Level : std::uint8_t { kLocalQuorum, kOne, kAll, kEachQuorum, kGlobalQuorum };

inline constexpr std::string_view kNewSession = "new";
inline constexpr std::string_view kDefaultSpace = "default";

// How many replicas have to take part in a read or a write, and for how long it may try.
struct RequestOptions {
  Level level = Level::kLocalQuorum;
  std::uint8_t replicas = 0;     // R or W as a number; 0: as `level` says
  std::uint32_t timeout_ms = 0;  // 0: the node's default
  bool sloppy = true;            // other nodes may stand in for primaries that are down
  // When the client will have turned to another node, on the clock of the one that it asks here
  // (GetClock): met later, the command is refused. So a write that is tried again has not been
  // done again when its client has gone on. 0: no such end.
  std::uint64_t begin_by_us = 0;
  // Of the last answer to the same user, wherever that was; kNewSession begins one; empty: none.
  // Then the answer shows nothing older than what the user was shown or has written before.
  Bytes session{};
  // In a Redis database, a value and the increments beside it are read and written as one number.
  // A restore, and a reader that adds them up itself, asks for one of the two alone.
  bool keeps_halves_apart = false;
  // Unless this is 0, the request is that of a move of keys in this term (topology/key_moves.h). It
  // may read any copy of a key, and write those that are not served.
  std::uint64_t move_term = 0;

  template <class Archive>
  void save(Archive& archive) const {
    const auto flags = static_cast<std::uint8_t>(
        (sloppy ? 1U : 0U) | (keeps_halves_apart ? 2U : 0U) | (move_term != 0 ? 4U : 0U));
    archive(level, replicas, timeout_ms, flags, begin_by_us, session);
    if (move_term != 0) archive(move_term);
  }
  template <class Archive>
  void load(Archive& archive) {
    std::uint8_t flags = 0;
    archive(level, replicas, timeout_ms, flags, begin_by_us, session);
    if ((flags & 4U) != 0) archive(move_term);
    codec::Require(flags < 8 && ((flags & 4U) != 0) == (move_term != 0), "unknown option");
    sloppy = (flags & 1U) != 0;
    keeps_halves_apart = (flags & 2U) != 0;
  }
};

// What all commands about one key have in common. Without an element they are about its register,
// else about a member of its set, a field of its map or its counter: MemberElement("milk"),
// FieldElement("name"), CounterElement() of crdt/element.h.
struct OnKey {
  std::string space{kDefaultSpace};  // the namespace
  Bytes key;
  RequestOptions options;
  Bytes element;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element);
  }
};

using crdt::CounterElement;
using crdt::ElementOfName;
using crdt::FieldElement;
using crdt::Kind;
using crdt::MemberElement;

inline constexpr std::uint32_t kPageMax = 10'000;    // entries of a page
inline constexpr std::size_t kContributorMax = 256;  // bytes of an increment's id

// Each command has a number, which stands for it in the encoding: it is never changed, and never
// given to another command. Reads have 0x01 to 0x1f, writes 0x20 to 0x3f and from 0x60 on, the rest
// what is between; what clients of Redis brought is from 0x68 on.

// Answered with all live values and their context. A member of a set has one, which is empty.
struct Get : OnKey {
  static constexpr std::uint8_t kNumber = 0x01;
};

// Answered with one value: JSON of all concurrent versions of the key, also those that a read does
// not show, with the place and time of each.
struct GetConflicts : OnKey {
  static constexpr std::uint8_t kNumber = 0x02;
};

// A page of the members of a set or the fields of a map, in the order of their bytes. One value: an
// encoded ElementPage (api/pages.h). Of one field alone, whose name and a zero byte is `to`, it
// also tells when it was deleted: then it has no value, and the context for its next one.
struct List : OnKey {
  static constexpr std::uint8_t kNumber = 0x03;
  Kind kind = Kind::kSet;  // or another collection
  Bytes from;              // the first name; empty: the very first
  Bytes to;                // the first name that is not wanted; empty: none
  Bytes after;             // `next` of the page before; empty: the first page
  std::uint32_t limit = 1000;
  bool reverse = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, kind, from, to, after, limit, reverse);
    codec::Require(crdt::IsCollection(kind) && kind <= crdt::kLastKind, "cannot be listed");
  }
};

// The counter that `element` names. One value: its digits.
struct GetCounter : OnKey {
  static constexpr std::uint8_t kNumber = 0x04;
};

using ReadCommand = std::variant<Get, GetConflicts, List, GetCounter>;

// Replaces what `context`, of an earlier answer about the element, covers; without one it adds a
// value. A member of a set is put with an empty value and no context.
struct Put : OnKey {
  static constexpr std::uint8_t kNumber = 0x21;
  Bytes value;
  Bytes context;                    // empty: none
  std::uint64_t expires_in_ms = 0;  // 0: never
  bool keeps_end = false;           // that of the value it replaces; as Expire, in "lww" only

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, value, context, expires_in_ms, keeps_end);
  }
};

// Deletes what `context` covers; without one what a quorum of the region's primaries holds.
struct Delete : OnKey {
  static constexpr std::uint8_t kNumber = 0x22;
  Bytes context;  // empty: none

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, context);
  }
};

// Adds `by` to the counter that `element` names. With a contributor it counts once, however often
// and wherever it is tried: of each contributor the highest `nth` counts, with the total of all its
// increments of this counter until then. Without one it counts as often as it is done.
//
// Only a transaction can add to a score. Then `by` is the bits of a double (types/sorted_set.h).
struct Increment : OnKey {
  static constexpr std::uint8_t kNumber = 0x23;
  std::int64_t by = 1;
  Bytes contributor;  // "GENERATION.NAME", or empty
  std::uint64_t nth = 1;
  std::int64_t total = 0;     // of a contributor, `by` included
  bool returns_value = true;  // one value: the digits of the counter afterwards, as seen here

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, by, contributor, nth, total, returns_value);
  }
};

// Removes all that a kind has under the key, page by page, or all of the member, field or counter
// that `element` names. Only what was there when the first page began. One value: an encoded
// Cleared (api/pages.h).
struct Clear : OnKey {
  static constexpr std::uint8_t kNumber = 0x24;
  Kind kind = Kind::kSet;
  Bytes after;  // `next` of the page before; empty: the first page
  std::uint32_t limit = 1000;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, kind, after, limit);
    codec::Require(kind != Kind::kRegister && kind <= crdt::kLastKind, "cannot be cleared");
  }
};

// When a write is to be done.
enum class Condition : std::uint8_t {
  kAlways,
  kAbsent,     // there is no value
  kPresent,    // there is one
  kUnchanged,  // nothing was written that `context`, of an earlier answer about the element, lacks
};

// Writes a value or a field, or deletes it, if the condition holds, in order with all others of its
// kind: of two clients of one region at most one is told that it has replaced the same state. In
// the place of what was there, siblings as well. Not met: kPreconditionFailed. Regions do not wait
// for each other: in two of them both may win, and then the type reconciles them.
struct WriteIf : OnKey {
  static constexpr std::uint8_t kNumber = 0x60;
  Condition condition = Condition::kAbsent;
  Bytes context;                    // of kUnchanged
  std::optional<Bytes> value;       // none: delete
  std::uint64_t expires_in_ms = 0;  // 0: never
  bool returns_before = false;      // the values that were there, whether it is met or not

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, condition, context, value, expires_in_ms, returns_before);
    codec::Require(condition <= Condition::kUnchanged, "unknown condition");
  }
};

using crdt::EndRule;

// Gives the value of a register another end, and leaves it as it is: what others write at the same
// time stays. Only in namespaces with policy lww. One value, the register's; none when the rule did
// not allow it.
//
// With another `kind`, in every namespace: gives the whole set, map or counter an end, by one
// write. Then the value is empty.
struct Expire : OnKey {
  static constexpr std::uint8_t kNumber = 0x68;
  std::uint64_t expires_in_ms = 0;  // 0: never
  EndRule rule = EndRule::kAlways;
  Kind kind = Kind::kRegister;
  bool if_empty = false;  // only a set, map or counter that has nothing; else only one that has

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, options, element, expires_in_ms, rule, kind, if_empty);
    codec::Require(kind <= crdt::kLastKind, "unknown kind");
    codec::Require(rule <= EndRule::kIfSooner, "unknown rule");
  }
};

// Runs a program on keys of one slot, as one step in the order of conditional writes
// (api/program.h). One value: what the program has returned. In a home, the answer is that of
// api/home_program.h. At Level::kOne, a step that only reads is a nearest read: one copy may answer
// it outside that order.
struct Transact : OnKey {
  static constexpr std::uint8_t kNumber = 0x6c;

  std::vector<Bytes> more_keys;  // that it is likely to need
  Bytes program;
  bool writes = true;  // false: its writes are refused, and the role `read` is enough
  // Within the process that has made the program, these four stand for `program`.
  std::shared_ptr<const Program> commands{};
  const Unit* unit = nullptr;  // Outside homes, the step runs only this one of its units.
  std::size_t commands_bytes = 0;
  std::uint64_t room = 0;
  // Only this process's Redis server can say that it is for a home, for this is not encoded. The
  // node then adds a ticket.
  HomeUse home_use = HomeUse::kNone;
  // Its units neither pop nor block, so other connections' units may share their request.
  bool is_shareable = false;
  HomeTicket ticket{};
  std::optional<std::uint16_t> slot{};  // Its maker may know that of `key`. This is not encoded.

  // Requires that `space` and `home_use` are set.
  void Carry(std::shared_ptr<const Program> whole, std::size_t place_of_unit = 0);
  // Requires that it carries a unit of the same program.
  void CarryOtherUnit(std::size_t place_of_unit);
  std::size_t ProgramBytes() const { return commands ? commands_bytes : program.size(); }
  Bytes EncodeCommands() const;  // Requires `commands`.

  template <class Archive>
  void serialize(Archive& archive) {
    Bytes encoded = commands ? EncodeCommands() : Bytes();
    archive(space, key, options, element, more_keys, commands ? encoded : program, writes);
    codec::Trailing(archive, ticket);
  }
};

using WriteCommand = std::variant<Put, Delete, Increment, Clear, WriteIf, Expire, Transact>;

// Served by any node of the region: who is no primary of the key forwards it.
using KeyCommand = std::variant<ReadCommand, WriteCommand>;

// A page of the keys of a namespace, in the order of their tokens. One value: an encoded KeyPage
// (api/pages.h).
struct ListKeys {
  static constexpr std::uint8_t kNumber = 0x05;
  std::string space = "default";
  Bytes prefix;
  Bytes after;  // `next` of the page before; empty: the first page
  std::uint32_t limit = 1000;
  std::uint32_t timeout_ms = 0;  // 0: the node's default
  // It also lists the copies that a move keeps there. This is not encoded.
  bool shows_copies = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, prefix, after, limit, timeout_ms);
  }
};

// Commands that are begun together, each with an answer of its own. As many values: encoded
// answers, in their order.
struct Batch {
  static constexpr std::uint8_t kNumber = 0x30;
  static constexpr std::size_t kCommandsMax = 1000;
  std::vector<Bytes> commands;  // EncodeKeyCommand of each

  template <class Archive>
  void serialize(Archive& archive) {
    archive(commands);
    codec::Require(commands.size() <= kCommandsMax, "too many commands");
  }
};

// The next page of a namespace's feed of changes (node/listings/change_feed.h). Values: an encoded
// ChangePage (api/pages.h), and for each of its rows the encoded answer to a read of it.
struct ReadChanges {
  static constexpr std::uint8_t kNumber = 0x06;
  static constexpr std::uint32_t kWaitMsMax = 50'000;

  std::string space = "default";
  Bytes after;                // `next` of the page before; empty: all that is there comes first
  bool from_now = false;      // without `after`: that is left out
  std::uint32_t wait_ms = 0;  // for a change, if there is none

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, after, from_now, wait_ms);
    codec::Require(wait_ms <= kWaitMsMax, "waits too long");
  }
};

// The number of keys, without reading them. Values: an encoded KeyCount (api/pages.h) for each of
// the namespaces.
struct CountKeys {
  static constexpr std::uint8_t kNumber = 0x07;
  std::vector<std::string> spaces{};
  // One replica answers for each partition. What is not known soon is estimated, and nothing fails.
  bool is_approximate = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(spaces, is_approximate);
  }
};

// About several keys at once: served by the node that is asked.
using ManyKeysCommand = std::variant<ListKeys, Batch, ReadChanges, CountKeys>;

// Commands without fields.
struct NoFields {
  template <class Archive>
  void serialize(Archive&) {}
};

// One value: the JSON of /status.
struct GetStatus : NoFields {
  static constexpr std::uint8_t kNumber = 0x40;
};

// One value: an encoded MetricSet (api/metrics.h).
struct GetMetrics : NoFields {
  static constexpr std::uint8_t kNumber = 0x41;
};

// kOk when the process serves, else kUnavailable.
struct GetReadiness : NoFields {
  static constexpr std::uint8_t kNumber = 0x42;
};

// One value: JSON of what this node itself holds of a key.
struct GetCopy {
  static constexpr std::uint8_t kNumber = 0x43;
  std::string space = "default";
  Bytes key;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key);
  }
};

// Begins an audit of this node's partitions. One value: JSON of the audit as it was before.
struct BeginAudit {
  static constexpr std::uint8_t kNumber = 0x44;
  bool rebuild = false;  // reads every row from the disk first

  template <class Archive>
  void serialize(Archive& archive) {
    archive(rebuild);
  }
};

// One value: JSON of the topology in force, and how far the last change of it is.
struct GetTopology : NoFields {
  static constexpr std::uint8_t kNumber = 0x45;
};

// One value: JSON of how much this node's partitions hold, a page that begins with `from`.
struct GetPartitionSizes {
  static constexpr std::uint8_t kNumber = 0x46;
  crdt::PartitionKey from;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from);
  }
};

// An encoded ClientLayout (api/client_layout.h) if the node has a newer view of the ring than
// `known_view`, else no value.
struct GetLayout {
  static constexpr std::uint8_t kNumber = 0x47;
  std::uint64_t known_view = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(known_view);
  }
};

// Makes `file`, a topology file, the next epoch of the ring, which has to be `epoch`.
struct ApplyTopology {
  static constexpr std::uint8_t kNumber = 0x48;
  std::uint64_t epoch = 0;
  Bytes file;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch, file);
  }
};

// Takes the last change back while it is not complete. That is a change too: it becomes `epoch`.
struct TakeBackTopology {
  static constexpr std::uint8_t kNumber = 0x49;
  std::uint64_t epoch = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch);
  }
};

// One value: the process's monotonic clock in microseconds, as digits.
struct GetClock : NoFields {
  static constexpr std::uint8_t kNumber = 0x4a;
};

// Has a gateway compare what its region holds with another one, row by row where they differ. One
// value: JSON with the number of the comparison.
struct BeginComparison {
  static constexpr std::uint8_t kNumber = 0x50;
  std::string region;
  std::string space;  // only rows of this namespace; empty: of all
  Bytes prefix;       // and of keys that begin so
  bool mends = false;
  std::uint64_t bytes_per_second = 0;  // between the regions; 0: no bound

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, space, prefix, mends, bytes_per_second);
  }
};

// One value: JSON of how far the comparison is; once it has ended with a page of the rows that
// differed, from this place on.
struct GetComparison {
  static constexpr std::uint8_t kNumber = 0x51;
  std::uint64_t id = 0;
  std::uint64_t from = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, from);
  }
};

// Whether clients should come to this process's region.
struct GetRegionReadiness : NoFields {
  static constexpr std::uint8_t kNumber = 0x4b;
};

// The same, but also no while the region lags by more than this and another one does not.
struct GetRegionReadinessWithin {
  static constexpr std::uint8_t kNumber = 0x4e;
  std::uint64_t max_lag_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(max_lag_ms);
  }
};

// Whether this node can serve as well as its peers.
struct GetNodeReadiness : NoFields {
  static constexpr std::uint8_t kNumber = 0x4f;
};

// One value: an encoded Evidence (api/evidence.h).
struct GetEvidence : NoFields {
  static constexpr std::uint8_t kNumber = 0x52;
};

// An operator wants clients to come, although the region has not caught up since it was down.
struct AdmitClients : NoFields {
  static constexpr std::uint8_t kNumber = 0x53;
};

// To a gateway of a region that was removed and has returned: brings in what only it has. Again and
// again until nothing is missing, for gateways keep nothing.
struct RescueRegion : NoFields {
  static constexpr std::uint8_t kNumber = 0x4c;
};

// Raises the system's format version if every process runs this release (base/format.h). One value:
// JSON with the format. kConflict names the processes that are in the way.
struct FinalizeUpgrade : NoFields {
  static constexpr std::uint8_t kNumber = 0x4d;
};

// Hands `body` to the server of every node of the region that listens for such notices and is up
// (base/ports.h). As many values: what each has answered in time, this node's first.
struct Broadcast {
  static constexpr std::uint8_t kNumber = 0x69;
  Bytes body;
  // If this names a namespace, it concerns all regions that its rows may enter. A message is sent
  // there, and the last value has what this node knows of their subscribers.
  std::string space{};
  EarlierWrites earlier{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(body);
    Tail tail{space, earlier};
    codec::Trailing(archive, tail);
  }

 private:
  struct Tail {
    std::string& space;
    EarlierWrites& earlier;

    bool empty() const { return space.empty() && earlier.empty(); }
    template <class Archive>
    void serialize(Archive& archive) {
      archive(space);
      codec::Trailing(archive, earlier);
    }
  };
};

// This process's server has gained so many subscribers, or lost them if a count is negative.
struct ChangeSubscribers {
  static constexpr std::uint8_t kNumber = 0x5f;
  std::vector<SubscriberCount> changes;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(changes);
  }
};

// A server gets this notice if its node has missed a broadcast of another region.
inline constexpr ByteView kMissedNotice = "missed";

// Says what has become of the reply to a home's request that has popped elements. Unless it was
// written to its client, the home puts them back.
struct SettlePops {
  static constexpr std::uint8_t kNumber = 0x7d;
  std::uint64_t number = 0;  // This is HomeNote::owed.
  bool is_delivered = false;
  std::uint8_t shard = 0;  // It has given the number. This is not encoded.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, is_delivered);
  }
};

enum class HomeOrder : std::uint8_t {
  kReport,
  kDiscarded,  // Lists the writes that this region has undone, from the number `from` on.
  kStand,      // This region stands for election, for the next ten seconds.
  kMove,       // This region hands the home over to `region`, within the next ten seconds.
  kForce,      // This region goes on alone as the home.
  kOutrank,    // A home whose log has begun from nothing takes a generation above `from`.
};

// For a home that has a log. Only the node that is its sequencer in a region obeys, and the others
// answer kUnavailable, as does that one while a refusal will pass. kConflict is a lasting refusal.
// Values: an encoded HomeReport, and for kDiscarded a DiscardedPage (api/home_report.h).
struct OrderHome {
  static constexpr std::uint8_t kNumber = 0x7e;
  std::string placement;
  HomeOrder order = HomeOrder::kReport;
  std::string region{};
  std::uint64_t from = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(placement, order, region, from);
    codec::Require(order <= HomeOrder::kOutrank, "unknown order for a home");
  }
};

// One value: an encoded ClusterMap (api/cluster_map.h) of the namespace.
struct GetClusterMap {
  static constexpr std::uint8_t kNumber = 0x6b;
  std::string space = "default";

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space);
  }
};

// What this process's server answers to a notice.
struct AnswerNotice {
  static constexpr std::uint8_t kNumber = 0x6a;
  std::uint64_t notice = 0;
  Bytes body;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(notice, body);
  }
};

// One value: JSON of what a change to `file`, a topology file, would do. Nothing is changed.
struct PlanTopology {
  static constexpr std::uint8_t kNumber = 0x70;
  Bytes file;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(file);
  }
};

// One value: JSON of the keys that this node is asked for most.
struct GetHotKeys : NoFields {
  static constexpr std::uint8_t kNumber = 0x71;
};

// A page of this node's copy of a partition. One value: an encoded BackupPage (api/backup.h).
// kNotFound: it is no primary of it.
struct ReadBackup {
  static constexpr std::uint8_t kNumber = 0x72;

  crdt::PartitionKey partition;
  bool with_rows = true;
  Bytes after;             // `to` of the page before
  crdt::SeenVector known;  // the values of these versions are sent empty

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, with_rows, after, known);
  }
};

// A piece of an encoded BackupPage that is to be joined with this node's copy. The last piece is
// answered with one value: the storage key after which the next page begins, or nothing at the end.
struct RestoreBackup {
  static constexpr std::uint8_t kNumber = 0x73;

  std::uint64_t checksum = 0;  // HashOf the whole page
  std::uint64_t offset = 0;
  Bytes piece;
  bool is_last = true;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(checksum, offset, piece, is_last);
  }
};

// A piece of an encoded RestoredLayout (api/backup.h), for a region that is about to be restored.
struct RestoreLayout : RestoreBackup {
  static constexpr std::uint8_t kNumber = 0x74;
};

// The same as ReadBackup, but its value is an encoded RootedPage (api/backup.h).
struct ReadRootedBackup : ReadBackup {
  static constexpr std::uint8_t kNumber = 0x75;
};

// These two carry an encoded HomeBackupStep (api/home_backup.h): the first one that only reads, and
// the second any in pieces. One value: an encoded HomeBackupResult, or nothing for an earlier
// piece.
struct ReadHome {
  static constexpr std::uint8_t kNumber = 0x54;
  Bytes step;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(step);
  }
};
struct RestoreHome : RestoreBackup {
  static constexpr std::uint8_t kNumber = 0x55;
};

// About one process and for its operators. A gateway serves the first three, comparisons and
// rescues; a node all but these.
using AdminCommand =
    std::variant<GetStatus, GetMetrics, GetReadiness, GetCopy, BeginAudit, GetTopology,
                 GetPartitionSizes, GetLayout, ApplyTopology, TakeBackTopology, GetClock,
                 BeginComparison, GetComparison, GetRegionReadiness, RescueRegion, Broadcast,
                 AnswerNotice, GetClusterMap, PlanTopology, GetHotKeys, ReadBackup, RestoreBackup,
                 RestoreLayout, ReadRootedBackup, FinalizeUpgrade, GetRegionReadinessWithin,
                 GetNodeReadiness, GetEvidence, AdmitClients, SettlePops, OrderHome, ReadHome,
                 RestoreHome, ChangeSubscribers, AdminLogCommand>;

using Command = std::variant<KeyCommand, ManyKeysCommand, AdminCommand>;

template <class T>
inline constexpr bool kIsGroup = false;
template <class... Members>
inline constexpr bool kIsGroup<std::variant<Members...>> = true;

// As std::visit, with the very command, whatever groups it is in.
template <class Visitor, class Group>
decltype(auto) Visit(Visitor&& visitor, Group&& group) {
  return std::visit(
      [&](auto&& member) -> decltype(auto) {
        if constexpr (kIsGroup<std::remove_cvref_t<decltype(member)>>) {
          return Visit(visitor, member);
        } else {
          return visitor(member);
        }
      },
      group);
}

Bytes EncodeCommand(const Command& command);
// The same bytes, for who has it as one of these.
Bytes EncodeKeyCommand(const KeyCommand& command);
// kUnsupportedVersion for a version or a command that this release does not know.
Result<Command> DecodeCommand(ByteView bytes);

inline const OnKey& OnKeyOf(const KeyCommand& command) {
  return Visit([](const OnKey& on_key) -> const OnKey& { return on_key; }, command);
}
inline OnKey& OnKeyOf(KeyCommand& command) {
  return Visit([](OnKey& on_key) -> OnKey& { return on_key; }, command);
}
// Of the command itself; empty when it has none, and for those that take none.
ByteView ContextOf(const KeyCommand& command);
inline bool IsWrite(const KeyCommand& command) {
  return std::holds_alternative<WriteCommand>(command);
}
// The same, but false for a transaction that only reads.
bool CanChangeData(const KeyCommand& command);
// A read that one copy answers alone. Such reads are spread, so a hot key has all its copies.
inline bool IsForAnyCopy(const KeyCommand& command) {
  const RequestOptions& options = OnKeyOf(command).options;
  return !IsWrite(command) && options.replicas == 0 && options.level == Level::kOne;
}

// Null when the command is another one.
template <class Write>
const Write* WriteIn(const KeyCommand& command) {
  return std::get_if<Write>(std::get_if<WriteCommand>(&command));
}

inline bool IsNearestRead(const Transact& step) {
  return !step.writes && step.options.level == Level::kOne && step.options.replicas == 0;
}
inline bool IsNearestRead(const KeyCommand& command) {
  const auto* const step = WriteIn<Transact>(command);
  return step != nullptr && IsNearestRead(*step);
}

// Such a request can be sent any number of times, because the home keeps a receipt.
inline bool HasHomeTicket(const KeyCommand& command) {
  const auto* const step = WriteIn<Transact>(command);
  return step != nullptr && !step->ticket.empty();
}

// Whether a second attempt, or a first that comes late, could undo what others wrote meanwhile: a
// delete without a context covers whatever it finds. Such a command is sent again only if nothing
// can have come of it before.
bool IsOnce(const KeyCommand& command);

}  // namespace meridian::api

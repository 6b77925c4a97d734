// What an api::Transact carries, and what it is answered with: Redis commands, and their replies.
//
//     MGET a b               merged data: a unit for each slot, and a step for each unit
//     SET a 1, MULTI ...     a home: a unit for each command or transaction, all in one step
//
// A program stays a struct until it leaves its process. A home then gets all of it. A sequencer of
// merged data gets one unit, as the SlotProgram that every release can read.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/codec.h"
#include "base/trailing_flag.h"

namespace meridian::api {

struct ClientAnswer;

// A step may have to wait for many others of its slot.
inline constexpr std::uint32_t kStepTimeoutMs = 5000;

// Commands that are atomic together. WATCH itself has only the watched keys.
struct Unit {
  bool is_transaction = false;  // Only homes tell this from a single command.
  std::vector<std::vector<Bytes>> commands{};
  std::vector<Bytes> watched{};
  std::vector<std::uint64_t> digests{};  // The watched keys must have these, or nothing is run.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(is_transaction, commands, watched, digests);
  }
};

enum class HomeTask : std::uint8_t {
  kUnits,
  kProbe,  // A blocking command asks whether it would find something now. Nothing is written.
  kCount,  // The numbers of the result are the keys, and those with a TTL.
  kList,   // Lists the keys that match the name, from the cursor on. Its number is the next cursor.
  kFlush,
  // The sequencer's node sends these two itself. They go on from the cursor, and have no receipts.
  kSweep,       // It expires the named keys first.
  kReturnPops,  // It puts back what has been owed for too long.
  // A probe goes on waiting, without its words. The cursor is the number of that probe's result.
  kRenew,
  kListOwed,  // Lists the keys of the pops that may yet be put back, from the cursor on.
};

struct Program {
  HomeTask task = HomeTask::kUnits;
  bool is_resp3 = false;
  bool may_use_all = false;  // Its client may publish, and in a home write to other databases.
  std::vector<Unit> units{};

  // The rest is for homes.
  std::uint64_t waited_ms = 0;  // The first unit has been blocked for so long.
  // For units these are their scripts, each of which a command names by its place here.
  std::vector<Bytes> names{};
  std::optional<std::uint64_t> cursor{};
  // The units may flush only these namespaces, because the audit log has recorded that.
  std::vector<Bytes> audited_flushes{};

  // This is only for merged data, whose sequencer is told of it in a SlotProgram.
  bool forbids_script_writes = false;
  // Its client may publish although its token is confined. In a home this needs format 6.
  TrailingFlag has_channels{};

  bool MayPublish() const { return may_use_all || has_channels.is_set; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(task, is_resp3, may_use_all, units, waited_ms, names, cursor, audited_flushes);
    codec::Trailing(archive, has_channels);
    codec::Require(task <= HomeTask::kListOwed, "unknown task");
  }
};

std::shared_ptr<Program> ProgramOf(Unit unit);

// One unit on the wire, outside homes.
struct SlotProgram {
  std::string space{};
  bool is_resp3 = false;
  bool may_publish = false;
  Unit unit{};
  // If the replies have more bytes than this, nothing is done. With 0 there is no such limit.
  std::uint64_t room = 0;
  bool forbids_script_writes = false;
};

Bytes EncodeSlotProgram(ByteView space, const Program& program, const Unit& unit,
                        std::uint64_t room);
std::optional<SlotProgram> DecodeSlotProgram(ByteView bytes);

// These two return the size of the encoding, for a unit without its room.
std::size_t SizeOf(const Program& program);
std::size_t SizeOfSlotProgram(ByteView space, const Unit& unit);

struct ProgramResult {
  std::vector<std::uint64_t> digests{};  // These are of the watched keys.
  std::vector<Bytes> replies{};
  std::vector<Bytes> messages{};  // Its scripts have published these.
  // If the replies have more bytes than the program's room, the result has nothing but their size.
  std::optional<std::uint64_t> wanted_room{};
};

Bytes EncodeResult(const ProgramResult& result);
// A damaged answer gives an empty result. The first leaves the answer without one.
ProgramResult TakeResult(ClientAnswer& answer);
ProgramResult ResultIn(ClientAnswer answer);

std::optional<std::size_t> RoomWantedBy(const ClientAnswer& answer);

}  // namespace meridian::api

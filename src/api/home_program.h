// What an api::Transact carries to a home, and what it is answered with.
//
//     program   SADD q a | MULTI LPUSH q:a job, PUBLISH c x EXEC | BRPOP q:b 2 | GET n
//     result    1        | 1, and a message to publish
//
// Each unit is atomic. The home runs as many as fit into one step, and stops at one that has to
// wait. The client's node sends the others again.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/answer.h"
#include "api/command.h"

namespace meridian::api {

// One command, or a transaction with its watched keys. WATCH itself has only those keys.
struct HomeUnit {
  bool is_transaction = false;
  std::vector<std::vector<Bytes>> commands{};
  std::vector<Bytes> watched{};
  std::vector<std::uint64_t> digests{};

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
};

struct HomeProgram {
  HomeTask task = HomeTask::kUnits;
  bool is_resp3 = false;
  bool may_use_all = false;  // Its client may publish, and write to other databases.
  std::vector<HomeUnit> units{};
  std::uint64_t waited_ms = 0;  // The first unit has been blocked for so long.
  // For units these are their scripts, each of which a command names by its place here.
  std::vector<Bytes> names{};
  std::optional<std::uint64_t> cursor{};
  // The units may flush only these namespaces, because the audit log has recorded that.
  std::vector<Bytes> audited_flushes{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(task, is_resp3, may_use_all, units, waited_ms, names, cursor, audited_flushes);
    codec::Require(task <= HomeTask::kRenew, "unknown task");
  }
};

struct HomeMessage {
  Bytes body;  // This is the body of a Broadcast.
  // The number of its receivers is the reply at this place, unless a script has published it.
  std::optional<std::uint32_t> reply{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(body, reply);
  }
};

struct HomeUnitResult {
  std::vector<Bytes> replies{};
  std::vector<std::uint64_t> digests{};  // These are for WATCH.
  bool is_aborted = false;               // A watched key has changed.
  std::vector<HomeMessage> messages{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(replies, digests, is_aborted, messages);
  }
};

// The first unit has found nothing.
struct HomeBlock {
  std::uint64_t timeout_ms = 0;  // With 0 it waits for ever.
  std::vector<Bytes> words{};    // If there are any, it has to ask with these from now on.
  bool is_ready = false;         // A probe would have found something.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(timeout_ms, words, is_ready);
  }
};

struct HomeResult {
  std::vector<HomeUnitResult> units{};
  std::optional<HomeBlock> block{};
  // For units: the first has not run, because it would flush these namespaces unaudited.
  std::vector<Bytes> names{};
  std::vector<std::uint64_t> numbers{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(units, block, names, numbers);
  }
};

// What nodes read and change of an answer, which leaves its result encoded.
struct HomeNote {
  // It has popped elements, which go back unless SettlePops names this number as delivered.
  std::uint64_t owed = 0;
  // Nothing was done, because the lane's receipt has this later number.
  std::uint64_t overtaken_by = 0;
  bool is_woken = false;
  RegionId home{};  // A home that can move says which region has answered.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(owed, overtaken_by, is_woken, home);
  }
};

// `key` only names it among the hot keys.
Transact HomeStepOf(const std::string& space, const HomeProgram& program, bool writes,
                    ByteView key = {});

Bytes EncodeHomeResult(const HomeResult& result);
// `result` may also be an encoded ProgramResult that asks for more room.
ClientAnswer HomeAnswerOf(Bytes result, const HomeNote& note);
// A failure has an empty note, and no result.
HomeNote HomeNoteIn(const ClientAnswer& answer);
std::optional<HomeResult> HomeResultIn(const ClientAnswer& answer);
void MarkWoken(ClientAnswer& answer);
void MarkHome(ClientAnswer& answer, RegionId home);

// The region is no home that serves, whichever of its nodes is asked. `home` is where to ask, or 0.
ClientAnswer HomeRedirect(RegionId home, std::string why);
std::optional<RegionId> HomeRedirectIn(const ClientAnswer& answer);

}  // namespace meridian::api

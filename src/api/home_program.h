// How a program (api/program.h) travels to a home, and what it is answered with.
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

  // The unit has used a key that the namespace does not serve, and its one reply says so.
  static HomeUnitResult Misrouted(Bytes why) { return {{std::move(why)}, {}, true}; }
  bool IsMisrouted() const { return is_aborted && !replies.empty(); }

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
  // From format 5 on, it also says where its log ended then. Only nodes can read this.
  Bytes log_end{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(owed, overtaken_by, is_woken, home);
    codec::Trailing(archive, log_end);
  }
};

// `key` only names it among the hot keys.
Transact HomeStepOf(const std::string& space, Program program, bool writes, ByteView key = {});

Bytes EncodeHomeResult(const HomeResult& result);
// `result` may also be an encoded ProgramResult that asks for more room.
ClientAnswer HomeAnswerOf(Bytes result, const HomeNote& note);
// A failure has an empty note, and no result.
HomeNote HomeNoteIn(const ClientAnswer& answer);
std::optional<HomeResult> HomeResultIn(const ClientAnswer& answer);
void MarkWoken(ClientAnswer& answer);
void MarkHome(ClientAnswer& answer, RegionId home, Bytes log_end);

// The region is no home that serves, whichever of its nodes is asked. `home` is where to ask, or 0.
ClientAnswer HomeRedirect(RegionId home, std::string why);
std::optional<RegionId> HomeRedirectIn(const ClientAnswer& answer);

}  // namespace meridian::api

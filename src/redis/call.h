// One command of a client of Redis while it is run: its words, what it asks of the node, its reply.
//
// Only the jobs of redis/jobs ask anything. A command ends when it has returned without asking.
// What the node refuses is told to the client before `then` would be called. Nothing here touches a
// socket or a clock.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "api/cluster_map.h"
#include "api/exchange.h"
#include "base/random.h"
#include "redis/client.h"
#include "redis/reply_room.h"

namespace meridian::redis {

struct RedisCommand;

struct Queued;

// Within a lane, the commands of a connection keep their order.
using Lane = std::uint64_t;

struct Call {
  using Then = std::function<void(Call&)>;

  const RedisCommand* command = nullptr;
  std::vector<Bytes> words;  // the first is the command's name
  Database database;
  Client* client = nullptr;
  const Surroundings* around = nullptr;
  Moment now;  // of the last event
  Reply reply;
  std::shared_ptr<Queued> queued;  // of EXEC and WATCH
  std::shared_ptr<const api::ClusterMap>
      shards;                   // If this is set, it covers only its node's slots.
  bool takes_failures = false;  // `then` is called whatever the node has answered

  // In the order of what was asked. kOk, kNotFound, kSiblings or kPreconditionFailed: the others
  // end the command.
  std::vector<api::ClientAnswer> answers;
  bool answers_may_have_written = false;  // A write among `answers` was done, or may yet be.
  bool may_have_written = false;          // The same holds for any answer that it has resumed with.

  // All are asked at once; `then` is called when all have been answered.
  void Ask(std::vector<api::Command> commands, Then next) {
    asked = std::move(commands);
    then = std::move(next);
  }
  // Adds an empty step to what is asked. It is made in its place, and stays there.
  api::Transact& AddStep();
  // The same with a copy of this one.
  api::Transact& AddStep(const api::Transact& model);
  // For commands that choose by chance.
  Random Dice() const {
    return Random((number << 40) ^ static_cast<std::uint64_t>(now.wall.time_since_epoch().count()));
  }
  // Goes on with `answers`, or ends with the first failure among them.
  void Resume();
  // Ends it with this error, whatever it has replied so far.
  [[gnu::cold]] void Fail(ByteView error);
  // Ends it with the error for this failure, which says whether anything may have been written.
  [[gnu::cold]] void FailWith(api::ClientAnswer failure);
  // Notes whether a failure that the client is told of is the server's fault.
  void NoteFailure(api::Status status) { has_server_error |= api::HttpStatusOf(status) >= 500; }
  // Moves its words, and those of its first followers, into a program. They have to be taken back
  // before they are used, and not while the node has the program.
  std::shared_ptr<api::Program> LendWords(std::size_t of_followers);
  void TakeWordsBack();
  // Another command of the same client, which this one runs.
  Call Inner(std::vector<Bytes> inner_words) const;

  // These are for a database with several namespaces (redis/routing.h).
  std::shared_ptr<const Division> division;
  std::size_t database_number = 0;
  bool follows_watch = false;
  bool spans_namespaces = false;
  bool is_gathered = false;       // It has joined the step of an earlier call for its home.
  bool is_running_write = false;  // Writes to other namespaces wait for it.
  // Unless this is kNone, its words were not run, and it can be routed again.
  Misrouting misrouting = Misrouting::kNone;
  Instant misrouted_since = kNever;
  // Its words lack the keys that it has written already. Those add so much to its reply.
  std::optional<std::int64_t> carried;
  Then after;                    // This is called when it would end, and may go on.
  std::vector<Call*> set_aside;  // These followers wait while it is routed again.

  // These five are for homes.
  bool is_blocked = false;  // It has found nothing at least once.
  Instant sent_at{};
  std::uint8_t answering_shard = 0;
  api::SettlePops
      owed{};  // Unless its number is 0, the node is to be told what becomes of the reply.
  std::size_t least_room = 0;

  // For who runs it (redis/conversation).
  std::uint64_t number = 0;
  std::vector<Lane> lanes;       // that it has taken (redis/running_keys.h)
  std::vector<Call*> followers;  // Later calls of its pipeline share its step.
  std::size_t follower_bytes = 0;
  std::optional<std::uint16_t> shared_slot;     // Calls of this slot may follow it.
  std::vector<std::uint16_t> key_slots;         // Keys of several slots have these, or it is empty.
  bool goes_alone = false;                      // Its followers are run after it instead.
  std::shared_ptr<api::Program> borrower;       // It has their words.
  std::shared_ptr<api::Program> spare_program;  // This has one unit without commands.
  std::vector<api::Command> asked;
  Then then;
  struct Pending {
    bool writes = false;    // It can change data.
    bool has_room = false;  // It is a step, whose sequencer is told the room for its answer.
    std::size_t needed_room = 0;
    std::size_t answer_bytes = 0;
    Instant sent_at = kNever;  // This is set only while it counts against the window of writes.
    Reservation reserved{};
    std::shared_ptr<api::Exchange> exchange{};  // It has one if it travels alone.
    Bytes body{};                               // In a batch, its answer may come here encoded.
  };
  std::vector<Pending> pending;  // There is one for each of `asked`.
  std::size_t awaited = 0;
  std::size_t word_bytes = 0;
  std::size_t request_bytes = 0;
  std::size_t answer_bytes = 0;
  std::size_t answer_bytes_max = MemoryShare().command_bytes_max;
  bool is_too_large = false;  // Its answers have exceeded that.
  Bytes session;              // that was sent along
  Bytes heard;                // what was published while it ran: follows its reply
  Instant received;
  Instant timed_from = kNever;  // It stays so if it may wait for a key, which is not slowness.
  bool was_run = false;
  bool has_server_error = false;
  bool is_done = false;
  bool is_silent = false;  // the client does not want the reply
};

// Returns null if the command is no step.
inline api::Transact* StepIn(api::Command& command) {
  return std::get_if<api::Transact>(
      std::get_if<api::WriteCommand>(std::get_if<api::KeyCommand>(&command)));
}

api::ClientAnswer TooMuchAtOnce(std::size_t answer_bytes_max);

// What the client is told when the node has refused; empty when it has not.
std::string ErrorOf(const api::ClientAnswer& answer, const RedisCommand& command);

}  // namespace meridian::redis

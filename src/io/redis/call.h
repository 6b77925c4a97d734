// One command of a client of Redis while it is run: its words, what it asks of the node, its reply.
//
//     void Exists(Call& call) {
//       call.Ask({call.About<api::Get>(call.words[1])}, [](Call& call) {
//         call.reply.Integer(call.answers[0].status == api::Status::kOk ? 1 : 0);
//       });
//     }
//
// A command ends when it has returned without asking anything. What the node refuses is told to the
// client before `then` would be called. Nothing here touches a socket or a clock.

#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "io/redis/client.h"

namespace meridian::io::redis {

struct RedisCommand;

struct Call {
  using Then = std::function<void(Call&)>;

  const RedisCommand* command = nullptr;
  std::vector<Bytes> words;  // the first is the command's name
  Database database;
  Client* client = nullptr;
  const Surroundings* around = nullptr;
  Moment now;  // of the last event
  Reply reply;

  // In the order of what was asked. kOk, kNotFound, kSiblings or kPreconditionFailed: the others
  // end the command.
  std::vector<api::ClientAnswer> answers;

  // All are asked at once; `then` is called when all have been answered.
  void Ask(std::vector<api::Command> commands, Then next) {
    asked = std::move(commands);
    then = std::move(next);
  }
  // A command about a key of the client's database, or an element of it.
  template <class T>
  T About(ByteView key, Bytes element = {}) const {
    T about;
    about.space = database.space;
    about.key = key;
    about.element = std::move(element);
    return about;
  }

  // For who runs it (io/redis/conversation).
  std::uint64_t number = 0;
  std::vector<api::Command> asked;
  Then then;
  std::size_t awaited = 0;
  std::size_t answer_bytes = 0;
  Bytes session;  // that was sent along
  Bytes heard;    // what was published while it ran: follows its reply
  bool is_done = false;
  bool is_silent = false;  // the client does not want the reply
};

}  // namespace meridian::io::redis

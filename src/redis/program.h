// Commands of Redis as one ordered step: a program (api/program.h) that the sequencer of their slot
// runs on its own copy, with the handlers that any other run uses too.

#pragma once

#include "api/command.h"
#include "api/interpreter.h"
#include "api/program.h"
#include "redis/handler.h"
#include "redis/lua/cpu_clock.h"
#include "redis/lua/script_budget.h"

namespace meridian::redis {

using api::Program;
using api::ProgramResult;
using api::ResultIn;
using api::Unit;

struct RedisCommand;

// Only nodes send this command, with a key and the arguments of OpenKey::EraseSlice. It is not in
// the command table, so no client or script can name it.
inline constexpr ByteView kDeleteSlice = "meridian.delslice";

// What the commands of one run of a program share.
struct ProgramRun {
  types::OrderedSlot& slot;
  Moment now;
  CpuClock cpu_clock = StoppedClock;
  bool may_publish = false;
  bool forbids_script_writes = false;

  ScriptBudget script_budget{.limits = slot.limits()};
  Bytes refusal{};  // If there is one, it says why nothing is written.
  bool has_run_write = false;
  // Scripts publish only after their transaction is committed.
  std::vector<Bytes> held_messages{};
  std::size_t held_bytes = 0;
};

// What a node runs programs with.
api::Interpreter ProgramInterpreter(CpuClock clock);
bool MayRunInside(const RedisCommand& command, bool is_in_home = false);
// A script is none: it writes only through the commands that it calls.
bool IsWriteCommand(const RedisCommand& command);
// Runs a command, and returns its reply. `command` is what its first word names, or null.
Bytes RunInside(ProgramRun& run, const RedisCommand* command, Words words, Resp resp);
// Keeps a message to be published after the commit. Returns why it cannot, or else nothing.
Bytes HoldMessage(ProgramRun& run, const RedisCommand& command, Words words);
// Returns the error for what has spoiled a run of this command.
std::string ErrorOfRefusal(types::SlotRefusal refusal, const RedisCommand& command);

// Makes an empty step that of the unit at that place. Requires commands to which nothing is
// objected. Returns whether a script is among them.
bool FillStep(api::Transact& step, const std::string& space, std::shared_ptr<const Program> program,
              std::size_t place);
api::Transact TransactOf(const std::string& space, Unit unit);
// The failure to report when a result is not what the program must have returned.
api::ClientAnswer DamagedResult();

}  // namespace meridian::redis

// A script as Redis runs it: KEYS, ARGV, the `redis` table and the libraries.
//
//     return {redis.call('incr', KEYS[1]), ARGV[1]}       *2  :7  $4 milk

#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "redis/lua/cpu_clock.h"
#include "redis/lua/script_budget.h"
#include "redis/reply.h"

namespace meridian::redis {

struct Script {
  static constexpr std::size_t kBytesMax = 128 << 10;  // compiling cannot be stopped

  ByteView text;  // A shebang in it must end with a line break.
  std::span<const Bytes> keys;
  std::span<const Bytes> arguments;
  std::function<Bytes(std::vector<Bytes>, Resp)> call;  // It runs a command and returns its reply.
  Resp resp = Resp::k2;                                 // redis.setresp changes this.
};

struct ScriptOutcome {
  bool was_stopped = false;
  Bytes limit{};  // This is the last one that raised an error, which the script may have caught.
};

// Replies with its result or its error. Its work is added to `budget`.
ScriptOutcome RunScript(Script script, CpuClock clock, ScriptBudget& budget, Reply& reply);
// Returns the error of a text that does not compile. It runs nothing, and keeps nothing.
std::optional<Bytes> CompileErrorOf(ByteView text);

}  // namespace meridian::redis

// EVAL and its kin: a script of Lua as one ordered step. Its writes are replicated, never the
// script.

#include <algorithm>
#include <array>

#include "base/codec.h"
#include "redis/command_table.h"
#include "redis/lookups.h"
#include "redis/lua_script.h"
#include "redis/program.h"
#include "redis/resp_parser.h"
#include "redis/script_cache.h"
#include "redis/subscriptions.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr ByteView kLongScript = "ERR a script has at most 128 KiB";
constexpr ByteView kNotInScripts = "ERR This Redis command is not allowed from script";
constexpr std::size_t kHeldMessagesMax = 1000;
constexpr std::size_t kHeldBytesMax = 1 << 20;
// Only the first has an effect.
constexpr std::array<ByteView, 5> kShebangFlags = {"no-writes", "allow-oom", "allow-stale",
                                                   "no-cluster", "allow-cross-slot-keys"};

// What the first line of a script declares, as in "#!lua flags=no-writes".
struct Shebang {
  bool is_present = false;
  bool forbids_writes = false;
  Bytes error{};
};

Shebang ShebangOf(ByteView script) {
  if (!script.starts_with("#!")) return {};
  const auto refuse = [](Bytes why) { return Shebang{.error = "ERR " + std::move(why)}; };
  const std::size_t end = script.find('\n');
  const auto words = SplitWords(script.substr(0, end));
  if (end == ByteView::npos || !words) return refuse("Invalid script shebang");
  if (words->front() != "#!lua")
    return refuse("Unexpected engine in script shebang: " + words->front());
  Shebang shebang{.is_present = true};
  for (const Bytes& option : std::span(*words).subspan(1)) {
    if (!option.starts_with("flags=")) return refuse("Unknown lua shebang option: " + option);
    for (std::size_t at = option.find('=') + 1; at < option.size();) {
      const Bytes flag = option.substr(at, option.find(',', at) - at);
      if (std::ranges::count(kShebangFlags, flag) == 0)
        return refuse("Unexpected flag in script shebang: " + flag);
      shebang.forbids_writes |= flag == "no-writes";
      at += flag.size() + 1;
    }
  }
  return shebang;
}

Bytes ErrorReply(ByteView error) {
  Reply reply;
  reply.Error(error);
  return reply.Take();
}

// Runs the commands of one script.
class ScriptCalls {
 public:
  ScriptCalls(Call& call, bool may_write) : call_(&call), may_write_(may_write) {}

  Bytes Run(std::vector<Bytes> words, Resp resp) {
    ++call_->number;
    const RedisCommand* const command = FindCommand(words[0]);
    if (command == nullptr) return Refuse(ObjectionToWords(command, words));
    if (!SuitsArity(*command, words.size()))
      return ErrorReply("ERR Wrong number of args calling Redis command from script");
    if (command->Has(kScript)) return ErrorReply(kNotInScripts);
    if (command->use == Use::kWrites && !may_write_)
      return ErrorReply("ERR Write commands are not allowed from read-only scripts.");
    if (command->Has(kPublishes)) return Publish(*command, words);
    if (!MayRunInside(*command)) return Refuse(kNotInScripts);
    const auto is_near = [this](ByteView key) { return call_->transaction->SharesSlot(key); };
    if (!std::ranges::all_of(KeysOf(*command, words), is_near))
      return Refuse("ERR " + Bytes(api::kOtherSlot));
    return RunInside(*call_, std::move(words), resp);
  }

  // A script may catch the refusal of a command that Redis would have run. If it fails with that
  // instead, it did not expect to be left half done, so none of its writes count.
  void OnResult(const Bytes& reply) const {
    if (refusal_.empty() || !reply.starts_with('-') || reply.find(refusal_) == Bytes::npos) return;
    if (call_->client->refusal.empty()) call_->client->refusal = refusal_ + "; nothing was written";
  }

 private:
  Bytes Refuse(ByteView why) {
    Bytes reply = ErrorReply(why);
    refusal_ = reply.substr(1, reply.size() - ByteView("-\r\n").size());
    return reply;
  }

  // The message leaves after the commit, so nobody has received it yet.
  Bytes Publish(const RedisCommand& command, const std::vector<Bytes>& words) {
    if (!call_->client->may_publish) {
      return Refuse(
          "ERR publishing from a script needs a token that may write everywhere, and a "
          "finalized upgrade");
    }
    std::vector<Bytes>& held = call_->client->held_messages;
    call_->client->held_bytes += words[1].size() + words[2].size();
    if (held.size() >= kHeldMessagesMax || call_->client->held_bytes > kHeldBytesMax)
      return Refuse("ERR a transaction publishes at most 1,000 messages, of 1 MiB together");
    const Topic topic = command.Has(kShardChannel) ? Topic::kShard : Topic::kChannel;
    held.push_back(Encode(Question{Question::Kind::kTell, topic, {words[1], words[2]}}));
    return ":0\r\n";
  }

  Call* call_;
  bool may_write_;
  Bytes refusal_;  // This is the last one.
};

void Evaluate(Call& call) {
  const std::optional<std::int64_t> keys = IntegerIn(call.words[2]);
  if (call.words[1].size() > Script::kBytesMax) return call.Fail(kLongScript);
  if (!keys) return call.Fail(kNoInteger);
  if (*keys < 0) return call.Fail("ERR Number of keys can't be negative");
  if (*keys > std::ssize(call.words) - 3)
    return call.Fail("ERR Number of keys can't be greater than number of args");
  if (call.around->scripts != nullptr)
    call.around->scripts->Resolve(call.words, IsReadOnly(*call.client));
  if (FindCommand(call.words[0])->Has(kByDigest))
    return call.Fail("NOSCRIPT No matching script. Please use EVAL.");
  const Shebang shebang = ShebangOf(call.words[1]);
  const bool is_read_only = call.command->use != Use::kWrites;
  if (!shebang.error.empty()) return call.Fail(shebang.error);
  if (is_read_only && shebang.is_present && !shebang.forbids_writes)
    return call.Fail("ERR Can not execute a script with write flag using *_ro command.");
  if (SendInOrder(call)) return;
  const std::span<const Bytes> rest = std::span(call.words).subspan(3);
  const auto count = static_cast<std::size_t>(*keys);
  ScriptCalls calls(call, !is_read_only && !shebang.forbids_writes);
  const auto run = [&](std::vector<Bytes> words, Resp resp) {
    return calls.Run(std::move(words), resp);
  };
  const bool has_ended = RunScript({call.words[1], rest.first(count), rest.subspan(count), run},
                                   call.around->cpu_clock, call.client->script_budget, call.reply);
  calls.OnResult(call.reply.bytes());
  if (!has_ended) call.client->refusal = kScriptStopped;
}

void AboutScripts(Call& call) {
  ScriptCache none;
  ScriptCache& scripts = call.around->scripts != nullptr ? *call.around->scripts : none;
  const Bytes what = Lower(call.words[1]);
  if (call.words.back().size() > Script::kBytesMax) return call.Fail(kLongScript);
  if (what == "load" && call.words.size() == 3)
    return call.reply.Text(scripts.Add(call.words[2], IsReadOnly(*call.client)));
  if (what == "kill") return call.Fail("NOTBUSY No scripts in execution right now.");
  if (what == "flush") {
    if (IsReadOnly(*call.client)) return call.Fail("NOPERM SCRIPT FLUSH needs the write role");
    scripts.Clear();
    return call.reply.Ok();
  }
  if (what != "exists")
    return call.Fail("ERR SCRIPT takes LOAD and a script, EXISTS, FLUSH or KILL");
  call.reply.Array(call.words.size() - 2);
  for (const Bytes& sha : std::span(call.words).subspan(2))
    call.reply.Integer(scripts.Has(sha) ? 1 : 0);
}

constexpr ByteView kScripted = "atomic in a region, for keys of one slot; see Scripts";

constexpr RedisCommand kScriptCommands[] = {
    {"eval", -3, Use::kWrites, 3, 0, 1, Evaluate, "scripting", "Executes a Lua script.", kScripted,
     kScript | kUnsequenced},
    {"eval_ro", -3, Use::kReads, 3, 0, 1, Evaluate, "scripting", "Executes a read-only Lua script.",
     kScripted, kScript | kUnsequenced},
    {"evalsha", -3, Use::kWrites, 3, 0, 1, Evaluate, "scripting",
     "Executes a Lua script by its SHA1.", kScripted, kScript | kByDigest | kUnsequenced},
    {"evalsha_ro", -3, Use::kReads, 3, 0, 1, Evaluate, "scripting",
     "Executes a read-only Lua script by its SHA1.", kScripted, kScript | kByDigest | kUnsequenced},
    {"script", -2, Use::kConnection, 0, 0, 0, AboutScripts, "scripting",
     "A container for Lua script commands.",
     "LOAD, EXISTS and FLUSH, of the node that is asked; a script is compiled when it is run",
     kScript},
};

}  // namespace

std::span<const RedisCommand> ScriptCommands() {
  return kScriptCommands;
}

}  // namespace meridian::redis

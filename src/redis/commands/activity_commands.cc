// SLOWLOG and MONITOR: what the clients of this node have sent.

#include <algorithm>

#include "redis/activity.h"
#include "redis/client_rights.h"
#include "redis/command_table.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kSlowCommandsByDefault = 10;

constexpr ByteView kSlowLogHelp[] = {
    "SLOWLOG <subcommand> [<arg> ...]. Subcommands are:",
    "GET [<count>]",
    "    Return this node's newest <count> slow commands (default: 10; -1 returns all).",
    "    Each has an id, a timestamp, a duration in microseconds, its arguments, and the",
    "    address and name of its client.",
    "LEN",
    "    Return the number of entries.",
    "RESET",
    "    Remove the entries.",
    "HELP",
    "    Print this help.",
};

std::vector<SlowCommand> VisibleSlowCommands(const Call& call) {
  if (call.around->activity == nullptr) return {};
  std::vector<SlowCommand> all = call.around->activity->SlowCommands();
  std::erase_if(all, [&](const SlowCommand& slow) { return !slow.IsVisibleTo(*call.client); });
  return all;
}

void ReplyWithSlowCommand(Reply& reply, const SlowCommand& slow) {
  reply.Array(6);
  reply.Count(slow.id);
  reply.Integer(slow.ended.time_since_epoch() / std::chrono::seconds(1));
  reply.Integer(slow.took.count());
  reply.Array(slow.words.size());
  for (const Bytes& word : slow.words) reply.Text(word);
  reply.Text(slow.address);
  reply.Text(slow.client_name);
}

void GetSlowCommands(Call& call) {
  if (SeesNoData(*call.client)) return call.reply.Error(kNeedsReader);
  if (call.words.size() > 3) {
    return call.reply.Error("ERR unknown subcommand or wrong number of arguments for '" +
                            call.words[1] + "'. Try SLOWLOG HELP.");
  }
  const std::optional<std::int64_t> count =
      call.words.size() == 3 ? IntegerIn(call.words[2]) : kSlowCommandsByDefault;
  if (!count || *count < -1) {
    return call.reply.Error("ERR count should be greater than or equal to -1");
  }
  std::vector<SlowCommand> all = VisibleSlowCommands(call);
  if (*count != -1) all.resize(std::min(all.size(), static_cast<std::size_t>(*count)));
  call.reply.Array(all.size());
  for (const SlowCommand& slow : all) ReplyWithSlowCommand(call.reply, slow);
}

void ResetSlowLog(Call& call) {
  if (!IsAdmin(*call.client, *call.around)) return call.reply.Error(kNeedsAdmin);
  if (call.around->activity != nullptr) call.around->activity->ForgetSlow(*call.client);
  call.reply.Ok();
}

void AboutSlowLog(Call& call) {
  const Bytes what = Lower(call.words[1]);
  if (what == "get") return GetSlowCommands(call);
  if (what != "len" && what != "reset" && what != "help") {
    return call.reply.Error("ERR unknown subcommand '" + call.words[1] + "'. Try SLOWLOG HELP.");
  }
  if (call.words.size() != 2) {
    return call.reply.Error("ERR wrong number of arguments for 'slowlog|" + what + "' command");
  }
  if (what == "len") return call.reply.Count(VisibleSlowCommands(call).size());
  if (what == "reset") return ResetSlowLog(call);
  call.reply.Array(std::size(kSlowLogHelp));
  for (const ByteView line : kSlowLogHelp) call.reply.Simple(line);
}

void BeginMonitoring(Call& call) {
  if (!IsAdminOfAll(*call.client, *call.around)) return call.reply.Error(kNeedsAdminOfAll);
  call.client->is_monitor = true;
  call.reply.Ok();
}

constexpr RedisCommand kActivityCommands[] = {
    {"monitor", 1, Use::kConnection, 0, 0, 0, BeginMonitoring, "server",
     "Listens for all requests received by the server in real time.", "see Monitoring",
     kNoMulti | kUnmonitored},
    {"slowlog", -2, Use::kConnection, 0, 0, 0, AboutSlowLog, "server",
     "A container for slow log commands.", "see Monitoring"},
};

}  // namespace

std::span<const RedisCommand> ActivityCommands() {
  return kActivityCommands;
}

}  // namespace meridian::redis

// INFO, COMMAND, CONFIG, TIME: what clients ask of the server before they begin.

#include <algorithm>
#include <utility>

#include "redis/activity.h"
#include "redis/client_rights.h"
#include "redis/command_description.h"
#include "redis/command_table.h"
#include "redis/jobs/info.h"
#include "redis/server_facts.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

void TellTime(Call& call) {
  constexpr std::int64_t kMicros = 1'000'000;
  const std::int64_t since = call.now.wall.time_since_epoch().count();
  call.reply.Array(2);
  call.reply.Text(std::to_string(since / kMicros));
  call.reply.Text(std::to_string(since % kMicros));
}

// Libraries set the notifications that they need. That succeeds if the topology has them already.
void AskForKeyspaceEvents(Call& call) {
  const Bytes& given = call.database.keyspace_events;
  const auto is_given = [&](char letter) {
    const bool is_among_all = ByteView("g$lshzxetd").find(letter) != ByteView::npos;
    return given.find(letter) != Bytes::npos || (is_among_all && given.find('A') != Bytes::npos);
  };
  if (!given.empty() && std::ranges::all_of(call.words[3], is_given)) return call.reply.Ok();
  call.reply.Error(
      "ERR CONFIG SET is not offered: configure the system in the topology file, where a namespace "
      "of a home takes `notify_keyspace_events`");
}

void ConfigureSlowLog(Call& call) {
  if (!IsAdminOfAll(*call.client, *call.around)) return call.reply.Error(kNeedsAdminOfAll);
  const std::optional<std::int64_t> micros = IntegerIn(call.words[3]);
  if (!micros || *micros < -1) {
    return call.reply.Error("ERR " + Bytes(kSlowFromSetting) +
                            " takes a number of microseconds, or -1 to log nothing");
  }
  call.around->activity->SetSlowFrom(Duration(*micros));
  call.reply.Ok();
}

void Configure(Call& call) {
  if (AsksForHelp(call.words)) return ReplyWithSubcommands(*call.command, call.reply);
  if (call.words.size() == 4 && IsWord(call.words[1], "set")) {
    if (IsWord(call.words[2], "notify-keyspace-events")) return AskForKeyspaceEvents(call);
    if (IsWord(call.words[2], kSlowFromSetting) && call.around->activity != nullptr) {
      return ConfigureSlowLog(call);
    }
  }
  if (!IsWord(call.words[1], "get")) {
    return call.reply.Error("ERR CONFIG " + Upper(call.words[1]) +
                            " is not offered: configure the system in the topology file");
  }
  if (call.words.size() < 3) {
    return call.reply.Error("ERR wrong number of arguments for 'config|get' command");
  }
  auto settings = Settings(call);
  std::erase_if(settings, [&](const auto& setting) {
    return std::none_of(call.words.begin() + 2, call.words.end(), [&](const Bytes& pattern) {
      return Matches(Lower(pattern), setting.first);
    });
  });
  call.reply.Map(settings.size());
  for (const auto& [name, value] : settings) {
    call.reply.Text(name);
    call.reply.Text(value);
  }
}

constexpr RedisCommand kServerCommands[] = {
    {"command", -1, Use::kConnection, 0, 0, 0, AboutCommands, "server",
     "Returns detailed information about all commands.",
     "DOCS has only summaries; GETKEYSANDFLAGS ignores the options of SET and BITFIELD",
     kAtSentinel},
    {"config", -2, Use::kConnection, 0, 0, 0, Configure, "server",
     "A container for server configuration commands.",
     "GET for settings that clients check; SET for the slow log's threshold, and for notifications "
     "that the topology has",
     kHasSecrets},
    {"info", -1, Use::kConnection, 0, 0, 0, ReplyWithInfo, "server",
     "Returns information and statistics about the server.", "see Monitoring",
     kMayCountKeys | kAtSentinel},
    {"time", 1, Use::kConnection, 0, 0, 0, TellTime, "server", "Returns the server time.", "",
     kRunsInside},
};

}  // namespace

std::span<const RedisCommand> ServerCommands() {
  return kServerCommands;
}

}  // namespace meridian::redis

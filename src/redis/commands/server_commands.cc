// INFO, COMMAND, CONFIG, TIME: what clients ask of the server before they begin.

#include <algorithm>
#include <utility>

#include "redis/activity.h"
#include "redis/client_rights.h"
#include "redis/command_table.h"
#include "redis/jobs/info.h"
#include "redis/server_facts.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr ByteView kFirstRelease = "0.1.0";

std::vector<Bytes> WordsFrom(const Call& call, std::size_t first) {
  if (call.words.size() <= first) return {};
  return {call.words.begin() + static_cast<std::ptrdiff_t>(first), call.words.end()};
}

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

void Describe(Reply& reply, const RedisCommand& command) {
  const bool writes = command.use == Use::kWrites || command.Has(kDeletesAllKeys);
  const bool is_data = command.use != Use::kConnection;
  reply.Array(10);
  reply.Text(command.name);
  reply.Integer(command.arity);
  reply.Set(1);
  reply.Simple(writes ? "write" : is_data ? "readonly" : "fast");
  for (const int number : {command.first_key, command.last_key, command.key_step}) {
    reply.Integer(number);
  }
  reply.Set(1);
  reply.Simple(writes ? "@write" : is_data ? "@read" : "@connection");
  for (int i = 0; i < 3; ++i) reply.Array(0);  // hints, where keys are, subcommands
}

// Those that are named, or all.
std::vector<const RedisCommand*> Chosen(const Call& call) {
  std::vector<const RedisCommand*> chosen;
  for (const Bytes& name : WordsFrom(call, 2)) chosen.push_back(FindCommand(name));
  if (call.words.size() > 2) return chosen;
  for (const RedisCommand& command : AllCommands()) chosen.push_back(&command);
  return chosen;
}

void DescribeChosen(Call& call) {
  const std::vector<const RedisCommand*> chosen = Chosen(call);
  call.reply.Array(chosen.size());
  for (const RedisCommand* const command : chosen) {
    command == nullptr ? call.reply.Null() : Describe(call.reply, *command);
  }
}

void ExplainChosen(Call& call) {
  std::vector<const RedisCommand*> chosen = Chosen(call);
  std::erase(chosen, nullptr);
  call.reply.Map(chosen.size());
  for (const RedisCommand* const command : chosen) {
    call.reply.Text(command->name);
    call.reply.Map(3);
    for (const ByteView text : {ByteView("summary"), command->summary, ByteView("since"),
                                kFirstRelease, ByteView("group"), ByteView(command->group)}) {
      call.reply.Text(text);
    }
  }
}

void ShowKeysOfCommand(Call& call) {
  const Words words = Words(call.words).subspan(2);
  const RedisCommand* const command = FindCommand(words[0]);
  if (command == nullptr) return call.reply.Error("ERR Invalid command specified");
  if (!SuitsArity(*command, words.size()))
    return call.reply.Error("ERR Invalid number of arguments specified for command");
  const std::vector<ByteView> keys = KeysOf(*command, words);
  if (keys.empty()) return call.reply.Error("ERR The command has no key arguments");
  call.reply.Array(keys.size());
  for (const ByteView key : keys) call.reply.Text(key);
}

void AboutCommands(Call& call) {
  const ByteView what = call.words.size() > 1 ? ByteView(call.words[1]) : ByteView("info");
  if (IsWord(what, "info")) {
    DescribeChosen(call);
  } else if (IsWord(what, "docs")) {
    ExplainChosen(call);
  } else if (IsWord(what, "getkeys") && call.words.size() > 2) {
    ShowKeysOfCommand(call);
  } else if (IsWord(what, "count")) {
    call.reply.Integer(static_cast<std::int64_t>(AllCommands().size()));
  } else if (IsWord(what, "list")) {
    call.reply.Array(AllCommands().size());
    for (const RedisCommand& command : AllCommands()) call.reply.Text(command.name);
  } else {
    call.reply.Error("ERR unknown subcommand '" + Bytes(what) + "'. Try COMMAND HELP.");
  }
}

constexpr RedisCommand kServerCommands[] = {
    {"command", -1, Use::kConnection, 0, 0, 0, AboutCommands, "server",
     "Returns detailed information about all commands.", "COUNT, DOCS, GETKEYS, INFO and LIST",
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

// HELLO, AUTH, SELECT, CLIENT and their kin: what a connection says of itself.

#include <algorithm>
#include <utility>

#include "redis/client_list.h"
#include "redis/command_description.h"
#include "redis/command_table.h"
#include "redis/commands/sentinel_commands.h"
#include "redis/server_facts.h"
#include "redis/subscriptions.h"
#include "redis/text.h"
#include "types/home/home_slot.h"

namespace meridian::redis {
namespace {

constexpr ByteView kAnybody = "default";  // the user whom clients name that know of none
constexpr ByteView kWrongPassword = "WRONGPASS invalid username-password pair or user is disabled.";

// With an access token for a password. False, and the client is told, when it is not good.
bool LogIn(Call& call, ByteView user, const Bytes& token) {
  if (!call.around->check) {
    if (user == kAnybody) return true;
    call.reply.Error(kWrongPassword);
    return false;
  }
  const Result<api::Grant> grant = call.around->check(token);
  if (grant && (user == kAnybody || user == grant->holder)) {
    call.client->grant = *grant;
    call.client->token = token;
    return true;
  }
  if (!grant && grant.error().code == ErrorCode::kOverloaded) {
    call.reply.Error("LOADING " + grant.error().message);
    return false;
  }
  if (call.around->refused) {
    call.around->refused(
        call.client->address,
        grant ? "its access token belongs to \"" + grant->holder + '"' : grant.error().message);
  }
  call.reply.Error(kWrongPassword);
  return false;
}

void Authenticate(Call& call) {
  if (call.words.size() > 3) return call.reply.Error(kSyntax);
  if (call.words.size() == 2 && !call.around->check) {
    return call.reply.Error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  const ByteView user = call.words.size() == 3 ? ByteView(call.words[1]) : kAnybody;
  if (LogIn(call, user, call.words.back())) call.reply.Ok();
}

bool IsName(ByteView name) {
  return std::ranges::all_of(name, [](char c) { return c >= '!' && c <= '~'; });
}

bool SetName(Call& call, const Bytes& name) {
  if (!IsName(name)) {
    call.reply.Error("ERR Client names cannot contain spaces, newlines or special characters.");
    return false;
  }
  call.client->name = name;
  return true;
}

// False, and the client is told, when its options are not right.
bool FollowHello(Call& call) {
  const std::vector<Bytes>& words = call.words;
  for (std::size_t i = 2; i < words.size(); ++i) {
    if (IsWord(words[i], "auth") && i + 2 < words.size()) {
      if (!LogIn(call, words[i + 1], words[i + 2])) return false;
      i += 2;
    } else if (IsWord(words[i], "setname") && i + 1 < words.size()) {
      if (!SetName(call, words[++i])) return false;
    } else {
      call.reply.Error("ERR Syntax error in HELLO option '" + words[i] + '\'');
      return false;
    }
  }
  return true;
}

void ReplyToHello(Call& call) {
  Reply& reply = call.reply;
  reply.Map(7);
  for (const ByteView text : {ByteView("server"), ByteView("redis"), ByteView("version"),
                              kRedisVersion, ByteView("proto")}) {
    reply.Text(text);
  }
  reply.Integer(static_cast<std::int64_t>(call.client->resp));
  reply.Text("id");
  reply.Integer(static_cast<std::int64_t>(call.client->id));
  for (const ByteView text : {ByteView("mode"), ModeOf(*call.around), ByteView("role"),
                              ByteView("master"), ByteView("modules")}) {
    reply.Text(text);
  }
  reply.Array(0);
}

void Hello(Call& call) {
  Resp resp = call.client->resp;
  if (call.words.size() > 1) {
    const std::optional<std::int64_t> wanted = IntegerIn(call.words[1]);
    if (!wanted) {
      return call.reply.Error("ERR Protocol version is not an integer or out of range");
    }
    if (*wanted != 2 && *wanted != 3) {
      return call.reply.Error("NOPROTO unsupported protocol version");
    }
    resp = *wanted == 3 ? Resp::k3 : Resp::k2;
  }
  if (HangUpIfOfNoUse(call) || !FollowHello(call)) return;
  if (call.around->check && !call.client->grant) {
    return call.reply.Error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "<proto> AUTH <user> <pass> option can be used to authenticate the client and select the "
        "RESP protocol version at the same time");
  }
  call.client->resp = resp;
  call.reply = Reply(resp);
  ReplyToHello(call);
}

void Ping(Call& call) {
  if (call.words.size() > 2) {
    return call.reply.Error("ERR wrong number of arguments for 'ping' command");
  }
  const Subscriptions* const all = call.around->subscriptions;
  const Subscriber* const who = call.client->subscriber;
  if (call.client->resp == Resp::k2 && all != nullptr && who != nullptr && all->Has(*who)) {
    call.reply.Array(2);
    call.reply.Text("pong");
    return call.reply.Text(call.words.size() == 1 ? ByteView() : ByteView(call.words[1]));
  }
  call.words.size() == 1 ? call.reply.Simple("PONG") : call.reply.Text(call.words[1]);
}

void Echo(Call& call) {
  call.reply.Text(call.words[1]);
}

void Quit(Call& call) {
  call.reply.Ok();
}

void Reset(Call& call) {
  Client& client = *call.client;
  Client fresh;
  fresh.id = client.id;
  fresh.address = client.address;
  fresh.local_address = client.local_address;
  fresh.last_command_at = client.last_command_at;
  fresh.since = client.since;
  fresh.subscriber = client.subscriber;
  if (call.around->subscriptions != nullptr && client.subscriber != nullptr) {
    call.around->subscriptions->Drop(*client.subscriber);
  }
  client = std::move(fresh);
  call.reply = Reply(client.resp);
  call.reply.Simple("RESET");
}

void Select(Call& call) {
  const std::optional<std::int64_t> number = IntegerIn(call.words[1]);
  if (!number) return call.reply.Error(kNoInteger);
  const auto databases = static_cast<std::int64_t>(call.around->databases().size());
  // The first is where everybody begins: its commands say what is missing when it is.
  if (*number < 0 || *number >= std::max<std::int64_t>(databases, 1)) {
    return call.reply.Error("ERR DB index is out of range");
  }
  call.client->database = static_cast<std::size_t>(*number);
  call.reply.Ok();
}

void SelectInHome(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> number = IntegerIn(words[1]);
  if (!number) return reply.Error(kNoInteger);
  slot.home()->Select(static_cast<std::uint64_t>(*number));
  reply.Ok();
}

void SetLibrary(Call& call) {
  if (!IsName(call.words[3])) {
    return call.reply.Error("ERR " + call.words[2] +
                            " cannot contain spaces, newlines or special characters.");
  }
  if (IsWord(call.words[2], "lib-name")) {
    call.client->library = call.words[3];
  } else if (IsWord(call.words[2], "lib-ver")) {
    call.client->library_version = call.words[3];
  } else {
    return call.reply.Error("ERR Unrecognized option '" + call.words[2] + '\'');
  }
  call.reply.Ok();
}

void SetHearing(Call& call) {
  const Bytes& wanted = call.words[2];
  if (IsWord(wanted, "on")) {
    call.client->hearing = Hearing::kOn;
    call.is_silent = false;
    call.reply.Ok();
  } else if (IsWord(wanted, "off") || IsWord(wanted, "skip")) {
    const bool is_off = IsWord(wanted, "off") || call.client->hearing == Hearing::kOff;
    call.client->hearing = is_off ? Hearing::kOff : Hearing::kSkipsNext;
    call.is_silent = true;
  } else {
    call.reply.Error(kSyntax);
  }
}

void KeepSession(Call& call) {
  if (call.words.size() > 2) return call.reply.Error(kSyntax);
  if (call.words.size() == 2) {
    call.client->session.Begin(call.words[1]);
    return call.reply.Ok();
  }
  const Bytes session = call.client->session.text();
  session.empty() ? call.reply.Null() : call.reply.Text(session);
}

void ChooseReads(Call& call) {
  std::optional<bool>& nearest = call.client->reads_nearest;
  if (call.words.size() == 1)
    return call.reply.Text(!nearest ? "default" : *nearest ? "nearest" : "ordered");
  const bool is_nearest = IsWord(call.words[1], "nearest");
  const bool is_default = IsWord(call.words[1], "default");
  if (call.words.size() > 2 || !(is_nearest || is_default || IsWord(call.words[1], "ordered")))
    return call.reply.Error("ERR MERIDIAN.READS takes one of NEAREST, ORDERED and DEFAULT");
  nearest = is_default ? std::nullopt : std::optional(is_nearest);
  call.reply.Ok();
}

void Heed(Call& call) {
  const bool is_switch = IsWord(call.words[2], "on") || IsWord(call.words[2], "off");
  is_switch ? call.reply.Ok() : call.reply.Error(kSyntax);
}

struct Subcommand {
  ByteView name;
  std::size_t words;  // of the whole command
  void (*run)(Call&);
  bool takes_more = false;
};

constexpr Subcommand kOfClient[] = {
    {"getname", 2,
     [](Call& call) {
       const Bytes& name = call.client->name;
       name.empty() ? call.reply.Null() : call.reply.Text(name);
     }},
    {"id", 2, [](Call& call) { call.reply.Integer(static_cast<std::int64_t>(call.client->id)); }},
    {"info", 2, [](Call& call) { call.reply.Page(LineOf(*call.client, call.now) + '\n'); }},
    {"kill", 3, KillClients, true},
    {"list", 2, ListClients, true},
    {"no-evict", 3, Heed},  // nobody is
    {"no-touch", 3, Heed},  // no time of last use is kept
    {"reply", 3, SetHearing},
    {"setinfo", 4, SetLibrary},
    {"setname", 3,
     [](Call& call) {
       if (SetName(call, call.words[2])) call.reply.Ok();
     }},
};

void AboutClient(Call& call) {
  if (AsksForHelp(call.words)) return ReplyWithSubcommands(*call.command, call.reply);
  const auto* const found = std::ranges::find_if(
      kOfClient, [&](const Subcommand& each) { return IsWord(call.words[1], each.name); });
  if (found == std::end(kOfClient)) {
    return call.reply.Error("ERR unknown subcommand '" + call.words[1] + "'. Try CLIENT HELP.");
  }
  if (found->takes_more ? call.words.size() < found->words : call.words.size() != found->words) {
    return call.reply.Error("ERR wrong number of arguments for 'client|" +
                            std::string(found->name) + "' command");
  }
  found->run(call);
}

constexpr RedisCommand kConnectionCommands[] = {
    {"auth", -2, Use::kConnection, 0, 0, 0, Authenticate, "connection",
     "Authenticates the connection.",
     "takes an access token or a chosen password; the user is \"default\" or the token's subject",
     kBeforeAuth | kNoMulti | kHasSecrets | kAtSentinel},
    {"client", -2, Use::kConnection, 0, 0, 0, AboutClient, "connection",
     "A container for client connection commands.",
     "GETNAME, ID, INFO, KILL, LIST, NO-EVICT, NO-TOUCH, REPLY, SETINFO and SETNAME", kAtSentinel},
    {"echo", 2, Use::kConnection, 0, 0, 0, Echo, "connection", "Returns the given string.", "",
     kRunsInside},
    {"hello", -1, Use::kConnection, 0, 0, 0, Hello, "connection", "Handshakes with the server.", "",
     kBeforeAuth | kNoMulti | kHasSecrets | kAtSentinel},
    {"meridian.reads", -1, Use::kConnection, 0, 0, 0, ChooseReads, "connection",
     "Chooses or returns where the connection's reads run.", "see Nearest reads", kNoMulti},
    {"meridian.session", -1, Use::kConnection, 0, 0, 0, KeepSession, "connection",
     "Starts, resumes or returns a read-your-writes session.", "see Sessions",
     kNoMulti | kHasSecrets},
    {"ping", -1, Use::kConnection, 0, 0, 0, Ping, "connection",
     "Returns the server's liveliness response.", "",
     kWhileSubscribed | kHealthCheck | kRunsInside | kAtSentinel},
    {"quit", -1, Use::kConnection, 0, 0, 0, Quit, "connection", "Closes the connection.", "",
     kBeforeAuth | kWhileSubscribed | kEndsConnection | kAtSentinel, MultiRole::kReset},
    {"reset", 1, Use::kConnection, 0, 0, 0, Reset, "connection", "Resets the connection.", "",
     kBeforeAuth | kWhileSubscribed | kAtSentinel, MultiRole::kReset},
    {"select",
     2,
     Use::kConnection,
     0,
     0,
     0,
     {Select, SelectInHome},
     "connection",
     "Changes the selected database.",
     "see Keys and databases",
     kSelects},
};

}  // namespace

std::span<const RedisCommand> ConnectionCommands() {
  return kConnectionCommands;
}

}  // namespace meridian::redis

#include "redis/client_list.h"

#include <algorithm>
#include <set>

#include "redis/client_rights.h"
#include "redis/handler.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// Masters and replicas are valid types, of which no client is.
enum class ClientType : std::uint8_t { kNormal, kSubscriber, kNobody };

bool IsSubscriber(const Client& client) {
  return client.channels + client.patterns + client.shard_channels != 0;
}

std::string UserOf(const Client& client) {
  return client.grant ? client.grant->holder : "default";
}

std::string FlagsOf(const Client& client) {
  std::string flags;
  if (client.is_monitor) flags += 'O';
  if (IsSubscriber(client)) flags += 'P';
  if (client.queued_commands) flags += 'x';
  if (client.is_blocked) flags += 'b';
  return flags.empty() ? "N" : flags;
}

// A client has to meet all conditions that are given.
struct ClientFilter {
  bool Admits(const Client& client) const {
    const ClientType own = IsSubscriber(client) ? ClientType::kSubscriber : ClientType::kNormal;
    return (!type || *type == own) && (!ids || ids->contains(client.id)) &&
           (!address || *address == client.address) &&
           (!local_address || *local_address == client.local_address) &&
           (!user || *user == UserOf(client)) && client.id != spared_id;
  }

  std::optional<ClientType> type;
  std::optional<std::set<std::uint64_t>> ids;
  std::optional<ByteView> address;
  std::optional<ByteView> local_address;
  std::optional<ByteView> user;
  std::optional<std::uint64_t> spared_id;
};

// This and the three functions after it return an error for the client, or an empty string.
std::string ReadClientType(const Bytes& word, ClientFilter& filter) {
  if (IsWord(word, "normal")) {
    filter.type = ClientType::kNormal;
  } else if (IsWord(word, "pubsub")) {
    filter.type = ClientType::kSubscriber;
  } else if (IsWord(word, "master") || IsWord(word, "replica") || IsWord(word, "slave")) {
    filter.type = ClientType::kNobody;
  } else {
    return "ERR Unknown client type '" + word + '\'';
  }
  return {};
}

std::string ReadListFilter(Words options, ClientFilter& filter) {
  if (options.empty()) return {};
  if (options.size() == 2 && IsWord(options[0], "type")) return ReadClientType(options[1], filter);
  if (options.size() == 1 || !IsWord(options[0], "id")) return std::string(kSyntax);
  filter.ids.emplace();
  for (const Bytes& word : options.subspan(1)) {
    const std::optional<std::int64_t> id = IntegerIn(word);
    if (!id) return "ERR Invalid client ID";
    filter.ids->insert(static_cast<std::uint64_t>(*id));
  }
  return {};
}

std::string ReadKillOption(const Bytes& name, const Bytes& value, std::uint64_t own_id,
                           ClientFilter& filter) {
  if (IsWord(name, "type")) return ReadClientType(value, filter);
  if (IsWord(name, "id")) {
    const std::int64_t id = IntegerIn(value).value_or(0);
    if (id < 1) return "ERR client-id should be greater than 0";
    filter.ids = std::set{static_cast<std::uint64_t>(id)};
  } else if (IsWord(name, "addr")) {
    filter.address = value;
  } else if (IsWord(name, "laddr")) {
    filter.local_address = value;
  } else if (IsWord(name, "user")) {
    filter.user = value;
  } else if (IsWord(name, "skipme") && IsWord(value, "yes")) {
    filter.spared_id = own_id;
  } else if (IsWord(name, "skipme") && IsWord(value, "no")) {
    filter.spared_id.reset();
  } else {
    return std::string(kSyntax);
  }
  return {};
}

// The old form is an address alone, which may be the client's own.
std::string ReadKillFilter(Words options, std::uint64_t own_id, ClientFilter& filter) {
  if (options.size() == 1) {
    filter.address = options[0];
    return {};
  }
  filter.spared_id = own_id;
  for (; options.size() >= 2; options = options.subspan(2)) {
    std::string error = ReadKillOption(options[0], options[1], own_id, filter);
    if (!error.empty()) return error;
  }
  return options.empty() ? "" : std::string(kSyntax);
}

std::vector<Client> ChosenClients(const Call& call, const ClientFilter& filter) {
  std::vector<Client> clients = call.around->clients();
  std::erase_if(clients, [&](const Client& client) {
    return !filter.Admits(client) || !MaySeeHolderOf(*call.client, SpacesOf(client));
  });
  return clients;
}

}  // namespace

std::string LineOf(const Client& client, Moment now) {
  // Another thread may have read its clock later than this one.
  const auto seconds_since = [&](Instant then) {
    return std::to_string(std::max(now.monotonic - then, Duration()) / std::chrono::seconds(1));
  };
  const auto& queued = client.queued_commands;
  return "id=" + std::to_string(client.id) + " addr=" + client.address + " name=" + client.name +
         " age=" + seconds_since(client.since) +
         " idle=" + seconds_since(std::max(client.since, client.last_command_at)) +
         " flags=" + FlagsOf(client) + " db=" + std::to_string(client.database) +
         " sub=" + std::to_string(client.channels) + " psub=" + std::to_string(client.patterns) +
         " ssub=" + std::to_string(client.shard_channels) +
         " multi=" + (queued ? std::to_string(*queued) : "-1") + " laddr=" + client.local_address +
         " cmd=" + client.last_command + " user=" + UserOf(client) +
         " resp=" + std::to_string(static_cast<int>(client.resp)) + " lib-name=" + client.library +
         " lib-ver=" + client.library_version;
}

void ListClients(Call& call) {
  ClientFilter filter;
  const std::string error = ReadListFilter(Words(call.words).subspan(2), filter);
  if (!error.empty()) return call.reply.Error(error);
  std::string lines;
  for (const Client& client : ChosenClients(call, filter)) lines += LineOf(client, call.now) + '\n';
  call.reply.Page(lines);
}

void KillClients(Call& call) {
  if (!IsAdmin(*call.client, *call.around)) return call.reply.Error(kNeedsAdmin);
  const Words options = Words(call.words).subspan(2);
  ClientFilter filter;
  const std::string error = ReadKillFilter(options, call.client->id, filter);
  if (!error.empty()) return call.reply.Error(error);
  const std::vector<Client> chosen = ChosenClients(call, filter);
  std::set<std::uint64_t> others;
  for (const Client& client : chosen) others.insert(client.id);
  call.client->has_killed_itself |= others.erase(call.client->id) != 0;
  if (!others.empty()) call.around->disconnect(others);
  if (options.size() != 1) return call.reply.Count(chosen.size());
  chosen.empty() ? call.reply.Error("ERR No such client") : call.reply.Ok();
}

}  // namespace meridian::redis

#include "redis/channel_rights.h"

#include "redis/client_rights.h"

namespace meridian::redis {

std::string ObjectionToChannels(const Client& client, const Database& database, api::Role role) {
  if (!client.grant) return {};
  if (client.grant->role < role)
    return std::string("NOPERM this command needs a token with the role ") + api::NameOf(role);
  if (!IsForSomeSpaces(client)) return {};
  const std::string holder = "NOPERM \"" + client.grant->holder + '"';
  if (!MayUseSpace(client, database.ChannelSpace())) {
    return holder + " may not use the namespace \"" + database.ChannelSpace() +
           "\", which has this database's channels; SELECT another";
  }
  if (database.scopes_channels) return {};
  return holder + " is for some namespaces only, and has channels once the upgrade is finalized";
}

api::ChannelScope ScopeOf(const Client& client, const Database& database) {
  using Kind = api::ChannelScope::Kind;
  if (!database.scopes_channels) return {};
  return {IsForSomeSpaces(client) ? Kind::kConfined : Kind::kOpen, database.ChannelSpace()};
}

}  // namespace meridian::redis

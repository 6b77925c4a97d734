// Which channels a client may use in a database (api/channels.h).

#pragma once

#include <string>

#include "api/access.h"
#include "api/channels.h"
#include "redis/client.h"

namespace meridian::redis {

// Returns the error for a client that lacks this role on the database's channels, or an empty text.
std::string ObjectionToChannels(const Client& client, const Database& database, api::Role role);

api::ChannelScope ScopeOf(const Client& client, const Database& database);

}  // namespace meridian::redis

// CLIENT LIST, INFO and KILL. They know the connections of this node. redis/client_rights.h says
// which of them a client may see or kill.

#pragma once

#include <string>

#include "redis/call.h"

namespace meridian::redis {

// "id=7 addr=127.0.0.1:50312 name=web ..."
std::string LineOf(const Client& client, Moment now);
void ListClients(Call& call);
void KillClients(Call& call);

}  // namespace meridian::redis

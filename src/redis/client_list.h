// CLIENT LIST, INFO and KILL. They know the connections of this node. Any client may list all of
// them, and redis/client_rights.h says whom it may kill.

#pragma once

#include <string>

#include "redis/call.h"

namespace meridian::redis {

// "id=7 addr=127.0.0.1:50312 name=web ..."
std::string LineOf(const Client& client, Moment now);
void ListClients(Call& call);
void KillClients(Call& call);

}  // namespace meridian::redis

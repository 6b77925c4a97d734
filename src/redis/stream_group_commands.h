// The handlers for consumer groups and XINFO, whose rows are in redis/stream_commands.cc.

#pragma once

#include "redis/handler.h"

namespace meridian::redis {

void ManageStreamGroups(Words words, Slot& slot, Reply& reply);
void AcknowledgeStreamEntries(Words words, Slot& slot, Reply& reply);
void ShowPendingEntries(Words words, Slot& slot, Reply& reply);
void ClaimNamedEntries(Words words, Slot& slot, Reply& reply);
void ClaimIdleEntries(Words words, Slot& slot, Reply& reply);
void InspectStream(Words words, Slot& slot, Reply& reply);

}  // namespace meridian::redis

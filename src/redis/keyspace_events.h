// Keyspace notifications: what a home publishes about changed keys, if its topology asks for it.
//
//     LPOP q, of the last element     __keyspace@0__:q  lpop     __keyevent@0__:lpop  q
//                                     __keyspace@0__:q  del      __keyevent@0__:del   q

#pragma once

#include "types/home/home_slot.h"

namespace meridian::redis {

struct RedisCommand;

// Call this after each command, and with null after a sweep. The messages become effects of the
// open unit.
void NoteKeyspaceEvents(types::HomeSlot& slot, const RedisCommand* command);
// This is types::NoteEvent for a command that may have found the key as it wants it.
void NoteEventEvenIfUnchanged(types::Slot& slot, ByteView name, ByteView event);

}  // namespace meridian::redis

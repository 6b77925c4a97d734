// Any message inside a region, for those who take them all: the machines of node and gateway, the
// simulator, tests. message.h says what messages have in common.
//
//     Result<RingMessage> message = UnpackRingMessage(body);
//     if (NeedsOf(*message).room && !has_room) return;
//     message->Visit(Overloaded{[&](const Ping& ping) { ... }, ...});

#pragma once

#include "local/messages/admin_messages.h"
#include "local/messages/audit_messages.h"
#include "local/messages/bundle_messages.h"
#include "local/messages/catch_up_messages.h"
#include "local/messages/collection_messages.h"
#include "local/messages/copy_messages.h"
#include "local/messages/disk_messages.h"
#include "local/messages/each_quorum_messages.h"
#include "local/messages/feed_messages.h"
#include "local/messages/fill_messages.h"
#include "local/messages/forward_messages.h"
#include "local/messages/hint_messages.h"
#include "local/messages/home_messages.h"
#include "local/messages/journal_messages.h"
#include "local/messages/key_move_messages.h"
#include "local/messages/liveness_messages.h"
#include "local/messages/loading_messages.h"
#include "local/messages/message.h"
#include "local/messages/move_messages.h"
#include "local/messages/notice_messages.h"
#include "local/messages/order_messages.h"
#include "local/messages/replica_messages.h"
#include "local/messages/sequencer_messages.h"
#include "local/messages/upgrade_messages.h"
#include "local/messages/use_messages.h"
#include "local/messages/view_messages.h"

namespace meridian::local {

Result<RingMessage> UnpackRingMessage(ByteView body);
Bytes Pack(const RingMessage& message);

// What this message needs: its kNeeds, but a Replicate that nobody waits for is taken in any view.
Needs NeedsOf(const RingMessage& message);

}  // namespace meridian::local

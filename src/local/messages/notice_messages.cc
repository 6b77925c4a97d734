#include "local/messages/notice_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::Notify>;
template struct TaggedCodec<local::Notified>;
template struct TaggedCodec<local::SeenQuestion>;
template struct TaggedCodec<local::SeenAnswer>;
template struct TaggedCodec<local::SubscriberCounts>;
template struct TaggedCodec<local::ResendRequest>;
template struct TaggedCodec<local::WritesHeard>;

}  // namespace meridian

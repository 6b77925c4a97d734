#include "local/messages/notice_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::Notify>;
template struct TaggedCodec<local::Notified>;

}  // namespace meridian

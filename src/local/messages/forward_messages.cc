#include "local/messages/forward_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::Forward>;
template struct TaggedCodec<local::Forwarded>;
template struct TaggedCodec<local::ForwardRefused>;
template struct TaggedCodec<local::ForwardGroup>;
template struct TaggedCodec<local::ForwardedGroup>;

}  // namespace meridian

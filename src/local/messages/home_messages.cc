#include "local/messages/home_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::HomeRequest>;
template struct TaggedCodec<local::HomeAnswer>;
template struct TaggedCodec<local::Publication>;
template struct TaggedCodec<local::HomeLogMessage>;
template struct TaggedCodec<local::SuspicionCall>;

}  // namespace meridian

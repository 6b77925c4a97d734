#include "local/messages/catch_up_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::SeenProbe>;
template struct TaggedCodec<local::CatchUpRequest>;
template struct TaggedCodec<local::AbridgedCatchUpRequest>;
template struct TaggedCodec<local::CatchUpRows>;

}  // namespace meridian

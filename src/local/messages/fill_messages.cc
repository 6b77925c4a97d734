#include "local/messages/fill_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::FillRequest>;
template struct TaggedCodec<local::FillRows>;
template struct TaggedCodec<local::FillElsewhere>;
template struct TaggedCodec<local::FilledElsewhere>;
template struct TaggedCodec<local::OpaqueFilledElsewhere>;

}  // namespace meridian

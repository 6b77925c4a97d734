#include "local/messages/each_quorum_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::HeldRequest>;
template struct TaggedCodec<local::HeldEverywhere>;
template struct TaggedCodec<local::ReadElsewhere>;
template struct TaggedCodec<local::RowElsewhere>;
template struct TaggedCodec<local::MajorityRequest>;
template struct TaggedCodec<local::ReadCompleteElsewhere>;

}  // namespace meridian

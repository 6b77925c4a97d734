#include "local/messages/sequencer_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::VoteCall>;
template struct TaggedCodec<local::BarrierCall>;
template struct TaggedCodec<local::Decided>;

}  // namespace meridian

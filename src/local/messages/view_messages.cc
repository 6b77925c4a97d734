#include "local/messages/view_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::PaxosCall>;
template struct TaggedCodec<local::ViewNotice>;
template struct TaggedCodec<local::ViewRequest>;
template struct TaggedCodec<local::ViewTold>;
template struct TaggedCodec<local::LayoutTold>;
template struct TaggedCodec<local::AllHeld>;
template struct TaggedCodec<local::RegionReturn>;
template struct TaggedCodec<local::RegionStanding>;
template struct TaggedCodec<local::HandedOver>;
template struct TaggedCodec<local::CaughtUp>;

}  // namespace meridian

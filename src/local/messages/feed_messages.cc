#include "local/messages/feed_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::FeedOrder>;
template struct TaggedCodec<local::FeedRows>;
template struct TaggedCodec<local::SeenReport>;
template struct TaggedCodec<local::LogRead>;
template struct TaggedCodec<local::LogRows>;
template struct TaggedCodec<local::LastWords>;
template struct TaggedCodec<local::RegionMarks>;

}  // namespace meridian

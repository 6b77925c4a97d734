#include "local/messages/collection_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::CutQuestion>;
template struct TaggedCodec<local::CutAnswer>;
template struct TaggedCodec<local::Trimmed>;
template struct TaggedCodec<local::LineCall>;
template struct TaggedCodec<local::ClearedNodes>;

}  // namespace meridian

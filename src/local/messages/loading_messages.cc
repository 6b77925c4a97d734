#include "local/messages/loading_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::LoadingQuestion>;
template struct TaggedCodec<local::LoadingAnswer>;

}  // namespace meridian

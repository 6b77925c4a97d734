#include "local/messages/copy_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::CopyRead>;
template struct TaggedCodec<local::CopyTold>;
template struct TaggedCodec<local::CopyMend>;
template struct TaggedCodec<local::CopyMended>;

}  // namespace meridian

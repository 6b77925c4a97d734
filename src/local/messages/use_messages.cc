#include "local/messages/use_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::KeysUsed>;

}  // namespace meridian

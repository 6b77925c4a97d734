#include "local/messages/key_move_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::KeyMoveCall>;
template struct TaggedCodec<local::KeyMoveReport>;

}  // namespace meridian

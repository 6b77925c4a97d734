#include "local/messages/order_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::OrderCall>;

}  // namespace meridian

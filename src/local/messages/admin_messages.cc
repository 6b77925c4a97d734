#include "local/messages/admin_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::AdminDigests>;
template struct TaggedCodec<local::AdminPull>;
template struct TaggedCodec<local::AdminRecords>;

}  // namespace meridian

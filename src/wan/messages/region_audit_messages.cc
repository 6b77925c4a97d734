#include "wan/messages/region_audit_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<wan::RootsRequest>;
template struct TaggedCodec<wan::RootsAnswer>;
template struct TaggedCodec<wan::SumsRequest>;
template struct TaggedCodec<wan::SumsAnswer>;
template struct TaggedCodec<wan::CopiesRequest>;
template struct TaggedCodec<wan::CopiesAnswer>;

}  // namespace meridian

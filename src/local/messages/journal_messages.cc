#include "local/messages/journal_messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<local::JournalRead>;
template struct TaggedCodec<local::JournalPage>;

}  // namespace meridian

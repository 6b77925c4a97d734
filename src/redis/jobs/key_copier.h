// Copies the keys of a move by ordinary Redis commands, in a conversation of its own whose
// databases are the namespaces. So large keys, homes and full disks are treated as they are for any
// client.
//
//     1  GETRANGE, PEXPIRETIME and TYPE of each key    a small string is then written, or a DEL
//     2  a page of each other key, and the TTLs of its fields, until all are written
//     3  the rounds of the lists and streams (copied_sequence.h)

#pragma once

#include <memory>

#include "api/key_copier.h"

namespace meridian::redis {

std::unique_ptr<api::KeyCopier> MakeKeyCopier(Moment now, api::KeyCopier::Terms terms);

}  // namespace meridian::redis

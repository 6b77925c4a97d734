// Copies the keys of a move by ordinary Redis commands, in a conversation of its own whose
// databases are the namespaces. So large keys, homes and full disks are treated as they are for any
// client.
//
//     1  GETRANGE, PEXPIRETIME and TYPE of each key    a small string is then written, or a DEL
//     2  the rounds of the other keys side by side (key_copy.h), until all are written

#pragma once

#include <memory>

#include "api/key_copier.h"

namespace meridian::redis {

std::unique_ptr<api::KeyCopier> MakeKeyCopier(Moment now, api::KeyCopier::Terms terms);

}  // namespace meridian::redis

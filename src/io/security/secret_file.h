// Reads files that hold secrets: small ones, which not every user of the machine may read.

#pragma once

#include <string>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

// From the very file that was checked. kIo when it cannot be read; kInvalidArgument when it is no
// regular file, is larger than `most` bytes or open to every user. The error says what to do.
Result<Bytes> ReadSecretFile(const std::string& path, std::size_t most);
// Some editors begin a text file with one.
ByteView WithoutByteOrderMark(ByteView text);

}  // namespace meridian::io

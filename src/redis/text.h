// What Redis reads in text: whole numbers, names in any case, patterns.
//
//     IntegerIn("-12")                    -12
//     IntegerIn("012"), IntegerIn("+1")   nothing
//     Matches("user:[0-9]*", "user:7")    true

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/glob.h"
#include "types/string.h"

namespace meridian::redis {

using types::IntegerIn;

Bytes Lower(ByteView text);
Bytes Upper(ByteView text);
// Whether they are the same but for the case of letters.
bool IsWord(ByteView text, ByteView word);

// What every text begins with that matches the pattern.
Bytes PrefixOf(ByteView pattern);

}  // namespace meridian::redis

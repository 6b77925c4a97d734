// SET NX and its kin: strings that are written only if the key is there, or not, and that tell what
// was there before.
//
//     WriteString(call, "lock", {api::Condition::kAbsent, "me", 30'000}, [](Call& call, auto& was)
//     {
//       was.is_written ? call.reply.Ok() : call.reply.Null();
//     });
//
// Of two clients of a region at most one is told that it has written over the same string. What
// makes no string is not ordered with that: a counter, a hash or a set that somebody begins under
// the key at the same moment is not seen, and stays beside it.

#pragma once

#include <functional>
#include <optional>

#include "io/redis/call.h"

namespace meridian::io::redis {

struct StringWrite {
  api::Condition condition = api::Condition::kAlways;  // not kUnchanged
  std::optional<Bytes> value;                          // none: delete
  std::uint64_t expires_in_ms = 0;                     // 0: never
  bool wants_string = false;  // a key that has something else is answered with WRONGTYPE
};

struct StringBefore {
  bool is_written = false;
  std::optional<Bytes> text;  // the string that was there, whether it is written or not
};

void WriteString(Call& call, const Bytes& key, StringWrite write,
                 std::function<void(Call&, const StringBefore&)> then);

}  // namespace meridian::io::redis

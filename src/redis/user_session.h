// The session of the user for whom a connection speaks (MERIDIAN.SESSION): what each answer says of
// it, until a later request names that.
//
//     session.Begin("new")
//     session.text()            "new"                     goes with each command
//     session.OnAnswer("new", "UQEB...")
//     session.text()            "UQEB..."                 several, with commas, after commands that
//                                                         ran beside each other
//
// Of very many keys that were asked for at once the last answers are kept: they are as late as the
// others, in all that their own region wrote.

#pragma once

#include <cstddef>
#include <vector>

#include "base/bytes.h"

namespace meridian::redis {

class UserSession {
 public:
  static constexpr std::size_t kKept = 64;

  // With the session of an earlier connection, in any region, or "new". Empty: none from now on.
  void Begin(ByteView text);
  // Empty: there is none.
  Bytes text() const;
  // To a command that was sent with this text.
  void OnAnswer(ByteView sent, const Bytes& answered);

 private:
  std::vector<Bytes> tokens_;
};

}  // namespace meridian::redis

// The passwords that an operator has chosen for the Redis port.
//
//     auto passwords = Passwords::Load("file:/etc/meridian/redis.password");     or "env:NAME"
//     if (passwords->Contains(offered)) ...
//
// Each line is a password, so that clients can change from an old one to a new one. A line that
// looks like a comment is refused, since it would be a password that nobody meant to set.

#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace meridian::io {

class Passwords {
 public:
  // The errors of these two never quote a password.
  static Result<Passwords> Load(const std::string& source);
  static Result<Passwords> Parse(std::string_view text);

  // The time that this takes reveals nothing about the passwords. Any thread may call it.
  bool Contains(std::string_view offered) const;
  bool empty() const { return digests_.empty(); }

 private:
  using Digest = std::array<unsigned char, 32>;

  static Digest DigestOf(std::string_view password);

  std::vector<Digest> digests_;
};

}  // namespace meridian::io

// The passwords that an operator has chosen for the Redis port.
//
//     auto passwords = Passwords::Load("file:/etc/meridian/redis.password");     or "env:NAME"
//     if (passwords->Contains(offered)) ...
//
// Each line is a password, so that clients can change from an old one to a new one.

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
  // Whether a password begins with #, ; or //, and so may have been meant as a comment.
  bool may_have_comment() const { return may_have_comment_; }

 private:
  using Digest = std::array<unsigned char, 32>;

  static Digest DigestOf(std::string_view password);

  std::vector<Digest> digests_;
  bool may_have_comment_ = false;
};

}  // namespace meridian::io

#include "io/security/passwords.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include <algorithm>
#include <cstdlib>

#include "base/check.h"
#include "io/security/secret_file.h"

namespace meridian::io {
namespace {

constexpr std::size_t kPasswordTextBytesMax = 4096;

bool ConsumePrefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

bool LooksLikeComment(std::string_view line) {
  static constexpr std::string_view kMarks[] = {"#", ";", "//", "/*", "<!--", "-- "};
  return std::ranges::any_of(kMarks, [&](std::string_view mark) { return line.starts_with(mark); });
}

// Any other text behind "env:" may be the password, which a shell has put in place of the name.
bool IsUsualVariableName(std::string_view name) {
  return name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == std::string_view::npos;
}

}  // namespace

Result<Passwords> Passwords::Load(const std::string& source) {
  std::string_view name = source;
  if (ConsumePrefix(name, "file:")) {
    const Result<Bytes> text = ReadSecretFile(std::string(name), kPasswordTextBytesMax);
    if (!text) return text.failure();
    return Parse(*text);
  }
  if (!ConsumePrefix(name, "env:"))
    return Fail(ErrorCode::kInvalidArgument, "give file:PATH or env:NAME, not the password itself");
  const std::string variable(name);
  const char* const text = std::getenv(variable.c_str());
  if (text != nullptr) return Parse(text);
  return Fail(ErrorCode::kInvalidArgument,
              (IsUsualVariableName(name) ? variable : "that variable") + " is not set");
}

Result<Passwords> Passwords::Parse(std::string_view text) {
  if (text.size() > kPasswordTextBytesMax) {
    return Fail(ErrorCode::kInvalidArgument,
                "the passwords have more than " + std::to_string(kPasswordTextBytesMax) + " bytes");
  }
  Passwords passwords;
  while (!text.empty()) {
    text = WithoutByteOrderMark(text);  // Files that were joined have one each.
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.empty()) continue;
    if (std::ranges::any_of(line, [](unsigned char byte) { return byte < ' '; }))
      return Fail(ErrorCode::kInvalidArgument, "a password has a control character, or is UTF-16");
    if (line.front() == ' ' || line.back() == ' ')
      return Fail(ErrorCode::kInvalidArgument, "a password begins or ends with a space");
    if (LooksLikeComment(line)) {
      return Fail(
          ErrorCode::kInvalidArgument,
          "a line begins like a comment, with #, ;, //, /*, <!-- or \"-- \". Each line is a "
          "password, so remove the comments, or choose another password");
    }
    passwords.digests_.push_back(DigestOf(line));
  }
  if (passwords.empty()) return Fail(ErrorCode::kInvalidArgument, "the password is empty");
  return passwords;
}

bool Passwords::Contains(std::string_view offered) const {
  const Digest digest = DigestOf(offered);
  return std::ranges::any_of(digests_, [&digest](const Digest& known) {
    return CRYPTO_memcmp(known.data(), digest.data(), digest.size()) == 0;
  });
}

Passwords::Digest Passwords::DigestOf(std::string_view password) {
  Digest digest{};
  const auto* const bytes = reinterpret_cast<const unsigned char*>(password.data());
  MERIDIAN_CHECK(SHA256(bytes, password.size(), digest.data()) != nullptr);
  return digest;
}

}  // namespace meridian::io

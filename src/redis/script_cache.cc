#include "redis/script_cache.h"

#include <openssl/sha.h>
#include <array>

#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kScriptsBytesMax = 16 << 20;
constexpr std::size_t kScriptOverhead = 256;

}  // namespace

Bytes Sha1Of(ByteView text) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  constexpr ByteView kDigits = "0123456789abcdef";
  Bytes sha;
  for (const unsigned byte : digest) sha += {kDigits[byte >> 4], kDigits[byte & 15]};
  return sha;
}

Bytes ScriptCache::Add(const Bytes& script) {
  Bytes sha = Sha1Of(script);
  Keep(sha, script);
  return sha;
}

void ScriptCache::Clear() {
  scripts_.clear();
  order_.clear();
  bytes_ = 0;
}

void ScriptCache::Keep(const Bytes& sha, const Bytes& script) {
  if (!scripts_.try_emplace(sha, script).second) return;
  order_.push_back(sha);
  for (bytes_ += script.size() + kScriptOverhead; bytes_ > kScriptsBytesMax; order_.pop_front()) {
    bytes_ -= scripts_.extract(order_.front()).mapped().size() + kScriptOverhead;
  }
}

bool ScriptCache::Find(const Bytes& sha, Bytes* script) const {
  const auto found = scripts_.find(sha);
  if (found == scripts_.end()) return false;
  if (script != nullptr) *script = found->second;
  return true;
}

bool ScriptCache::Has(ByteView sha) const {
  return Find(Lower(sha), nullptr);
}

void ScriptCache::Resolve(std::vector<Bytes>& words) {
  const Bytes name = Lower(words[0]);
  if (name == "eval" || name == "eval_ro") Add(words[1]);
  if (!name.starts_with("evalsha") || !Find(Lower(words[1]), &words[1])) return;
  words[0] = name == "evalsha" ? "eval" : "eval_ro";
}

}  // namespace meridian::redis

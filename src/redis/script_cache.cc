#include "redis/script_cache.h"

#include <openssl/sha.h>
#include <array>

#include "redis/command_table.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kScriptsBytesMax = 16 << 20;
constexpr std::size_t kReaderScriptsBytesMax = 4 << 20;
constexpr std::size_t kScriptOverhead = 256;

}  // namespace

Bytes Sha1Of(ByteView text) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  static constexpr ByteView kDigits = "0123456789abcdef";
  Bytes sha;
  for (const unsigned byte : digest) sha += {kDigits[byte >> 4], kDigits[byte & 15]};
  return sha;
}

Bytes ScriptCache::Add(const Bytes& script, bool is_reader) {
  Bytes sha = Sha1Of(script);
  Keep(sha, script, is_reader);
  return sha;
}

void ScriptCache::Clear() {
  of_writers_ = {};
  of_readers_ = {};
}

void ScriptCache::Keep(const Bytes& sha, const Bytes& script, bool is_reader) {
  Pool& pool = is_reader ? of_readers_ : of_writers_;
  const std::size_t bytes_max = is_reader ? kReaderScriptsBytesMax : kScriptsBytesMax;
  if (!pool.scripts.try_emplace(sha, script).second) return;
  pool.order.push_back(sha);
  for (pool.bytes += script.size() + kScriptOverhead; pool.bytes > bytes_max;
       pool.order.pop_front()) {
    pool.bytes -= pool.scripts.extract(pool.order.front()).mapped().size() + kScriptOverhead;
  }
}

bool ScriptCache::Find(const Bytes& sha, Bytes* script) const {
  for (const Pool* const pool : {&of_writers_, &of_readers_}) {
    const auto found = pool->scripts.find(sha);
    if (found == pool->scripts.end()) continue;
    if (script != nullptr) *script = found->second;
    return true;
  }
  return false;
}

bool ScriptCache::Has(ByteView sha) const {
  return Find(Lower(sha), nullptr);
}

void ScriptCache::Resolve(std::vector<Bytes>& words, bool is_reader) {
  const RedisCommand* const command = FindCommand(words[0]);
  if (command == nullptr || !command->Has(kScript) || command->use == Use::kConnection) return;
  if (!command->Has(kByDigest)) {
    Add(words[1], is_reader);
  } else if (Find(Lower(words[1]), &words[1])) {
    words[0] = command->use == Use::kWrites ? "eval" : "eval_ro";
  }
}

}  // namespace meridian::redis

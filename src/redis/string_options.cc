#include "redis/string_options.h"

#include "redis/command_table.h"
#include "redis/text.h"

namespace meridian::redis {

std::optional<StringOptions> StringOptionsOf(const Call& call) {
  const bool is_set = call.command->Has(kTakesConditions);
  StringOptions options;
  ByteView ttl_option;
  for (std::size_t i = is_set ? 3 : 2; i < call.words.size(); ++i) {
    const Bytes& word = call.words[i];
    if (is_set && IsWord(word, "get")) {
      options.returns_before = true;
    } else if (is_set && (IsWord(word, "nx") || IsWord(word, "xx"))) {
      const auto wanted = IsWord(word, "nx") ? api::Condition::kAbsent : api::Condition::kPresent;
      if (options.condition != api::Condition::kAlways && options.condition != wanted) {
        return std::nullopt;
      }
      options.condition = wanted;
    } else {
      if (!ttl_option.empty() && Lower(ttl_option) != Lower(word)) return std::nullopt;
      ttl_option = word;
      if (IsExpiry(word) && i + 1 < call.words.size()) {
        options.expiry = ExpiryOf(call, word, call.words[++i]);
      } else if (IsWord(word, is_set ? "keepttl" : "persist")) {
        (is_set ? options.expiry.keeps : options.persists) = true;
      } else {
        return std::nullopt;
      }
    }
  }
  return options;
}

}  // namespace meridian::redis

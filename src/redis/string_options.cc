#include "redis/string_options.h"

namespace meridian::redis {

std::optional<StringOptions> StringOptionsOf(Words words, std::uint64_t now_ms,
                                             OptionsFor command) {
  const bool is_set = command == OptionsFor::kSet;
  StringOptions options;
  ByteView ttl_option;
  for (std::size_t i = is_set ? 3 : 2; i < words.size(); ++i) {
    const Bytes& word = words[i];
    if (is_set && IsWord(word, "get")) {
      options.returns_before = true;
    } else if (is_set && (IsWord(word, "nx") || IsWord(word, "xx"))) {
      (IsWord(word, "nx") ? options.only_new : options.only_old) = true;
      if (options.only_new && options.only_old) return std::nullopt;
    } else {
      if (!ttl_option.empty() && !IsWord(ttl_option, word)) return std::nullopt;
      ttl_option = word;
      const std::optional<ExpiryUnit> unit = ExpiryUnitIn(word);
      if (unit && i + 1 < words.size()) {
        options.expiry = ExpiryOf(words, ++i, *unit, now_ms);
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

#include "wan/feed/last_word_store.h"

#include <algorithm>

#include "base/codec.h"
#include "base/fail_stop.h"

namespace meridian::wan {
namespace {

constexpr std::uint8_t kWordsVersion = 1;
constexpr std::string_view kWordsKey = "last_words";

}  // namespace

void LastWordStore::Load() {
  const auto stored = OrStop(turn_.Get(Column::kMeta, kWordsKey));
  if (stored) kept_ = OrStop(DecodeVersioned<local::LastWords>(kWordsVersion, *stored));
}

void LastWordStore::OnWords(const local::LastWords& words) {
  bool changes = false;
  for (const local::LastWord& word : words.words) {
    const auto known = std::ranges::find(kept_.words, word.origin, &local::LastWord::origin);
    if (known != kept_.words.end() && *known == word) continue;
    changes = true;
    if (known == kept_.words.end()) {
      kept_.words.push_back(word);
    } else {
      *known = word;
    }
  }
  if (changes) turn_.Put(Column::kMeta, Bytes(kWordsKey), EncodeVersioned(kWordsVersion, kept_));
}

void LastWordStore::OnOrder(ProcessId gateway, const local::FeedOrder& order) {
  if (order.incarnation == 0 && !kept_.words.empty()) turn_.Send(gateway, local::Pack(kept_));
}

}  // namespace meridian::wan

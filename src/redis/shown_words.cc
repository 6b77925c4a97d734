#include "redis/shown_words.h"

#include <algorithm>
#include <cstdio>

#include "redis/multi.h"

namespace meridian::redis {
namespace {

// With every byte escaped, a line stays well below what may wait for a monitor.
constexpr ShownLimits kShownToMonitors{.words_max = 256, .word_bytes_max = 4096};

void AppendAbridged(ByteView word, std::size_t bytes_max, Bytes& shown) {
  shown += word.substr(0, bytes_max);
  if (word.size() <= bytes_max) return;
  shown.append("... (").append(std::to_string(word.size() - bytes_max)).append(" more bytes)");
}

void AppendQueuedCommand(Words words, std::size_t bytes_max, Bytes& shown) {
  shown += words.front();
  const KeyPlaces keys = KeyPlacesOf(*FindCommand(words.front()), words);
  if (keys.first < keys.end) AppendAbridged(words[keys.first], bytes_max, shown += ' ');
}

void AppendEscapedByte(char byte, std::string& line) {
  static constexpr ByteView kSpecial = "\\\"\n\r\t\a\b";
  static constexpr ByteView kLetters = "\\\"nrtab";
  static constexpr ByteView kHexDigits = "0123456789abcdef";
  if (const std::size_t at = kSpecial.find(byte); at != ByteView::npos) {
    line += {'\\', kLetters[at]};
  } else if (byte >= ' ' && byte <= '~') {
    line += byte;
  } else {
    const std::size_t value = static_cast<unsigned char>(byte);
    line += {'\\', 'x', kHexDigits[value / 16], kHexDigits[value % 16]};
  }
}

}  // namespace

void ShowWords(const Call& call, ShownLimits limits, std::vector<Bytes>& shown) {
  const std::size_t own = call.words.size();
  const std::size_t all = own + (call.queued ? call.queued->commands.size() : 0);
  shown.resize(std::min(all, limits.words_max));
  for (std::size_t i = 0; i < shown.size(); ++i) {
    Bytes& word = shown[i];
    word.clear();
    if (i + 1 == shown.size() && all > shown.size()) {
      word.append("... (").append(std::to_string(all - i)).append(" more arguments)");
    } else if (i >= own) {
      AppendQueuedCommand(call.queued->commands[i - own], limits.word_bytes_max, word);
    } else if (i != 0 && call.command->Has(kHasSecrets)) {
      word = "(redacted)";
    } else {
      AppendAbridged(call.words[i], limits.word_bytes_max, word);
    }
  }
}

std::string QuotedWords(const std::vector<Bytes>& words) {
  std::string line;
  for (const Bytes& word : words) {
    line += line.empty() ? "\"" : " \"";
    for (const char byte : word) AppendEscapedByte(byte, line);
    line += '"';
  }
  return line;
}

Bytes MonitorLineOf(const Call& call) {
  static constexpr long long kMicrosOfASecond = 1'000'000;
  const long long micros = call.now.wall.time_since_epoch().count();
  char head[64];
  std::snprintf(head, sizeof head, "+%lld.%06lld [%zu ", micros / kMicrosOfASecond,
                micros % kMicrosOfASecond, call.client->database);
  std::vector<Bytes> words;
  ShowWords(call, kShownToMonitors, words);
  return head + call.client->address + "] " + QuotedWords(words) + "\r\n";
}

}  // namespace meridian::redis

#include "sim/homes/home_wire.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>

namespace meridian::sim {
namespace {

constexpr std::size_t kPaddingBytes = 900;

Bytes WithoutPadding(const Bytes& reply) {
  if (reply.starts_with("*-") || reply.find('~') == Bytes::npos) return reply;
  if (reply.starts_with('*')) {
    Bytes whole = reply.substr(0, reply.find('\n') + 1);
    for (const Bytes& element : ElementsOfReply(reply)) whole += WithoutPadding(element);
    return whole;
  }
  const std::vector<Bytes> texts = TextsOfReply(reply);
  if (texts.empty() || !texts[0].starts_with('~')) return reply;
  const bool is_whole = texts[0].find_first_not_of('~') == kPaddingBytes + 1;
  return ReplyOfText(is_whole ? texts[0].substr(kPaddingBytes) : "damaged");
}

// A home lists members and fields by their hashes, and chooses the ids of a stream's entries.
Bytes InHomeModelTerms(const RedisWords& words, const Bytes& reply) {
  if (reply.starts_with('-')) return reply;
  if (words[0] == "XADD") return reply.starts_with("$-") ? reply : "+id\r\n";
  std::vector<Bytes> texts = TextsOfReply(reply);
  if (words[0] == "XREADGROUP" || words[0] == "XRANGE") {
    std::erase_if(texts, [](const Bytes& text) { return text.find('x') > 1; });
  } else if (words[0] == "SMEMBERS") {
    std::ranges::sort(texts);
  } else if (words[0] == "HGETALL") {
    std::multimap<Bytes, Bytes> fields;
    for (std::size_t i = 0; i < texts.size(); i += 2) fields.emplace(texts[i], texts.at(i + 1));
    texts.clear();
    for (const auto& [name, value] : fields) texts.insert(texts.end(), {name, value});
  } else {
    return reply;
  }
  return EncodeRedisCommand(texts);
}

}  // namespace

RedisWords OnHomeWire(RedisWords words) {
  for (Bytes& word : words) {
    if (word.starts_with('~')) word.insert(0, kPaddingBytes, '~');
  }
  if (words[0] != "EVAL") return words;
  words[1].insert(0, "local KEYS, ARGV = ARGV, {ARGV[3]} ");
  words[2] = "0";
  return words;
}

void RecordHomeReply(HomeOp& op, Instant now, const Bytes& reply) {
  op.Record(now, WithoutPadding(reply));
  for (std::size_t i = 0; i < std::min(op.replies.size(), op.commands.size()); ++i) {
    op.replies[i] = InHomeModelTerms(op.commands[i], op.replies[i]);
  }
}

std::vector<Bytes> TextsOfReply(const Bytes& reply) {
  std::vector<Bytes> texts;
  if (reply.starts_with('*')) {
    for (const Bytes& element : ElementsOfReply(reply)) {
      std::ranges::move(TextsOfReply(element), std::back_inserter(texts));
    }
  } else if (reply.starts_with('$') && !reply.starts_with("$-")) {
    const std::size_t begin = reply.find('\n') + 1;
    texts.push_back(reply.substr(begin, reply.size() - begin - 2));
  }
  return texts;
}

Bytes ReplyOfText(ByteView text) {
  return ('$' + std::to_string(text.size()) + "\r\n").append(text).append("\r\n");
}

}  // namespace meridian::sim

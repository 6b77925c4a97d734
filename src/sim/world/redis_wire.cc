#include "sim/world/redis_wire.h"

#include <algorithm>
#include <cstdint>

#include "base/check.h"
#include "redis/reply.h"
#include "redis/text.h"

namespace meridian::sim {
namespace {

std::size_t SizeOfFirstLine(ByteView bytes) {
  const std::size_t end = bytes.find("\r\n");
  MERIDIAN_CHECK(end != ByteView::npos);
  return end + 2;
}

std::size_t SizeOfFirstReply(ByteView bytes) {
  std::size_t size = SizeOfFirstLine(bytes);
  if (bytes[0] != '$' && bytes[0] != '*') return size;
  const std::int64_t count = redis::IntegerIn(bytes.substr(1, size - 3)).value();
  if (count < 0) return size;
  if (bytes[0] == '$') return size + static_cast<std::size_t>(count) + 2;
  for (std::int64_t i = 0; i < count; ++i) size += SizeOfFirstReply(bytes.substr(size));
  return size;
}

}  // namespace

Bytes EncodeRedisCommand(const RedisWords& words) {
  redis::Reply array;
  array.Array(words.size());
  for (const Bytes& word : words) array.Text(word);
  return array.Take();
}

std::vector<Bytes> SplitReplies(ByteView bytes) {
  std::vector<Bytes> replies;
  while (!bytes.empty()) {
    const std::size_t size = SizeOfFirstReply(bytes);
    MERIDIAN_CHECK(size <= bytes.size());
    replies.emplace_back(bytes.substr(0, size));
    bytes.remove_prefix(size);
  }
  return replies;
}

std::vector<Bytes> ElementsOfReply(ByteView reply) {
  return SplitReplies(reply.substr(SizeOfFirstLine(reply)));
}

std::string ReplyToString(ByteView reply) {
  std::string text(reply);
  std::erase(text, '\r');
  if (text.ends_with('\n')) text.pop_back();
  std::ranges::replace(text, '\n', ' ');
  return text;
}

}  // namespace meridian::sim

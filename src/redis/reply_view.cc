#include "redis/reply_view.h"

#include <utility>

#include "redis/text.h"

namespace meridian::redis {

std::optional<ReplyView> ReplyView::Take(ByteView& bytes) {
  const std::size_t line_end = bytes.find("\r\n");
  if (line_end == ByteView::npos || line_end == 0) return std::nullopt;
  ReplyView reply{.text = bytes.substr(1, line_end - 1)};
  ByteView rest = bytes.substr(line_end + 2);
  const std::int64_t count = bytes[0] == '$' || bytes[0] == '*' ? reply.Integer() : -1;
  if (bytes[0] == '$' && count >= 0) {
    const auto size = static_cast<std::size_t>(count);
    if (rest.size() < size + 2) return std::nullopt;
    reply.text = rest.substr(0, size);
    rest.remove_prefix(size + 2);
  }
  for (std::int64_t left = bytes[0] == '*' ? count : 0; left > 0; --left) {
    std::optional<ReplyView> element = Take(rest);
    if (!element) return std::nullopt;
    reply.elements.push_back(*std::move(element));
  }
  reply.raw = bytes.substr(0, bytes.size() - rest.size());
  bytes = rest;
  return reply;
}

std::int64_t ReplyView::Integer() const {
  return IntegerIn(text).value_or(0);
}

}  // namespace meridian::redis

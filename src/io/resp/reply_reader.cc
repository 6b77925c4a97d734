#include "io/resp/reply_reader.h"

#include <hiredis/hiredis.h>

#include <string>

#include "base/check.h"

namespace meridian::io::redis {
namespace {

ParsedReply ParsedFrom(const redisReply& reply) {
  ParsedReply parsed{.number = reply.integer};
  switch (reply.type) {
    case REDIS_REPLY_STRING:
    case REDIS_REPLY_STATUS: parsed.kind = ParsedReply::Kind::kText; break;
    case REDIS_REPLY_ERROR: parsed.kind = ParsedReply::Kind::kError; break;
    case REDIS_REPLY_INTEGER: parsed.kind = ParsedReply::Kind::kNumber; break;
    case REDIS_REPLY_ARRAY: parsed.kind = ParsedReply::Kind::kList; break;
    default: return parsed;
  }
  if (reply.str != nullptr) parsed.text.assign(reply.str, reply.len);
  for (std::size_t i = 0; i < reply.elements; ++i)
    parsed.list.push_back(ParsedFrom(*reply.element[i]));
  return parsed;
}

}  // namespace

ReplyReader::ReplyReader() : reader_(redisReaderCreate(), redisReaderFree) {
  MERIDIAN_CHECK(reader_ != nullptr);
}

void ReplyReader::Feed(ByteView bytes) {
  redisReaderFeed(reader_.get(), bytes.data(), bytes.size());  // Next reports a failure.
}

Result<std::optional<ParsedReply>> ReplyReader::Next() {
  void* reply = nullptr;
  if (redisReaderGetReply(reader_.get(), &reply) != REDIS_OK) {
    return Fail(ErrorCode::kCorrupt, std::string("invalid Redis reply: ") + reader_->errstr);
  }
  if (reply == nullptr) return std::optional<ParsedReply>();
  const std::unique_ptr<void, void (*)(void*)> owned(reply, freeReplyObject);
  return std::optional(ParsedFrom(*static_cast<redisReply*>(reply)));
}

}  // namespace meridian::io::redis

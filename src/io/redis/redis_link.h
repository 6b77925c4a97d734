// A connection to a Redis, or to whatever speaks like one, for code that waits: it asks, and is not
// asked.
//
//     auto link = RedisLink::Open(*ParseRedisUrl("redis://:secret@old-cache:6379/2"));
//     auto said = (*link)->Ask({{"TYPE", "cart"}, {"PTTL", "cart"}});       in one go
//     (*said)[0].text                                                       "hash"

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

struct redisContext;

namespace meridian::io::redis {

struct RedisUrl {
  std::string host;
  std::uint16_t port = 6379;
  std::string user;      // empty: the default one
  std::string password;  // empty: none is needed
  std::uint32_t database = 0;
};
// redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]. kInvalidArgument with what is wrong; of
// rediss:// that it cannot be had.
Result<RedisUrl> ParseRedisUrl(const std::string& text);
// Without the password.
std::string ToString(const RedisUrl& url);

// A reply.
struct Said {
  enum class Kind : std::uint8_t { kNothing, kText, kNumber, kList, kError };
  Kind kind = Kind::kNothing;
  Bytes text;  // of kText and kError
  std::int64_t number = 0;
  std::vector<Said> list;
};

class RedisLink {
 public:
  using Command = std::vector<Bytes>;

  // Logs in and chooses the database. kIo when nobody answers, kInvalidArgument when it
  // is refused.
  static Result<std::unique_ptr<RedisLink>> Open(const RedisUrl& url);
  ~RedisLink();
  RedisLink(const RedisLink&) = delete;
  RedisLink& operator=(const RedisLink&) = delete;

  // Sends all, then reads a reply to each. kIo when the connection is broken: then it is not known
  // what was done.
  Result<std::vector<Said>> Ask(const std::vector<Command>& commands);
  Result<Said> Ask(Command command);

 private:
  explicit RedisLink(redisContext* context) : context_(context) {}
  Result<Done> Greet(const RedisUrl& url);

  redisContext* context_;
};

}  // namespace meridian::io::redis

// A blocking connection to a Redis server, with or without TLS.
//
//     auto link = RedisLink::Open(url, tls);
//     auto replies = (*link)->Ask({{"TYPE", "cart"}, {"PTTL", "cart"}});      one round trip

#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "io/redis/redis_url.h"
#include "io/resp/reply_reader.h"

namespace meridian::io::redis {

struct RedisTls {
  std::string authorities{};  // These are in PEM. Without any, those of the system are trusted.
  std::string certificate_file{};  // The client shows this one, if any.
  std::string key_file{};
  std::string other_name{};  // The server's certificate may have this name instead of its host.
};

class RedisLink {
 public:
  // Connects and logs in, but selects no database. Fails with kInvalidArgument if trying again
  // cannot help, as with a wrong password or certificate, and otherwise with kIo.
  static Result<std::unique_ptr<RedisLink>> Open(const RedisUrl& url, const RedisTls& tls);
  ~RedisLink();
  RedisLink(const RedisLink&) = delete;
  RedisLink& operator=(const RedisLink&) = delete;

  // After one of these has failed, the link is unusable, and it is unknown what was done.
  Result<Done> Send(std::span<const CommandWords> commands);
  Result<ParsedReply> Receive();
  Result<std::vector<ParsedReply>> Ask(const std::vector<CommandWords>& commands);

 private:
  class Socket;

  explicit RedisLink(const RedisUrl& url);
  Result<Done> LogIn(const RedisUrl& url);
  Failure Broken(const std::string& why) const;

  std::string name_;
  std::unique_ptr<Socket> socket_;
  ReplyReader reader_;
};

}  // namespace meridian::io::redis

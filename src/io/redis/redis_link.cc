#include "io/redis/redis_link.h"

#include <hiredis/hiredis.h>

#include <charconv>
#include <utility>

#include "base/host_port.h"

namespace meridian::io::redis {
namespace {

constexpr timeval kLinkTimeout{30, 0};

Said SaidBy(const redisReply& reply) {
  Said said;
  switch (reply.type) {
    case REDIS_REPLY_STRING:
    case REDIS_REPLY_STATUS: said.kind = Said::Kind::kText; break;
    case REDIS_REPLY_ERROR: said.kind = Said::Kind::kError; break;
    case REDIS_REPLY_INTEGER: said.kind = Said::Kind::kNumber; break;
    case REDIS_REPLY_ARRAY: said.kind = Said::Kind::kList; break;
    default: return said;
  }
  if (reply.str != nullptr) said.text.assign(reply.str, reply.len);
  said.number = reply.integer;
  for (std::size_t i = 0; said.kind == Said::Kind::kList && i < reply.elements; ++i) {
    said.list.push_back(SaidBy(*reply.element[i]));
  }
  return said;
}

template <class Number>
bool ReadWhole(std::string_view text, Number& number) {
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  return !text.empty() && parsed.ec == std::errc() && parsed.ptr == text.data() + text.size();
}

Failure NoRedisUrl(const std::string& what) {
  return Fail(ErrorCode::kInvalidArgument,
              what + "; it has the form redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]");
}

}  // namespace

Result<RedisUrl> ParseRedisUrl(const std::string& text) {
  constexpr std::string_view kScheme = "redis://";
  if (text.starts_with("rediss://")) {
    return Fail(ErrorCode::kInvalidArgument,
                "rediss:// is encrypted, which this command does not do: go through a tunnel, such "
                "as stunnel or ssh -L");
  }
  if (!text.starts_with(kScheme)) return NoRedisUrl("\"" + text + "\" is no address of a Redis");
  RedisUrl url;
  std::string rest = text.substr(kScheme.size());
  if (const std::size_t slash = rest.find('/'); slash != std::string::npos) {
    const std::string database = rest.substr(slash + 1);
    if (!database.empty() && !ReadWhole(database, url.database)) {
      return NoRedisUrl("\"" + database + "\" is no database");
    }
    rest.resize(slash);
  }
  if (const std::size_t at = rest.rfind('@'); at != std::string::npos) {
    const std::string who = rest.substr(0, at);
    const std::size_t colon = who.find(':');
    if (colon == std::string::npos) return NoRedisUrl("the address has a user without a password");
    url.user = who.substr(0, colon);
    url.password = who.substr(colon + 1);
    rest.erase(0, at + 1);
  }
  if (const auto place = SplitHostPort(rest)) {
    url.host = place->host;
    url.port = place->port;
  } else if (!rest.empty() && rest.find(':') == std::string::npos) {
    url.host = rest;
  } else {
    return NoRedisUrl("\"" + rest + "\" is no host with a port");
  }
  return url;
}

std::string ToString(const RedisUrl& url) {
  return "redis://" + JoinHostPort(url.host, url.port) + '/' + std::to_string(url.database);
}

Result<std::unique_ptr<RedisLink>> RedisLink::Open(const RedisUrl& url) {
  redisContext* const context = redisConnectWithTimeout(url.host.c_str(), url.port, {5, 0});
  if (context == nullptr) return Fail(ErrorCode::kIo, "out of memory");
  std::unique_ptr<RedisLink> link(new RedisLink(context));
  if (context->err != 0) {
    return Fail(ErrorCode::kIo, ToString(url) + ": " + context->errstr);
  }
  redisSetTimeout(context, kLinkTimeout);
  if (Result<Done> greeted = link->Greet(url); !greeted) return greeted.failure();
  return link;
}

Result<Done> RedisLink::Greet(const RedisUrl& url) {
  std::vector<Command> commands;
  if (!url.password.empty()) {
    commands.push_back(url.user.empty() ? Command{"AUTH", url.password}
                                        : Command{"AUTH", url.user, url.password});
  }
  commands.push_back({"SELECT", std::to_string(url.database)});
  Result<std::vector<Said>> said = Ask(commands);
  if (!said) return said.failure();
  for (const Said& one : *said) {
    if (one.kind == Said::Kind::kError) {
      return Fail(ErrorCode::kInvalidArgument, ToString(url) + ": " + one.text);
    }
  }
  return Done{};
}

RedisLink::~RedisLink() {
  redisFree(context_);
}

Result<std::vector<Said>> RedisLink::Ask(const std::vector<Command>& commands) {
  for (const Command& command : commands) {
    std::vector<const char*> words;
    std::vector<std::size_t> sizes;
    for (const Bytes& word : command) {
      words.push_back(word.data());
      sizes.push_back(word.size());
    }
    redisAppendCommandArgv(context_, static_cast<int>(words.size()), words.data(), sizes.data());
  }
  std::vector<Said> said;
  while (said.size() < commands.size()) {
    void* reply = nullptr;
    if (redisGetReply(context_, &reply) != REDIS_OK || reply == nullptr) {
      return Fail(ErrorCode::kIo, std::string("the connection is lost: ") + context_->errstr);
    }
    said.push_back(SaidBy(*static_cast<redisReply*>(reply)));
    freeReplyObject(reply);
  }
  return said;
}

Result<Said> RedisLink::Ask(Command command) {
  Result<std::vector<Said>> said = Ask(std::vector<Command>{std::move(command)});
  if (!said) return said.failure();
  return std::move((*said)[0]);
}

}  // namespace meridian::io::redis

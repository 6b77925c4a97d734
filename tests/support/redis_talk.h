// A Redis connection to a simulated node that lasts for several pipelines.
//
//     RedisTalk talk(s, node);
//     talk.Say("SET a 1, GET a")     "OK 1"

#pragma once

#include "support/redis_regions.h"

namespace meridian::sim {

class RedisTalk {
 public:
  RedisTalk(Scenario& s, ProcessId node, RedisConnectionOptions options = {}) : s_(s) {
    options.has_usual_room = true;
    connection_ = std::make_shared<RedisConnection>(s.cluster(), node, std::move(options));
  }

  void Begin(const std::vector<RedisWords>& commands) {
    replies_->clear();
    connection_->Send(commands, [replies = replies_](std::size_t, const Bytes& reply) {
      replies->push_back(PlainReply(reply));
    });
  }
  std::vector<std::string> Await() {
    for (int i = 0; i < 40'000 && IsWaiting(); ++i) s_.RunFor(std::chrono::milliseconds(1));
    return *replies_;
  }
  std::vector<std::string> Send(const std::vector<RedisWords>& commands) {
    Begin(commands);
    return Await();
  }
  // Returns all replies, with blanks between them.
  std::string Say(const std::string& text) {
    std::string all;
    for (const std::string& reply : Send(CommandsOf(text, "k")))
      all += (all.empty() ? "" : " ") + reply;
    return all;
  }

  bool IsWaiting() const { return connection_->IsWaiting(); }
  std::size_t requests() const { return connection_->requests(); }

 private:
  Scenario& s_;
  std::shared_ptr<RedisConnection> connection_;
  std::shared_ptr<std::vector<std::string>> replies_ = std::make_shared<std::vector<std::string>>();
};

}  // namespace meridian::sim

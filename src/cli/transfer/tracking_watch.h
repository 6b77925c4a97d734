// Learns of writes from Redis' CLIENT TRACKING. That is a mode of one connection, so unlike
// keyspace notifications it needs no change to the server's configuration.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/transfer/redis_store.h"

namespace meridian::cli {

class TrackingWatch final : public ChangeWatch {
 public:
  // The store must outlive this object.
  explicit TrackingWatch(RedisStore& store) : store_(store) {}

  Result<bool> Start() override;
  bool Collect(std::set<Bytes>& keys) override;

  // This is why the last start has returned false.
  const std::string& refusal() const { return refusal_; }

 private:
  RedisStore& store_;
  std::vector<std::unique_ptr<io::redis::RedisLink>> links_;
  std::string refusal_;
};

}  // namespace meridian::cli

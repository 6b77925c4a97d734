// A pipeline that takes the disks far longer than a write may wait is slowed down, and never fails.

#include "base/hash.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

class BulkLoadTest : public ThreeReplicas {
 protected:
  static constexpr std::size_t kWrites = 1000;
  static constexpr Duration kDiskTimeOfAByte = std::chrono::microseconds(1);

  // A sync ends when the disk has written what its node has received, except for repeats.
  BulkLoadTest() {
    s_.cluster().network().SetRewrite([this](const Message& message) {
      Instant& until = busy_until_[message.to];
      until = std::max(until, s_.now());
      const bool is_new = received_.emplace(message.to, HashOf(message.body)).second;
      if (is_new) until += kDiskTimeOfAByte * std::ssize(message.body);
      s_.cluster().at(message.to).SetSyncTime(until - s_.now(), until - s_.now());
      return message.body;
    });
  }

  void BeginLoad(std::size_t connections = 1) {
    const RedisConnectionOptions options{.has_usual_room = true};
    for (std::size_t key = 0; key < kWrites;) {
      std::vector<RedisWords> writes(kWrites / connections, {"SET", "key", Bytes(8000, 'v')});
      for (RedisWords& write : writes) write[1] += std::to_string(key++);
      std::make_shared<RedisConnection>(s_.cluster(), a_, options)
          ->Send(writes, [this](std::size_t, const Bytes& reply) { replies_.push_back(reply); });
    }
  }

  std::map<ProcessId, Instant> busy_until_;
  std::set<std::pair<ProcessId, std::uint64_t>> received_;
  std::vector<Bytes> replies_;
};

TEST_F(BulkLoadTest, NoWriteFails) {
  BeginLoad();
  s_.RunFor(std::chrono::seconds(5));
  EXPECT_LT(replies_.size(), kWrites);
  s_.RunFor(std::chrono::seconds(50));
  EXPECT_EQ(std::ranges::count(replies_, "+OK\r\n"), kWrites);
}

TEST_F(BulkLoadTest, NoWriteOfManyConnectionsFails) {
  BeginLoad(20);
  s_.RunFor(std::chrono::seconds(60));
  EXPECT_EQ(std::ranges::count(replies_, "+OK\r\n"), kWrites);
}

TEST_F(BulkLoadTest, AnotherClientSoonWaitsBehindLessThanTheFirstWindow) {
  ASSERT_EQ(Say(a_, {"SET", "x", "0"}), "+OK\r\n");
  BeginLoad();
  s_.RunFor(std::chrono::seconds(5));
  const Instant began = s_.now();
  EXPECT_EQ(Say(a_, {"INCR", "x"}), ":1\r\n");
  EXPECT_LT((s_.now() - began) / kDiskTimeOfAByte, redis::WriteWindow::kBytesAtFirst);
  EXPECT_LT(replies_.size(), kWrites);
}

}  // namespace
}  // namespace meridian::sim

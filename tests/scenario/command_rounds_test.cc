// How many messages between nodes, and how many syncs, a Redis command takes.

#include <gmock/gmock.h>

#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

constexpr int kRounds = 60;

Bytes KeyOfRound(int number) {
  return "key" + std::to_string(number);
}

class CommandRounds {
 public:
  CommandRounds(Origin origin, std::uint32_t nodes, std::uint16_t regions)
      : s({nodes, 1, 1, nodes, 4, regions, nodes}, 5, Plant::kNothing, origin), nodes_(nodes) {
    if (origin != Origin::kFinalized) {
      s.UpgradeAll();
      s.RunFor(std::chrono::seconds(15));
      EXPECT_EQ(s.cluster().ring({1}).format(), kPreviousFormat);
    }
    for (int i = 0; i < 4 * kRounds; ++i) Say(i, {"SET", KeyOfRound(i), "first"});
    s.cluster().network().Watch([this](const Message& message) {
      const bool is_of_commands =
          ThreeReplicas::Is<local::Bundle, local::Forward, local::Forwarded, local::BarrierCall,
                            local::VoteCall, local::Decided>(message);
      const bool is_write_round =
          regions_write_ == 0 && ThreeReplicas::Is<local::Replicate, local::ReplicateAck>(message);
      const bool is_between_nodes =
          message.from.role == Role::kNode && message.to.role == Role::kNode;
      if (is_between_nodes && message.from.region == RegionId{1} &&
          (is_of_commands || is_write_round)) {
        ++messages_;
      }
    });
  }

  // The nodes take turns.
  void Say(int turn, const RedisWords& words) {
    const ProcessId node = Scenario::Node(1, 1 + static_cast<std::uint32_t>(turn) % nodes_);
    EXPECT_THAT(AwaitRedis(s, BeginRedis(s, node, words)), testing::Not(testing::StartsWith("-")));
  }
  // Sends each command at each node, and returns the average number of its messages.
  double MessagesOf(const std::function<RedisWords(int)>& command) {
    messages_ = 0;
    for (int i = 0; i < 3 * kRounds; ++i) Say(i, command(i / 3));
    return static_cast<double>(messages_) / (3 * kRounds);
  }
  // From now on region 2 writes other keys of all partitions, several in each millisecond.
  void WriteElsewhere() {
    const int number = ++regions_write_;
    s.BeginPut(Scenario::Node(2, 1), "{" + std::to_string(number % 64) + "}far", "v", {"last"});
    s.cluster().queue().After(std::chrono::microseconds(300), [this] { WriteElsewhere(); });
  }
  void SetSyncTime(Duration time) {
    for (const ProcessId node : s.cluster().nodes()) s.cluster().at(node).SetSyncTime(time, time);
  }
  std::uint64_t Syncs() {
    std::uint64_t syncs = 0;
    for (const ProcessId node : s.cluster().nodes()) syncs += s.cluster().at(node).syncs();
    return syncs;
  }

  Scenario s;

 private:
  const std::uint32_t nodes_;
  std::size_t messages_ = 0;
  int regions_write_ = 0;
};

RedisWords GetOfRound(int round) {
  return {"GET", KeyOfRound(round)};
}

// An upgraded system has the same counts before it is finalized.
class CommandRoundsTest : public testing::TestWithParam<Origin> {};

INSTANTIATE_TEST_SUITE_P(, CommandRoundsTest, testing::Values(Origin::kFinalized, Origin::kFormat5),
                         [](const auto& one) {
                           return one.param == Origin::kFinalized ? "NewestFormat" : "Format5";
                         });

TEST_P(CommandRoundsTest, ALoneCommandTakesFewMessages) {
  CommandRounds region(GetParam(), 3, 1);
  EXPECT_LE(region.MessagesOf(GetOfRound), 2);
  EXPECT_LE(region.MessagesOf([](int round) {
    return RedisWords{"SET", KeyOfRound(round), "v"};
  }),
            6);
  const auto mget = [](int round) {
    RedisWords words = {"MGET"};
    for (int i = 0; i < 10; ++i) words.push_back(KeyOfRound(round + 17 * i));
    return words;
  };
  EXPECT_LE(region.MessagesOf(mget), 8);
}

TEST_P(CommandRoundsTest, WritesOfAnotherRegionCostAReadNoRound) {
  CommandRounds region(GetParam(), 3, 2);
  region.WriteElsewhere();
  region.s.RunFor(milliseconds(300));
  EXPECT_LE(region.MessagesOf(GetOfRound), 2);
}

// A sync takes much longer than all messages together, so the time says how many follow each other.
TEST_P(CommandRoundsTest, AWriteWaitsForOneSync) {
  const Duration sync = milliseconds(15);
  for (const std::uint32_t nodes : {1U, 3U}) {
    CommandRounds region(GetParam(), nodes, 1);
    region.SetSyncTime(sync);
    std::vector<Duration> times;
    for (int i = 0; i < kRounds; ++i) {
      region.s.RunFor(milliseconds(90));
      const Instant began = region.s.now();
      region.Say(i, {"SET", KeyOfRound(i), "v"});
      times.push_back(region.s.now() - began);
    }
    // A few meet a sync of background work.
    std::ranges::sort(times);
    EXPECT_EQ(times.front() / sync, 1) << nodes;
    EXPECT_EQ(times[kRounds * 3 / 4] / sync, 1) << nodes;
  }
}

TEST_P(CommandRoundsTest, RowsShareTheSyncsOfLaterVotes) {
  CommandRounds region(GetParam(), 3, 1);
  const std::uint64_t before = region.Syncs();
  for (int i = 0; i < 3 * kRounds; ++i) region.Say(i, {"SET", KeyOfRound(i), "v"});
  EXPECT_LT(region.Syncs() - before, 3 * kRounds * 22 / 10) << "two for each write, and a few";
}

}  // namespace
}  // namespace meridian::sim

// The small writes of a node's connections share their request to a home.

#include "node/homes/shared_writes.h"

#include <gmock/gmock.h>

#include "support/standby_schedule.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::StartsWith;

class SharedWritesTest : public testing::Test {
 protected:
  using Pipeline = std::vector<RedisWords>;

  // Each pipeline has a connection of its own.
  std::vector<HomeClients::Sent> BeginAll(const std::vector<Pipeline>& pipelines) {
    std::vector<HomeClients::Sent> all;
    all.reserve(pipelines.size());
    for (const Pipeline& pipeline : pipelines) all.push_back(h_.Begin(node_, pipeline));
    return all;
  }
  // Returns the last reply of each connection.
  std::vector<std::string> AwaitAll(const std::vector<HomeClients::Sent>& all) {
    std::vector<std::string> replies;
    replies.reserve(all.size());
    for (const HomeClients::Sent& sent : all) replies.push_back(h_.Await(sent));
    return replies;
  }
  // They come in this order while another write is under way, so they leave together.
  std::vector<std::string> SayTogether(const std::vector<Pipeline>& pipelines) {
    h_.Begin(node_, {{"SET", "first", "1"}});
    std::vector<HomeClients::Sent> all;
    for (const Pipeline& pipeline : pipelines) {
      h_.s.RunFor(node::SharedWrites::kLinger / 8);
      all.push_back(h_.Begin(node_, pipeline));
    }
    h_.Keep<local::HomeRequest>();
    return AwaitAll(all);
  }
  std::size_t RequestsSent() const {
    return static_cast<std::size_t>(std::ranges::count(h_.kept, node_, &Message::from));
  }
  static std::vector<std::string> NumbersUpTo(int last) {
    std::vector<std::string> numbers;
    for (int number = 1; number <= last; ++number) numbers.push_back(std::to_string(number));
    return numbers;
  }

  // The node finds out where the home is.
  void SetUp() override { ASSERT_EQ(h_.Say(node_, {"SET", "text", "abc"}), "OK"); }

  StandbySchedule h_;
  const ProcessId node_ = StandbySchedule::In(2);
};

TEST_F(SharedWritesTest, FortyConnectionsTakeTwoRequestsAndTwoEntries) {
  const std::uint64_t before = h_.StateOf(1).last.at.index;
  h_.Keep<local::HomeRequest>();
  EXPECT_THAT(AwaitAll(BeginAll(std::vector(40, Pipeline{{"INCR", "n"}}))),
              testing::UnorderedElementsAreArray(NumbersUpTo(40)));
  EXPECT_LE(RequestsSent(), 2U);
  EXPECT_LE(h_.StateOf(1).last.at.index - before, 3U);  // The home adds one each second.
}

TEST_F(SharedWritesTest, EachConnectionHasItsOwnRepliesAndErrors) {
  EXPECT_THAT(SayTogether({{{"INCR", "a"}, {"INCR", "a"}},
                           {{"LPUSH", "text", "x"}},
                           {{"MULTI"}, {"SET", "b", "0"}, {"INCRBY", "b", "7"}, {"EXEC"}},
                           {{"APPEND", "text", "d"}, {"GET", "text"}}}),
              ElementsAre("2", StartsWith("WRONGTYPE"), "OK 7", "abcd"));
  EXPECT_EQ(RequestsSent(), 1U);
}

TEST_F(SharedWritesTest, ScriptsShareOnlyWithTheSameScripts) {
  const auto adding = [](const std::string& amount, const std::string& key) {
    return Pipeline{{"EVAL", "return redis.call('INCRBY', KEYS[1], " + amount + ")", "1", key}};
  };
  EXPECT_THAT(SayTogether({adding("1", "a"), adding("2", "b"), adding("1", "c"), adding("2", "d")}),
              ElementsAre("1", "2", "1", "2"));
  EXPECT_EQ(RequestsSent(), 2U);
}

TEST_F(SharedWritesTest, WritesBehindALargeReplyRunOnce) {
  const std::string large(200'000, 'x');
  for (const std::size_t place : {0U, 1U, 2U}) {
    ASSERT_EQ(h_.Say(node_, {"MSET", "large", large, "a", "0", "b", "0", "c", "0"}), "OK");
    std::vector<Pipeline> pipelines = {{{"INCR", "a"}}, {{"INCR", "b"}}, {{"INCR", "c"}}};
    std::vector<std::string> expected(3, "1");
    pipelines[place] = {{"GETDEL", "large"}};
    expected[place] = large;
    EXPECT_TRUE(SayTogether(pipelines) == expected) << place;
  }
}

TEST_F(SharedWritesTest, ARefusedTransactionFailsNoOtherConnection) {
  const Pipeline refused = {{"MULTI"}, {"INCR", "a"}, {"SELECT", "99"}, {"EXEC"}};
  EXPECT_THAT(SayTogether({refused, {{"INCR", "a"}}}), ElementsAre(testing::HasSubstr("ERR"), "1"));
  EXPECT_THAT(SayTogether({{{"INCR", "a"}}, refused, {{"INCR", "b"}}}),
              ElementsAre("2", testing::HasSubstr("ERR"), "1"));
}

TEST_F(SharedWritesTest, OnlyThePopOfAClientThatHasLeftIsPutBack) {
  ASSERT_EQ(h_.Say(node_, {"RPUSH", "kept", "job"}), "1");
  ASSERT_EQ(h_.Say(node_, {"RPUSH", "left", "job"}), "1");
  const auto all = BeginAll({{{"INCR", "a"}}, {{"LPOP", "kept"}}, {{"LPOP", "left"}}});
  h_.s.RunFor(milliseconds(10));
  all[2].connection->Close();
  EXPECT_EQ(h_.Await(all[1]), "job");
  h_.s.RunFor(seconds(2));
  EXPECT_EQ(h_.Say(node_, {"LLEN", "kept"}), "0");
  EXPECT_EQ(h_.Say(node_, {"LLEN", "left"}), "1");
}

TEST_F(SharedWritesTest, EachWriteRunsOnceAlthoughTheHomeFailsOver) {
  const std::uint64_t before = h_.StateOf(1).sourced_at;
  const auto all = BeginAll(std::vector(100, Pipeline{{"INCR", "n"}}));
  h_.RunUntil([&] { return h_.StateOf(1).sourced_at > before; });
  h_.s.RunFor(milliseconds(20));
  h_.Kill(1);
  EXPECT_THAT(AwaitAll(all), testing::UnorderedElementsAreArray(NumbersUpTo(100)));
}

TEST_F(SharedWritesTest, EveryConnectionIsToldOfAnUnknownOutcome) {
  h_.Isolate(2);
  const auto all = BeginAll(std::vector(5, Pipeline{{"INCR", "n"}}));
  h_.s.RunFor(node::HomeRequests::kPatience);
  EXPECT_THAT(AwaitAll(all), testing::Each(testing::HasSubstr("perhaps")));
}

}  // namespace
}  // namespace meridian::sim

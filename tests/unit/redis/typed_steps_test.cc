// The steps that HTTP routes and restores send, against a whole node.

#include "api/typed_steps.h"

#include <cmath>

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class TypedStepsTest : public RedisFixture {
 protected:
  api::ClientAnswer Do(const api::Transact& step) {
    return *api::DecodeAnswer(node.Answer(api::EncodeCommand(api::KeyCommand(step))));
  }

  const api::OnKey board_{"first", "board"};
};

TEST_F(TypedStepsTest, ScoresAreSetIncrementedRankedAndRemoved) {
  const Bytes odd = "a\r\n$1\r\n";
  Do(api::SetScoreStep(board_, odd, "-inf"));
  EXPECT_EQ(std::get<0>(api::StandingIn(Do(api::SetScoreStep(board_, "b", "2")), true)).score, 2);
  EXPECT_EQ(std::get<0>(api::StandingIn(Do(api::AddToScoreStep(board_, "b", ".5")), true)).score,
            2.5);
  const auto standing = std::get<0>(api::StandingIn(Do(api::ReadScoreStep(board_, "b")), false));
  EXPECT_EQ(std::pair(standing.rank, standing.reverse_rank), std::pair(1L, 0L));
  EXPECT_FALSE(std::get<0>(api::StandingIn(Do(api::ReadScoreStep(board_, "c")), false)).score);
  Say("EXPIRE board 10");
  const auto ranked = std::get<0>(
      api::RankedMembersIn(Do(api::ReadRankingStep(board_, {"-inf", "inf", true, 0, 9}))));
  EXPECT_THAT(ranked.members,
              testing::ElementsAre(testing::Pair("b", 2.5), testing::Pair(odd, -HUGE_VAL)));
  EXPECT_EQ(ranked.size, 2);
  EXPECT_EQ(ranked.ttl_ms, 10'000U);
  EXPECT_EQ(std::get<0>(api::NumberOfStep(Do(api::RemoveScoreStep(board_, "b")))), 1);
}

TEST_F(TypedStepsTest, FailuresAreToldApart) {
  using Cause = api::StepFailure::Cause;
  const api::Increment most{{"first", "board", {}, api::CounterElement()}, INT64_MAX};
  EXPECT_EQ(std::get<0>(api::NumberOfStep(Do(api::LargeIncrementStep(most)))), INT64_MAX);
  const api::StepFailure refused =
      std::get<1>(api::NumberOfStep(Do(api::LargeIncrementStep(most))));
  EXPECT_EQ(refused.cause, Cause::kRefused);
  EXPECT_EQ(refused.message, "increment or decrement would overflow");
  EXPECT_EQ(std::get<1>(api::StandingIn(Do(api::ReadScoreStep(board_, "b")), false)).cause,
            Cause::kWrongType);
  for (const Bytes reply : {"", ":", ":1", ":1\r\nx", "*1\r\n", "*9\r\n$99\r\nx\r\n"}) {
    const api::ClientAnswer one{.values = {api::EncodeResult({{}, {reply}})}};
    EXPECT_EQ(std::get<1>(api::NumberOfStep(one)).cause, Cause::kDamaged) << reply;
    const api::ClientAnswer three{.values = {api::EncodeResult({{}, {reply, reply, reply}})}};
    EXPECT_EQ(std::get<1>(api::RankedMembersIn(three)).cause, Cause::kDamaged) << reply;
  }
}

// A sequencer of release 0.3 runs these too.
TEST_F(TypedStepsTest, AStepIsWhatARedisClientWouldSend) {
  const Unit same{.commands = {{"zincrby", "board", "5", "b"}, {"zscore", "board", "b"}}};
  EXPECT_EQ(api::EncodeKeyCommand(api::AddToScoreStep(board_, "b", "5")),
            api::EncodeKeyCommand(TransactOf("first", same)));
}

}  // namespace
}  // namespace meridian::redis

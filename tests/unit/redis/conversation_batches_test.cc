#include <gmock/gmock.h>

#include "redis/conversation.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class ConversationBatchesTest : public RedisFixture {
 protected:
  Conversation::Batch TakeBatchOf(const Bytes& lines) {
    conversation->Receive(node.now(), lines);
    return TakeOnlyBatch();
  }
  Conversation::Batch TakeOnlyBatch() {
    const std::vector<Conversation::Outgoing> all = conversation->TakeBatches();
    EXPECT_EQ(all.size(), 1U);
    return std::get<Conversation::Batch>(all.at(0));
  }
  static api::ClientAnswer AnswerWith(const Bytes& reply) {
    return {.result = api::ProgramResult{.replies = {reply}}};
  }
};

TEST_F(ConversationBatchesTest, EachStepIsAnsweredInItsPlaceOrEncoded) {
  const Conversation::Batch batch = TakeBatchOf("GET a\r\nGET b\r\nGET c\r\n");
  const std::vector<api::Step>& steps = batch.exchange->steps;
  ASSERT_EQ(steps.size(), 3U);
  EXPECT_EQ(api::OnKeyOf(*steps[1].command).key, "b");
  *steps[0].answer = AnswerWith(Text("here"));
  *steps[1].body = api::EncodeAnswer(AnswerWith(Text("forwarded")));
  *steps[2].answer = api::Refused(api::Status::kBadRequest, "no");
  conversation->OnAnswer(node.now(), batch, {});
  EXPECT_EQ(conversation->TakeReplies(), Text("here") + Text("forwarded") + "-ERR no\r\n");
}

TEST_F(ConversationBatchesTest, ARefusalOfTheBatchOverridesWhatItsStepsHave) {
  const Conversation::Batch batch = TakeBatchOf("GET a\r\nGET b\r\n");
  *batch.exchange->steps[0].answer = AnswerWith(Text("unsynced"));
  *batch.exchange->steps[1].body = api::EncodeAnswer(AnswerWith(Text("unsynced")));
  conversation->OnAnswer(node.now(), batch,
                         api::EncodeAnswer(api::Refused(api::Status::kBadRequest, "no")));
  EXPECT_EQ(conversation->TakeReplies(), "-ERR no\r\n-ERR no\r\n");
}

TEST_F(ConversationBatchesTest, AStepThatIsSentAgainHasNothingOfItsFirstAnswer) {
  const Conversation::Batch first = TakeBatchOf("GET a\r\nGET b\r\n");
  for (const api::Step& step : first.exchange->steps)
    *step.body = api::EncodeAnswer({.result = api::ProgramResult{.wanted_room = 50'000}});
  conversation->OnAnswer(node.now(), first, {});
  const Conversation::Batch second = TakeOnlyBatch();
  for (const api::Step& step : second.exchange->steps) {
    EXPECT_GE(api::WriteIn<api::Transact>(*step.command)->room, 50'000U);
    *step.answer = AnswerWith(Text("large"));
  }
  conversation->OnAnswer(node.now(), second, {});
  EXPECT_EQ(conversation->TakeReplies(), Text("large") + Text("large"));
}

// The node may still be at work when the client has gone.
TEST_F(ConversationBatchesTest, TheStepsOutlastTheirConnection) {
  Conversation::Batch batch = TakeBatchOf("MSET a 1 b 2\r\nSET c 3\r\n");
  const std::weak_ptr<const api::Program> program =
      api::WriteIn<api::Transact>(*batch.exchange->steps[0].command)->commands;
  Connect();
  ASSERT_FALSE(program.expired());
  node.AnswerAll({{{1}, {}, batch.exchange}});
  batch = {};
  EXPECT_TRUE(program.expired());
  EXPECT_EQ(Say("MGET a b c"), "*3\r\n" + Text("1") + Text("2") + Text("3"));
}

TEST_F(ConversationBatchesTest, ALoneStepAndALargeOneTravelAlone) {
  const Bytes half(90'000, 'x');
  conversation->Receive(node.now(), "GET a\r\n*5\r\n$4\r\nMSET\r\n" + Text("{k}1") + Text(half) +
                                        Text("{k}2") + Text(half));
  const auto is_alone = testing::VariantWith<Conversation::Request>(testing::_);
  EXPECT_THAT(conversation->TakeBatches(), testing::ElementsAre(is_alone, is_alone));
}

}  // namespace
}  // namespace meridian::redis

#include "node/homes/shared_writes.h"

#include <gmock/gmock.h>

#include "api/home_program.h"

namespace meridian::node {
namespace {

class GroupsOfWritesTest : public testing::Test {
 protected:
  using Sizes = std::vector<std::size_t>;
  static constexpr NamespaceId kJobs{4};

  static ClientStep WriteOf(std::size_t units = 1, api::Program program = {},
                            const Bytes& value = "v") {
    program.units.assign(units, {.commands = {{"SET", "k", value}}});
    ClientStep write{{}, api::HomeStepOf("jobs", std::move(program), true)};
    write.step.is_shareable = true;
    write.step.room = 1000 * units;
    return write;
  }
  static api::ClientAnswer AnswerWithUnits(std::size_t count) {
    api::HomeResult result;
    for (std::size_t i = 0; i < count; ++i) result.units.push_back({{std::to_string(i)}});
    return api::HomeAnswerOf(api::EncodeHomeResult(result), {.home = {2}, .log_end = "end"});
  }
  void Add(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) shared_.Add(kJobs, WriteOf());
  }
  Sizes DueAfter(Duration time) {
    Sizes sizes;
    for (const auto& group : shared_.TakeDue(start_ + time)) sizes.push_back(group.members.size());
    return sizes;
  }

  const Instant start_{std::chrono::seconds(1)};
  SharedWrites shared_;
};

TEST_F(GroupsOfWritesTest, ALoneClientNeverWaits) {
  for (int i = 0; i < 3; ++i) {
    Add(1);
    EXPECT_EQ(DueAfter({}), Sizes{1});
    shared_.OnEnded(kJobs);
    EXPECT_EQ(shared_.NextDeadline(), kNever);
  }
}

TEST_F(GroupsOfWritesTest, WritesWaitUntilTheRequestBeforeThemIsOldOrHasEnded) {
  Add(2);
  EXPECT_EQ(DueAfter({}), Sizes{2});
  Add(3);
  EXPECT_EQ(DueAfter(SharedWrites::kLinger / 2), Sizes{});
  EXPECT_EQ(shared_.waiting(), 3U);
  EXPECT_EQ(shared_.NextDeadline(), start_ + SharedWrites::kLinger);
  EXPECT_EQ(DueAfter(SharedWrites::kLinger), Sizes{3});
  Add(4);
  shared_.OnEnded(kJobs);
  EXPECT_EQ(DueAfter(SharedWrites::kLinger), Sizes{});
  shared_.OnEnded(kJobs);
  EXPECT_LE(shared_.NextDeadline(), start_);
  EXPECT_EQ(DueAfter(SharedWrites::kLinger), Sizes{4});
}

TEST_F(GroupsOfWritesTest, FullGroupsAndRepeatsLeaveAtOnceAndDelayNobody) {
  Add(1);
  EXPECT_EQ(DueAfter({}), Sizes{1});
  Add(SharedWrites::kStepsMax + 2);
  shared_.AddAlone(kJobs, WriteOf());
  EXPECT_EQ(DueAfter(SharedWrites::kLinger / 2), (Sizes{SharedWrites::kStepsMax, 1}));
  EXPECT_EQ(DueAfter(SharedWrites::kLinger), Sizes{2});
}

TEST_F(GroupsOfWritesTest, AGroupHasOneDatabaseProtocolSetOfRightsAndListOfScripts) {
  for (int i = 0; i < 2; ++i) {
    Add(1);
    shared_.Add({5}, WriteOf());
    shared_.Add(kJobs, WriteOf(1, {.is_resp3 = true}));
    shared_.Add(kJobs, WriteOf(1, {.may_use_all = true}));
    shared_.Add(kJobs, WriteOf(1, {.names = {Bytes(SharedWrites::kBytesMax - 100, 's')}}));
  }
  EXPECT_EQ(DueAfter({}), Sizes(5, 2));
}

TEST_F(GroupsOfWritesTest, AGroupStaysSmall) {
  for (int i = 0; i < 5; ++i)
    shared_.Add(kJobs, WriteOf(1, {}, Bytes(SharedWrites::kBytesMax / 3, 'v')));
  EXPECT_EQ(DueAfter({}), (Sizes{2, 2, 1}));
  EXPECT_FALSE(SharedWrites::MayShare(WriteOf(1, {}, Bytes(SharedWrites::kBytesMax, 'v')).step));
}

TEST_F(GroupsOfWritesTest, AReadNeverTravelsWithTheRightToWrite) {
  api::Transact step = WriteOf().step;
  EXPECT_TRUE(SharedWrites::MayShare(step));
  step.writes = false;
  EXPECT_FALSE(SharedWrites::MayShare(step));
}

TEST_F(GroupsOfWritesTest, TheJoinedStepHasAllUnitsAndTheLeastRoom) {
  const api::Transact joined = JoinSteps({WriteOf(3), WriteOf(2), WriteOf(4)});
  EXPECT_EQ(joined.commands->units.size(), 9U);
  EXPECT_EQ(joined.room, 2000U);
  EXPECT_EQ(joined.ProgramBytes(), joined.EncodeCommands().size());
}

TEST_F(GroupsOfWritesTest, AnAnswerThatEndsEarlyGoesToTheFirstMembers) {
  const auto answers = SplitAnswer(AnswerWithUnits(3), {WriteOf(2), WriteOf(2), WriteOf(1)});
  ASSERT_EQ(answers.size(), 2U);
  EXPECT_EQ(api::HomeResultIn(answers[0]).value().units.size(), 2U);
  const api::HomeResult second = api::HomeResultIn(answers[1]).value();
  ASSERT_EQ(second.units.size(), 1U);
  EXPECT_THAT(second.units[0].replies, testing::ElementsAre("2"));
  EXPECT_EQ(api::HomeNoteIn(answers[1]).log_end, "end");
}

TEST_F(GroupsOfWritesTest, NobodyIsSentAgainAfterADamagedAnswer) {
  for (const api::ClientAnswer& damaged : {api::HomeAnswerOf("?", {}), AnswerWithUnits(3)}) {
    const auto answers = SplitAnswer(damaged, {WriteOf(), WriteOf()});
    ASSERT_EQ(answers.size(), 2U);
    EXPECT_TRUE(answers[0].maybe && answers[1].maybe);
  }
}

}  // namespace
}  // namespace meridian::node

// What a coordinator has to do with the process that it was before a restart, which is nothing; and
// deletes, which are a get and a put where the own copy may know too little.

#include "local/coordinator/coordinator.h"

#include "support/coordinator_fixture.h"

namespace meridian::local {
namespace {

class CoordinatorTest : public CoordinatorFixture {
 protected:
  CoordinatorTest() { coordinator_.Start(); }
};

TEST_F(CoordinatorTest, AnAckToAnEarlierLifeDoesNotCount) {
  coordinator_.Put(At(0), PutOf("milk"));
  const std::uint64_t before = SentOf<Replicate>(node_.End())[0].message.id;
  LocalNode again(1, node_.disk);
  Coordinator coordinator(again.ring, again.turn, again.replica, again.hints, again.liveness, {});
  coordinator.Start();
  coordinator.Put(At(0), PutOf("bread"));
  coordinator.OnReplicateAck({2}, before);
  coordinator.OnReplicateAck({3}, before);
  EXPECT_TRUE(coordinator.TakeOutcomes(At(0)).empty());
}

TEST_F(CoordinatorTest, AnAnswerToAnEarlierLifeIsNotTaken) {
  coordinator_.Get(At(0), GetOf(2));
  const std::uint64_t before = SentOf<ReadRow>(node_.End())[0].message.id;
  LocalNode again(1, node_.disk);
  Coordinator coordinator(again.ring, again.turn, again.replica, again.hints, again.liveness, {});
  coordinator.Start();
  coordinator.Get(At(0), GetOf(2, KeyOf("bread")));
  coordinator.OnRowRead(At(1), {2}, {before, Written({}, {kA, 1}, "milk")});
  EXPECT_TRUE(coordinator.TakeOutcomes(At(0)).empty());
}

TEST_F(CoordinatorTest, NothingIsWrittenBeforeTheIncarnationIsDurable) {
  const topology::Ring ring(SmallTopology(), NodeOf(1));
  const MemoryDisk disk;
  Turn turn(ring.self(), disk);
  Replica replica(ring, turn);
  HintStore hints(ring, turn, {});
  const Liveness liveness;
  Coordinator coordinator(ring, turn, replica, hints, liveness, {});
  replica.Start();
  replica.minter().Begin({}, 0, 0);
  coordinator.Start();
  coordinator.Put(At(0), PutOf("milk"));
  coordinator.Get(At(0), GetOf());  // its id could be drawn again
  const std::vector<Outcome> outcomes = coordinator.TakeOutcomes(At(0));
  ASSERT_EQ(outcomes.size(), 2U);
  for (const Outcome& outcome : outcomes) {
    EXPECT_EQ(outcome.status, OutcomeStatus::kNotReady);
  }
  EXPECT_EQ(turn.Take().messages.size(), 0U);
  EXPECT_EQ(coordinator.in_flight(), 0U);
}

TEST_F(CoordinatorTest, ADeleteWithoutContextCoversWhatOthersHold) {
  PutNow("milk");
  const crdt::Row elsewhere = Written({}, {kA, 1}, "bread");
  const Outcome outcome = DeleteNow(elsewhere);
  EXPECT_EQ(outcome.status, OutcomeStatus::kDone);
  const crdt::Row row = node_.Read(kMilk);
  EXPECT_EQ(ValuesOf(row), std::vector<Bytes>{"(deleted)"});
  EXPECT_EQ(crdt::Join(elsewhere, row), row);
  EXPECT_EQ(coordinator_.in_flight(), 0U);
}

TEST_F(CoordinatorTest, ADeleteWithoutContextIsRefusedWhenNoQuorumCanBeRead) {
  PutNow("milk");
  Down({{2}, {3}});
  coordinator_.Put(At(0), PutOf(std::nullopt, {}, 1));
  const Outcome outcome = TakeOutcome();
  EXPECT_EQ(outcome.status, OutcomeStatus::kNothingObserved);
  EXPECT_EQ(outcome.reached, 1U);
  EXPECT_EQ(outcome.needed, 2U);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"milk"});
}

TEST_F(CoordinatorTest, ADeleteWithoutContextThatNobodyAnswersWritesNothing) {
  PutNow("milk");
  coordinator_.Put(At(0), PutOf(std::nullopt, {}, 1));
  EXPECT_TRUE(Undecided());
  for (const int at : {500, 1000, 1500, 2000}) TickAt(at);
  EXPECT_EQ(TakeOutcome().status, OutcomeStatus::kNothingObserved);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"milk"});
}

TEST_F(CoordinatorTest, ADeleteWithContextAsksNobody) {
  const Outcome put = PutNow("milk");
  coordinator_.Put(At(0), PutOf(std::nullopt, put.token, 1));
  const Output output = Sync();
  EXPECT_TRUE(SentOf<ReadRow>(output).empty());
  EXPECT_EQ(TakeOutcome().status, OutcomeStatus::kDone);
}

// What a quorum holds is given another end, whatever the own copy has.
TEST_F(CoordinatorTest, AnotherEndIsGivenToWhatAQuorumHolds) {
  const crdt::RowKey key = KeyOf("milk", kLast);
  PutNow("old", {}, key);
  const crdt::Stamp late{node_.Read(key).MaxStamp().packed + 100};
  crdt::Row elsewhere;
  elsewhere.context.Add({kA, 1});
  elsewhere.versions = {{{kA, 1}, late, "new", 0}};
  PutOrder order = PutOf(std::nullopt, {}, 1, key);
  const std::uint64_t end = EpochMilliseconds(At(5000).wall);
  order.edit = crdt::NewEnd{end};
  coordinator_.Put(At(0), std::move(order));
  EXPECT_TRUE(Undecided()) << "it reads first";
  const auto asked = SentOf<ReadRow>(node_.End());
  ASSERT_EQ(asked.size(), 1U);
  coordinator_.OnRowRead(At(0), {asked[0].to.number}, {asked[0].message.id, elsewhere});
  EXPECT_TRUE(Undecided());
  Sync();
  EXPECT_EQ(TakeOutcome().status, OutcomeStatus::kDone);
  const crdt::Row row = node_.Read(key);
  const crdt::Version* const shown = crdt::LastWriteIn(row, EpochMilliseconds(At(0).wall));
  ASSERT_NE(shown, nullptr);
  EXPECT_EQ(*shown, elsewhere.versions[0]) << "the value is not written again";
  EXPECT_EQ(crdt::ExpiryOf(row, *shown), end);
}

TEST_F(CoordinatorTest, WhatIsNotThereIsGivenNoEnd) {
  PutOrder order = PutOf(std::nullopt, {}, 1, KeyOf("milk", kLast));
  order.edit = crdt::NewEnd{EpochMilliseconds(At(5000).wall)};
  coordinator_.Put(At(0), std::move(order));
  EXPECT_TRUE(Undecided());
  const auto asked = SentOf<ReadRow>(node_.End());
  ASSERT_EQ(asked.size(), 1U);
  coordinator_.OnRowRead(At(0), {asked[0].to.number}, {asked[0].message.id, {}});
  const Outcome outcome = TakeOutcome();
  EXPECT_EQ(outcome.status, OutcomeStatus::kDone);
  EXPECT_EQ(outcome.dot, crdt::Dot{});
  EXPECT_TRUE(node_.End().writes.writes.empty());
}

// Of another region's making: asked for here, and when it is not found, there.
TEST_F(CoordinatorTest, ADeleteLooksForTheWriteThatItNames) {
  PutNow("milk");
  const crdt::Row elsewhere = Written({}, {kA, 1}, "bread");
  crdt::ContextToken named;
  named.own = crdt::Dot{kA, 1};
  coordinator_.Put(At(0), PutOf(std::nullopt, named, 1));
  EXPECT_TRUE(Undecided());
  auto asked = SentOf<ReadRow>(node_.End());
  ASSERT_EQ(asked.size(), 1U);
  coordinator_.OnRowRead(At(0), {asked[0].to.number}, {asked[0].message.id, {}});
  EXPECT_TRUE(Undecided());
  asked = SentOf<ReadRow>(node_.End());
  ASSERT_EQ(asked.size(), 1U);
  coordinator_.OnRowRead(At(0), {asked[0].to.number}, {asked[0].message.id, {}});
  EXPECT_TRUE(Undecided()) << "the other region has not answered";
  coordinator_.OnRowElsewhere(At(0), {asked[0].message.id, {2}, elsewhere});
  EXPECT_TRUE(Undecided());
  Sync();
  EXPECT_EQ(TakeOutcome().status, OutcomeStatus::kDone);
  const crdt::Row row = crdt::Join(elsewhere, node_.Read(kMilk));
  EXPECT_EQ(ValuesOf(row), (std::vector<Bytes>{"(deleted)", "milk"}));
}

}  // namespace
}  // namespace meridian::local

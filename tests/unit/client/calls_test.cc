#include "client/calls.h"

#include <gtest/gtest.h>

#include "base/hash.h"

namespace meridian::client {
namespace {

using namespace std::chrono_literals;
using api::ClientAnswer;
using api::Status;

const RegionId kRegion{1};
const Instant kStart{1000s};
const Instant kNodeClock{70s};  // at kStart

topology::Topology ThreeNodes() {
  topology::Topology topology;
  topology::Region region{kRegion, "us-east", {}, {}};
  for (std::uint32_t id = 1; id <= 3; ++id) {
    topology::Node node;
    node.id = {id};
    node.name = "us-east-" + std::to_string(id);
    node.rack = std::string(1, static_cast<char>('a' + id));
    region.nodes.push_back(node);
  }
  topology.regions = {region, {RegionId{2}, "eu-west", {}, {}}};
  topology.placements = {{PlacementId{1}, "here", {{kRegion, 3}}},
                         {PlacementId{2}, "there", {{RegionId{2}, 3}}}};
  topology.namespaces.push_back({NamespaceId{1}, "default", PlacementId{1}});
  topology.namespaces.push_back({NamespaceId{2}, "far", PlacementId{2}});
  return topology;
}

class CallsTest : public ::testing::Test {
 protected:
  CallsTest() {
    for (const std::uint32_t node : {1U, 2U, 3U}) TellClock({node}, kNodeClock);
  }
  void TellClock(NodeId node, Instant clock) {
    calls_.Receive(now_, node, Calls::kClockId, api::EncodeAnswer(api::AnswerWithClock(clock)));
  }
  void Start(const Bytes& key, Duration timeout = 5s) {
    Start(api::Get{{"default", key}}, timeout);
  }
  void StartPut(const Bytes& key, Duration timeout = 5s) {
    Start(api::Put{{"default", key}}, timeout);
  }
  void Start(const api::KeyCommand& command, Duration timeout = 5s) {
    calls_.Start(now_, command, timeout, [this](const ClientAnswer& answer, CallFigures figures) {
      answers_.push_back(answer);
      attempts_.push_back(figures.attempts);
    });
  }
  // What left, and what ended, since the last time.
  std::vector<Calls::Send> Turn() {
    for (Calls::Finished& done : calls_.TakeFinished()) done.callback(done.answer, done.figures);
    return calls_.TakeSends();
  }
  Calls::Send OneSend() {
    const auto sends = Turn();
    EXPECT_EQ(sends.size(), 1U);
    return sends.empty() ? Calls::Send{} : sends[0];
  }
  // Lets the next thing that is due happen.
  void Pass() {
    now_ = calls_.NextDeadline();
    calls_.Tick(now_);
  }
  void Answer(const Calls::Send& send, Status status, bool maybe = false) {
    ClientAnswer answer;
    answer.status = status;
    answer.maybe = maybe;
    if (status != Status::kOk) answer.message = "because";
    calls_.Receive(now_, send.to, send.id, api::EncodeAnswer(answer));
  }
  std::vector<NodeId> ListOf(const Bytes& key) const {
    const auto table = topology::PartitionTable::Build(topology_, kRegion);
    const Token token = TokenOf(NamespaceId{1}, key);
    return table.ListOf(PlacementId{1}, PartitionOf(token, topology_.partition_bits))->nodes;
  }

  topology::Topology topology_ = ThreeNodes();
  Calls calls_{topology_, kRegion, 4, Random(1), Contributor("me")};
  Instant now_ = kStart;
  std::vector<ClientAnswer> answers_;
  std::vector<std::uint32_t> attempts_;
};

TEST_F(CallsTest, WhatIsTooLargeIsNotSent) {
  Start(api::Put{{"default", "key"}, Bytes((1 << 20) + 1, 'v')});
  Start(api::Put{{"default", Bytes(1025, 'k')}, "v"});
  Start(api::Put{{"default", "key"}, "v", Bytes(100'000, 'c')});
  EXPECT_TRUE(Turn().empty());
  ASSERT_EQ(answers_.size(), 3U);
  EXPECT_EQ(answers_[0].status, Status::kTooLarge);
  EXPECT_NE(answers_[0].message.find("1048577 bytes; at most 1048576"), Bytes::npos);
  EXPECT_EQ(answers_[1].status, Status::kTooLarge);
  EXPECT_EQ(answers_[2].status, Status::kBadRequest);
  EXPECT_FALSE(answers_[0].maybe);
}

TEST_F(CallsTest, ACallGoesToTheFirstPrimaryOfItsKey) {
  for (const Bytes key : {"a", "b", "c", "d"}) {
    Start(key);
    EXPECT_EQ(OneSend().to, ListOf(key)[0]) << key;
  }
}

TEST_F(CallsTest, AnAnswerEndsTheCallAtOnce) {
  Start("a");
  Answer(OneSend(), Status::kOk);
  Turn();
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(attempts_[0], 1U);
  EXPECT_EQ(calls_.in_flight(), 0U);
  EXPECT_EQ(calls_.NextDeadline(), kNever);
}

TEST_F(CallsTest, WithoutAnAnswerTheNextPrimariesAreTriedUntilTheDeadline) {
  StartPut("a");
  std::vector<NodeId> tried{OneSend().to};
  while (answers_.empty()) {
    Pass();
    for (const Calls::Send& send : Turn()) tried.push_back(send.to);
  }
  EXPECT_EQ(tried, ListOf("a"));
  EXPECT_EQ(now_, kStart + 5s);
  EXPECT_EQ(answers_[0].status, Status::kTimeout);
  EXPECT_TRUE(answers_[0].maybe);
  EXPECT_EQ(calls_.figures().retries, 2U);
  EXPECT_EQ(calls_.figures().timeouts, 3U);
  EXPECT_EQ(calls_.figures().maybes, 1U);
}

TEST_F(CallsTest, AReadThatFailsIsNeverMaybe) {
  Start("a");
  Turn();
  while (answers_.empty()) {
    Pass();
    Turn();
  }
  EXPECT_FALSE(answers_[0].maybe);
}

TEST_F(CallsTest, ARefusalIsRetriedElsewhereAtOnceAndOnceAllRefusedAfterAPause) {
  Start("a");
  for (const NodeId node : ListOf("a")) {
    const auto send = OneSend();
    EXPECT_EQ(send.to, node);
    Answer(send, Status::kUnavailable);
  }
  EXPECT_TRUE(Turn().empty());
  Pass();
  EXPECT_GT(now_, kStart);
  EXPECT_LT(now_, kStart + 50ms);
  Answer(OneSend(), Status::kOk);
  Turn();
  EXPECT_EQ(attempts_, std::vector<std::uint32_t>{4});
}

TEST_F(CallsTest, AnOverloadedNodeIsNotFollowedByAnotherAtOnce) {
  Start("a");
  Answer(OneSend(), Status::kOverloaded);
  EXPECT_TRUE(Turn().empty());
  Pass();
  EXPECT_GT(now_, kStart);
  const auto second = OneSend();
  EXPECT_EQ(second.to, ListOf("a")[1]);
  Answer(second, Status::kOk);
  Turn();
  EXPECT_EQ(attempts_, std::vector<std::uint32_t>{2});
}

TEST_F(CallsTest, AStrictCallEndsWhenAllHaveRefusedIt) {
  Start(api::Get{{"default", "a", {.sloppy = false}}});
  for (int i = 0; i < 3; ++i) Answer(OneSend(), Status::kUnavailable);
  Turn();
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].status, Status::kUnavailable);
  EXPECT_EQ(now_, kStart);
}

// What was at the node may have been done; what is asked later does not go there for a while.
TEST_F(CallsTest, CallsAtALostNodeGoToTheNextPrimaryAtOnce) {
  StartPut("a", 100ms);
  const NodeId lost = OneSend().to;
  calls_.Lost(now_, lost);
  const auto second = OneSend();
  EXPECT_EQ(second.to, ListOf("a")[1]);
  Start("a");
  EXPECT_EQ(OneSend().to, ListOf("a")[1]);
  EXPECT_EQ(calls_.figures().lost, 1U);
  while (answers_.empty()) {
    Pass();
    Turn();
  }
  EXPECT_TRUE(answers_[0].maybe);
  EXPECT_TRUE(answers_[0].message.starts_with("perhaps done: ")) << answers_[0].message;
}

TEST_F(CallsTest, ANodeThatIsLostAfterItAnsweredChangesNothing) {
  Start("a");
  const auto send = OneSend();
  Answer(send, Status::kOk);
  calls_.Lost(now_, send.to);
  EXPECT_TRUE(Turn().empty());
  EXPECT_EQ(answers_.size(), 1U);
}

TEST_F(CallsTest, ARegionThatRefusesUntilTheDeadlineIsToldInItsOwnWords) {
  StartPut("a", 200ms);
  while (answers_.empty()) {
    for (auto sends = Turn(); !sends.empty(); sends = Turn()) {
      for (const Calls::Send& send : sends) Answer(send, Status::kUnavailable);
    }
    if (answers_.empty() && calls_.in_flight() > 0) Pass();
  }
  EXPECT_EQ(answers_[0].status, Status::kUnavailable);
  EXPECT_EQ(answers_[0].message, "because");
  EXPECT_FALSE(answers_[0].maybe);
  EXPECT_LE(now_, kStart + 200ms);
}

TEST_F(CallsTest, ABadRequestIsNotRetried) {
  Start("a");
  Answer(OneSend(), Status::kBadRequest);
  EXPECT_TRUE(Turn().empty());
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].status, Status::kBadRequest);
}

TEST_F(CallsTest, ALateSuccessOfAnEarlierAttemptCounts) {
  Start("a");
  const auto first = OneSend();
  Pass();
  OneSend();
  Answer(first, Status::kOk);
  Turn();
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].status, Status::kOk);
}

// Else the caller could write again, and the second attempt come on top of that.
TEST_F(CallsTest, ALateSuccessOfAWriteIsToldWhenTheNextAttemptIsOver) {
  for (const bool answers : {true, false}) {
    StartPut("a");
    const auto first = OneSend();
    Pass();
    const auto second = OneSend();
    Answer(first, Status::kOk);
    EXPECT_TRUE(Turn().empty());
    EXPECT_TRUE(answers_.empty());
    if (answers) {
      Answer(second, Status::kUnavailable);
    } else {
      Pass();
      EXPECT_EQ(now_, second.until);
    }
    EXPECT_TRUE(Turn().empty()) << "no third attempt";
    ASSERT_EQ(answers_.size(), 1U);
    EXPECT_EQ(answers_[0].status, Status::kOk);
    EXPECT_FALSE(answers_[0].maybe);
    answers_.clear();
    now_ += 2s;  // the silent node is asked again
  }
}

TEST_F(CallsTest, AWriteNamesItsEndOnTheClockOfItsNode) {
  StartPut("a");
  const auto command = api::DecodeCommand(OneSend().body);
  ASSERT_TRUE(command);
  const auto options = api::OnKeyOf(std::get<api::KeyCommand>(*command)).options;
  const Instant begin_by = PeerClock::Heard(options.begin_by_us);
  EXPECT_LE(begin_by, kNodeClock + 1s);
  EXPECT_GT(begin_by, kNodeClock + 990ms);
}

TEST_F(CallsTest, AWriteWaitsForTheClockOfItsNode) {
  now_ += 60s;  // what was heard is old
  StartPut("a");
  const auto question = OneSend();
  EXPECT_EQ(question.id, Calls::kClockId);
  EXPECT_EQ(question.to, ListOf("a")[0]);
  EXPECT_EQ(question.body, api::EncodeCommand(api::GetClock{}));
  StartPut("a");
  EXPECT_TRUE(Turn().empty()) << "it is asked already";
  TellClock(question.to, kNodeClock + 60s);
  EXPECT_EQ(Turn().size(), 2U);
  Start("b");
  EXPECT_NE(OneSend().id, Calls::kClockId) << "reads need none";
}

TEST_F(CallsTest, AWriteWhoseTokenIsRefusedTheClockFailsAtOnce) {
  now_ += 60s;
  StartPut("a");
  Answer(OneSend(), Status::kForbidden);
  EXPECT_TRUE(Turn().empty());
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].status, Status::kForbidden);
  EXPECT_FALSE(answers_[0].maybe);
}

TEST_F(CallsTest, AWriteToANodeThatDoesNotTellItsClockWasNotSentAndIsNotMaybe) {
  now_ += 60s;
  StartPut("a", 100ms);
  while (answers_.empty()) {
    for (const Calls::Send& send : Turn()) EXPECT_EQ(send.id, Calls::kClockId);
    if (answers_.empty()) Pass();
  }
  EXPECT_EQ(answers_[0].status, Status::kTimeout);
  EXPECT_FALSE(answers_[0].maybe);
}

TEST_F(CallsTest, ALateFailureOfAnEarlierAttemptDoesNot) {
  Start("a");
  const auto first = OneSend();
  Pass();
  const auto second = OneSend();
  Answer(first, Status::kBadRequest);
  Turn();
  EXPECT_TRUE(answers_.empty());
  Answer(second, Status::kOk);
  Turn();
  EXPECT_EQ(answers_.size(), 1U);
}

TEST_F(CallsTest, ASilentNodeIsAvoidedForASecondThenProvesItselfWithOneCall) {
  Start("a", 10s);
  const NodeId silent = OneSend().to;
  Pass();
  Answer(OneSend(), Status::kOk);
  Start("a", 10s);
  Answer(OneSend(), Status::kOk);
  EXPECT_NE(ListOf("a")[0], ListOf("a")[1]);

  Start("a");
  EXPECT_EQ(OneSend().to, ListOf("a")[1]);
  now_ += 1s;
  Start("a");
  const auto probe = OneSend();
  EXPECT_EQ(probe.to, silent);
  Start("a");
  EXPECT_EQ(OneSend().to, ListOf("a")[1]);
  Answer(probe, Status::kOk);
  Start("a");
  EXPECT_EQ(OneSend().to, silent);
}

TEST_F(CallsTest, WhatCannotBeSentIsTriedElsewhereAndLeavesNoDoubt) {
  StartPut("a", 100ms);
  while (answers_.empty()) {
    for (auto sends = Turn(); !sends.empty(); sends = Turn()) {
      for (const Calls::Send& send : sends) calls_.Undeliverable(now_, send.to, send.id);
    }
    if (answers_.empty() && calls_.in_flight() > 0) Pass();
  }
  EXPECT_EQ(answers_[0].status, Status::kUnavailable);
  EXPECT_FALSE(answers_[0].maybe);
  EXPECT_GT(attempts_[0], 2U);
}

TEST_F(CallsTest, MoreThanTheLimitInFlightIsRefusedAtOnce) {
  for (int i = 0; i < 5; ++i) Start("a");
  EXPECT_EQ(Turn().size(), 4U);
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].status, Status::kOverloaded);
  EXPECT_EQ(calls_.figures().refused, 1U);
}

TEST_F(CallsTest, OfANamespaceThatIsUnknownHereOrHeldElsewhereANodeTells) {
  for (const char* space : {"applied since", "far"}) {
    Start(api::Get{{space, "key"}});
    const Calls::Send send = OneSend();
    EXPECT_TRUE(calls_.TakeDoubt()) << "there may be another ring";
    const auto command = api::DecodeCommand(send.body);
    EXPECT_EQ(api::OnKeyOf(std::get<api::KeyCommand>(*command)).space, space);
    Answer(send, Status::kBadRequest);
  }
  Turn();
  ASSERT_EQ(answers_.size(), 2U);
  EXPECT_EQ(answers_[0].message, "because");
}

TEST_F(CallsTest, ACallOutlivesTheNamespaceThatItIsAbout) {
  Start("key");
  topology::Topology next = ThreeNodes();
  next.namespaces.erase(next.namespaces.begin());
  calls_.Follow(next, topology::PartitionTable::Build(next, kRegion));
  Answer(OneSend(), Status::kBadRequest);
  Turn();
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].message, "because");
}

TEST_F(CallsTest, TheNodeIsGivenLessTimeThanTheAttempt) {
  Start("a");
  EXPECT_EQ(OneSend().body, api::EncodeCommand(api::Get{{"default", "a", {.timeout_ms = 900}}}));
}

TEST_F(CallsTest, RubbishFromANodeIsIgnored) {
  Start("a");
  const auto send = OneSend();
  calls_.Receive(now_, send.to, send.id, "rubbish");
  calls_.Receive(now_, send.to, send.id + 7, "");
  Turn();
  EXPECT_TRUE(answers_.empty());
  EXPECT_EQ(calls_.in_flight(), 1U);
}

TEST_F(CallsTest, AnotherRingSendsCallsInFlightElsewhereToo) {
  Start("milk");
  const Calls::Send first = OneSend();
  topology::Topology next = ThreeNodes();
  std::erase_if(next.regions[0].nodes,
                [&](const topology::Node& node) { return node.id == first.to; });
  topology::Node fourth;
  fourth.id = {4};
  fourth.name = "us-east-4";
  fourth.rack = "e";
  next.regions[0].nodes.push_back(fourth);
  const topology::PartitionTable before = topology::PartitionTable::Build(ThreeNodes(), kRegion);
  calls_.Follow(next, topology::PartitionTable::Build(next, kRegion, &before));
  ClientAnswer refusal;
  refusal.status = Status::kUnavailable;
  calls_.Receive(now_, first.to, first.id, api::EncodeAnswer(refusal));
  EXPECT_TRUE(calls_.TakeDoubt()) << "there may be another ring again";
  EXPECT_FALSE(calls_.TakeDoubt());
  EXPECT_NE(OneSend().to, first.to);
  for (int i = 0; i < 20; ++i) {
    Start("key" + std::to_string(i));
    const Calls::Send send = OneSend();
    EXPECT_NE(send.to, first.to) << "it is not of the ring any more";
    calls_.Receive(now_, send.to, send.id, api::EncodeAnswer({}));
  }
}

TEST_F(CallsTest, ADeleteWithoutContextIsNotRepeatedAfterSilence) {
  Start(api::Delete{{"default", "key"}});
  const auto first = OneSend();
  EXPECT_EQ(first.until, kStart + 5s) << "it has all the time";
  Pass();
  EXPECT_TRUE(Turn().empty());
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_EQ(answers_[0].status, Status::kTimeout);
  EXPECT_TRUE(answers_[0].maybe);
}

TEST_F(CallsTest, ADeleteWithoutContextIsRepeatedOnlyIfTheFirstHasDoneNothing) {
  Start(api::Delete{{"default", "key"}});
  Answer(OneSend(), Status::kUnavailable);
  const auto second = OneSend();
  calls_.Lost(now_, second.to);
  EXPECT_TRUE(Turn().empty()) << "the second may have been done";
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_TRUE(answers_[0].maybe);

  Start(api::Delete{{"default", "key"}, "what was read"});
  calls_.Lost(now_, OneSend().to);
  EXPECT_EQ(Turn().size(), 1U) << "it deletes no more than was read";
}

api::Increment IncrementIn(const Calls::Send& send) {
  const auto command = api::DecodeCommand(send.body);
  return std::get<api::Increment>(
      std::get<api::WriteCommand>(std::get<api::KeyCommand>(command.value())));
}

TEST_F(CallsTest, AnIncrementIsTheSameOneHoweverOftenItIsSent) {
  Start(api::Increment{{"default", "a", {}, api::CounterElement()}, 5});
  const api::Increment first = IncrementIn(OneSend());
  EXPECT_EQ(first.contributor, "0.me");
  Pass();
  const api::Increment second = IncrementIn(OneSend());
  EXPECT_EQ(second.contributor, first.contributor);
  EXPECT_EQ(second.nth, first.nth);
  EXPECT_EQ(second.total, 5);
}

TEST_F(CallsTest, ARefusedIncrementThatALaterOneCarriesIsMaybe) {
  Start(api::Increment{{"default", "a", {}, api::CounterElement()}, 5});
  const Calls::Send first = OneSend();
  Start(api::Increment{{"default", "a", {}, api::CounterElement()}, 2});
  const Calls::Send second = OneSend();
  EXPECT_EQ(IncrementIn(second).total, 7);
  Answer(first, Status::kBadRequest);
  Answer(second, Status::kBadRequest);
  Turn();
  ASSERT_EQ(answers_.size(), 2U);
  EXPECT_TRUE(answers_[0].maybe);
  EXPECT_FALSE(answers_[1].maybe);
  EXPECT_EQ(calls_.figures().maybes, 1U);
}

TEST_F(CallsTest, AnIncrementThatNamesItsContributorIsSentAsItIs) {
  Start(api::Increment{{"default", "a", {}, api::CounterElement()}, 5, "0.order-17", 3, 9});
  const api::Increment sent = IncrementIn(OneSend());
  EXPECT_EQ(sent.contributor, "0.order-17");
  EXPECT_EQ(sent.nth, 3U);
  EXPECT_EQ(sent.total, 9);
}

TEST_F(CallsTest, KeysAreListedByAnyNodeAndByAnotherIfOneIsSilent) {
  calls_.Start(now_, api::ListKeys{"default", "user/"}, 5s,
               [this](const ClientAnswer& answer, CallFigures) { answers_.push_back(answer); });
  const Calls::Send first = OneSend();
  Pass();
  const Calls::Send second = OneSend();
  EXPECT_NE(second.to, first.to);
  const auto command = api::DecodeCommand(second.body);
  const auto keys = std::get<api::ListKeys>(std::get<api::ManyKeysCommand>(command.value()));
  EXPECT_EQ(keys.prefix, "user/");
  EXPECT_EQ(keys.timeout_ms, 1800U);
  Answer(second, Status::kOk);
  Turn();
  EXPECT_EQ(answers_.size(), 1U);
}

}  // namespace
}  // namespace meridian::client

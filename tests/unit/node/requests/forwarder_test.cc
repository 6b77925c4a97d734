#include "node/requests/forwarder.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::node {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// Node 1 of four, and a key that the other three hold.
class ForwarderTest : public ::testing::Test {
 protected:
  ForwarderTest() {
    for (const std::uint32_t node : {2U, 3U, 4U}) forwarder.OnPeerIncarnation(Node(node), 77);
  }

  api::OnKey TheirKey() const {
    for (int i = 0;; ++i) {
      const api::OnKey on{"default", "key" + std::to_string(i)};
      if (!ring.IsMine(PlaceOf(ring, on))) return on;
    }
  }
  void Start(const api::KeyCommand& command, Duration timeout = 4s) {
    KeyRequest request{command};
    ASSERT_FALSE(Resolve(ring, signer, request));
    forwarder.Start(At(1s), 5, std::move(request), timeout);
  }
  void StartPut() { Start(api::Put{TheirKey(), "value"}); }
  // It must run once, and any replica may run it.
  void StartIncrement() {
    api::OnKey counter = TheirKey();
    counter.element = api::CounterElement();
    Start(api::Increment{counter, 1});
  }
  // What is forwarded; peers tell their clocks, 50 s ahead of the one here, when they are asked.
  std::vector<std::pair<ProcessId, local::Forward>> Sends(Moment now = At(1s)) {
    auto sent = Sent<local::Forward>(turn.Take());
    if (sent.size() != 1 || sent[0].second.request != api::EncodeCommand(api::GetClock{})) {
      return sent;
    }
    EXPECT_EQ(sent[0].second.id, kClockId);
    TellClock(now, sent[0].first);
    return Sent<local::Forward>(turn.Take());
  }
  void TellClock(Moment now, ProcessId from) {
    const auto clock = api::AnswerWithClock(now.monotonic + 50s);
    forwarder.OnForwarded(now, from, {kClockId, api::EncodeAnswer(clock)});
  }
  static std::uint64_t BeginByOf(const local::Forward& forward) {
    const auto command = api::DecodeCommand(forward.request);
    return api::OnKeyOf(std::get<api::KeyCommand>(*command)).options.begin_by_us;
  }
  void Answer(Moment now, ProcessId from, api::Status status) {
    api::ClientAnswer answer;
    answer.status = status;
    forwarder.OnForwarded(now, from, {5, api::EncodeAnswer(answer)});
  }
  // The answer that it ended with, if it has ended.
  std::optional<api::ClientAnswer> Ended() {
    const auto ended = forwarder.TakeEnded();
    if (ended.empty()) return std::nullopt;
    EXPECT_EQ(ended[0].id, 5U);
    return *api::DecodeAnswer(ended[0].answer.value());
  }

  static constexpr std::uint64_t kClockId = ~std::uint64_t{5};
  const topology::Ring ring{ThreeRegions(), Node(1)};
  const PlainSigner signer;
  MemoryDisk disk;
  Turn turn{Node(1), disk};
  local::Liveness liveness;
  Forwarder forwarder{ring, turn, liveness};
};

TEST_F(ForwarderTest, ATryOfAWriteNamesItsEndOnTheClockOfItsReceiver) {
  StartPut();
  const auto sent = Sends();
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].second.incarnation, 77U);
  const Instant begin_by = PeerClock::Heard(BeginByOf(sent[0].second));
  EXPECT_LE(begin_by, At(52s).monotonic) << "a quarter of the time";
  EXPECT_GT(begin_by, At(51990ms).monotonic);
  forwarder.Tick(At(2020ms));
  const auto next = Sends(At(2020ms));
  ASSERT_EQ(next.size(), 1U);
  EXPECT_NE(next[0].first, sent[0].first);
}

TEST_F(ForwarderTest, AWriteMayAnswerWithAValueAndNoClockIsTakenForIt) {
  StartIncrement();
  const ProcessId primary = Sends().at(0).first;
  TellClock(At(1s), primary);
  EXPECT_FALSE(Ended());
  forwarder.OnForwarded(At(1s), primary, {5, api::EncodeAnswer({api::Status::kOk, {"17"}})});
  const auto answer = Ended();
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->values, std::vector<Bytes>{"17"});
}

TEST_F(ForwarderTest, ARefusedQuestionForTheClockSaysNothingAboutTheCommand) {
  StartIncrement();
  const ProcessId primary = Sends().at(0).first;
  forwarder.OnRefused(At(1100ms), primary, {kClockId, 77, 77});
  forwarder.Tick(At(1200ms));
  EXPECT_TRUE(Sends(At(1200ms)).empty()) << "it may be running";
  Answer(At(1300ms), primary, api::Status::kOk);
  EXPECT_EQ(Ended().value().status, api::Status::kOk);
}

TEST_F(ForwarderTest, OnlyTheNodeThatRefusedForItsViewCanReleaseACommandThatRunsOnce) {
  StartIncrement();
  const ProcessId first = Sends().at(0).first;
  Answer(At(1s), first, api::Status::kUnavailable);
  const ProcessId second = Sends().at(0).first;
  forwarder.OnRefused(At(1s), second, {5, 77, 77});
  liveness.Set({second.number}, local::PeerState::kDown);
  forwarder.Tick(At(1020ms));
  EXPECT_EQ(Sends(At(1020ms)).at(0).first, second) << "a copy of the message may have run there";
  Answer(At(1030ms), second, api::Status::kUnavailable);
  const ProcessId third = Sends(At(1030ms)).at(0).first;
  EXPECT_TRUE(third != first && third != second);
}

TEST_F(ForwarderTest, ARefusalForTheViewByAnotherIncarnationLeavesTheOutcomeUnknown) {
  StartIncrement();
  forwarder.OnRefused(At(1s), Sends().at(0).first, {5, 78, 78});
  EXPECT_TRUE(Ended().value().maybe);
}

TEST_F(ForwarderTest, AWriteThatTimesOutAfterARefusalForTheViewMayHaveRun) {
  StartIncrement();
  forwarder.OnRefused(At(4995ms), Sends().at(0).first, {5, 77, 77});
  forwarder.Tick(At(5020ms));
  EXPECT_TRUE(Ended().value().maybe) << "a copy of the message may have run there";
}

TEST_F(ForwarderTest, ACommandThatRunsOnceIsNotSentToTheSuccessorOfTheNodeThatItIsBoundTo) {
  StartIncrement();
  const ProcessId primary = Sends().at(0).first;
  forwarder.OnRefused(At(1s), primary, {5, 77, 77});
  forwarder.OnPeerIncarnation(primary, 78);
  forwarder.Tick(At(1020ms));
  EXPECT_EQ(Sent<local::Forward>(turn.Take()).at(0).second.incarnation, 77U);
  forwarder.OnRefused(At(1030ms), primary, {kClockId, 77, 78});
  EXPECT_TRUE(Ended().value().maybe);
}

TEST_F(ForwarderTest, APutStaysWithTheNodeThatRefusedItForItsViewUntilThatHasAnswered) {
  StartPut();
  const auto [first, forward] = Sends().at(0);
  forwarder.OnRefused(At(1s), first, {5, 77, 77});
  liveness.Set({first.number}, local::PeerState::kDown);
  forwarder.Tick(At(1020ms));
  const auto [again, repeated] = Sends(At(1020ms)).at(0);
  EXPECT_EQ(again, first) << "a copy of the message may run there";
  EXPECT_EQ(BeginByOf(repeated), BeginByOf(forward));
  Answer(At(1030ms), first, api::Status::kBadRequest);
  EXPECT_FALSE(Ended().value().maybe) << "that node runs no further copy";
}

TEST_F(ForwarderTest, APutThatLeavesTheNodeThatRefusedItForItsViewMayHaveRunThere) {
  StartPut();
  const ProcessId first = Sends().at(0).first;
  forwarder.OnRefused(At(1s), first, {5, 77, 77});
  liveness.Set({first.number}, local::PeerState::kDown);
  forwarder.Tick(At(2020ms));
  const ProcessId second = Sends(At(2020ms)).at(0).first;
  EXPECT_NE(second, first) << "every copy of the message has expired";
  Answer(At(2030ms), second, api::Status::kBadRequest);
  EXPECT_TRUE(Ended().value().maybe);
}

TEST_F(ForwarderTest, APutIsDoneIfACopyOfARefusedMessageHasRun) {
  StartPut();
  const ProcessId first = Sends().at(0).first;
  forwarder.OnRefused(At(1s), first, {5, 77, 77});
  Answer(At(1005ms), first, api::Status::kOk);
  EXPECT_EQ(Ended().value().status, api::Status::kOk);
}

TEST_F(ForwarderTest, AnEarlierSuccessIsNotToldWhileACopyOfARefusedPutMayStillRun) {
  StartPut();
  const ProcessId first = Sends().at(0).first;
  forwarder.Tick(At(2020ms));
  const ProcessId second = Sends(At(2020ms)).at(0).first;
  forwarder.OnRefused(At(2030ms), second, {5, 77, 77});
  Answer(At(2035ms), first, api::Status::kOk);
  forwarder.Tick(At(2050ms));
  EXPECT_FALSE(Ended());
  forwarder.Tick(At(3050ms));
  EXPECT_EQ(Ended().value().status, api::Status::kOk);
}

TEST_F(ForwarderTest, AReadMayBeDoneAtAnyTime) {
  Start(api::Get{TheirKey()});
  EXPECT_EQ(BeginByOf(Sends().at(0).second), 0U);
}

// Else its client could write again, and the try that still runs come on top of that.
TEST_F(ForwarderTest, TheLateSuccessOfAWriteIsToldWhenTheNextTryIsOver) {
  StartPut();
  const ProcessId first = Sends().at(0).first;
  forwarder.Tick(At(2020ms));
  const ProcessId second = Sends(At(2020ms)).at(0).first;
  Answer(At(2100ms), first, api::Status::kOk);
  EXPECT_FALSE(Ended());
  Answer(At(2200ms), second, api::Status::kConflict);
  const auto answer = Ended();
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, api::Status::kOk);
}

TEST_F(ForwarderTest, TheLateSuccessOfAWriteWaitsNoLongerThanTheNextTry) {
  StartPut();
  const ProcessId first = Sends().at(0).first;
  forwarder.Tick(At(2020ms));
  EXPECT_EQ(Sends(At(2020ms)).size(), 1U);
  Answer(At(2100ms), first, api::Status::kOk);
  forwarder.Tick(At(3040ms));
  EXPECT_TRUE(Sends().empty()) << "no third try";
  const auto answer = Ended();
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, api::Status::kOk);
}

TEST_F(ForwarderTest, TheLateAnswerOfAReadIsToldAtOnceIfItIsOne) {
  Start(api::Get{TheirKey()});
  const ProcessId first = Sends().at(0).first;
  forwarder.Tick(At(2020ms));
  Answer(At(2100ms), first, api::Status::kTimeout);
  EXPECT_FALSE(Ended()) << "the next one may do better";
  Answer(At(2100ms), first, api::Status::kNotFound);
  EXPECT_TRUE(Ended());
}

TEST_F(ForwarderTest, AWriteIsNotSentBeforeTheClockOfItsReceiverIsKnown) {
  StartPut();
  const auto asked = Sent<local::Forward>(turn.Take());
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].second.request, api::EncodeCommand(api::GetClock{}));
  forwarder.Tick(At(2020ms));
  EXPECT_EQ(Sends(At(2020ms)).size(), 1U);
  TellClock(At(2100ms), asked[0].first);
  EXPECT_TRUE(Sends().empty()) << "another is at it";
  EXPECT_FALSE(Ended()) << "what has values is no answer to a write";
}

TEST_F(ForwarderTest, WhoWasOnlyAskedForItsClockHasDoneNothing) {
  StartPut();
  for (const Duration at : {2020ms, 3040ms, 4060ms}) {
    turn.Take();
    forwarder.Tick(At(at));
  }
  const auto ended = forwarder.TakeEnded();
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_FALSE(ended[0].answer) << "this node is to stand in";
  EXPECT_FALSE(ended[0].may_have_acted);
}

TEST_F(ForwarderTest, WhenNobodyElseIsLeftThisNodeIsToStandIn) {
  for (const std::uint32_t node : {2U, 3U, 4U}) liveness.Set({node}, local::PeerState::kDown);
  StartPut();
  EXPECT_TRUE(Sends().empty());
  const auto ended = forwarder.TakeEnded();
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_FALSE(ended[0].answer);
  EXPECT_FALSE(ended[0].may_have_acted);
  EXPECT_EQ(api::EncodeKeyCommand(ended[0].command),
            api::EncodeCommand(api::Put{TheirKey(), "value"}));
}

TEST_F(ForwarderTest, AStrictOneIsRefusedWhenNoPrimaryIsUp) {
  for (const std::uint32_t node : {2U, 3U, 4U}) liveness.Set({node}, local::PeerState::kDown);
  api::Put put{TheirKey(), "value"};
  put.options.sloppy = false;
  Start(put);
  const auto answer = Ended();
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, api::Status::kUnavailable);
  EXPECT_FALSE(answer->maybe);
}

TEST_F(ForwarderTest, AWriteThatASilentPrimaryGotIsPerhapsDoneWhenAllAreThenDown) {
  api::Put put{TheirKey(), "value"};
  put.options.sloppy = false;
  Start(put);
  ASSERT_EQ(Sends().size(), 1U);
  for (const std::uint32_t node : {2U, 3U, 4U}) liveness.Set({node}, local::PeerState::kDown);
  forwarder.Tick(At(2500ms));
  const auto answer = Ended();
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, api::Status::kUnavailable);
  EXPECT_TRUE(answer->maybe);
}

TEST_F(ForwarderTest, NobodyIsToldToRepeatAWriteThatMayBeDone) {
  Start(api::Delete{TheirKey()});
  ASSERT_EQ(Sends().size(), 1U);
  forwarder.Tick(At(5100ms));
  const auto answer = Ended();
  ASSERT_TRUE(answer);
  EXPECT_TRUE(answer->maybe);
  EXPECT_EQ(answer->message,
            "perhaps done: no replica of the key answered; the write may surface later");
}

// A primary says so if it has passed the write on to another one, which has died.
TEST_F(ForwarderTest, AWriteWithAReceiptIsTriedUntilItsOutcomeIsKnown) {
  for (const std::uint32_t node : {2U, 3U, 4U}) forwarder.Heard(At(1s), {node});
  Start(api::Transact{TheirKey()});
  Duration now = 1s;
  for (int retry = 0; retry < 3; ++retry) {
    const api::ClientAnswer unknown{.status = api::Status::kUnavailable, .maybe = true};
    forwarder.OnForwarded(At(now), Sends(At(now)).at(0).first, {5, api::EncodeAnswer(unknown)});
    Forwarder::Ended ended = forwarder.TakeEnded().at(0);
    ASSERT_TRUE(ended.retry && !ended.answer) << retry;
    EXPECT_EQ(ended.pauses, retry != 0);
    KeyRequest request{std::move(ended.command)};
    ASSERT_FALSE(Resolve(ring, signer, request));
    forwarder.Start(At(now), 5, std::move(request), 4s,
                    {.attempt = ended.retry, .pauses = ended.pauses});
    if (!ended.pauses) continue;
    EXPECT_TRUE(Sends(At(now)).empty());
    now += 30ms;
    forwarder.Tick(At(now));
  }
  Answer(At(now), Sends(At(now)).at(0).first, api::Status::kOk);
  EXPECT_EQ(Ended().value().status, api::Status::kOk);
}

}  // namespace
}  // namespace meridian::node

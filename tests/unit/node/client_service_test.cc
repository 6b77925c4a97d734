#include "node/client_service.h"

#include <gtest/gtest.h>

#include <set>

#include "support/commands.h"
#include "support/ring_fixture.h"

namespace meridian::node {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// A node of four and its services, as RingNode wires them; the others are played by the test.
class ClientServiceTest : public NodeFixture {
 protected:
  // A key that this node is a primary of, and one that it is not.
  const crdt::RowKey mine = KeyThat(true);
  const crdt::RowKey theirs = KeyThat(false);

  std::uint64_t Life() const { return node->replica().actor().packed; }

  // Peers that are asked for their clocks tell them at once.
  void Serve(Moment now, const api::Command& command) {
    NodeFixture::Serve(now, command);
    TellClocks(now);
  }
  void Receive(Moment now, ProcessId from, const local::RingMessage& message) {
    NodeFixture::Receive(now, from, message);
    TellClocks(now);
  }
  void Tick(Moment now) {
    NodeFixture::Tick(now);
    TellClocks(now);
  }
  void TellClocks(Moment now) {
    for (const auto& [to, forward] : Sent<local::Forward>(last)) {
      if (forward.request != api::EncodeCommand(api::GetClock{})) continue;
      const Bytes clock = api::EncodeAnswer(api::AnswerWithClock(now.monotonic));
      NodeFixture::Receive(now, to, local::Forwarded{forward.id, clock});
    }
  }

  api::Status StatusOf(const std::optional<api::ClientAnswer>& answer) {
    EXPECT_TRUE(answer);
    return answer ? answer->status : api::Status::kOk;
  }
};

TEST_F(ClientServiceTest, WhatCannotBeReadIsABadRequest) {
  node->Serve(At(1s), {{1}, "\x07nonsense"});
  End();
  EXPECT_EQ(StatusOf(Answer()), api::Status::kBadRequest);
}

TEST_F(ClientServiceTest, ObjectionsAreAnsweredAtOnce) {
  Serve(At(1s), api::Get{{"nothing", mine.key}});
  EXPECT_EQ(StatusOf(Answer()), api::Status::kBadRequest);
}

TEST_F(ClientServiceTest, AContextThatNoRegionHasGivenOutIsRefused) {
  Serve(At(1s), api::Put{{"default", mine.key}, "value", "invented"});
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kBadRequest);
  EXPECT_NE(answer->message.find("context"), std::string::npos);
}

TEST_F(ClientServiceTest, ANearlyFullDiskTakesDeletesButNoNewValues) {
  gauge.room = DiskRoom::kLow;
  Serve(At(1s), api::Put{{"default", mine.key}, "value"});
  const auto refusal = Answer();
  EXPECT_EQ(StatusOf(refusal), api::Status::kUnavailable);
  EXPECT_NE(refusal->message.find("the disk of us-east-1"), std::string::npos);
  EXPECT_FALSE(refusal->maybe);
  EXPECT_TRUE(Sent<local::Replicate>(last).empty());
  Serve(At(1s), api::Delete{{"default", mine.key}});
  EXPECT_FALSE(Sent<local::ReadRow>(last).empty()) << "it reads what it is to delete";
}

TEST_F(ClientServiceTest, AFullDiskStillReads) {
  gauge.room = DiskRoom::kNone;
  Serve(At(1s), api::Delete{{"default", mine.key}});
  EXPECT_EQ(StatusOf(Answer()), api::Status::kUnavailable);
  Serve(At(1s), api::Get{{"default", mine.key}});
  EXPECT_FALSE(Sent<local::ReadRow>(last).empty());
  gauge.room = DiskRoom::kPlenty;
  Serve(At(1s), api::Put{{"default", mine.key}, "value"});
  EXPECT_FALSE(Sent<local::Replicate>(last).empty()) << "there is room again";
}

TEST_F(ClientServiceTest, APutIsAnsweredWhenWReplicasHoldItDurably) {
  Serve(At(1s), api::Put{{"default", mine.key}, "value"});
  const auto sent = Sent<local::Replicate>(last);
  ASSERT_EQ(sent.size(), 2U) << "the other primaries";
  EXPECT_FALSE(Answer());
  Receive(At(1s), sent[0].first, local::ReplicateAck{{sent[0].second.id}});
  EXPECT_FALSE(Answer()) << "the copy here is not durable yet";
  MakeDurable(At(1s));
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kOk);
  EXPECT_FALSE(answer->context.empty());
}

TEST_F(ClientServiceTest, AGetShowsSiblingsOnceAndAnEmptyRowIsNotFound) {
  Serve(At(1s), api::Get{{"default", mine.key, {api::Level::kOne}}});
  EXPECT_EQ(StatusOf(Answer()), api::Status::kNotFound);
  for (const auto& [sequence, value] : {std::pair(1U, "milk"), {2U, "bread"}, {3U, "milk"}}) {
    const Actor actor = Actor::Of(kEu, {sequence}, 1);
    Receive(At(1s), Node(2), local::Replicate{9, {Written(mine, {actor, 1}, value)}});
  }
  MakeDurable(At(1s));
  Serve(At(1s), api::Get{{"default", mine.key, {api::Level::kOne}}});
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kSiblings);
  EXPECT_EQ(answer->values, (std::vector<Bytes>{"milk", "bread"}));
}

TEST_F(ClientServiceTest, AKeyWhoseValuesWouldNotFitAMessageIsAConflict) {
  const auto put = [&](Bytes context) {
    Serve(At(1s),
          api::Put{
              {"default", mine.key, {api::Level::kOne}}, Bytes(1 << 20, 'v'), std::move(context)});
    if (auto refusal = Answer()) return refusal;
    MakeDurable(At(1s));
    return Answer();
  };
  int stored = 0;
  auto answer = put({});
  for (; answer->status == api::Status::kOk && stored < 20; ++stored) answer = put({});
  EXPECT_EQ(StatusOf(answer), api::Status::kConflict);
  EXPECT_EQ(stored, 6) << "a message between regions carries eight MiB";
  EXPECT_FALSE(answer->maybe);

  Serve(At(2s), api::Get{{"default", mine.key, {api::Level::kOne}}});
  EXPECT_EQ(StatusOf(put(Answer()->context)), api::Status::kOk) << "it replaces them";
}

TEST_F(ClientServiceTest, AWriteThatMissesItsQuorumMaySurfaceLater) {
  Serve(At(1s), api::Put{{"default", mine.key, {api::Level::kLocalQuorum, 0, 1000}}, "v"});
  MakeDurable(At(1s));
  Tick(At(2100ms));
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kTimeout);
  EXPECT_TRUE(answer->maybe);
}

TEST_F(ClientServiceTest, WhoIsNoPrimaryForwardsToOne) {
  Serve(At(1s), api::Put{{"default", theirs.key}, "value"});
  const auto sent = Sent<local::Forward>(last);
  ASSERT_EQ(sent.size(), 1U);
  const auto command = api::DecodeCommand(sent[0].second.request);
  ASSERT_TRUE(command);
  EXPECT_EQ(As<api::Put>(*command).key, theirs.key);
  EXPECT_EQ(As<api::Put>(*command).value, "value");
  EXPECT_FALSE(Answer());

  api::ClientAnswer done;
  done.context = "token";
  Receive(At(1s), sent[0].first, local::Forwarded{sent[0].second.id, api::EncodeAnswer(done)});
  EXPECT_EQ(Answer()->context, "token");
  Receive(At(1s), sent[0].first, local::Forwarded{sent[0].second.id, api::EncodeAnswer(done)});
  EXPECT_FALSE(Answer()) << "once";
}

TEST_F(ClientServiceTest, ASilentPrimaryIsFollowedByTheNextUntilTheDeadline) {
  Serve(At(1s), api::Get{{"default", theirs.key, {api::Level::kLocalQuorum, 0, 3000, false}}});
  std::set<std::uint32_t> asked{Sent<local::Forward>(last).at(0).first.number};
  for (const Duration at : {2020ms, 3040ms}) {
    Tick(At(at));
    ASSERT_EQ(Sent<local::Forward>(last).size(), 1U);
    asked.insert(Sent<local::Forward>(last)[0].first.number);
  }
  EXPECT_EQ(asked.size(), 3U);
  Tick(At(4020ms));
  EXPECT_TRUE(Sent<local::Forward>(last).empty());
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kTimeout);
  EXPECT_FALSE(answer->maybe) << "a get leaves nothing behind";
  EXPECT_EQ(StatusPage(At(9s))["requests_waiting"], 0);
}

TEST_F(ClientServiceTest, WhenEveryPrimaryIsSilentAFallbackStandsIn) {
  Serve(At(1s), api::Put{{"default", theirs.key, {api::Level::kLocalQuorum, 0, 4000}}, "v"});
  for (const Duration at : {2020ms, 3040ms}) Tick(At(at));
  EXPECT_EQ(Sent<local::Forward>(last).size(), 1U);
  Tick(At(4060ms));
  EXPECT_TRUE(Sent<local::Forward>(last).empty());
  const auto sent = Sent<local::Replicate>(last);
  ASSERT_EQ(sent.size(), 3U);
  EXPECT_EQ(node->hint_count(), 1U);
  MakeDurable(At(4080ms));
  EXPECT_FALSE(Answer()) << "one copy, its own";
  // The peer owes an answer, so the same turn probes it. That probe stays unanswered here.
  NodeFixture::Receive(At(4100ms), sent[0].first, local::ReplicateAck{{sent[0].second.id}});
  EXPECT_EQ(StatusOf(Answer()), api::Status::kOk);
}

TEST_F(ClientServiceTest, WhatIsForwardedToAFallbackIsServedByIt) {
  const Bytes request = api::EncodeCommand(api::Get{{"default", theirs.key}});
  Receive(At(1s), Node(2), local::Forward{5, request, Life()});
  EXPECT_TRUE(Sent<local::Forward>(last).empty());
  EXPECT_EQ(Sent<local::ReadRow>(last).size(), 2U) << "it asks the primaries, being none";
}

TEST_F(ClientServiceTest, APrimaryThatCannotServeItIsFollowedByTheNextAtOnce) {
  Serve(At(1s), api::Put{{"default", theirs.key, {api::Level::kOne}}, "value"});
  const auto first = Sent<local::Forward>(last).at(0);
  api::ClientAnswer filling;
  filling.status = api::Status::kUnavailable;
  Receive(At(1s), first.first, local::Forwarded{first.second.id, api::EncodeAnswer(filling)});
  const auto second = Sent<local::Forward>(last);
  ASSERT_EQ(second.size(), 1U);
  EXPECT_NE(second[0].first, first.first);
  api::ClientAnswer failed;
  failed.status = api::Status::kTimeout;
  Receive(At(1s), second[0].first,
          local::Forwarded{second[0].second.id, api::EncodeAnswer(failed)});
  ASSERT_TRUE(Answer());
  EXPECT_FALSE(Answer()->maybe) << "the first has done nothing";
}

TEST_F(ClientServiceTest, ADeleteWithoutContextIsForwardedOnce) {
  Serve(At(1s), api::Delete{{"default", theirs.key, {api::Level::kLocalQuorum, 0, 3000}}});
  EXPECT_EQ(Sent<local::Forward>(last).size(), 1U);
  Tick(At(2020ms));
  EXPECT_TRUE(Sent<local::Forward>(last).empty());
  Tick(At(4020ms));
  EXPECT_TRUE(Answer()->maybe);
}

TEST_F(ClientServiceTest, WhatWasForwardedIsServedOrRefusedButNeverForwardedOn) {
  api::Get strict{{"default", theirs.key}};
  strict.options.sloppy = false;
  const Bytes request = api::EncodeCommand(strict);
  Receive(At(1s), Node(2), local::Forward{5, request, Life()});
  EXPECT_TRUE(Sent<local::Forward>(last).empty());
  const auto refused = Sent<local::Forwarded>(last);
  ASSERT_EQ(refused.size(), 1U);
  EXPECT_EQ(refused[0].first, Node(2));
  EXPECT_EQ(api::DecodeAnswer(refused[0].second.answer)->status, api::Status::kUnavailable);

  Receive(At(1s), Node(2),
          local::Forward{6, api::EncodeCommand(api::Get{{"default", mine.key, {api::Level::kOne}}}),
                         Life()});
  const auto served = Sent<local::Forwarded>(last);
  ASSERT_EQ(served.size(), 1U);
  EXPECT_EQ(served[0].second.id, 6U);
  EXPECT_EQ(api::DecodeAnswer(served[0].second.answer)->status, api::Status::kNotFound);
}

TEST_F(ClientServiceTest, OnlyReadsAndWritesAreForwarded) {
  const Bytes request = api::EncodeCommand(api::BeginAudit{});
  Receive(At(1s), Node(2), local::Forward{5, request, Life()});
  const auto refused = Sent<local::Forwarded>(last);
  ASSERT_EQ(refused.size(), 1U);
  EXPECT_EQ(api::DecodeAnswer(refused[0].second.answer)->status, api::Status::kBadRequest);
  EXPECT_EQ(StatusPage(At(1s))["audit"]["running"], false);
}

// Its sender has turned elsewhere, and the client may have written again since.
TEST_F(ClientServiceTest, AForwardThatIsMetAfterItsEndIsRefused) {
  const auto forward = [&](Duration begin_by) {
    api::Put put{{"default", mine.key}, "v"};
    put.options.begin_by_us = PeerClock::Told(At(begin_by).monotonic);
    return local::Forward{6, api::EncodeCommand(put), Life()};
  };
  Receive(At(1s), Node(2), forward(900ms));
  EXPECT_TRUE(Sent<local::Replicate>(last).empty());
  const auto refused = Sent<local::Forwarded>(last);
  ASSERT_EQ(refused.size(), 1U);
  const auto answer = api::DecodeAnswer(refused[0].second.answer);
  EXPECT_EQ(answer->status, api::Status::kUnavailable);
  EXPECT_FALSE(answer->maybe);

  Receive(At(1s), Node(2), forward(1100ms));
  EXPECT_EQ(Sent<local::Replicate>(last).size(), 2U);
  Receive(At(2s), Node(2), forward(1100ms));
  EXPECT_TRUE(Sent<local::Forwarded>(last).empty()) << "a late copy of what is being done";
}

TEST_F(ClientServiceTest, APeerIsToldTheClock) {
  Receive(At(81s), Node(2), local::Forward{6, api::EncodeCommand(api::GetClock{}), Life()});
  const auto told = Sent<local::Forwarded>(last);
  ASSERT_EQ(told.size(), 1U);
  EXPECT_EQ(api::ClockIn(*api::DecodeAnswer(told[0].second.answer)), At(81s).monotonic);
}

TEST_F(ClientServiceTest, ARequestThatIsMetWhenItsClientHasTurnedElsewhereIsRefused) {
  api::Put put{{"default", mine.key}, "v"};
  put.options.begin_by_us = PeerClock::Told(At(900ms).monotonic);
  Serve(At(1s), put);
  EXPECT_EQ(StatusOf(Answer()), api::Status::kUnavailable);
  EXPECT_TRUE(Sent<local::Replicate>(last).empty());
}

TEST_F(ClientServiceTest, ARepeatedForwardIsServedOnce) {
  const local::Forward forward{6, api::EncodeCommand(api::Put{{"default", mine.key}, "v"}), Life()};
  Receive(At(1s), Node(2), forward);
  EXPECT_EQ(Sent<local::Replicate>(last).size(), 2U);
  Receive(At(1s), Node(2), forward);
  EXPECT_TRUE(Sent<local::Replicate>(last).empty());
}

TEST_F(ClientServiceTest, AForwardToAnotherLifeIsRefusedWithTheOwn) {
  const Bytes request = api::EncodeCommand(api::Put{{"default", mine.key}, "v"});
  for (const std::uint64_t incarnation : {std::uint64_t{0}, Life() - 1}) {
    Receive(At(1s), Node(2), local::Forward{6, request, incarnation});
    EXPECT_TRUE(Sent<local::Replicate>(last).empty());
    const auto refused = Sent<local::ForwardRefused>(last);
    ASSERT_EQ(refused.size(), 1U);
    EXPECT_EQ(refused[0].second.addressed, incarnation);
    EXPECT_EQ(refused[0].second.incarnation, Life());
  }
  Receive(At(1s), Node(2), local::Forward{6, request, Life()});
  EXPECT_EQ(Sent<local::Replicate>(last).size(), 2U) << "what was refused was not met";
}

TEST_F(ClientServiceTest, ARefusedForwardIsSentToTheLifeThatRefusedIt) {
  Serve(At(1s), api::Put{{"default", theirs.key}, "value"});
  const auto first = Sent<local::Forward>(last).at(0);
  EXPECT_EQ(first.second.incarnation, 0U) << "nobody said yet";
  Receive(At(1s), first.first, local::ForwardRefused{first.second.id, 0, 77});
  const auto second = Sent<local::Forward>(last).at(0);
  EXPECT_EQ(second.first, first.first);
  EXPECT_EQ(second.second.id, first.second.id);
  EXPECT_EQ(second.second.incarnation, 77U);
  Receive(At(1s), first.first, local::ForwardRefused{first.second.id, 0, 77});
  EXPECT_TRUE(Sent<local::Forward>(last).empty()) << "a refusal of the first try, late";

  Serve(At(1s), api::Put{{"default", theirs.key}, "value"});
  EXPECT_EQ(Sent<local::Forward>(last).at(0).second.incarnation, 77U) << "now it is known";
}

TEST_F(ClientServiceTest, APutThatAnEarlierLifeMayHaveDoneIsMaybeWhenTheNextOneCannot) {
  Receive(At(1s), Node(2), local::SeenProbe{{}, 77});
  Receive(At(1s), Node(3), local::SeenProbe{{}, 77});
  Receive(At(1s), Node(4), local::SeenProbe{{}, 77});
  Serve(At(1s), api::Put{{"default", theirs.key}, "value"});
  const auto sent = Sent<local::Forward>(last).at(0);
  EXPECT_EQ(sent.second.incarnation, 77U);
  Receive(At(1s), sent.first, local::ForwardRefused{sent.second.id, 77, 78});
  api::ClientAnswer failed;
  failed.status = api::Status::kConflict;
  Receive(At(1s), sent.first, local::Forwarded{sent.second.id, api::EncodeAnswer(failed)});
  EXPECT_TRUE(Answer()->maybe);
}

TEST_F(ClientServiceTest, ADeleteWithoutContextIsNotRepeatedToTheNextLife) {
  const api::Delete erase{{"default", theirs.key}};
  Serve(At(1s), erase);
  const auto first = Sent<local::Forward>(last).at(0);
  Receive(At(1s), first.first, local::ForwardRefused{first.second.id, 0, 77});
  ASSERT_EQ(Sent<local::Forward>(last).size(), 1U) << "it was done by nobody";
  Receive(At(1s), first.first, local::ForwardRefused{first.second.id, 77, 78});
  EXPECT_TRUE(Sent<local::Forward>(last).empty());
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kUnavailable);
  EXPECT_TRUE(answer->maybe);
}

class EachQuorumTest : public ClientServiceTest {
 protected:
  // A put that this region's quorum holds; returns the id of the question to the gateways.
  std::uint64_t PutAndAskGateway(const std::string& space = "default",
                                 const crdt::RowKey* key = {}) {
    Serve(At(1s),
          api::Put{{space, (key ? *key : mine).key, {api::Level::kEachQuorum, 0, 3000}}, "v"});
    const auto sent = Sent<local::Replicate>(last);
    MakeDurable(At(1s));
    EXPECT_FALSE(Answer());
    Receive(At(1s), sent.at(0).first, local::ReplicateAck{{sent[0].second.id}});
    const auto asks = Sent<local::HeldRequest>(last);
    if (asks.empty()) return 0;
    EXPECT_EQ(asks[0].first, Gateway(kUs));
    EXPECT_EQ(asks[0].second.dot.actor.node(), NodeId{1});
    return asks[0].second.id;
  }
};

TEST_F(EachQuorumTest, WaitsForTheOtherRegions) {
  const std::uint64_t id = PutAndAskGateway();
  ASSERT_NE(id, 0U);
  EXPECT_FALSE(Answer());
  Receive(At(1200ms), Gateway(kUs), local::HeldEverywhere{id});
  EXPECT_EQ(StatusOf(Answer()), api::Status::kOk);
}

TEST_F(EachQuorumTest, SaysMaybeWhenTheyAreTooSlow) {
  const std::uint64_t id = PutAndAskGateway();
  Tick(At(4020ms));
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kTimeout);
  EXPECT_TRUE(answer->maybe);
  Receive(At(5s), Gateway(kUs), local::HeldEverywhere{id});
  EXPECT_FALSE(Answer());
}

TEST_F(EachQuorumTest, AsksAgainBecauseAGatewayMayHaveBeenKilled) {
  const std::uint64_t id = PutAndAskGateway();
  Tick(At(2020ms));
  const auto again = Sent<local::HeldRequest>(last);
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].second.id, id);
}

TEST_F(EachQuorumTest, IsAnsweredEvenWhenTheRegionIsDoneInTheTurnOfTheDeadline) {
  Serve(At(1s), api::Put{{"default", mine.key, {api::Level::kEachQuorum, 0, 1000}}, "v"});
  const auto sent = Sent<local::Replicate>(last);
  MakeDurable(At(1s));
  // One turn: the ack that completes the quorum, then the timers.
  node->Receive(At(2100ms),
                {sent.at(0).first, Node(1), local::Pack(local::ReplicateAck{{sent[0].second.id}})});
  Tick(At(2100ms));
  EXPECT_EQ(StatusOf(Answer()), api::Status::kTimeout);
  EXPECT_EQ(StatusPage(At(9s))["requests_waiting"], 0);
}

TEST_F(EachQuorumTest, AGetThatMissesARegionNamesIt) {
  Serve(At(1s), api::Get{{"default", mine.key, {api::Level::kEachQuorum, 0, 1000}}});
  const auto reads = Sent<local::ReadRow>(last);
  const auto ask = Sent<local::ReadElsewhere>(last).at(0).second;
  Receive(At(1s), reads.at(0).first, local::RowRead{reads[0].second.id, {}});
  Receive(At(1s), Gateway(kUs), local::RowElsewhere{ask.id, kEu, {}});
  Tick(At(2100ms));
  const auto answer = Answer();
  EXPECT_EQ(StatusOf(answer), api::Status::kTimeout);
  EXPECT_NE(answer->message.find("ap-south"), std::string::npos) << answer->message;
  EXPECT_EQ(answer->message.find("eu-west"), std::string::npos) << answer->message;
  EXPECT_FALSE(answer->maybe);
}

TEST_F(EachQuorumTest, APlacementOfOneRegionNeedsNoOther) {
  const crdt::RowKey here = KeyThat(true, kUsOnly, {3});
  EXPECT_EQ(PutAndAskGateway("here", &here), 0U);
  EXPECT_EQ(StatusOf(Answer()), api::Status::kOk);
}

TEST_F(ClientServiceTest, WhenAllHaveRefusedAndThisNodeHasNoRoomNobodyHasDoneAnything) {
  gauge.room = DiskRoom::kLow;
  Serve(At(1s), api::Put{{"default", theirs.key}, "value"});
  api::ClientAnswer no_room;
  no_room.status = api::Status::kUnavailable;
  for (int primary = 0; primary < 3; ++primary) {
    const auto sent = Sent<local::Forward>(last);
    ASSERT_EQ(sent.size(), 1U) << primary;
    Receive(At(1s), sent[0].first, local::Forwarded{sent[0].second.id, api::EncodeAnswer(no_room)});
  }
  EXPECT_EQ(StatusOf(Answer()), api::Status::kUnavailable);
  EXPECT_FALSE(Answer()->maybe);
}

TEST_F(ClientServiceTest, AForwardedRequestOfANamespaceThatIsTakenAwayIsRefused) {
  Serve(At(1s), api::Put{{"default", theirs.key, {api::Level::kLocalQuorum, 0, 3000}}, "value"});
  ASSERT_EQ(Sent<local::Forward>(last).size(), 1U);
  const topology::View first = topology::FirstView(node->ring().topology(), "");
  topology::Layout next = first.layout;
  next.topology.epoch = {first.layout.epoch().value + 1};
  next.topology.namespaces.clear();
  Receive(At(1s), Node(2), local::ViewTold{*topology::ViewForLayout(first, kUs, next)});
  Tick(At(2s));  // it is the next one's turn
  EXPECT_EQ(StatusOf(Answer()), api::Status::kBadRequest);
  EXPECT_TRUE(Answer()->maybe) << "the primary may have written it before";
}

}  // namespace
}  // namespace meridian::node

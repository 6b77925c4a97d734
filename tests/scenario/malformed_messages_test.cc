// Messages that decode, but that no sound peer sends. Their receiver drops them and goes on.

#include <gmock/gmock.h>

#include "base/fail_stop.h"
#include "homelog/messages.h"
#include "support/standby_schedule.h"
#include "support/three_replicas.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

class MalformedVotesTest : public ThreeReplicas {
 protected:
  // Returns an offer of a_, as it has gone to a peer.
  Message RealOffer() {
    std::optional<Message> offer;
    EXPECT_EQ(Say(a_, {"SET", "x", "older"}), "+OK\r\n");
    s_.RunFor(seconds(2));
    LoseIf([&](const Message& message) {
      const auto call = UnpackIf<local::VoteCall>(message.body);
      if (call && call->kind == local::VoteCall::Kind::kOffer) offer = message;
      return false;
    });
    EXPECT_EQ(Say(a_, {"SET", "x", "old"}), "+OK\r\n");
    LoseRows({});
    s_.RunFor(seconds(1));
    return offer.value();
  }
  // The receiver then has to take the partition over.
  void ExpectDropped(Message message, const local::VoteCall& call) {
    const ProcessId receiver = message.to;
    message.body = local::Pack(call);
    s_.cluster().at(receiver).Deliver(std::move(message));
    s_.RunFor(seconds(1));
    s_.Crash(a_);
    s_.RunFor(seconds(10));
    EXPECT_EQ(Say(receiver, {"APPEND", "x", "!"}), ":4\r\n");
  }
};

TEST_F(MalformedVotesTest, ABallotThatCannotBeOutbidGetsNoPromise) {
  const Message offer = RealOffer();
  const local::VoteCall real = UnpackIf<local::VoteCall>(offer.body).value();
  ExpectDropped(
      offer, {local::VoteCall::Kind::kPrepare, real.partition, {UINT64_MAX, real.ballot.proposer}});
}

TEST_F(MalformedVotesTest, AVoteUnderAnotherBallotThanItsCallsIsNotCast) {
  const Message offer = RealOffer();
  local::VoteCall call = UnpackIf<local::VoteCall>(offer.body).value();
  call.kind = local::VoteCall::Kind::kAccept;
  call.vote.accepted.round += 100;
  crdt::RowUpdate update = call.vote.rows[0].Decode();
  crdt::Row& row = update.row;
  ++row.versions.at(0).dot.sequence;
  row.versions.at(0).value = "never written";
  row.context.Add(row.versions.at(0).dot);
  call.vote.rows = {update};
  ExpectDropped(offer, call);
}

// A peer sends a_ a row that claims dots which a_ has not minted yet.
class ClaimedDotsTest : public MalformedVotesTest, public testing::WithParamInterface<bool> {
 protected:
  void Claim(Message offer, crdt::RowUpdate update) {
    const crdt::Dot last = update.row.versions.at(0).dot;
    const bool closes_later_actors = GetParam();
    update.row.context.Add(closes_later_actors ? crdt::Closing({last.actor.packed + 500})
                                               : crdt::Dot{last.actor, last.sequence + 500});
    update.row.versions.clear();
    std::swap(offer.from, offer.to);
    offer.body = local::Pack(local::Replicate{1, {std::move(update)}, {}});
    s_.cluster().at(a_).Deliver(std::move(offer));
    s_.RunFor(seconds(1));
  }
};

TEST_P(ClaimedDotsTest, TheSequencerGoesOnUnderAnotherActor) {
  const Message offer = RealOffer();
  Claim(offer, UnpackIf<local::VoteCall>(offer.body).value().vote.rows[0].Decode());
  Say(a_, {"SET", "x", "may be refused"});
  s_.RunFor(seconds(2));
  EXPECT_EQ(Say(a_, {"SET", "x", "new"}), "+OK\r\n");
  s_.RunFor(seconds(2));
  for (const ProcessId node : {a_, b_, c_}) EXPECT_EQ(Say(node, {"GET", "x"}), Bulk("new"));
}

TEST_P(ClaimedDotsTest, TheCoordinatorGoesOnUnderAnotherActor) {
  const Message offer = RealOffer();
  ASSERT_EQ(s_.Put(a_, "key", "old").status, api::Status::kOk);
  s_.RunFor(seconds(1));
  const topology::Namespace& space = *s_.topology().FindNamespace("default");
  const crdt::Row row = OrStop(crdt::DecodeRow(s_.Stored(a_, "key").value()));
  Claim(offer, {{space.placement, space.id, "key", {}}, row, {}});
  EXPECT_EQ(s_.Put(a_, "key", "refused").status, api::Status::kUnavailable);
  s_.RunFor(seconds(2));
  EXPECT_EQ(s_.Put(a_, "key", "new").status, api::Status::kOk);
  s_.RunFor(seconds(2));
  for (const ProcessId node : {a_, b_, c_})
    EXPECT_THAT(s_.Get(node, "key").values, testing::ElementsAre("new"));
}

INSTANTIATE_TEST_SUITE_P(OfOneActorOrMany, ClaimedDotsTest, testing::Bool());

// For a while, region 3 gets only altered appends. It takes none of them, and then catches up.
void ExpectAppendsDropped(const std::function<void(homelog::Message&)>& alter) {
  StandbySchedule h;
  std::size_t altered = 0;
  h.s.cluster().network().SetRewrite([&](const Message& message) {
    auto carried = UnpackIf<wan::RegionHomeLog>(message.body);
    if (!carried || message.to.region != RegionId{3}) return message.body;
    auto said = OrStop(DecodeVersioned<homelog::Message>(1, carried->body));
    if (said.append.entries.empty()) return message.body;
    alter(said);
    ++altered;
    carried->body = EncodeVersioned(1, said);
    return wan::Pack(*carried);
  });
  h.s.RunFor(seconds(1));
  const homelog::Position before = h.StateOf(3).last.at;
  EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "v"}), "OK");
  h.s.RunFor(seconds(2));
  EXPECT_GT(altered, 0U);
  EXPECT_EQ(h.StateOf(3).last.at, before);
  h.Keep<wan::RegionHomeLog>();
  h.AwaitThat([&] { return h.StateOf(3).last.at > before; });
  h.AwaitWhole();
}

TEST(MalformedAppendsTest, AKeyThatNoDiskCanStoreIsDropped) {
  ExpectAppendsDropped([](homelog::Message& said) {
    const Bytes name(crdt::RowKey::kKeyBytesMax, 'k');
    said.append.entries.front().changes.push_back({{{}, name}, "v"});
  });
}

TEST(MalformedAppendsTest, ARowOutsideTheHomesPartitionIsDropped) {
  ExpectAppendsDropped([](homelog::Message& said) {
    for (const char* key : {"one", "two", "three"})
      said.append.entries.front().changes.push_back({{{1}, key}, "v"});
  });
}

TEST(MalformedAppendsTest, AnEntryWithoutVotersIsDropped) {
  ExpectAppendsDropped(
      [](homelog::Message& said) { said.append.entries.front().header.voters.ids.clear(); });
}

TEST(MalformedAppendsTest, AnAppendInAnotherRegionsTermIsDropped) {
  ExpectAppendsDropped([](homelog::Message& said) {
    ++said.from.promised.round;
    said.from.promised.home.region = {2};
  });
}

}  // namespace
}  // namespace meridian::sim

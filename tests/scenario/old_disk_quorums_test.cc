// A node starts on an old copy of its disk while no peer answers, and so it believes that disk.
// The first peer that it then meets remembers better, but has missed the last write. Together they
// are a majority that lacks an acknowledged write.

#include <gmock/gmock.h>

#include "api/pages.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;

// The parameter says whether clients ask the node with the old disk, or its peer.
class OldDiskQuorumsTest : public ThreeReplicas, public testing::WithParamInterface<bool> {
 protected:
  // Only a_ and b_ get the write, and b_ forgets it. Then a_ is cut off, and c_ comes back.
  void ForgetWrite(const RedisWords& words) {
    ASSERT_EQ(Say(c_, {"SET", "x", "1"}), "+OK\r\n");
    s_.RunFor(seconds(2));
    s_.BackUp(b_);
    ASSERT_EQ(Say(c_, {"SET", "y", "tells the peers of a later disk"}), "+OK\r\n");
    s_.RunFor(seconds(3));
    Isolate(c_);
    s_.RunFor(seconds(1));
    ASSERT_THAT(Say(a_, words), testing::StartsWith(":"));
    s_.Crash(b_);
    s_.RestoreDisk(b_);
    Isolate(a_);
    s_.Restart(b_);
    while (!s_.cluster().ring_node(b_).replica().HasStarted()) s_.RunFor(milliseconds(10));
    s_.Heal();
    Isolate(a_);
  }
  // The peers' memories stay under way for a while, and all other messages overtake them.
  void DelayMemories() {
    Lose<local::DiskKnown>({b_});
    s_.RunFor(milliseconds(1500));
  }
  void Recover() {
    s_.RunFor(milliseconds(700));
    Lose<local::DiskKnown>({});
    s_.RunFor(seconds(1));
    s_.Heal();
    s_.RunFor(seconds(10));
  }
  ProcessId asked() const { return GetParam() ? b_ : c_; }
};

TEST_P(OldDiskQuorumsTest, NoIncrementIsLost) {
  ForgetWrite({"INCRBY", "x", "10"});
  DelayMemories();
  const LaterReply reply = Begin(asked(), {"INCRBY", "x", "100"});
  Recover();
  EXPECT_NE(*reply, ":101\r\n");
  EXPECT_THAT(Say(a_, {"GET", "x"}), testing::AnyOf(Bulk("11"), Bulk("111")));
}

TEST_P(OldDiskQuorumsTest, NoCommandReadsTheOldValue) {
  ForgetWrite({"APPEND", "x", "0"});
  DelayMemories();
  const LaterReply reply = Begin(asked(), {"GET", "x"});
  Recover();
  EXPECT_NE(*reply, Bulk("1"));
}

TEST_P(OldDiskQuorumsTest, NoQuorumReadsTheOldValue) {
  ForgetWrite({"APPEND", "x", "0"});
  DelayMemories();
  const Scenario::Later answer = s_.BeginGet(asked(), "x", in_last_);
  Recover();
  EXPECT_THAT(answer->value().values, testing::Not(ElementsAre("1")));
}

TEST_P(OldDiskQuorumsTest, NoListingLacksAMember) {
  ForgetWrite({"SADD", "s", "milk"});
  DelayMemories();
  const api::List members{{"last", "s", {.timeout_ms = 2000}}};
  EXPECT_THAT(s_.Ask(asked(), api::KeyCommand{members}).status,
              testing::AnyOf(api::Status::kTimeout, api::Status::kUnavailable));
}

INSTANTIATE_TEST_SUITE_P(EitherNode, OldDiskQuorumsTest, testing::Bool());

// The parameter says whether the copy is of the sequencer's disk, or of its voter's.
class FreshCopyTest : public ThreeReplicas, public testing::WithParamInterface<bool> {};

// The copy lacks only the last write, and is 100 ms old. The node that has that write answers the
// question about the disk, but takes no part in votes, so the two others are the majority.
TEST_P(FreshCopyTest, APeerThatHasHeardOfTheLastWriteExposesIt) {
  const ProcessId copied = GetParam() ? a_ : b_;
  const ProcessId witness = GetParam() ? b_ : a_;
  ASSERT_EQ(Say(a_, {"SET", "x", "1"}), "+OK\r\n");
  s_.RunFor(seconds(3));
  Isolate(c_);
  s_.BackUp(copied);
  ASSERT_EQ(Say(a_, {"INCRBY", "x", "10"}), ":11\r\n");
  s_.RunFor(milliseconds(100));
  s_.Crash(copied);
  s_.RestoreDisk(copied);
  LoseIf([witness](const Message& message) {
    return message.from == witness && !Is<local::DiskKnown>(message);
  });
  s_.Heal();
  s_.Restart(copied);
  s_.RunFor(milliseconds(1200));
  const LaterReply reply = Begin(c_, {"INCRBY", "x", "100"});
  s_.RunFor(seconds(2));
  Lose<>({});
  s_.RunFor(seconds(10));
  EXPECT_NE(*reply, ":101\r\n");
  EXPECT_THAT(Say(c_, {"GET", "x"}), testing::AnyOf(Bulk("11"), Bulk("111")));
}

// A power cut loses a batch of which the peers were told nothing durable.
TEST_P(FreshCopyTest, ACrashInTheMiddleOfAWriteIsNoOldCopy) {
  const ProcessId crashed = GetParam() ? a_ : b_;
  for (int delay_us = 0; delay_us < 4000; delay_us += 250) {
    Begin(a_, {"INCR", "x"});
    s_.RunFor(std::chrono::microseconds(delay_us));
    s_.Crash(crashed);
    s_.Restart(crashed);
    const node::RingNode& node = s_.cluster().ring_node(crashed);
    while (!node.replica().HasStarted()) s_.RunFor(std::chrono::microseconds(100));
    for (const crdt::PartitionKey key : node.replica().log().partitions())
      ASSERT_FALSE(node.replica().log().IsIncomplete(key)) << delay_us;
    s_.RunFor(seconds(3));
  }
}

INSTANTIATE_TEST_SUITE_P(EitherNode, FreshCopyTest, testing::Bool());

class RestartBesideSilentPeersTest : public ThreeReplicas {};

// Its next question is almost a second away when the peer returns, and the third stays down.
TEST_F(RestartBesideSilentPeersTest, ASoundDiskCountsAsSoonAsOnePeerReturns) {
  ASSERT_EQ(Say(a_, {"SET", "x", "1"}), "+OK\r\n");
  s_.RunFor(seconds(3));
  s_.Crash(c_);
  s_.Crash(b_);
  Isolate(b_);
  s_.Restart(b_);
  while (!s_.cluster().ring_node(b_).replica().HasStarted()) s_.RunFor(milliseconds(10));
  s_.Heal();
  const Instant began = s_.now();
  EXPECT_EQ(Say(a_, {"INCR", "x"}), ":2\r\n");
  EXPECT_LT(s_.now() - began, milliseconds(700));
}

}  // namespace
}  // namespace meridian::sim

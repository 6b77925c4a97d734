// A node comes back on a copy of its disk from before its last start, with its clock set back. No
// peer has heard a mark of that start or holds one of its rows. Whatever else a peer holds of it
// must keep the node from using an incarnation again.

#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class RememberedIncarnationsTest : public ThreeReplicas {
 protected:
  RememberedIncarnationsTest() : ThreeReplicas(5) { s_.RunFor(seconds(5)); }

  const local::Replica& ReplicaOf(ProcessId node) { return s_.cluster().ring_node(node).replica(); }
  void Start(ProcessId node) {
    s_.Restart(node);
    while (!ReplicaOf(node).HasStarted()) s_.RunFor(milliseconds(10));
  }
  void CopyDiskAndRestart(ProcessId node) {
    s_.BackUp(node);
    Lose<local::IncarnationMark, local::Replicate, local::Decided, local::CatchUpRows>(
        s_.cluster().nodes());
    s_.Crash(node);
    restarted_at_ = s_.now();
    Start(node);
    s_.RunFor(seconds(2));
  }
  std::uint32_t HighestUsedBy(ProcessId node) {
    Actor highest = ReplicaOf(node).actor();
    for (const auto& entry : ReplicaOf(node).log().Seen({{1}, {0}}).entries()) {
      if (entry.actor.IsOfSameNode(highest)) highest = std::max(highest, entry.actor);
    }
    return highest.incarnation();
  }
  void ExpectNewIncarnationOnTheCopy(ProcessId node) {
    const std::uint32_t used = HighestUsedBy(node);
    s_.Crash(node);
    s_.RestoreDisk(node);
    s_.StepClock(node, restarted_at_ - s_.now());
    Start(node);
    EXPECT_GT(ReplicaOf(node).actor().incarnation(), used);
  }

  Instant restarted_at_;
};

TEST_F(RememberedIncarnationsTest, OfAVote) {
  CopyDiskAndRestart(a_);
  // The put takes the incarnation of the start, so the vote's dot has another one than its ballot.
  ASSERT_EQ(s_.Put(a_, "y", "1", {"last", {}, api::Level::kOne}).status, api::Status::kOk);
  ASSERT_EQ(Say(a_, {"SET", "x", "1"}), "+OK\r\n");
  ASSERT_GT(HighestUsedBy(a_), ReplicaOf(a_).actor().incarnation());
  ExpectNewIncarnationOnTheCopy(a_);
}

TEST_F(RememberedIncarnationsTest, OfAPromise) {
  CopyDiskAndRestart(a_);
  ASSERT_EQ(Say(a_, {"GET", "x"}), "$-1\r\n");
  ExpectNewIncarnationOnTheCopy(a_);
}

TEST_F(RememberedIncarnationsTest, OfAHint) {
  s_.Crash(b_);
  s_.Crash(c_);
  CopyDiskAndRestart(a_);
  ASSERT_EQ(s_.Put(a_, "x", "1", in_last_).status, api::Status::kOk);
  ASSERT_GT(s_.HintCount(), 0U);
  ExpectNewIncarnationOnTheCopy(a_);
}

}  // namespace
}  // namespace meridian::sim

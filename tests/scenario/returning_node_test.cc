// Clients do not pay for a sequencer that comes back after a restart or a pause.

#include <gmock/gmock.h>

#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class ReturningNodeTest : public ThreeReplicas {
 protected:
  ReturningNodeTest() { CountFor(milliseconds(100)); }

  // A client of b_ counts. Returns its longest wait in milliseconds.
  std::int64_t CountFor(Duration time) {
    Duration longest{};
    for (const Instant end = s_.now() + time; s_.now() < end; s_.RunFor(milliseconds(10))) {
      const Instant began = s_.now();
      EXPECT_EQ(Say(b_, {"INCR", "n"}), ':' + std::to_string(++count_) + "\r\n");
      longest = std::max(longest, s_.now() - began);
    }
    return Milliseconds(longest);
  }

  // A restart soon after the last one waits for the clock's next second.
  void RestartSlowly() {
    while (EpochMilliseconds(s_.cluster().at(a_).Now().wall) % 1000 != 10)
      s_.RunFor(milliseconds(1));
    s_.Restart(a_);
  }

  int count_ = 0;
};

TEST_F(ReturningNodeTest, NobodyWaitsForANodeThatIsStillStarting) {
  s_.Crash(a_);
  CountFor(seconds(1));
  RestartSlowly();
  EXPECT_LT(CountFor(milliseconds(600)), 200);
  EXPECT_FALSE(s_.cluster().ring_node(a_).replica().HasStarted());
  EXPECT_LT(CountFor(seconds(2)), 200);
  EXPECT_GT(CountOf(a_, "batches"), 0U);
}

TEST_F(ReturningNodeTest, AStartingNodeRefusesItsOwnClientsSetAsAWhole) {
  s_.Crash(a_);
  RestartSlowly();
  const LaterReply reply = BeginRedis(s_, a_, {"SET", "x", "1"}, /*is_linearizable=*/false);
  EXPECT_EQ(AwaitRedis(s_, reply), "-ERR this node is starting; try again\r\n");
  s_.RunFor(seconds(3));
  EXPECT_EQ(Say(a_, {"GET", "x"}), "$-1\r\n");
}

TEST_F(ReturningNodeTest, AnEarlierPauseDoesNotDelayTheTakeoverAfterADeath) {
  s_.Pause(a_);
  EXPECT_LT(CountFor(seconds(2)), 1000);
  s_.Resume(a_);
  CountFor(seconds(1));
  s_.Crash(a_);
  EXPECT_LT(CountFor(seconds(1)), 1000);
}

}  // namespace
}  // namespace meridian::sim

// A node that runs only a tenth of the time does not slow down the clients of the others.

#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class StarvedNodeTest : public ThreeReplicas {
 protected:
  // Returns how many of the commands at b_ and c_ were answered while a_ stood still.
  int StarveFor(int periods) {
    int answered = 0;
    for (int period = 0; period < periods; ++period) {
      s_.Pause(a_);
      const LaterReply reply = Begin(period % 2 == 0 ? b_ : c_, {"INCR", "n"});
      ++sent_;
      s_.RunFor(milliseconds(90));
      answered += reply->starts_with(':') ? 1 : 0;
      s_.Resume(a_);
      s_.RunFor(milliseconds(10));
    }
    return answered;
  }
  bool IsStarved(ProcessId node) { return nlohmann::json::parse(s_.Status(node)).at("starved"); }

  int sent_ = 0;
};

TEST_F(StarvedNodeTest, GivesItsPartitionsUpWithinFiveSeconds) {
  ASSERT_EQ(Say(b_, {"SET", "n", "0"}), "+OK\r\n");
  EXPECT_EQ(StarveFor(10), 0);
  StarveFor(40);
  const std::uint64_t outbid = CountOf(a_, "outbid") + CountOf(b_, "outbid");
  EXPECT_EQ(StarveFor(400), 400);
  EXPECT_TRUE(IsStarved(a_));
  EXPECT_FALSE(IsStarved(b_));
  EXPECT_EQ(Say(a_, {"GET", "n"}), Bulk(std::to_string(sent_)));
  EXPECT_EQ(CountOf(a_, "outbid") + CountOf(b_, "outbid"), outbid);
}

TEST_F(StarvedNodeTest, GetsThemBackOnceItIsWell) {
  StarveFor(50);
  s_.RunFor(seconds(35));
  EXPECT_FALSE(IsStarved(a_));
  const std::uint64_t batches = CountOf(a_, "batches");
  EXPECT_EQ(Say(c_, {"GET", "n"}), Bulk("50"));
  EXPECT_EQ(CountOf(a_, "batches"), batches + 1);
}

}  // namespace
}  // namespace meridian::sim

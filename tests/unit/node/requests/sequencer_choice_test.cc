#include "node/requests/sequencer_choice.h"

#include <gmock/gmock.h>

namespace meridian::node {
namespace {

class SequencerChoiceTest : public testing::Test {
 protected:
  SequencerChoiceTest() {
    list_.nodes = {{2}, {5}, {1}, {4}};
    list_.primaries = 3;
  }
  static Instant After(int milliseconds) {
    return Instant(std::chrono::milliseconds(milliseconds));
  }
  std::uint32_t FirstAfter(int milliseconds) const {
    return choice_.Candidates(After(milliseconds), list_).front().value;
  }

  topology::PreferenceList list_;
  local::Liveness liveness_;
  SequencerChoice choice_{liveness_, {1}};
};

TEST_F(SequencerChoiceTest, APrimaryIsPassedOverFromItsSilenceUntilItIsHeard) {
  EXPECT_EQ(FirstAfter(9000), 2U) << "nobody has asked it anything";
  choice_.Asked(After(9000), {2});
  choice_.Asked(After(9200), {2});
  EXPECT_EQ(FirstAfter(9299), 2U);
  EXPECT_EQ(FirstAfter(9300), 5U);
  choice_.Heard(After(9400), {2});
  EXPECT_EQ(FirstAfter(9400), 2U);
}

TEST_F(SequencerChoiceTest, ASilenceExcusesTheNextOneUnlessThePeerHasRestartedOrWasLongAway) {
  const auto come_back = [&](int from, int until) {
    choice_.Asked(After(from), {2});
    choice_.Heard(After(until), {2});
    choice_.Asked(After(until), {2});
  };
  come_back(0, 1000);
  EXPECT_EQ(FirstAfter(2999), 2U);
  EXPECT_EQ(FirstAfter(3000), 5U);
  come_back(1000, 6000);
  EXPECT_EQ(FirstAfter(6300), 5U);
  come_back(6000, 7000);
  choice_.OnStarted({2});
  EXPECT_EQ(FirstAfter(7300), 5U);
}

TEST_F(SequencerChoiceTest, APrimaryWithoutRoomComesLate) {
  liveness_.SetHealth({2}, {DiskRoom::kLow});
  liveness_.SetHealth({5}, {DiskRoom::kLow});
  EXPECT_EQ(FirstAfter(0), 1U);
  liveness_.SetHealth({1}, {DiskRoom::kLow});
  EXPECT_EQ(FirstAfter(0), 2U);
}

}  // namespace
}  // namespace meridian::node

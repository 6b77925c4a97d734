// One node cannot reach another, which it goes on hearing.

#include <gmock/gmock.h>

#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

class OneWayLinkTest : public testing::Test {
 protected:
  OneWayLinkTest() {
    const topology::Ring& ring = regions_.s.cluster().ring({1});
    const std::vector<NodeId> nodes = ring.ListOf({{1}, {0}})->Primaries();
    sequencer_ = ring.Process(nodes.front());
    asker_ = ring.Process(nodes.back());
    KeepSequencerBusy();
  }

  void KeepSequencerBusy() {
    regions_.s.BeginPut(sequencer_, "busy", "value", {.space = "last"});
    regions_.s.cluster().queue().After(std::chrono::milliseconds(20),
                                       [this] { KeepSequencerBusy(); });
  }
  Bytes StatusOfSequencer() { return regions_.s.Ask(sequencer_, api::GetStatus{}).values.at(0); }

  RedisRegions regions_{RedisRegions::OptionsOf(1, 3)};
  ProcessId sequencer_;
  ProcessId asker_;
};

TEST_F(OneWayLinkTest, CommandsTakeAnotherWayAndStatusNamesTheLink) {
  EXPECT_EQ(regions_.Say(asker_, "INCR k"), "1");
  regions_.s.Cut(asker_, sequencer_);
  for (int count = 2; count <= 12; ++count) {
    EXPECT_EQ(regions_.Say(asker_, "INCR k"), std::to_string(count));
    regions_.s.RunFor(std::chrono::milliseconds(700));
  }
  EXPECT_THAT(StatusOfSequencer(),
              testing::HasSubstr("gets nothing from " + regions_.s.topology().NameOf(asker_)));
  regions_.s.Heal();
  regions_.s.RunFor(std::chrono::seconds(2));
  EXPECT_THAT(StatusOfSequencer(), testing::Not(testing::HasSubstr("gets nothing")));
  // With the third node gone, only the mended link leads to a majority.
  for (const ProcessId node : std::vector(regions_.s.cluster().nodes())) {
    if (node != asker_ && node != sequencer_) regions_.s.Crash(node);
  }
  EXPECT_EQ(regions_.Say(asker_, "INCR k"), "13");
}

}  // namespace
}  // namespace meridian::sim

// A request that is tried at several nodes is done by none of them once its client has gone on.

#include <gmock/gmock.h>

#include "sim/scenario.h"
#include "sim/world/planted_bugs.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;

// A client writes `first` through a node that passes it on to one that stands still, and when that
// is done, through another, `second` directly; each is sent once. Then the sleeper goes on. What is
// stored in the end?
std::vector<Bytes> LastValues(const Bytes& key, bool nodes_are_told_the_end) {
  TopologyShape shape = Scenario::SmallShape();
  shape.nodes = 4;
  Scenario s(shape);
  if (!nodes_are_told_the_end) {
    s.cluster().network().SetRewrite(
        [](const Message& message) { return ForgetEnds(message.body); });
  }
  const Asking last{.space = "last"};
  const ProcessId stranger = s.NonPrimariesOf(1, key, "last").front();
  const auto primaries = s.PrimariesOf(1, key, "last");
  // Now the two know each other.
  EXPECT_EQ(s.Put(stranger, key, "before", last).status, Status::kOk);
  s.RunFor(seconds(2));
  for (const ProcessId primary : primaries) {
    s.Pause(primary);
    const auto first = s.BeginPut(stranger, key, "first", last);
    s.RunFor(milliseconds(400));
    const bool slept_on_it = !first->has_value();
    for (int i = 0; i < 20 && !*first; ++i) s.RunFor(milliseconds(20));
    EXPECT_TRUE(*first && (*first)->status == Status::kOk);
    const ProcessId awake = primary == primaries[0] ? primaries[1] : primaries[0];
    EXPECT_EQ(s.Put(awake, key, "second", last).status, Status::kOk);
    s.RunFor(milliseconds(400));
    s.Resume(primary);
    if (slept_on_it) break;
    s.RunFor(seconds(2));
  }
  EXPECT_EQ(s.RunUntilQuiet(), "");
  return s.Get(stranger, key, last).values;
}

TEST(LateTriesTest, ASleeperDoesNotDoWhatAnotherHasDoneForItSince) {
  for (int i = 0; i < 10; ++i) {
    EXPECT_THAT(LastValues("key" + std::to_string(i), true), ElementsAre("second")) << i;
  }
}

TEST(LateTriesTest, ItWouldIfItWereNotToldWhenItsTryEnds) {
  EXPECT_THAT(LastValues("key", false), ElementsAre("first"));
}

TEST(LateStandInTest, ANodeThatReadsARefusalTooLateDoesNotStandIn) {
  for (const std::size_t fallback : {0U, 1U}) {
    Scenario s({.pair_n = 1, .partition_bits = 0});
    const ProcessId primary = s.PrimariesOf(1, "milk", "pair").at(0);
    const ProcessId asked = s.NonPrimariesOf(1, "milk", "pair").at(fallback);
    ASSERT_EQ(s.Put(asked, "tea", "green", {.space = "pair"}).status, api::Status::kOk);
    s.SetRoom(primary, DiskRoom::kLow);
    s.Hold(primary, asked);
    const Scenario::Later answer = s.BeginPut(asked, "milk", "late", {.space = "pair"});
    s.RunFor(std::chrono::milliseconds(5));
    s.Pause(asked);
    s.Release(primary, asked);
    s.RunFor(std::chrono::milliseconds(2500));
    s.SetRoom(primary, DiskRoom::kPlenty);
    s.Resume(asked);
    EXPECT_EQ(s.RunUntilQuiet(), "");
    EXPECT_EQ(answer->value_or(api::ClientAnswer{}).status, api::Status::kTimeout);
    EXPECT_EQ(s.Get(primary, "milk", {.space = "pair"}).status, api::Status::kNotFound);
  }
}

}  // namespace
}  // namespace meridian::sim

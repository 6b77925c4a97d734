// A region gives a placement up.

#include <gmock/gmock.h>

#include "base/fail_stop.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Level;
using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr RegionId kLeaver{3};

// Region 3 and the placement that all regions hold.
class Exit {
 public:
  explicit Exit(Plant plant = Plant::kNothing) : s({5, 1, 1, 3, 4}, 5, plant) {}

  const topology::Placement& placement() { return s.cluster().ring({1}).topology().placements[0]; }
  Status Apply(bool holds) {
    topology::Topology next = s.cluster().ring({1}).topology();
    ++next.epoch.value;
    next.namespaces[0].changes_s = 3600;
    next.placements[0].leaving = {};
    next.placements[0].replicas.erase(kLeaver);
    if (holds) next.placements[0].replicas[kLeaver] = 3;
    return s.Apply(Scenario::Node(1, 1), next).status;
  }
  bool IsReleased() { return placement().HasReleased(kLeaver); }
  bool AwaitRelease() {
    for (int i = 0; i < 90 && !IsReleased(); ++i) s.RunFor(seconds(1));
    s.RunFor(seconds(10));
    return IsReleased();
  }
  // Whether any byte on the region's disks spells it.
  bool Keeps(ByteView text) {
    bool keeps = false;
    for (std::uint32_t node = 1; node <= 5; ++node) {
      for (const Column column :
           {Column::kData, Column::kLog, Column::kHint, Column::kMeta, Column::kDead}) {
        const auto& disk = s.cluster().at(Scenario::Node(3, node)).disk();
        OrStop(disk.Scan(column, {}, {}, [&](const Entry& entry) {
          keeps |= entry.key.find(text) != ByteView::npos;
          keeps |= entry.value.find(text) != ByteView::npos;
          return true;
        }));
      }
    }
    return keeps;
  }
  void Isolate(ProcessId node) {
    for (const ProcessId other : s.cluster().nodes()) {
      if (other.region != node.region || other == node) continue;
      s.Cut(node, other);
      s.Cut(other, node);
    }
    s.Cut(node, Scenario::Gateway(node.region.value));
  }

  Scenario s;
};

TEST(PlacementExitTest, TheRegionSendsClientsElsewhereAndErasesEverything) {
  Exit e;
  ASSERT_EQ(e.Apply(true), Status::kOk);
  e.s.RunFor(seconds(3));
  ASSERT_EQ(e.s.Put(Scenario::Node(3, 1), "secret", "secret").status, Status::kOk);
  ASSERT_EQ(e.Apply(false), Status::kOk);
  e.s.RunFor(seconds(3));
  EXPECT_TRUE(e.Keeps("secret"));
  EXPECT_THAT(e.s.Get(Scenario::Node(3, 1), "secret").values, ElementsAre("r1", "r2"));
  EXPECT_EQ(e.s.Put(Scenario::Node(3, 1), "late", "v").status, Status::kBadRequest);
  ASSERT_TRUE(e.AwaitRelease());
  ASSERT_EQ(e.s.Put(Scenario::Node(1, 1), "secret 2", "v", {.level = Level::kEachQuorum}).status,
            Status::kOk);
  e.s.RunFor(seconds(3));
  EXPECT_FALSE(e.Keeps("secret"));
  EXPECT_THAT(e.s.Get(Scenario::Node(2, 1), "secret").values, ElementsAre("secret"));
  EXPECT_EQ(e.s.Violated(), "");
}

// Whether a write outlives the exit that only stand-ins, which are down meanwhile, have taken.
bool HintsOutliveTheExit(Plant plant) {
  Exit e(plant);
  const std::vector<ProcessId> stand_ins = e.s.NonPrimariesOf(3, "k");
  for (const ProcessId node : e.s.PrimariesOf(3, "k")) e.s.Crash(node);
  e.s.RunFor(seconds(8));
  EXPECT_EQ(e.s.Put(stand_ins[0], "k", "v").status, Status::kOk);
  for (const ProcessId node : stand_ins) e.s.Crash(node);
  for (const ProcessId node : e.s.PrimariesOf(3, "k")) e.s.Restart(node);
  EXPECT_EQ(e.Apply(false), Status::kOk);
  e.s.RunFor(seconds(40));
  for (const ProcessId node : stand_ins) e.s.Restart(node);
  EXPECT_TRUE(e.AwaitRelease());
  return e.s.Get(Scenario::Node(1, 1), "k").status == Status::kOk;
}

TEST(PlacementExitTest, HintsOnNodesThatAreDownAreWaitedFor) {
  EXPECT_TRUE(HintsOutliveTheExit(Plant::kNothing));
  EXPECT_FALSE(HintsOutliveTheExit(Plant::kReleaseEarly));
}

TEST(PlacementExitTest, AHolderThatIsCutOffIsWaitedFor) {
  Exit e;
  e.s.CutRegions(2, 1);
  e.s.CutRegions(2, 3);
  ASSERT_EQ(e.s.Put(Scenario::Node(3, 1), "k", "v").status, Status::kOk);
  ASSERT_EQ(e.Apply(false), Status::kOk);
  e.s.RunFor(seconds(40));
  EXPECT_FALSE(e.IsReleased());
  EXPECT_EQ(e.s.Put(Scenario::Node(1, 1), "g", "v", {.level = Level::kGlobalQuorum}).status,
            Status::kTimeout)
      << "a copy that is about to be erased makes no majority";
  e.s.Heal();
  ASSERT_TRUE(e.AwaitRelease());
  EXPECT_THAT(e.s.Get(Scenario::Node(2, 1), "k").values, ElementsAre("v"));
}

TEST(PlacementExitTest, ItCanBeCalledOff) {
  Exit e;
  ASSERT_EQ(e.s.Put(Scenario::Node(3, 1), "k", "v").status, Status::kOk);
  ASSERT_EQ(e.Apply(false), Status::kOk);
  e.s.RunFor(seconds(4));
  ASSERT_EQ(e.Apply(true), Status::kOk);
  EXPECT_FALSE(e.AwaitRelease());
  EXPECT_THAT(e.s.Get(Scenario::Node(3, 1), "k").values, ElementsAre("v"));
  EXPECT_EQ(e.s.RunUntilQuiet(), "");
}

TEST(PlacementExitTest, ARegionThatGetsItBackIsFilledAnew) {
  Exit e;
  for (const char* const key : {"kept", "deleted"}) e.s.Put(Scenario::Node(3, 1), key, "v");
  ASSERT_EQ(e.Apply(false), Status::kOk);
  ASSERT_TRUE(e.AwaitRelease());
  ASSERT_EQ(e.s.Delete(Scenario::Node(1, 1), "deleted").status, Status::kOk);
  e.s.RunFor(seconds(90));
  ASSERT_EQ(e.Apply(true), Status::kOk);
  e.s.RunFor(seconds(40));
  EXPECT_THAT(e.s.Get(Scenario::Node(3, 1), "kept").values, ElementsAre("v"));
  EXPECT_EQ(e.s.Get(Scenario::Node(3, 1), "deleted").status, Status::kNotFound);
  EXPECT_EQ(e.s.Put(Scenario::Node(3, 1), "new", "v").status, Status::kOk);
  EXPECT_EQ(e.s.RunUntilQuiet(), "");
  EXPECT_EQ(e.s.Violated(), "");
}

TEST(PlacementExitTest, ItsWritesStillReachARegionThatLosesItsDisks) {
  Exit e;
  ASSERT_EQ(e.s.Put(Scenario::Node(3, 1), "k", "v").status, Status::kOk);
  ASSERT_EQ(e.Apply(false), Status::kOk);
  ASSERT_TRUE(e.AwaitRelease());
  for (const ProcessId node : e.s.PrimariesOf(2, "k")) e.s.Crash(node);
  for (const ProcessId node : e.s.PrimariesOf(2, "k")) e.s.LoseDisk(node);
  for (const ProcessId node : e.s.PrimariesOf(2, "k")) e.s.Restart(node);
  e.s.RunFor(seconds(40));
  EXPECT_THAT(e.s.Get(Scenario::Node(2, 1), "k").values, ElementsAre("v"));
}

// Clients write everywhere all the time, also at a single copy, while the region has faults.
void RunStorm(Exit& e, Random random, std::map<Bytes, Scenario::Later>& writes) {
  const std::uint64_t begins = random.Between(5, 40);
  for (std::uint64_t step = 0; step < 1500 && !e.IsReleased(); ++step) {
    if (step >= begins && e.placement().leaving != kLeaver) e.Apply(false);
    const auto region = static_cast<std::uint16_t>(random.OneIn(2) ? 3 : random.Between(1, 2));
    const ProcessId node = Scenario::Node(region, static_cast<std::uint32_t>(random.Between(1, 5)));
    const Bytes key = "secret " + std::to_string(step);
    const Level level = random.OneIn(2) ? Level::kOne : Level::kLocalQuorum;
    writes[key] = e.s.BeginPut(node, key, "v", {.level = level});
    const ProcessId victim =
        random.OneIn(5) ? Scenario::Gateway(3) : Scenario::Node(3, node.number);
    const bool is_up = e.s.cluster().IsUp(victim);
    if (!is_up && random.OneIn(6)) e.s.Restart(victim);
    if (is_up && step < 100 && random.OneIn(12)) e.s.Crash(victim);
    if (step < 100 && random.OneIn(15)) e.Isolate(Scenario::Node(3, node.number));
    if (step < 100 && random.OneIn(30)) e.s.CutRegions(3, random.OneIn(2) ? 1 : 2);
    if (random.OneIn(40)) e.s.Heal();
    e.s.RunFor(milliseconds(150));
  }
  e.s.Heal();
}

std::vector<Bytes> LostInStorm(Exit& e, std::uint64_t seed) {
  std::map<Bytes, Scenario::Later> writes;
  RunStorm(e, Random(seed), writes);
  EXPECT_TRUE(e.IsReleased()) << "the load has not paused";
  for (const auto* all : {&e.s.cluster().nodes(), &e.s.cluster().gateways()}) {
    for (const ProcessId process : *all) {
      if (!e.s.cluster().IsUp(process)) e.s.Restart(process);
    }
  }
  e.s.RunFor(seconds(15));
  std::vector<Bytes> lost;
  for (const auto& [key, answer] : writes) {
    if (!*answer || (*answer)->status != Status::kOk) continue;
    if (e.s.Get(Scenario::Node(2, 1), key).status != Status::kOk) lost.push_back(key);
  }
  return lost;
}

TEST(PlacementExitTest, NoAcknowledgedWriteIsLostAmongFaults) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE(seed);
    Exit e;
    EXPECT_THAT(LostInStorm(e, seed), IsEmpty());
    EXPECT_FALSE(e.Keeps("secret"));
    EXPECT_EQ(e.s.Violated(), "");
  }
}

TEST(PlacementExitTest, TheSameFaultsFindAReleaseThatComesTooEarly) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    Exit e(Plant::kReleaseEarly);
    if (!LostInStorm(e, seed).empty()) return;
  }
  FAIL() << "nothing was lost";
}

}  // namespace
}  // namespace meridian::sim

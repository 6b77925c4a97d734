// Writes and reads at global_quorum: a majority of the regions, whichever they are.

#include "support/fourth_region.h"
#include "topology/region_change.h"

namespace meridian::sim {
namespace {

using api::Level;
using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class GlobalQuorumTest : public FourthRegion {
 protected:
  GlobalQuorumTest() { s.RunFor(seconds(2)); }

  void Destroy(std::uint16_t region) {
    for (const std::uint32_t node : {1U, 2U, 3U}) s.Crash(Scenario::Node(region, node));
    s.Crash(Scenario::Gateway(region));
  }
  void Isolate() {
    s.CutRegions(1, 2);
    s.CutRegions(1, 3);
  }
  static api::OnKey On(const Bytes& key, Level level, Bytes element = {}) {
    return {"last", key, {level, 0, 1000}, std::move(element)};
  }
  // One write of every kind, each of which changes something. Requires Prepare.
  static std::vector<api::KeyCommand> Writes(Level level) {
    return {api::Put{On("value", level), "new", {}},
            api::Delete{On("doomed", level), {}},
            api::Put{On("set", level, api::MemberElement("new")), {}, {}},
            api::Put{On("map", level, api::FieldElement("field")), "new", {}},
            api::Increment{On("count", level, api::CounterElement())},
            api::Clear{On("full", level), api::Kind::kSet},
            api::WriteIf{On("lock", level), api::Condition::kAbsent, {}, "mine"},
            api::Expire{On("brief", level), 3'600'000}};
  }
  void Prepare() {
    for (const api::OnKey& on : {On("doomed", Level::kEachQuorum), On("brief", Level::kEachQuorum),
                                 On("full", Level::kEachQuorum, api::MemberElement("old"))}) {
      ASSERT_EQ(s.Ask(here_, api::Put{on, on.element.empty() ? "old" : "", {}}).status,
                Status::kOk);
    }
  }
  void ExpectPerhapsDone(const api::KeyCommand& write) {
    const api::ClientAnswer answer = s.Ask(here_, write);
    EXPECT_EQ(answer.status, Status::kTimeout) << api::OnKeyOf(write).key << ": " << answer.message;
    EXPECT_TRUE(answer.maybe) << api::OnKeyOf(write).key;
  }
  void Change(const Result<topology::Topology>& next) {
    const api::ClientAnswer answer = s.Apply(here_, *next);
    ASSERT_EQ(answer.status, Status::kOk) << answer.message;
    s.RunFor(seconds(3));
  }

  const ProcessId here_ = Scenario::Node(1, 1);
  const Asking global_{.level = Level::kGlobalQuorum};
};

TEST_F(GlobalQuorumTest, EveryKindOfWriteGoesOnWhileOneRegionIsGone) {
  Prepare();
  Destroy(3);
  for (const api::KeyCommand& write : Writes(Level::kGlobalQuorum)) {
    const Instant began = s.now();
    EXPECT_EQ(s.Ask(here_, write).status, Status::kOk) << api::OnKeyOf(write).key;
    EXPECT_GE(s.now() - began, milliseconds(60)) << "It takes a round trip.";
    EXPECT_LE(s.now() - began, milliseconds(75)) << api::OnKeyOf(write).key;
  }
  Destroy(1);
  const ProcessId survivor = Scenario::Node(2, 1);
  EXPECT_THAT(s.Get(survivor, "value", {.space = "last"}).values, ElementsAre("new"));
  EXPECT_THAT(s.Get(survivor, "lock", {.space = "last"}).values, ElementsAre("mine"));
  EXPECT_EQ(s.Get(survivor, "doomed", {.space = "last"}).status, Status::kNotFound);
}

TEST_F(GlobalQuorumTest, NoWriteIsAcknowledgedInAMinority) {
  Prepare();
  Isolate();
  for (const api::KeyCommand& write : Writes(Level::kGlobalQuorum)) ExpectPerhapsDone(write);
  // The members are gone here already, so this try has nothing to write.
  ExpectPerhapsDone(api::Clear{On("full", Level::kGlobalQuorum), api::Kind::kSet});
  EXPECT_EQ(s.Get(here_, "value", global_).status, Status::kTimeout);
}

TEST_F(GlobalQuorumTest, ANamespaceMakesItTheDefaultOfWritesOnly) {
  Prepare();
  topology::Topology next = s.topology();
  next.epoch = {2};
  next.namespaces[1].write_level = topology::WriteLevel::kGlobalQuorum;
  Change(next);
  Isolate();
  for (const api::KeyCommand& write : Writes(Level::kLocalQuorum)) ExpectPerhapsDone(write);
  EXPECT_EQ(s.Get(here_, "value", {.space = "last"}).status, Status::kOk);
  api::Put local{On("value", Level::kLocalQuorum), "local", {}};
  local.options.replicas = 2;
  EXPECT_EQ(s.Ask(here_, local).status, Status::kOk);
}

TEST_F(GlobalQuorumTest, AReadSeesAWriteThatHasNotReachedItsRegion) {
  s.Hold(Scenario::Gateway(1), Scenario::Gateway(3));
  ASSERT_EQ(s.Put(here_, "key", "fresh", global_).status, Status::kOk);
  Destroy(1);
  ASSERT_EQ(s.Get(Scenario::Node(3, 1), "key").status, Status::kNotFound);
  EXPECT_THAT(s.Get(Scenario::Node(3, 1), "key", global_).values, ElementsAre("fresh"));
}

TEST_F(GlobalQuorumTest, OfTwoRegionsItNeedsBoth) {
  Destroy(2);
  EXPECT_EQ(s.Put(here_, "key", "v", {.space = "pair", .level = Level::kGlobalQuorum}).status,
            Status::kTimeout);
}

TEST_F(GlobalQuorumTest, ReadsThatCannotSpanRegionsAreRefused) {
  const api::GetCounter count{On("count", Level::kGlobalQuorum, api::CounterElement())};
  EXPECT_EQ(s.Ask(here_, count).status, Status::kBadRequest);
  EXPECT_EQ(s.Ask(here_, api::List{On("set", Level::kGlobalQuorum)}).status, Status::kBadRequest);
}

TEST_F(GlobalQuorumTest, ARegionThatIsAwayAnswersNoReadAndStillCounts) {
  s.CutRegions(1, 3);
  s.CutRegions(2, 3);
  Change(WithAway(s.topology(), "r3", true));
  EXPECT_EQ(s.Put(here_, "key", "v", global_).status, Status::kOk);
  EXPECT_EQ(s.Get(here_, "key", global_).status, Status::kOk);
  Destroy(2);
  s.Heal();
  s.RunFor(seconds(5));
  ASSERT_TRUE(s.cluster().ring({3}).topology().IsAway({3}));
  EXPECT_EQ(s.Get(here_, "key", global_).status, Status::kTimeout);
  EXPECT_THAT(s.Get(Scenario::Node(3, 1), "key", global_).message, HasSubstr("away"));
}

TEST_F(GlobalQuorumTest, ARegionThatJoinsTakesWritesAndAnswersNoRead) {
  Destroy(3);  // So the fourth one never completes.
  Join();
  s.RunFor(seconds(10));
  ASSERT_TRUE(s.cluster().ring(kComer).IsJoining());
  EXPECT_EQ(s.Put(here_, "key", "v", global_).status, Status::kOk);
  EXPECT_EQ(s.Get(here_, "key", global_).status, Status::kTimeout);
}

}  // namespace
}  // namespace meridian::sim

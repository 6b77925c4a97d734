// A number that Redis has incremented is the same number to plain requests, at every node.

#include "api/pages.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

using testing::ElementsAre;

// The parameter is the element: that of the key's value, or of a field.
class OneValueTest : public testing::TestWithParam<Bytes> {
 protected:
  static ClusterOptions Options() {
    ClusterOptions options;
    options.topology = MakeTopology({4, 1, 1, 3, 0, 1, 3});
    return options;
  }
  static bool IsField() { return !GetParam().empty(); }
  static api::OnKey On() { return RedisRegions::On(GetParam()); }
  static api::OnKey OnCounter() {
    return RedisRegions::On(IsField() ? GetParam() : crdt::CounterElement());
  }

  // It leaves 100 and increments of -97.
  void SetUpThree() {
    regions_.Say(1, IsField() ? "HSET k n 100, HINCRBY k n -97" : "SET k 100, DECRBY k 97");
  }
  std::string InRedis() { return regions_.Say(1, IsField() ? "HGET k n" : "GET k"); }
  api::ClientAnswer Ask(const api::KeyCommand& command) { return regions_.Ask(1, command); }

  RedisRegions regions_{Options()};
};

INSTANTIATE_TEST_SUITE_P(KeyAndField, OneValueTest,
                         testing::Values(Bytes(), crdt::FieldElement("n")),
                         [](const auto& one) { return one.param.empty() ? "Key" : "Field"; });

TEST_P(OneValueTest, ReadsAndWritesAtEveryNodeAreOfTheWholeNumber) {
  for (const ProcessId node : regions_.s.cluster().nodes()) {
    const auto ask = [&](const api::KeyCommand& command) { return regions_.s.Ask(node, command); };
    SetUpThree();
    EXPECT_THAT(ask(api::Get{On()}).values, ElementsAre("3"));
    EXPECT_THAT(ask(api::GetCounter{OnCounter()}).values, ElementsAre("3"));
    EXPECT_THAT(ask(api::Increment{OnCounter(), 1}).values, ElementsAre("4"));
    EXPECT_EQ(ask(api::Put{On(), "50"}).status, api::Status::kOk);
    EXPECT_EQ(InRedis(), "50");
    SetUpThree();
    EXPECT_EQ(ask(api::Delete{On()}).status, api::Status::kOk);
    EXPECT_EQ(InRedis(), "nil");
    SetUpThree();
    regions_.Sync();
    EXPECT_EQ(ask(api::Put{On(), "text", {}, 1000}).status, api::Status::kOk);
    regions_.s.RunFor(std::chrono::seconds(2));
    EXPECT_EQ(InRedis(), "nil");
  }
}

TEST_P(OneValueTest, AReplicaThatLacksTheIncrementsLearnsOfThemFromItsQuorum) {
  const std::vector<ProcessId> replicas = regions_.s.PrimariesOf(1, "k", "last");
  for (const bool writes : {false, true}) {
    regions_.Say(replicas[0], IsField() ? "HSET k n 100" : "SET k 100");
    regions_.Sync();
    regions_.s.Cut(replicas[0], replicas[2]);
    regions_.s.Cut(replicas[1], replicas[2]);
    EXPECT_EQ(regions_.Say(replicas[0], IsField() ? "HINCRBY k n 1" : "INCR k"), "101");
    regions_.s.Heal();
    if (writes) regions_.s.Ask(replicas[2], api::KeyCommand(api::Put{On(), "7"}));
    EXPECT_THAT(regions_.s.Ask(replicas[2], api::KeyCommand(api::Get{On()})).values,
                ElementsAre(writes ? "7" : "101"));
  }
}

TEST_P(OneValueTest, ConditionsSeeIncrements) {
  const auto write = [&](api::Condition condition, const Bytes& context) {
    return Ask(api::WriteIf{On(), condition, context, "9", 0, true});
  };
  Ask(api::Increment{OnCounter(), 5});
  const api::ClientAnswer refused = write(api::Condition::kAbsent, {});
  EXPECT_EQ(refused.status, api::Status::kPreconditionFailed);
  EXPECT_THAT(refused.values, ElementsAre("5"));
  EXPECT_EQ(refused.context, Ask(api::Get{On()}).context);
  Ask(api::Increment{OnCounter(), 1});
  EXPECT_EQ(write(api::Condition::kUnchanged, refused.context).status,
            api::Status::kPreconditionFailed);
  const api::ClientAnswer done = write(api::Condition::kUnchanged, Ask(api::Get{On()}).context);
  EXPECT_EQ(done.status, api::Status::kOk);
  EXPECT_EQ(InRedis(), "9");
  EXPECT_EQ(write(api::Condition::kUnchanged, done.context).status, api::Status::kOk);
}

TEST_P(OneValueTest, ADeleteOfTheCounterTakesTheNumberAlong) {
  SetUpThree();
  Ask(api::Clear{OnCounter(), IsField() ? api::Kind::kMap : api::Kind::kCounter});
  EXPECT_EQ(InRedis(), "nil");
}

TEST_P(OneValueTest, ATtlIsOfTheWholeNumber) {
  SetUpThree();
  Ask(api::Expire{RedisRegions::On(), 5000, {}, IsField() ? api::Kind::kMap : api::Kind::kCounter});
  regions_.s.RunFor(std::chrono::seconds(6));
  EXPECT_EQ(InRedis(), "nil");
}

TEST_P(OneValueTest, AnIncrementEndsWithItsValueAlsoAtAReplicaThatLacksIt) {
  const std::vector<ProcessId> replicas = regions_.s.PrimariesOf(1, "k", "last");
  for (const bool lacks_it : {false, true}) {
    if (lacks_it) regions_.s.Cut(replicas[0], replicas[2]);
    if (lacks_it) regions_.s.Cut(replicas[1], replicas[2]);
    regions_.Say(replicas[0], IsField() ? "HSETEX k EX 5 FIELDS 1 n 100" : "SET k 100 EX 5");
    regions_.s.Heal();
    EXPECT_THAT(regions_.s.Ask(replicas[2], api::KeyCommand(api::Increment{OnCounter(), 1})).values,
                ElementsAre("101"));
    regions_.s.RunFor(std::chrono::seconds(4));
    EXPECT_EQ(InRedis(), "101");
    regions_.s.RunFor(std::chrono::seconds(2));
    EXPECT_EQ(InRedis(), "nil") << lacks_it;
    regions_.s.RunFor(std::chrono::seconds(100));
    EXPECT_EQ(InRedis(), "nil") << lacks_it;
  }
}

TEST_P(OneValueTest, ACounterDoesNotTakeTheTtlOfANumberThatWasDeleted) {
  regions_.Say(1, IsField() ? "HSET k n 5, HEXPIRE k 20 FIELDS 1 n" : "SET k 5, EXPIRE k 20");
  regions_.Sync();
  EXPECT_EQ(Ask(api::Delete{On()}).status, api::Status::kOk);
  regions_.Sync();
  Ask(api::Increment{OnCounter(), 100});
  regions_.s.RunFor(std::chrono::seconds(21));
  EXPECT_EQ(InRedis(), "100");
}

TEST_P(OneValueTest, TheHalvesCanBeAskedFor) {
  SetUpThree();
  api::OnKey value = On();
  api::OnKey counter = OnCounter();
  value.options.keeps_halves_apart = counter.options.keeps_halves_apart = true;
  EXPECT_THAT(Ask(api::Get{value}).values, ElementsAre("100"));
  EXPECT_THAT(Ask(api::GetCounter{counter}).values, ElementsAre("-97"));
}

TEST_P(OneValueTest, LevelsThatCannotCoverIncrementsAreRefused) {
  SetUpThree();
  api::OnKey on = On();
  on.options.level = api::Level::kEachQuorum;
  EXPECT_EQ(Ask(api::Get{on}).status, api::Status::kBadRequest);
  EXPECT_EQ(Ask(api::Put{on, "5"}).status, api::Status::kBadRequest);
  EXPECT_EQ(InRedis(), "3");
}

TEST(OneValueFeedTest, EachLineOfANumberHasAllOfIt) {
  ClusterOptions options = RedisRegions::OptionsOf(2, 1);
  options.topology.namespaces[1].changes_s = 3600;
  RedisRegions regions(options);
  Bytes cursor;
  const auto lines = [&] {
    regions.Sync();
    std::string text;
    for (bool has_more = true; has_more;) {
      const api::ClientAnswer answer =
          regions.s.Ask(RedisRegions::NodeOf(1), api::ReadChanges{"last", cursor});
      const auto page = OrStop(Decode<api::ChangePage>(answer.values.at(0)));
      EXPECT_EQ(answer.values.size(), page.rows.size() + 1);
      for (std::size_t i = 0; i < page.rows.size(); ++i) {
        const api::ClientAnswer read = OrStop(api::DecodeAnswer(answer.values.at(i + 1)));
        text += Bytes(crdt::TraitsOf(page.rows[i].kind).http_name) + ' ' +
                (read.values.empty() ? "deleted" : read.values[0]) + ';';
      }
      cursor = page.next;
      has_more = page.has_more;
    }
    return text;
  };
  regions.Say(1, "SET k 100");
  EXPECT_EQ(lines(), "kv 100;");
  regions.Isolate();
  regions.Say(1, "DECRBY k 100");
  EXPECT_EQ(lines(), "kv 0;counter 0;");
  regions.Say(1, "SET k 7");
  EXPECT_EQ(lines(), "kv 7;counter deleted;");

  regions.Isolate();
  regions.Say(2, "SET k 20");
  regions.Say(1, "INCR k");
  EXPECT_EQ(lines(), "kv 21;counter 21;");
  regions.Say(1, "DEL k");
  EXPECT_EQ(lines(), "kv deleted;counter deleted;");
}

TEST(OneValueShippingTest, ANumberIsReplacedAtOnceInAnotherRegion) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 3));
  regions.Say(1, "SET k 100, DECRBY k 97");
  regions.Sync();
  regions.Say(1, "SET k 50");
  std::string shown = "3";
  for (std::uint32_t i = 0; i < 2000 && shown == "3"; ++i)
    shown = regions.Say(Scenario::Node(2, 1 + i % 3), "GET k");
  EXPECT_EQ(shown, "50");
}

TEST(OneValueListingTest, AFieldIsListedWithItsSum) {
  RedisRegions regions(RedisRegions::OptionsOf(1, 1));
  regions.Say(1, "HSET k a 100, HINCRBY k a -97, HINCRBY k b 2, HINCRBYFLOAT k c 0.5");
  const api::ClientAnswer answer = regions.Ask(1, api::List{RedisRegions::On(), api::Kind::kMap});
  const std::vector<api::ListedElement> fields =
      Decode<api::ElementPage>(answer.values.at(0))->elements;
  ASSERT_EQ(fields.size(), 3U);
  EXPECT_THAT(fields[0].values, ElementsAre("3"));
  EXPECT_FALSE(fields[0].count);
  EXPECT_EQ(fields[1].count, 2);
  EXPECT_THAT(fields[2].values, ElementsAre("0.5"));
  const api::WriteIf write{RedisRegions::On(crdt::FieldElement("a")), api::Condition::kUnchanged,
                           fields[0].context, "9"};
  EXPECT_EQ(regions.Ask(1, write).status, api::Status::kOk);
  EXPECT_EQ(regions.Say(1, "HGET k a"), "9");
}

}  // namespace
}  // namespace meridian::sim

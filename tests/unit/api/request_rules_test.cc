#include "api/request_rules.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class RequestRulesTest : public ::testing::Test {
 protected:
  topology::Ring ring{[] {
                        topology::Topology topology = ThreeRegions();
                        topology.limits = {8, 16};
                        return topology;
                      }(),
                      Node(1)};
  Put put{{"default", "key"}, "value"};

  Status StatusOfObjection() {
    const auto objection = Objection(ring, put);
    if (!objection) return Status::kOk;
    EXPECT_FALSE(objection->message.empty());
    EXPECT_FALSE(objection->maybe) << "nothing was done";
    return objection->status;
  }
};

TEST_F(RequestRulesTest, NothingIsWrongWithAnOrdinaryRequest) {
  EXPECT_EQ(StatusOfObjection(), Status::kOk);
}

TEST_F(RequestRulesTest, KeysAndValuesHaveLimits) {
  put.key = Bytes(8, 'k');
  put.value = Bytes(16, 'v');
  EXPECT_EQ(StatusOfObjection(), Status::kOk);
  put.value += 'v';
  EXPECT_EQ(StatusOfObjection(), Status::kTooLarge);
  put.value.clear();
  EXPECT_EQ(StatusOfObjection(), Status::kOk) << "an empty value is a value";
  put.key += 'k';
  EXPECT_EQ(StatusOfObjection(), Status::kTooLarge);
  put.key.clear();
  EXPECT_EQ(StatusOfObjection(), Status::kOk) << "Redis has an empty key";
}

TEST_F(RequestRulesTest, AListGoesOnWhereOneOfItsKindAndDirectionEnded) {
  List list{{"default", "key"}};
  const auto is_refused = [&](const Bytes& after) {
    list.after = after;
    return Objection(ring, KeyCommand(ReadCommand(list))).has_value();
  };
  EXPECT_FALSE(is_refused({}));
  EXPECT_FALSE(is_refused(MemberElement("milk")));
  EXPECT_TRUE(is_refused("milk"));
  EXPECT_TRUE(is_refused(FieldElement("name")));
  list.reverse = true;
  EXPECT_TRUE(is_refused(MemberElement("milk")));
  EXPECT_FALSE(is_refused(crdt::EndOfElement(MemberElement("milk"))));
  list.kind = Kind::kMap;
  EXPECT_FALSE(is_refused(crdt::EndOfElement(FieldElement("name"))));
  EXPECT_TRUE(is_refused(crdt::EndOfElement(MemberElement("milk"))));
}

TEST_F(RequestRulesTest, ATtlIsBelow2ToThe63) {
  put.expires_in_ms = INT64_MAX;
  EXPECT_EQ(StatusOfObjection(), Status::kOk);
  ++put.expires_in_ms;
  EXPECT_EQ(StatusOfObjection(), Status::kBadRequest);
  put.expires_in_ms = UINT64_MAX;
  EXPECT_EQ(StatusOfObjection(), Status::kBadRequest);
}

TEST_F(RequestRulesTest, TheNamespaceMustExistAndBeHeldHere) {
  put.space = "nothing";
  EXPECT_EQ(StatusOfObjection(), Status::kBadRequest);
  EXPECT_EQ(Objection(ring, put)->message,
            "there is no namespace 'nothing'; there are default, fast, here, there");
  put.space = "there";
  EXPECT_EQ(StatusOfObjection(), Status::kBadRequest);
  EXPECT_NE(Objection(ring, put)->message.find("us-east"), std::string::npos);
}

TEST_F(RequestRulesTest, NoMoreThanNReplicasCanBeAskedFor) {
  put.options.replicas = 3;
  EXPECT_EQ(StatusOfObjection(), Status::kOk);
  put.options.replicas = 4;
  EXPECT_EQ(StatusOfObjection(), Status::kBadRequest);
}

TEST_F(RequestRulesTest, EachQuorumGoesWithoutANumber) {
  put.options.level = Level::kEachQuorum;
  EXPECT_EQ(StatusOfObjection(), Status::kOk);
  put.options.replicas = 1;
  EXPECT_EQ(StatusOfObjection(), Status::kBadRequest) << "one copy here is no quorum here";
}

TEST_F(RequestRulesTest, TheLimitsOfTheTopologyBindOnlyNewData) {
  put.key = Bytes(kLargestKeyBytes, 'k');
  EXPECT_FALSE(Objection(ring, Get{put}));
  EXPECT_FALSE(Objection(ring, Delete{put}));
  EXPECT_FALSE(KeyObjection(ring, "default", put.key));
  const OnKey field{"default", "key", {}, FieldElement(put.key)};
  EXPECT_FALSE(Objection(ring, Get{field}));
  EXPECT_FALSE(Objection(ring, Delete{field}));
  EXPECT_EQ(Objection(ring, Put{field, "v"})->status, Status::kTooLarge);
  EXPECT_EQ(Objection(ring, Increment{field, 1})->status, Status::kTooLarge);
}

TEST_F(RequestRulesTest, ReadsAndDeletesHaveTheSameRules) {
  put.key = Bytes(kLargestKeyBytes + 1, 'k');
  EXPECT_EQ(Objection(ring, Get{put})->status, Status::kTooLarge);
  EXPECT_EQ(Objection(ring, Delete{put})->status, Status::kTooLarge);
  EXPECT_FALSE(Objection(ring, Get{{"default", "key", {.level = Level::kEachQuorum}}}));
}

TEST_F(RequestRulesTest, LevelsMeanNumbersUnlessANumberIsGiven) {
  const auto asked = [](Level level, std::uint8_t replicas, std::size_t primaries) {
    return ReplicasAsked({.level = level, .replicas = replicas}, primaries);
  };
  EXPECT_EQ(asked(Level::kOne, 0, 3), 1U);
  EXPECT_EQ(asked(Level::kLocalQuorum, 0, 3), 2U);
  EXPECT_EQ(asked(Level::kLocalQuorum, 0, 4), 3U);
  EXPECT_EQ(asked(Level::kLocalQuorum, 0, 1), 1U);
  EXPECT_EQ(asked(Level::kEachQuorum, 0, 5), 3U);
  EXPECT_EQ(asked(Level::kAll, 0, 3), 3U);
  EXPECT_EQ(asked(Level::kLocalQuorum, 1, 3), 1U);
}

Transact StepDrawnBy(Random& random) {
  Transact step{{random.Below(4) == 0 ? "unknown" : "default", "key"}};
  step.writes = random.Below(2) == 0;
  step.options.level = static_cast<Level>(random.Below(5));
  if (random.Below(8) == 0) step.key.resize(kLargestKeyBytes + 1);
  if (random.Below(8) == 0) step.element = FieldElement("name");
  if (random.Below(8) == 0) step.more_keys.resize(kPageMax + 1);
  if (random.Below(8) == 0) step.options.replicas = 2;
  if (random.Below(8) == 0) step.ticket.number = 1;
  return step;
}

TEST_F(RequestRulesTest, AStepIsSparedItsJudgementOnlyIfNothingWouldBeObjected) {
  Random random(1);
  AcceptedStep accepted;
  int spared = 0;
  for (int i = 0; i < 2000; ++i) {
    const KeyCommand step = StepDrawnBy(random);
    const bool is_good = !Objection(ring, step);
    const bool is_spared = accepted.SpaceOfLike(step) != nullptr;
    ASSERT_TRUE(is_good || !is_spared) << i;
    spared += is_spared ? 1 : 0;
    if (is_good) accepted.Remember(step, *ring.topology().FindNamespace("default"));
  }
  EXPECT_GT(spared, 20);
}

}  // namespace
}  // namespace meridian::api

// The audits cover values with a TTL: what disks lose or alter is repaired, what expires is no
// finding, and until an upgrade is finalized the audits say that they leave such values out.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/fail_stop.h"
#include "crdt/element.h"
#include "crdt/row_key.h"
#include "sim/checkers/region_checker.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

Bytes WithoutTheRow(const Bytes& /*row*/) {
  return {};
}

Bytes WithAnotherToken(const Bytes& row) {
  crdt::Row altered = crdt::DecodeRow(row).value();
  altered.versions.at(0).value = "stolen";
  return crdt::EncodeRow(altered);
}

Bytes WithALaterExpiry(const Bytes& row) {
  crdt::Row altered = crdt::DecodeRow(row).value();
  altered.versions.at(0).expires_ms += 1000;
  return crdt::EncodeRow(altered);
}

class TtlAuditTest : public testing::Test {
 protected:
  TtlAuditTest() : s_(Scenario::SmallShape()) {}

  static std::vector<ProcessId> NodesOf(std::uint16_t region) {
    return {Scenario::Node(region, 1), Scenario::Node(region, 2), Scenario::Node(region, 3)};
  }
  // It does not wait for the answer.
  void Write(ProcessId at, const std::string& space, const Bytes& key, std::uint64_t ttl_ms) {
    s_.cluster().Ask(at, api::Put{{space, key, {}}, "token", {}, ttl_ms},
                     [this](const api::ClientAnswer& answer) {
                       written_ += answer.status == api::Status::kOk ? 1 : 0;
                     });
  }
  void WriteLogins(int count, std::uint64_t ttl_ms) {
    for (int i = 0; i < count; ++i) {
      Write(Scenario::Node(1, 1), "default", "login" + std::to_string(i), ttl_ms);
      s_.RunFor(milliseconds(1));
    }
    ASSERT_EQ(s_.RunUntilQuiet(), "");
    ASSERT_EQ(written_, count);
  }
  // It waits for the checkpoints first, since a start recounts what has changed after them.
  void RestartAll(const std::vector<ProcessId>& processes) {
    s_.RunFor(seconds(6));
    for (const ProcessId process : processes) s_.Crash(process);
    for (const ProcessId process : processes) s_.Restart(process);
    s_.RunFor(seconds(4));
  }
  wan::ComparisonFigures CompareRegions(std::uint16_t asking, std::uint16_t with) {
    const auto compared = Compare(s_.cluster(), Scenario::Gateway(asking), {with}, true);
    EXPECT_TRUE(compared && compared->first.complete);
    return compared ? compared->first : wan::ComparisonFigures{};
  }
  void ExpectEqualRegions(std::uint16_t asking, std::uint16_t with) {
    const wan::ComparisonFigures figures = CompareRegions(asking, with);
    EXPECT_EQ(figures.rows_differing + figures.left_to_ring, 0U);
    EXPECT_TRUE(figures.ttl_values);
  }
  void ExpectRepairedIn2(std::uint64_t rows) {
    s_.Audit(2);
    const wan::ComparisonFigures figures = CompareRegions(1, 2);
    EXPECT_EQ(figures.rows_differing, rows);
    EXPECT_EQ(figures.rows_mended, rows);
    EXPECT_EQ(s_.RunUntilQuiet(), "");
    ExpectEqualRegions(2, 3);
  }
  bool AuditCoveredTtl(ProcessId node) {
    return s_.cluster().ring_node(node).audit().Figures().ttl_values;
  }
  std::size_t RowsOn(ProcessId node) {
    std::size_t rows = 0;
    OrStop(s_.cluster().at(node).disk().Scan(Column::kData, {}, {},
                                             [&](const Entry&) { return ++rows != 0; }));
    return rows;
  }
  void CutNodesFromEachOther(std::uint16_t region) {
    for (const ProcessId from : NodesOf(region)) {
      for (const ProcessId to : NodesOf(region)) {
        if (from != to) s_.Cut(from, to);
      }
    }
  }

  Scenario s_;
  int written_ = 0;
};

TEST_F(TtlAuditTest, WhatOneReplicaLostOrAlteredIsRepairedFromItsPeers) {
  WriteLogins(3, kLongTtlMs);
  const ProcessId victim = Scenario::Node(1, 2);
  RestartAll({victim});
  s_.AlterRow(victim, "login0", WithoutTheRow);
  s_.AlterRow(victim, "login1", WithAnotherToken);
  s_.AlterRow(victim, "login2", WithALaterExpiry);
  const Scenario::Found found = s_.Audit(1);
  EXPECT_THAT(found, ElementsAre(Pair("found content", 2), Pair("found missing_row", 1),
                                 Pair("mended content", 2), Pair("mended missing_row", 1)));
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  EXPECT_EQ(s_.Audit(1), found);
  EXPECT_TRUE(AuditCoveredTtl(victim));
}

TEST_F(TtlAuditTest, WhatAWholeRegionLostOrAlteredIsRepairedFromAnother) {
  WriteLogins(3, kLongTtlMs);
  RestartAll(NodesOf(2));
  for (const ProcessId node : NodesOf(2)) {
    s_.AlterRow(node, "login0", WithoutTheRow);
    s_.AlterRow(node, "login1", WithAnotherToken);
    s_.AlterRow(node, "login2", WithALaterExpiry);
  }
  ExpectRepairedIn2(3);
  EXPECT_THAT(s_.Get(Scenario::Node(2, 1), "login0").values, ElementsAre("token"));
}

TEST_F(TtlAuditTest, TheLostTtlOfASetIsRepaired) {
  const ProcessId node = Scenario::Node(1, 1);
  s_.Ask(node, api::Put{{"default", "cart", {}, api::MemberElement("milk")}});
  s_.Ask(node,
         api::Expire{{"default", "cart"}, kLongTtlMs, api::EndRule::kAlways, api::Kind::kSet});
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  const Bytes life = crdt::StorageKey({{1}, {1}, "cart", crdt::LifeElement(crdt::Kind::kSet)});
  s_.cluster().at(node).disk().Rot(Column::kData, life, WithoutTheRow);
  EXPECT_EQ(s_.Audit(1)["mended missing_row"], 1U);
  for (const ProcessId other : NodesOf(2)) {
    s_.cluster().at(other).disk().Rot(Column::kData, life, WithoutTheRow);
  }
  ExpectRepairedIn2(1);
}

TEST_F(TtlAuditTest, OneClockThatIsFarAheadHidesNoLoss) {
  WriteLogins(1, 600'000);
  s_.StepClock(Scenario::Node(1, 1), hours(3));
  s_.StepClock(Scenario::Gateway(1), hours(3));
  for (const ProcessId node : NodesOf(2)) s_.AlterRow(node, "login0", WithoutTheRow);
  ExpectRepairedIn2(1);
}

TEST_F(TtlAuditTest, WhatOnlyOneRegionHasErasedIsNeitherListedNorBroughtBack) {
  WriteLogins(200, 10'000);
  CutNodesFromEachOther(2);  // Its stable cut stands still, so it erases nothing.
  s_.RunFor(seconds(25));
  ASSERT_EQ(RowsOn(Scenario::Node(1, 1)), 0U);
  ASSERT_EQ(RowsOn(Scenario::Node(2, 1)), 200U);
  EXPECT_EQ(CompareRegions(1, 2).round_trips, 1U);
  // A restart forgets the recent erasures, so now the rows are listed and judged.
  RestartAll(NodesOf(1));
  ASSERT_EQ(RowsOn(Scenario::Node(2, 1)), 200U);
  EXPECT_GT(CompareRegions(1, 2).leaves, 100U);
  ExpectEqualRegions(2, 1);
  EXPECT_EQ(RowsOn(Scenario::Node(1, 1)), 0U);
  EXPECT_EQ(s_.Violated(), "");
}

TEST_F(TtlAuditTest, ValuesThatExpireUnderLoadWithSkewedClocksAreNoFindings) {
  Random random(7);
  const std::vector<ProcessId> nodes = s_.cluster().nodes();
  for (const ProcessId node : nodes) {
    s_.StepClock(node, milliseconds(random.Below(6000)) - seconds(3));
  }
  // Every fourth write is to a key that has been used before.
  for (int i = 0; i < 3000; ++i) {
    const std::string key = "login" + std::to_string(i % 4 == 0 ? i % 400 : i);
    s_.cluster().queue().After(milliseconds(15 * i), [&, key, i] {
      Write(random.Pick(nodes), i % 3 == 0 ? "last" : "default", key, random.Between(200, 8000));
    });
  }
  const Instant until = s_.now() + seconds(60);
  for (std::uint16_t round = 0; s_.now() < until; ++round) {
    const auto region = static_cast<std::uint16_t>(round % 3 + 1);
    ASSERT_THAT(s_.Audit(region), IsEmpty());
    ExpectEqualRegions(region, static_cast<std::uint16_t>(region % 3 + 1));
    if (round == 4) RestartAll({Scenario::Node(2, 1)});
    s_.RunFor(milliseconds(500));
  }
  EXPECT_GT(written_, 2900);
  s_.RunFor(seconds(20));
  for (const ProcessId node : nodes) EXPECT_EQ(RowsOn(node), 0U) << ToString(node);
  EXPECT_EQ(s_.Violated(), "");
}

}  // namespace
}  // namespace meridian::sim

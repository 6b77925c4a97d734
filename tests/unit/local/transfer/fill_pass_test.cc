#include "local/transfer/fill_pass.h"

#include <gtest/gtest.h>

#include "base/hash.h"
#include "support/below_floor.h"

namespace meridian::local {
namespace {

class FillPassTest : public BelowFloorFixture {
 protected:
  // False after the last answer.
  bool Step() {
    FillRows answer = AnswerTo(pass.Request(1, stale.replica.log()));
    pass.Take(stale.replica, answer);
    stale.Sync();
    return answer.more;
  }
  void Finish() {
    for (int steps = 0; Step(); ++steps) ASSERT_LT(steps, 50);
  }

  FillPass pass{key};
};

TEST_F(FillPassTest, WhatWasCollectedGoesAndWhatOnlyThisCopyHasStays) {
  stale.replica.Apply({keys[1], Written({}, {kB, 9}, "own"), {}});
  stale.Sync();
  Finish();
  EXPECT_TRUE(stale.Read(keys[0]).versions.empty());
  EXPECT_EQ(ValuesOf(stale.Read(keys[1])), std::vector<Bytes>{"own"});
  EXPECT_TRUE(stale.Seen(keys[0]).Covers(source.Seen(keys[0])));
}

TEST_F(FillPassTest, AfterACrashInItsMidstTheFloorIsKnownAndStillLacking) {
  ASSERT_TRUE(Step());
  const LocalNode restarted(1, stale.disk);
  EXPECT_EQ(restarted.replica.log().Floor(key), collected);
  EXPECT_FALSE(restarted.Seen(keys[0]).Contains({kB, 2}));
}

// It may have deleted a row that an earlier page showed.
TEST_F(FillPassTest, WhatTheSourceCollectsMeanwhileIsLeftToTheNextPass) {
  ASSERT_TRUE(Step());
  CollectUpTo(3);
  Finish();
  EXPECT_TRUE(stale.Seen(keys[0]).Contains({kB, 2}));
  EXPECT_FALSE(stale.Seen(keys[0]).Contains({kB, 3}));
}

TEST_F(FillPassTest, APassFromAnotherSourceDoesNotLetInWhatThisOneKeepsOut) {
  ASSERT_TRUE(Step());
  FillPass other(key);
  FillRows page{.key = key, .page = FillPage{crdt::StorageKey(keys[0])}, .more = true};
  other.Take(stale.replica, page);
  stale.replica.Apply({keys[1], Written({}, {kB, 2}, "late"), {}});
  EXPECT_TRUE(stale.Read(keys[1]).versions.empty());
}

TEST_F(FillPassTest, ALateRepairDoesNotBringBackWhatAPageTookAway) {
  const crdt::Row before = stale.Read(keys[0]);
  Finish();
  const std::uint64_t judged = HashOf(crdt::EncodeRow(stale.Read(keys[0])));
  EXPECT_FALSE(stale.replica.Restore({keys[0], before, {}}, judged, false));
}

TEST_F(FillPassTest, ARowThatTheSourceHasLostIsNotTakenForCollected) {
  stale.replica.Apply({keys[5], source.Read(keys[5]), {}});
  source.turn.Erase(Column::kData, crdt::StorageKey(keys[5]));
  source.Sync();
  Finish();
  EXPECT_EQ(stale.Read(keys[5]).versions.size(), 1U);
  EXPECT_FALSE(stale.Seen(keys[0]).Contains({kB, 2})) << "another source has to be asked";
}

TEST_F(FillPassTest, ItEndsThoughTheSourceIsWrittenFasterThanItAnswers) {
  pass = FillPass(key, FillPass::Until::kFirstPageIsCovered);
  for (std::uint64_t sequence = 30; Step();) {
    ASSERT_LT(sequence, 1000U);
    for (std::size_t i = 2; i < keys.size(); ++i) {
      source.replica.Apply({keys[i], Written({}, {kA, ++sequence}, Bytes(100, 'w')), {}});
    }
    source.Sync();
  }
  EXPECT_TRUE(stale.Seen(keys[0]).Covers(collected));
}

}  // namespace
}  // namespace meridian::local

#include "local/transfer/page_reader.h"

#include <gtest/gtest.h>

#include "crdt/element.h"
#include "support/below_floor.h"

namespace meridian::local {
namespace {

// The first key of the partition is a set whose members share one leaf.
class PageReaderTest : public BelowFloorFixture {
 protected:
  // Returns the storage key of the last member.
  Bytes AddMembers(std::uint64_t count) {
    crdt::RowKey member;
    for (std::uint64_t i = 1; i <= count; ++i) {
      member = keys[0].With(crdt::MemberElement(std::to_string(100'000 + i)));
      source.replica.Apply({member, Written({}, {kA, 30 + i}, ""), {}});
    }
    source.Sync();
    return crdt::StorageKey(member);
  }
  bool IsFirstPageWhole() {
    for (std::int64_t second = 0; second < 10; ++second) {
      FillRows answer;
      const PageReading reading =
          ReadPage(source.replica, {1, key, stale.Seen(keys[0])}, {}, {1000, 10}, answer);
      EXPECT_LE(reading.rows, 1100U);
      if (reading.unverified.empty()) return answer.page.value().is_whole;
      source.replica.verifier().Tick(At(second * 1000));
    }
    ADD_FAILURE() << "the leaf was never judged";
    return false;
  }
};

TEST_F(PageReaderTest, ALargeLeafIsVerifiedInBoundedSteps) {
  AddMembers(3000);
  EXPECT_TRUE(IsFirstPageWhole());
}

TEST_F(PageReaderTest, ARowLostFarBehindThePageIsNoticed) {
  source.disk.Erase(Column::kData, AddMembers(3000));
  EXPECT_FALSE(IsFirstPageWhole());
}

TEST_F(PageReaderTest, ARowLostJustBehindThePageIsNoticed) {
  const Bytes last = AddMembers(100);
  EXPECT_TRUE(IsFirstPageWhole());
  source.disk.Erase(Column::kData, last);
  EXPECT_FALSE(IsFirstPageWhole());
}

}  // namespace
}  // namespace meridian::local

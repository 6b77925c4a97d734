// Backups that the command line of release 0.2 made of later servers hold wrapped rows.

#include "types/format2_rows.h"

#include <gtest/gtest.h>

namespace meridian::types {
namespace {

class Format2RowsTest : public testing::Test {
 protected:
  // A visible value stands beside the wrapper, and is empty within it.
  Format2RowsTest() {
    crdt::Row inner = stored_;
    inner.versions.front().value = "";
    const Bytes wrapper = Bytes(11, '\xff') + crdt::EncodeRow(inner);
    wrapped_ = {stored_.context,
                {{{{}, 1}, {}, wrapper, crdt::kLongAgo}, stored_.versions.front()}};
    wrapped_.context.Add({{}, 2});
  }

  const crdt::Row stored_ =
      crdt::Updated({}, {{Actor::Of({1}, {1}, 1), 1}, {1 << 16}, "milk", {}, {}});
  crdt::Row wrapped_;
};

TEST_F(Format2RowsTest, UnwrappingGivesTheStoredRowAndLeavesThatAsItIs) {
  for (int times = 1; times <= 2; ++times) {
    ASSERT_TRUE(UnwrapFromFormat2(wrapped_));
    EXPECT_EQ(wrapped_, stored_);
  }
}

TEST_F(Format2RowsTest, ADamagedWrapperIsRefused) {
  std::optional<Bytes>& wrapper = wrapped_.versions.front().value;
  wrapper = wrapper.value_or("") + "x";
  EXPECT_FALSE(UnwrapFromFormat2(wrapped_));
  wrapper = "milk";
  EXPECT_FALSE(UnwrapFromFormat2(wrapped_));
}

}  // namespace
}  // namespace meridian::types

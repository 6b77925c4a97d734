#include "api/write_stall.h"

#include <gtest/gtest.h>

#include <chrono>

#include "api/loading.h"

namespace meridian::api {
namespace {

TEST(WriteStallTest, AStallIsExpectedToPassUntilTheDiskCountsAsHung) {
  const ClientAnswer early = StallRefusal("eu-1", kDiskHungAfter - std::chrono::milliseconds(1));
  EXPECT_EQ(early.status, Status::kOverloaded);
  EXPECT_EQ(early.message, "the disk of eu-1 is behind with its writes; try again later");
  EXPECT_TRUE(IsPassingOverload(early));

  const ClientAnswer late = StallRefusal("eu-1", kDiskHungAfter);
  EXPECT_EQ(late.status, Status::kOverloaded);
  EXPECT_FALSE(IsPassingOverload(late));
}

TEST(WriteStallTest, OtherRefusalsAndUnknownOutcomesAreNoPassingOverload) {
  EXPECT_FALSE(IsPassingOverload(LoadingRefusal("catching up")));
  ClientAnswer unknown = StallRefusal("eu-1", {});
  unknown.maybe = true;
  EXPECT_FALSE(IsPassingOverload(unknown));
}

}  // namespace
}  // namespace meridian::api

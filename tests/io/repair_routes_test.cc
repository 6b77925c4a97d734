#include "io/http/repair_routes.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

api::BeginComparison OrderIn(ByteView query) {
  const Result<api::Command> command = ReadRepairOrder(query);
  if (!command) return {};
  return std::get<api::BeginComparison>(std::get<api::AdminCommand>(*command));
}

TEST(RepairRoutesTest, AnOrderHasWhatTheQuerySays) {
  const auto order =
      OrderIn("region=eu-west&namespace=packages&prefix=a%26b&mend=true&bytes_per_second=5000000");
  EXPECT_EQ(order.region, "eu-west");
  EXPECT_EQ(order.space, "packages");
  EXPECT_EQ(order.prefix, "a&b");
  EXPECT_TRUE(order.mends);
  EXPECT_EQ(order.bytes_per_second, 5'000'000U);
  EXPECT_FALSE(OrderIn("region=eu-west").mends);
}

TEST(RepairRoutesTest, WhatWouldMendMoreThanWasMeantIsRefused) {
  for (const char* query : {"", "namespace=packages", "region=a&prefx=b", "region=a&mend=yes",
                            "region=a&region=b", "region=a&bytes_per_second=-1", "region=%4"}) {
    EXPECT_FALSE(ReadRepairOrder(query)) << query;
  }
}

TEST(RepairRoutesTest, AQuestionNamesAComparisonAndARow) {
  const Result<api::Command> command = ReadRepairQuestion("7", "from=1000");
  ASSERT_TRUE(command);
  const auto& question = std::get<api::GetComparison>(std::get<api::AdminCommand>(*command));
  EXPECT_EQ(question.id, 7U);
  EXPECT_EQ(question.from, 1000U);
  EXPECT_TRUE(ReadRepairQuestion("7", ""));
  EXPECT_FALSE(ReadRepairQuestion("", ""));
  EXPECT_FALSE(ReadRepairQuestion("7/8", ""));
  EXPECT_FALSE(ReadRepairQuestion("7", "form=1"));
}

}  // namespace
}  // namespace meridian::io

// Two real regions that store only values with a TTL: the checks find and repair what one has lost.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include "process/cluster.h"
#include "support/alter_rows.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr int kLoginCount = 40;
constexpr const char* kLeftOut = "values with a TTL were not compared";

class TtlAuditProcessTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Up());
    for (int i = 0; i < kLoginCount; ++i) {
      const std::string key = "login" + std::to_string(i);
      ASSERT_LT(cluster_.Put("us-east", key + "?TTL=3600", "token").status / 100, 3);
    }
    ASSERT_TRUE(Eventually([&] { return LoginsInEurope() == kLoginCount; }));
  }
  int LoginsInEurope() const {
    int count = 0;
    for (int i = 0; i < kLoginCount; ++i) {
      count += cluster_.Get("eu-west", "login" + std::to_string(i)).status == 200 ? 1 : 0;
    }
    return count;
  }
  void EraseInEurope(std::size_t count) const {
    for (const std::string node : {"eu-west-1", "eu-west-2", "eu-west-3"}) {
      Result<std::size_t> erased = std::size_t{0};
      ASSERT_TRUE(Eventually([&] {
        erased = AlterRows(cluster_.directory() + "/home/data/" + node, count, Harm::kErase);
        return erased.has_value();
      })) << erased.error().message;
      ASSERT_EQ(*erased, count);
    }
  }

  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(TtlAuditProcessTest, LostLoginsAreRepaired) {
  using Command = std::vector<std::string>;
  const std::vector<Command> checks{
      {"audit"}, {"repair", "diff", "us-east", "eu-west"}, {"repair", "status"}};
  ASSERT_EQ(cluster_.Meridian({"dev", "down"}).code, 0);
  EraseInEurope(10);
  ASSERT_TRUE(cluster_.Up());
  ASSERT_LE(cluster_.Meridian({"audit", "--region", "eu-west", "--rebuild"}).code, 1);
  // The standing comparison of the gateways may come first.
  Cluster::Ended run;
  ASSERT_TRUE(Eventually([&] {
    run = cluster_.Meridian({"repair", "run", "us-east", "eu-west", "--json"});
    return run.code == 0 && run.output.find("\"ttl_values\": true") != std::string::npos;
  })) << run.output;
  EXPECT_EQ(LoginsInEurope(), kLoginCount);
  EXPECT_THAT(cluster_.Meridian({"repair", "status"}).output, HasSubstr("10 missing_row"));
  for (const Command& check : checks) {
    const Cluster::Ended ended = cluster_.Meridian(check);
    EXPECT_EQ(ended.code, 0) << ended.output;
    EXPECT_THAT(ended.output, Not(HasSubstr(kLeftOut)));
  }
}

}  // namespace
}  // namespace meridian::process_tests

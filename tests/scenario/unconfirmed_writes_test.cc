// Status names writes that keep failing because no other region confirms them.

#include <gmock/gmock.h>

#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;

class UnconfirmedWritesTest : public testing::TestWithParam<api::Level> {
 protected:
  UnconfirmedWritesTest() {
    EXPECT_EQ(Put(), api::Status::kOk);
    // The region still hears the others.
    s_.Cut(Scenario::Gateway(1), Scenario::Gateway(2));
    s_.Cut(Scenario::Gateway(1), Scenario::Gateway(3));
  }
  api::Status Put() {
    return s_.Put(node_, "key", "v", {.space = "last", .level = GetParam()}).status;
  }
  void FailPuts(int count) {
    for (int i = 0; i < count; ++i) EXPECT_EQ(Put(), api::Status::kTimeout);
  }

  Scenario s_;
  const ProcessId node_ = Scenario::Node(1, 1);
  const char* const problem_ = "for other regions do not confirm them";
};

TEST_P(UnconfirmedWritesTest, AreAProblemAfterTenSecondsAndUntilOneSucceeds) {
  FailPuts(2);
  EXPECT_THAT(s_.Status(node_), Not(HasSubstr(problem_)));
  FailPuts(3);
  EXPECT_THAT(s_.Status(node_), HasSubstr(problem_));
  s_.Heal();
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  EXPECT_EQ(Put(), api::Status::kOk);
  EXPECT_THAT(s_.Status(node_), Not(HasSubstr(problem_)));
}

TEST_P(UnconfirmedWritesTest, AreForgottenWhenNobodyTriesAnyMore) {
  FailPuts(5);
  s_.RunFor(seconds(15));
  EXPECT_THAT(s_.Status(node_), Not(HasSubstr(problem_)));
  FailPuts(1);
  EXPECT_THAT(s_.Status(node_), Not(HasSubstr(problem_)));
}

INSTANTIATE_TEST_SUITE_P(AtBothLevels, UnconfirmedWritesTest,
                         testing::Values(api::Level::kGlobalQuorum, api::Level::kEachQuorum));

}  // namespace
}  // namespace meridian::sim

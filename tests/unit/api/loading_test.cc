#include "api/loading.h"

#include <gtest/gtest.h>

#include "api/perhaps_done.h"
#include "api/request_rules.h"

namespace meridian::api {
namespace {

TEST(LoadingRefusalTest, ItIsToldFromOtherRefusalsAfterItsEncoding) {
  const ClientAnswer refusal = *DecodeAnswer(EncodeAnswer(LoadingRefusal("it waits")));
  EXPECT_TRUE(IsLoading(refusal));
  EXPECT_EQ(HttpStatusOf(refusal.status), 503);
  EXPECT_FALSE(IsLoading(Refused(Status::kUnavailable, "this node is starting; try again")));
}

TEST(LoadingRefusalTest, AnUnknownOutcomeDoesNotInviteARepetition) {
  ClientAnswer refusal = LoadingRefusal("it waits");
  MarkPerhapsDone(refusal);
  EXPECT_FALSE(IsLoading(refusal));
}

}  // namespace
}  // namespace meridian::api

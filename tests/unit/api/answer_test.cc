#include "api/answer.h"

#include <gtest/gtest.h>

#include <set>

namespace meridian::api {
namespace {

constexpr int kStatuses = static_cast<int>(Status::kGone) + 1;

TEST(AnswerTest, AnAnswerComesBackAsItWas) {
  const ClientAnswer answer{Status::kSiblings, {"milk", "bread"}, "context", "message", true};
  const Result<ClientAnswer> back = DecodeAnswer(EncodeAnswer(answer));
  ASSERT_TRUE(back);
  EXPECT_EQ(back->status, Status::kSiblings);
  EXPECT_EQ(back->values, answer.values);
  EXPECT_EQ(back->context, "context");
  EXPECT_EQ(back->message, "message");
  EXPECT_TRUE(back->maybe);
}

TEST(AnswerTest, AClockComesBackAsItWas) {
  const Instant clock(std::chrono::seconds(81));
  EXPECT_EQ(ClockIn(AnswerWithClock(clock)), clock);
  EXPECT_EQ(ClockIn({}), std::nullopt);
  EXPECT_EQ(ClockIn({Status::kOk, {"81 s"}, {}, {}, false}), std::nullopt);
  EXPECT_EQ(ClockIn({Status::kUnavailable, {}, {}, {}, false}), std::nullopt);
}

TEST(AnswerTest, AStatusThatDoesNotExistIsRefused) {
  ClientAnswer answer;
  answer.status = static_cast<Status>(kStatuses);
  EXPECT_EQ(DecodeAnswer(EncodeAnswer(answer)).error().code, ErrorCode::kCorrupt);
}

TEST(AnswerTest, AnotherVersionIsRefused) {
  Bytes answer = EncodeAnswer({});
  ++answer[0];
  EXPECT_EQ(DecodeAnswer(answer).error().code, ErrorCode::kUnsupportedVersion);
  answer[0] = 0;
  EXPECT_FALSE(DecodeAnswer(answer));
}

TEST(AnswerTest, EveryStatusHasACodeAndAnHttpStatus) {
  std::set<std::string_view> codes;
  for (int status = 0; status < kStatuses; ++status) {
    codes.insert(CodeOf(static_cast<Status>(status)));
    EXPECT_NE(HttpStatusOf(static_cast<Status>(status)), 500) << status;
  }
  EXPECT_EQ(std::ssize(codes), kStatuses);
  EXPECT_FALSE(codes.contains("unknown"));
  EXPECT_EQ(HttpStatusOf(Status::kSiblings), 300);
  EXPECT_EQ(HttpStatusOf(Status::kTimeout), 504);
}

TEST(AnswerTest, TheStatusIsReadWithoutTheRest) {
  ClientAnswer answer;
  for (const Status status : {Status::kOk, Status::kSiblings, Status::kConflict}) {
    answer.status = status;
    EXPECT_EQ(StatusIn(EncodeAnswer(answer)), status);
  }
  EXPECT_EQ(StatusIn(""), Status::kUnavailable);
}

}  // namespace
}  // namespace meridian::api

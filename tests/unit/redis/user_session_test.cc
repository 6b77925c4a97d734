#include "redis/user_session.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

TEST(UserSessionTest, AnAnswerTakesThePlaceOfWhatWasSent) {
  UserSession session;
  session.Begin("new");
  EXPECT_EQ(session.text(), "new");
  session.OnAnswer("new", "a");
  EXPECT_EQ(session.text(), "a");
}

TEST(UserSessionTest, AnswersToCommandsThatRanBesideEachOtherAllCount) {
  UserSession session;
  session.Begin("a");
  session.OnAnswer("a", "b");
  session.OnAnswer("a", "c");
  EXPECT_EQ(session.text(), "b,c");
  session.OnAnswer("b,c", "d");
  EXPECT_EQ(session.text(), "d");
}

TEST(UserSessionTest, WithoutASessionNothingIsKept) {
  UserSession session;
  session.OnAnswer("", "a");
  EXPECT_EQ(session.text(), "");
}

TEST(UserSessionTest, OfVeryManyAnswersTheLastAreKept) {
  UserSession session;
  session.Begin("new");
  for (int i = 0; i < 1000; ++i) session.OnAnswer("new", std::to_string(i));
  EXPECT_TRUE(session.text().starts_with("936,"));
  EXPECT_TRUE(session.text().ends_with(",999"));
}

}  // namespace
}  // namespace meridian::redis

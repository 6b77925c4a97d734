// Large values, large removals and idle workers in a home.

#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class HomeLimitsTest : public HomeFixture {
 protected:
  const Bytes large_ = Bytes(std::size_t{1} << 20, 'v');
};

TEST_F(HomeLimitsTest, ALargeStringIsWrittenOnlyWhenItsValueChanges) {
  SayWords({"SET", "a", large_});
  bytes_written = 0;
  Say("EXPIRE a 100\r\nRENAME a b\r\nPERSIST b");
  EXPECT_LT(bytes_written, 2000U);
  EXPECT_EQ(Say("COPY b c\r\nSETRANGE b 0 x\r\nGETRANGE b 0 1"),
            Number(1) + Number(1 << 20) + Text("xv"));
  EXPECT_TRUE(Say("SET c small GET") == Text(large_));
  EXPECT_EQ(Say("GET c"), Text("small"));
}

TEST_F(HomeLimitsTest, ALargeElementIsNotWrittenAgainForItsNeighbours) {
  SayWords({"RPUSH", "q", large_});
  SayWords({"HSET", "h", "large", large_});
  bytes_written = 0;
  Say("LPUSH q a\r\nRPUSH q b\r\nLPOP q\r\nRPOP q\r\nHSET h a 1 b 2 c 3 d 4");
  EXPECT_LT(bytes_written, 4000U);
  EXPECT_EQ(Say("HMGET h a b c d"), Texts({"1", "2", "3", "4"}));
  EXPECT_TRUE(Say("LPOP q\r\nHGET h large") == Text(large_) + Text(large_));
}

TEST_F(HomeLimitsTest, OneCommandRemovesMoreThanItMayReadAndAllOfItIsSwept) {
  Say("SET first 1\r\nDEL first");
  const std::size_t rows = CountRows() + 1;  // The queue of garbage gets a row.
  std::vector<Bytes> erase{"DEL"};
  for (int i = 0; i < 4400; ++i) {
    erase.push_back(std::to_string(i));
    SayWords({"SET", erase.back(), large_.substr(0, i < 40 ? large_.size() : 8000)});
    if (i < 40) SayWords({"ZADD", "z", erase.back(), erase.back() + large_.substr(2)});
  }
  EXPECT_EQ(SayWords(erase), Number(4400));
  EXPECT_EQ(Say("ZREMRANGEBYRANK z 1 -1\r\nZCARD z\r\nDEL z"), Number(39) + Number(1) + Number(1));
  Pass(seconds(20));
  EXPECT_EQ(CountRows(), rows);
}

TEST_F(HomeLimitsTest, ADeleteThatIsRolledBackLeavesItsKeyForTheNextCommand) {
  Say("SET a 1");
  EXPECT_THAT(Say("EVAL \"redis.call('del', 'a') redis.call('incr', ('k'):rep(2000))\" 0\r\nGET a"),
              testing::EndsWith(Text("1")));
}

TEST_F(HomeLimitsTest, EachRefusalAtALimitIsReportedOnceAndNoOtherErrorIs) {
  std::vector<Bytes> reported;
  around.on_over_limit = [&](const Client&, ByteView error) { reported.emplace_back(error); };
  for (const char* const database : {"SELECT 0", "SELECT 2"}) {
    Say(database);
    SayWords({"SET", "a", large_ + "more"});
    Say("MULTI\r\nSET {a} 1\r\nINCR {a}" + Bytes(2000, 'k') + "\r\nEXEC\r\nSET a x\r\nINCR a");
    Say("EVAL \"local s = ('x'):rep(2^22) return {s, s, s, s}\" 0");
    EXPECT_THAT(std::exchange(reported, {}),
                testing::ElementsAre(HasSubstr("limits.value_bytes"), HasSubstr("limits.key_bytes"),
                                     HasSubstr("--memory")));
  }
}

TEST_F(HomeLimitsTest, AKeyMayBeEmptyInAndOutsideAHome) {
  for (const char* const database : {"SELECT 0", "SELECT 2"}) {
    Say(database);
    EXPECT_EQ(Say("SADD \"\" m\r\nKEYS *\r\nSUNION \"\" b\r\nDEL \"\" b"),
              Number(1) + Texts({""}) + Texts({"m"}) + Number(1));
  }
}

TEST_F(HomeLimitsTest, AnIdleWorkerDoesNotNameItsKeysAgain) {
  Pass(seconds(4));
  Bytes line = "BRPOP";
  for (int i = 0; i < 400; ++i) line.append(" queue:").append(std::to_string(i));
  HomeClient& worker = Connect();
  HomeClient& impatient = Connect();
  worker.Say(line + " 0");
  impatient.Say(line + " 7.5");
  request_bytes = rows_written = 0;
  Pass(seconds(7));
  EXPECT_EQ(impatient.Replies(), "");
  Pass(seconds(1));
  EXPECT_EQ(impatient.Replies(), "*-1\r\n");
  Pass(seconds(30));
  EXPECT_LT(request_bytes, line.size() / 2);
  EXPECT_EQ(rows_written, 0U);
  Say("LPUSH queue:399 job");
  EXPECT_EQ(worker.Replies(), Texts({"queue:399", "job"}));
}

}  // namespace
}  // namespace meridian::redis

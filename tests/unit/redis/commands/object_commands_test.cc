#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using ObjectCommandsTest = RedisFixture;

TEST_F(ObjectCommandsTest, ObjectSaysOnlyWhatIsKnown) {
  Say("INCR n\r\nSET s word\r\nSETRANGE long 44 x\r\nHSET h f v\r\nZADD z 1 m");
  EXPECT_EQ(Say("OBJECT ENCODING n\r\nOBJECT ENCODING s\r\nOBJECT ENCODING long"),
            Text("int") + Text("embstr") + Text("raw"));
  EXPECT_EQ(Say("OBJECT ENCODING h\r\nOBJECT ENCODING z\r\nOBJECT REFCOUNT z\r\nOBJECT FREQ none"),
            Text("hashtable") + Text("skiplist") + Number(1) + kNone);
  EXPECT_THAT(Say("OBJECT IDLETIME s"), testing::HasSubstr("not recorded"));
  EXPECT_EQ(Say("OBJECT ENCODING"),
            "-ERR wrong number of arguments for 'object|encoding' command\r\n");
  EXPECT_THAT(Say("MULTI\r\nOBJECT HELP\r\nEXEC"), testing::HasSubstr("*1\r\n*4\r\n+OBJECT"));
}

TEST_F(ObjectCommandsTest, UsageIsEstimatedFromASample) {
  Bytes line = "HSET h";
  for (int i = 1000; i < 1500; ++i) line += ' ' + std::to_string(i) + " value";
  Say(line + "\r\nSET s word");
  EXPECT_EQ(Say("MEMORY USAGE s\r\nMEMORY USAGE none"), Number(64 + 1 + 4) + kNone);
  const Bytes all = Number(std::int64_t{500} * (64 + 1 + 4 + 5));
  EXPECT_EQ(Say("MEMORY USAGE h\r\nMEMORY USAGE h SAMPLES 0"), all + all);
  EXPECT_EQ(Say("MEMORY USAGE h SAMPLES -1"), "-ERR syntax error\r\n");
  EXPECT_THAT(Say("MEMORY STATS"), testing::HasSubstr("is not offered"));
}

}  // namespace
}  // namespace meridian::redis

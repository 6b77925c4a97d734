// A read token changes nothing.

#include "redis/command_table.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class ReadTokenTest : public RedisFixture {
 protected:
  ReadTokenTest() {
    around.databases = [] { return std::vector<Database>{{"last", 1, false, true}}; };
    around.check = [](std::string_view token) -> Result<api::Grant> {
      return api::Grant{Bytes(token), token == "reader" ? api::Role::kRead : api::Role::kWrite};
    };
    Say("AUTH writer\r\nSET s 5\r\nHSET h 1 5\r\nSADD m 1\r\nZADD z 5 1\r\nSCRIPT LOAD return");
  }

  Bytes Everything() {
    Say("RESET\r\nAUTH writer");
    return Say(
        "KEYS *\r\nGET s\r\nHGETALL h\r\nSMEMBERS m\r\nZRANGE z 0 -1 WITHSCORES\r\n"
        "TTL s\r\nTTL h\r\nTTL m\r\nTTL z\r\nSCRIPT EXISTS " +
        Sha1Of("return"));
  }
};

TEST_F(ReadTokenTest, NoCommandOfTheTableChangesAnything) {
  const Bytes before = Everything();
  std::vector<Bytes> arguments = {"", " flush", " \"return redis.call('del', KEYS[1])\" 1 s"};
  for (const Bytes key : {" s", " h", " m", " z"}) {
    for (const char* const rest : {"", " 1", " 1 1", " EX 9", " 0 -1"})
      arguments.push_back(key + rest);
  }
  for (const RedisCommand& command : AllCommands()) {
    if (command.name == "auth" || command.name == "quit") continue;
    for (const Bytes& words : arguments) {
      const Bytes line = Bytes(command.name) + words;
      Say("RESET\r\nAUTH reader\r\nGET s\r\n" + line);
      Say("MULTI\r\n" + line + "\r\nEXEC");
    }
    ASSERT_EQ(Everything(), before) << command.name;
  }
}

TEST_F(ReadTokenTest, RunsItsOwnScriptsWithoutEvictingThoseOfWriters) {
  const Bytes before = Everything();
  EXPECT_THAT(Say("AUTH reader\r\nSCRIPT FLUSH"), testing::HasSubstr("-NOPERM"));
  for (int i = 0; i < 200; ++i)
    Send(Texts({"SCRIPT", "LOAD", Bytes(90'000, '-') + std::to_string(i)}));
  Say("SCRIPT LOAD \"return 7\"");
  EXPECT_EQ(Say("EVALSHA_RO " + Sha1Of("return 7") + " 1 s"), Number(7));
  EXPECT_EQ(Everything(), before);
  EXPECT_EQ(Say("SCRIPT FLUSH"), kOk);
  EXPECT_NE(Everything(), before);
}

}  // namespace
}  // namespace meridian::redis

// What scripts can use besides commands on their keys. The expected replies are those of Redis 7.

#include <gmock/gmock.h>

#include "redis/lua/lua_script.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class ScriptsTest : public RedisFixture {
 protected:
  Bytes Eval(const Bytes& script, const Bytes& command = "EVAL") {
    return Send(Texts({command, script, "1", "k"}));
  }
  void Listen() { subscriptions.Add(Topic::kChannel, "news", listener_); }

  Listener listener_{8};
};

TEST_F(ScriptsTest, EverydayPatternsWork) {
  EXPECT_EQ(Eval("return #(' ' .. ('a'):rep(5000) .. ' '):match('^%s*(.-)%s*$')"), Number(5000));
  EXPECT_EQ(Eval("return (('a:b:' .. ('c'):rep(150)):match('(%w+):(%w+):(%w+)'))"), Text("a"));
  EXPECT_EQ(Eval("return (('a'):rep(9999):find('a*b', -9))"), kNone);
  EXPECT_EQ(Eval("return (pcall(string.find, ('a'):rep(9999), 'a*b'))"), kNone);
}

TEST_F(ScriptsTest, OneThatFailsAtALimitOfTheSandboxWritesNothing) {
  const Bytes write = "redis.call('set', KEYS[1], 1) local long = ('x'):rep(2^20) ";
  for (const char* const end :
       {"local t = {} for i = 1, 10 do t[i] = long end return t", "local t = {} t[1] = t return t",
        "redis.call('exists', long, long, long, long, long, long, long, long, long)",
        "return ('a'):rep(9999):find('a*b')", "unpack({}, 1, 2^30)", "cjson.decode(long:rep(3))",
        "cjson.encode({long, long, long, long, long, long, long, long, long})",
        "return redis.error_reply(select(2, pcall(unpack, {}, 1, 2^30)))"}) {
    EXPECT_THAT(Eval(write + end), HasSubstr("nothing was written")) << end;
    EXPECT_EQ(Say("EXISTS k"), Number(0)) << end;
  }
  EXPECT_THAT(Eval(write + "pcall(unpack, {}, 1, 2^30) error('its own')"), HasSubstr("its own"));
  EXPECT_EQ(Say("EXISTS k"), Number(1));
}

TEST_F(ScriptsTest, JsonIsDecodedAndEncoded) {
  EXPECT_EQ(
      Eval(R"(local v = cjson.decode('{"a":[1,null,"x"]}') v.a[1] = 2.5 return cjson.encode(v))"),
      Text(R"({"a":[2.5,null,"x"]})"));
  EXPECT_EQ(Eval("return cjson.decode('null') == cjson.null"), Number(1));
  EXPECT_THAT(Eval("return select(2, pcall(cjson.decode, '{'))"), HasSubstr("Expected object key"));
}

TEST_F(ScriptsTest, JsonCannotOutgrowTheSandbox) {
  for (const Bytes script : {"local t = {} for i = 1, 60 do t = {t, t} end cjson.encode(t)",
                             "local t = {} t[1] = t cjson.encode(t)", "cjson.encode({[1e9] = 1})",
                             "cjson.encode_sparse_array(false, 0)", "cjson.decode(('['):rep(1e6))",
                             "cjson.decode(('['):rep(1e5))", "cjson.new()"}) {
    EXPECT_THAT(Eval(script), StartsWith("-ERR")) << script;
  }
  EXPECT_THAT(Eval("local text, all = '[' .. ('{},'):rep(1e5) .. '1]', {} "
                   "for i = 1, 99 do all[i] = select(2, pcall(cjson.decode, text)) end"),
              HasSubstr("and was stopped; nothing was written"));
}

TEST_F(ScriptsTest, BitsAreCombined) {
  EXPECT_EQ(Eval("return bit.bor(bit.lshift(1, 4), bit.band(7, 2))"), Number(18));
  EXPECT_EQ(Eval("return {bit.tohex(255, 2), bit.tohex(65535, -2147483648)}"),
            Texts({"ff", "0000FFFF"}));
}

TEST_F(ScriptsTest, MessagePackHasTheBytesOfRedis) {
  EXPECT_EQ(Eval("return cmsgpack.pack(-1, 1.5, {a = 'b'}, {}, nil, 0.1)"),
            Text(Bytes("\xff\xca\x3f\xc0\0\0\x81\xa1\x61\xa1\x62\x90\xc0"
                       "\xcb\x3f\xb9\x99\x99\x99\x99\x99\x9a",
                       22)));
  EXPECT_EQ(Eval("return {cmsgpack.unpack(cmsgpack.pack('a', 'b'))}"), Texts({"a", "b"}));
  EXPECT_EQ(Eval("return {cmsgpack.unpack_one(cmsgpack.pack(7, 8, 9), 1)}"),
            "*2\r\n" + Number(2) + Number(8));
  EXPECT_EQ(Eval("local t = {} t[1] = t return #cmsgpack.pack(t)"), Number(17));
  EXPECT_THAT(Eval("cmsgpack.unpack('\\146\\1')"), HasSubstr("Missing bytes"));
}

TEST_F(ScriptsTest, MessagePackDecodesEveryKindOfValue) {
  EXPECT_EQ(Eval(R"(
      local same = 0
      for bits = 0, 64 do
        for _, n in ipairs({2^bits - 1, 2^bits, -2^bits, -2^bits - 1, 2^-bits, bits / 7}) do
          if cmsgpack.unpack(cmsgpack.pack(n)) == n then same = same + 1 end
        end
      end
      return same)"),
            Number(390));
  EXPECT_EQ(Eval("return cjson.encode(cmsgpack.unpack(cmsgpack.pack("
                 "{{a = {b = {true, {}}}}, '', {{1}}, false})))"),
            Text(R"([{"a":{"b":[true,{}]}},"",[[1]],false])"));
  EXPECT_EQ(
      Eval(R"(return cjson.encode(cmsgpack.unpack('\148\192\212\1x\196\2ab\130\192\1\1\2')))"),
      Text(R"([null,null,"ab",[2]])"));
  EXPECT_EQ(Eval(R"(return {cmsgpack.unpack_limit('\7\8\9', 5, 1)})"),
            "*3\r\n" + Number(-1) + Number(8) + Number(9));
}

TEST_F(ScriptsTest, GlobalsThatAreSetAfterDecodingDoNotDisturbTheEncoder) {
  EXPECT_EQ(Eval(R"(type, string = cmsgpack.unpack('\1\2') return cmsgpack.pack(type, string))"),
            Text("\1\2"));
}

// Release 0.3 decoded in Lua, which allows 20,000 nested calls.
TEST_F(ScriptsTest, DeeplyNestedMessagePackIsDecoded) {
  EXPECT_EQ(
      Eval(R"(local map = cmsgpack.unpack(('\130\1'):rep(20000) .. '\192' .. ('\2\3'):rep(20000))
                    local sum = 0
                    while map do sum, map = sum + map[2], map[1] end
                    return sum)"),
      Number(60000));
}

TEST_F(ScriptsTest, BadMessagePackRaisesAnError) {
  for (const char* const cut : {R"(\205\1)", R"(\163ab)", R"(\129\1)", R"(\221\255\255\255\255)"}) {
    EXPECT_THAT(Eval("cmsgpack.unpack('" + Bytes(cut) + "')"), HasSubstr("Missing bytes")) << cut;
  }
  EXPECT_THAT(Eval(R"(cmsgpack.unpack('\193'))"), HasSubstr("Bad data format"));
  EXPECT_THAT(Eval(R"(cmsgpack.unpack(('\145'):rep(300000)))"), HasSubstr("stack overflow"));
  EXPECT_THAT(Eval(R"(cmsgpack.unpack(('\1'):rep(100000)))"), HasSubstr("too many values"));
  EXPECT_THAT(Eval(R"(cmsgpack.unpack_one('\1', 2))"), HasSubstr("Invalid offset"));
  EXPECT_THAT(Eval(R"(cmsgpack.unpack_one('\1', 0/0))"), HasSubstr("Invalid offset"));
}

TEST_F(ScriptsTest, RecordsArePackedAndUnpacked) {
  EXPECT_EQ(Eval(R"(return struct.pack('>Hs<i2c2', 258, 'ab', -2, 'xyz') == '\1\2ab\0\254\255xy')"),
            Number(1));
  EXPECT_EQ(Eval(R"(return table.concat({struct.unpack('>hBc0s', '\255\254\2hiok\0')}, ' '))"),
            Eval("return '-2 hi ok 9'"));
  EXPECT_EQ(Eval("return 4 * struct.unpack('>d', struct.pack('>xd', 0.75), 2)"), Number(3));
  EXPECT_EQ(Eval("return struct.size('!4bi')"), Number(8));
}

TEST_F(ScriptsTest, ARecordIsNeverReadBeyondItsEnd) {
  for (const char* const arguments : {"'i', 'abc'", "'b', 'a', 3", "'b', 'a', -1", "'bc0', 'za'",
                                      "'bc0', '\\255a'", "'!8bd', '123456789'"}) {
    EXPECT_THAT(Eval("return struct.unpack(" + Bytes(arguments) + ')'), HasSubstr("too short"));
  }
  EXPECT_THAT(Eval("return struct.unpack('s', 'abc')"), HasSubstr("unfinished string"));
  EXPECT_THAT(Eval("return struct.unpack('c0', '1')"), HasSubstr("needs a previous size"));
  EXPECT_THAT(Eval("return struct.size('c99999999999')"), HasSubstr("size overflow"));
  EXPECT_THAT(Eval("return struct.pack('ii', 1)"), HasSubstr("number expected"));
}

TEST_F(ScriptsTest, ServerIsAnotherNameForRedis) {
  EXPECT_EQ(Eval("server.call('SET', KEYS[1], 6) return server.pcall('INCR', KEYS[1])"), Number(7));
  EXPECT_EQ(Eval("local server = 3 return server"), Number(3));
}

TEST_F(ScriptsTest, AScriptMaySpeakResp3) {
  Say("HSET k f v");
  const Bytes all = "redis.setresp(3) return redis.call('hgetall', 'k')";
  EXPECT_EQ(Eval(all + ".map.f"), Text("v"));
  EXPECT_EQ(Eval(all), Texts({"f", "v"}));
  EXPECT_EQ(Eval("redis.setresp(3) return redis.call('hget', 'k', 'g') == nil"), Number(1));
  EXPECT_THAT(Eval("redis.setresp(4)"), HasSubstr("must be 2 or 3"));
  Say("HELLO 3");
  EXPECT_EQ(Eval(all), "%1\r\n" + Text("f") + Text("v"));
  EXPECT_EQ(Eval("redis.setresp(3) return {false, {double = 1.5}, {set = {a = true}}}"),
            "*3\r\n#f\r\n,1.5\r\n~1\r\n" + Text("a"));
}

TEST_F(ScriptsTest, AShebangIsObeyed) {
  EXPECT_EQ(Eval("#!lua\nreturn redis.call('incr', 'k')"), Number(1));
  EXPECT_EQ(Eval("#!lua flags=allow-oom,no-writes\nreturn 5", "EVAL_RO"), Number(5));
  EXPECT_THAT(Eval("#!lua flags=no-writes\nredis.call('del', 'k')"), HasSubstr("read-only"));
  EXPECT_THAT(Eval("#!lua\nerror('x')"), HasSubstr("user_script:2"));
  EXPECT_THAT(Eval("#!lua\nreturn 1", "EVAL_RO"), HasSubstr("write flag"));
  for (const Bytes script : {"#!lua", "#!js\n", "#!lua name=a\n", "#!lua flags=x\n", "#!\n"})
    EXPECT_THAT(Eval(script), HasSubstr("shebang")) << script;
}

TEST_F(ScriptsTest, ARefusalThatIsCaughtHasDoneNothingAndSpoilsNothing) {
  Say("SET k 1");
  for (const Bytes command : {"'del', 'k', 'other'", "'lpush', 'k', 1", "'keys', '*'"}) {
    EXPECT_EQ(Eval("local ok, why = pcall(redis.call, " + command + ") redis.call('incr', 'k') " +
                   "return why:sub(1, 3)"),
              Text("ERR"));
  }
  EXPECT_EQ(Say("GET k"), Text("4"));
  EXPECT_THAT(Eval("redis.call('del', 'k') error(select(2, pcall(redis.call, 'get', 'other')))"),
              HasSubstr("nothing was written"));
  EXPECT_EQ(Say("GET k"), Text("4"));
}

TEST_F(ScriptsTest, MessagesArePublishedInOrderOnceTheScriptHasCommitted) {
  Listen();
  const Bytes script = "for i = 1, 2 do redis.call('publish', 'news', redis.call('incr', 'k')) end";
  EXPECT_EQ(Eval(script + " return 7"), Number(7));
  EXPECT_THAT(Send(Texts({"MULTI"}) + Texts({"EVAL", script, "1", "k"}) +
                   Texts({"PUBLISH", "news", "last"}) + Texts({"EXEC"})),
              testing::EndsWith("*2\r\n" + kNone + Number(1)));
  EXPECT_THAT(listener_.told, testing::ElementsAre("news news 1", "news news 2", "news news 3",
                                                   "news news 4", "news news last"));
}

TEST_F(ScriptsTest, AScriptThatIsGivenUpPublishesNothing) {
  Listen();
  for (const Bytes rest :
       {"redis.call('get', 'other')", "for i = 1, 1000 do redis.call('publish', 'news', i) end"}) {
    EXPECT_THAT(Eval("redis.call('publish', 'news', 'x') " + rest),
                HasSubstr("nothing was written"));
  }
  EXPECT_THAT(listener_.told, testing::IsEmpty());
}

TEST_F(ScriptsTest, AScriptPublishesOnlyIfItsClientMay) {
  Listen();
  around.check = [](std::string_view) -> Result<api::Grant> {
    api::Grant grant;
    grant.role = api::Role::kWrite;
    grant.spaces = {"first"};
    return grant;
  };
  EXPECT_EQ(Say("AUTH token"), kOk);
  EXPECT_THAT(Eval("redis.call('publish', 'news', 'x')"), HasSubstr("may write to its database"));
  EXPECT_THAT(listener_.told, testing::IsEmpty());
}

}  // namespace
}  // namespace meridian::redis

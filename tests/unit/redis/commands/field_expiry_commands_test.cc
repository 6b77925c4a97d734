// TTLs of single fields.

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class FieldExpiryTest : public RedisFixture {
 protected:
  FieldExpiryTest() { Say("HSET h a 1 b 2 c 3"); }
  static Bytes Numbers(std::initializer_list<std::int64_t> numbers) {
    Bytes all = '*' + std::to_string(numbers.size()) + "\r\n";
    for (const std::int64_t number : numbers) all += Number(number);
    return all;
  }
};

TEST_F(FieldExpiryTest, FieldsExpireAloneAndTheKeyWithTheLast) {
  EXPECT_EQ(Say("HEXPIRE h 10 FIELDS 2 a none"), Numbers({1, -2}));
  EXPECT_EQ(Say("HPEXPIRE h 20000 FIELDS 1 b\r\nHEXPIRE h 0 FIELDS 1 c"),
            Numbers({1}) + Numbers({2}));
  EXPECT_EQ(Say("HTTL h FIELDS 3 a b c\r\nTTL h"), Numbers({10, 20, -2}) + Number(-1));
  node.Pass(std::chrono::seconds(11));
  EXPECT_EQ(Say("HGETALL h\r\nHLEN h"), Texts({"b", "2"}) + Number(1));
  node.Pass(std::chrono::seconds(10));
  EXPECT_EQ(Say("EXISTS h\r\nDBSIZE"), Number(0) + Number(0));
}

TEST_F(FieldExpiryTest, RulesCompareWithTheFieldsOwnTtl) {
  Say("HEXPIRE h 100 FIELDS 1 a");
  EXPECT_EQ(Say("HEXPIRE h 200 GT FIELDS 2 a b"), Numbers({1, 0}));
  EXPECT_EQ(Say("HEXPIRE h 300 XX FIELDS 2 a b"), Numbers({1, 0}));
  EXPECT_EQ(Say("HEXPIRE h 400 LT FIELDS 2 a b"), Numbers({0, 1}));
  EXPECT_EQ(Say("HEXPIRE h 0 NX FIELDS 2 a c"), Numbers({0, 2}));
  EXPECT_EQ(Say("HPERSIST h FIELDS 3 a a c"), Numbers({1, -1, -2}));
}

TEST_F(FieldExpiryTest, IncrementsKeepTheTtlAndExpireWithIt) {
  Say("HINCRBY h n 5\r\nHEXPIRE h 10 FIELDS 3 a b n\r\nHINCRBYFLOAT h a 0.5\r\nHSET h b 0");
  EXPECT_EQ(Say("HINCRBY h n 1\r\nHTTL h FIELDS 3 a b n"), Number(6) + Numbers({10, -1, 10}));
  node.Pass(std::chrono::seconds(11));
  EXPECT_EQ(Say("HINCRBY h n 1\r\nHTTL h FIELDS 1 n"), Number(1) + Numbers({-1}));
}

TEST_F(FieldExpiryTest, ValuesAreReadAndWrittenTogetherWithTheirTtls) {
  EXPECT_EQ(Say("HSETEX h FNX EX 10 FIELDS 2 a x d x"), Number(0));
  EXPECT_EQ(Say("HSETEX h EX 10 FIELDS 2 a x d y\r\nHSETEX h FXX KEEPTTL FIELDS 1 d z"),
            Number(1) + Number(1));
  EXPECT_EQ(Say("HGETEX h PERSIST FIELDS 1 a\r\nHGETEX h EX 5 FIELDS 1 b"),
            Texts({"x"}) + Texts({"2"}));
  EXPECT_EQ(Say("HTTL h FIELDS 3 a b d"), Numbers({-1, 5, 10}));
  EXPECT_EQ(Say("HGETDEL h FIELDS 2 d d"), "*2\r\n" + Text("z") + kNone);
}

TEST_F(FieldExpiryTest, WrongWordsChangeNothing) {
  for (const char* const line :
       {"HEXPIRE h -1 FIELDS 1 a", "HEXPIRE h x FIELDS 1 a", "HEXPIRE h 1 FIELDS 2 a",
        "HEXPIRE h 1 FIELDS 0 a", "HEXPIRE h 1 NX XX FIELDS 1 a",
        "HEXPIRE h 281474976711 FIELDS 1 a", "HSETEX h EX 1 PX 1 FIELDS 1 a x",
        "HSETEX h FIELDS 1 a x y", "HGETEX h EX 1 a"}) {
    EXPECT_THAT(Say(line), testing::StartsWith("-ERR")) << line;
  }
  EXPECT_EQ(Say("HGET h a\r\nHTTL h FIELDS 1 a"), Text("1") + Numbers({-1}));
}

}  // namespace
}  // namespace meridian::redis

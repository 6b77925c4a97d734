#include "redis/jobs/in_slices.h"

#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

// With a key of 16 KiB, a few thousand words are too many to run in parts.
class InSlicesTest : public HomeFixture {
 protected:
  static constexpr int kItems = 2100;

  InSlicesTest() : HomeFixture({.key_bytes = kLargestKeyBytes}) { Say("SELECT 2"); }

  std::vector<Bytes> WithItems(const Bytes& name, const std::vector<Bytes>& options = {}) const {
    std::vector<Bytes> words{name, key_};
    words.insert(words.end(), options.begin(), options.end());
    for (int i = 0; i < 2 * kItems; ++i) words.push_back(std::to_string(i / 2));
    return words;
  }

  const Bytes key_ = Bytes(kLargestKeyBytes, 'k');
};

TEST_F(InSlicesTest, CountsAreAddedUpAndArraysAreJoined) {
  EXPECT_EQ(SayWords(WithItems("HSET")), Number(kItems));
  const std::vector<Bytes> read = WithItems("HMGET");
  EXPECT_TRUE(SayWords(read) == Texts({read.begin() + 2, read.end()}));
  EXPECT_LT(requests, 50U);
  EXPECT_THAT(SayWords(WithItems("SADD")), testing::StartsWith("-WRONGTYPE"));
}

TEST_F(InSlicesTest, EachSliceHasTheOptionsAndAMistakeAtTheEndWritesNothing) {
  std::vector<Bytes> wrong = WithItems("ZADD");
  wrong.insert(wrong.end(), {"no number", "member"});
  EXPECT_THAT(SayWords(wrong), testing::HasSubstr("not a valid float"));
  EXPECT_EQ(SayWords(WithItems("ZADD", {"NX", "CH"})), Number(kItems));
}

}  // namespace
}  // namespace meridian::redis

// Collections of few entries whose values together exceed what a transaction may read.

#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

TEST(LargeEntriesTest, AHashOfFewButLargeFieldsIsWrittenAndDeletedInOneStep) {
  RedisRegions regions(RedisRegions::OptionsOf(1, 1));
  const Bytes large(std::size_t{1} << 20, 'v');
  for (const auto& [last, type] : {std::pair{"DEL k", "none"}, std::pair{"SET k v", "string"}}) {
    regions.Say(1, "HSET k a 1 b 2 c 3 d 4 e 5 f 6 g 7");
    for (int i = 0; i < 20; ++i) {
      const RedisWords set{"HSET", "k", 'x' + std::to_string(i), large};
      ASSERT_EQ(regions.Send(RedisRegions::NodeOf(1), {set}), ":1\r\n") << i;
    }
    EXPECT_EQ(regions.Say(1, "HDEL k a x7, HINCRBY k n 1, EXPIRE k 9999, HLEN k"), "2 1 1 26");
    EXPECT_THAT(regions.Say(1, last), testing::AnyOf("1", "OK"));
    EXPECT_EQ(regions.Say(1, "TYPE k"), type);
  }
}

}  // namespace
}  // namespace meridian::sim

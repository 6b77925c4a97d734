#include "redis/running_keys.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

TEST(RunningKeysTest, OneCommandAtATimeIsAtWorkOnAKey) {
  RunningKeys keys;
  EXPECT_TRUE(keys.Take(Use::kReads, {"a", "a"}));
  EXPECT_FALSE(keys.Take(Use::kReads, {"a"}));
  EXPECT_FALSE(keys.Take(Use::kWrites, {"b", "a"}));
  EXPECT_TRUE(keys.Take(Use::kWrites, {"b"})) << "what was refused took nothing";
  keys.GiveBack({"a", "a"});
  EXPECT_TRUE(keys.Take(Use::kWrites, {"a"}));
  EXPECT_FALSE(keys.Take(Use::kReads, {"a"}));
}

TEST(RunningKeysTest, WhoReadsAllIsAlone) {
  RunningKeys keys;
  EXPECT_TRUE(keys.Take(Use::kWrites, {"a"}));
  EXPECT_FALSE(keys.Take(Use::kAllKeys, {}));
  keys.GiveBack({"a"});
  EXPECT_TRUE(keys.Take(Use::kAllKeys, {}));
  EXPECT_FALSE(keys.Take(Use::kReads, {"b"}));
  keys.GiveBack({});
  EXPECT_TRUE(keys.Take(Use::kReads, {"b"}));
}

}  // namespace
}  // namespace meridian::redis

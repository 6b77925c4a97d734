#include "redis/running_keys.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

TEST(RunningKeysTest, OneCommandAtATimeIsAtWorkOnAKey) {
  RunningKeys keys;
  EXPECT_TRUE(keys.Take(Use::kReads, {1, 1}));
  EXPECT_FALSE(keys.Take(Use::kReads, {1}));
  EXPECT_FALSE(keys.Take(Use::kWrites, {2, 1}));
  EXPECT_TRUE(keys.Take(Use::kWrites, {2})) << "what was refused took nothing";
  keys.GiveBack({1, 1});
  EXPECT_TRUE(keys.Take(Use::kWrites, {1}));
  EXPECT_FALSE(keys.Take(Use::kReads, {1}));
}

TEST(RunningKeysTest, WhoReadsAllIsAlone) {
  RunningKeys keys;
  EXPECT_TRUE(keys.Take(Use::kWrites, {1}));
  EXPECT_FALSE(keys.Take(Use::kAllKeys, {}));
  keys.GiveBack({1});
  EXPECT_TRUE(keys.Take(Use::kAllKeys, {}));
  EXPECT_FALSE(keys.Take(Use::kReads, {2}));
  keys.GiveBack({});
  EXPECT_TRUE(keys.Take(Use::kReads, {2}));
}

}  // namespace
}  // namespace meridian::redis

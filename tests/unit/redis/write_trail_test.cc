#include "redis/write_trail.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

std::string NamedBy(WriteTrail& trail, const std::string& destination, std::uint64_t call) {
  std::string text;
  for (const auto& [space, partitions] : trail.Name(destination, call)) {
    text += space;
    for (const PartitionId partition : partitions) text += std::to_string(partition.value);
  }
  return text;
}

TEST(WriteTrailTest, PartitionsAreNamedUntilTheNodeHasTakenAMessage) {
  WriteTrail trail;
  EXPECT_EQ(NamedBy(trail, "db", 1), "");
  trail.Note("a", {7});
  trail.Note("b", {2});
  trail.Note("a", {7});
  EXPECT_EQ(NamedBy(trail, "db", 2), "a7b2");
  trail.OnAnswer(2, false);
  EXPECT_EQ(NamedBy(trail, "db", 3), "a7b2");
  trail.Note("a", {1});
  trail.OnAnswer(3, true);
  EXPECT_EQ(NamedBy(trail, "db", 4), "a1b");
}

TEST(WriteTrailTest, EachDestinationIsToldOfEveryWrite) {
  WriteTrail trail;
  trail.Note("a", {7});
  EXPECT_EQ(NamedBy(trail, "db", 1), "a7");
  trail.OnAnswer(1, true);
  EXPECT_EQ(NamedBy(trail, "other", 2), "a7");
}

}  // namespace
}  // namespace meridian::redis

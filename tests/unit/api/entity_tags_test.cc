#include "api/entity_tags.h"

#include <gtest/gtest.h>

namespace meridian::api {
namespace {

TEST(EntityTagsTest, AListMayMixStrongWeakAndUnquotedTags) {
  const auto tags = ParseEntityTags(R"(, "a.1" ,,W/"b,c", d)").value_or(std::vector<EntityTag>());
  ASSERT_EQ(tags.size(), 3U);
  EXPECT_EQ(tags[0].opaque, MakeEntityTag("a", 1));
  EXPECT_EQ(tags[0].context(), "a");
  EXPECT_TRUE(tags[0].has_digest());
  EXPECT_EQ(tags[1].opaque, "b,c");
  EXPECT_TRUE(tags[1].is_weak);
  EXPECT_FALSE(tags[2].has_digest());
}

TEST(EntityTagsTest, MalformedListsAreRefused) {
  for (const char* list : {"\"a", "a\"", R"("a" "b")", "a b", "*, a", "W/\""}) {
    EXPECT_FALSE(ParseEntityTags(list)) << list;
  }
}

}  // namespace
}  // namespace meridian::api

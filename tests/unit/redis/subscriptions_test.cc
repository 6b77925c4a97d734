#include "redis/subscriptions.h"

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using testing::ElementsAre;

class SubscriptionsTest : public testing::Test {
 protected:
  Subscriptions all_;
  Listener one_{1}, other_{2};
};

TEST_F(SubscriptionsTest, EachIsToldOnceForEachNameThatMatches) {
  all_.Add(Topic::kChannel, "news.art", one_);
  all_.Add(Topic::kPattern, "news.*", one_);
  all_.Add(Topic::kPattern, "news.*", other_);
  all_.Add(Topic::kShard, "news.art", other_);
  EXPECT_EQ(all_.Tell(Topic::kChannel, "news.art", "hello"), 3U);
  EXPECT_THAT(one_.told, ElementsAre("news.art news.art hello", "news.* news.art hello"));
  EXPECT_THAT(other_.told, ElementsAre("news.* news.art hello"));
  EXPECT_EQ(all_.Tell(Topic::kShard, "news.art", "bye"), 1U) << "shards are no patterns' business";
}

TEST_F(SubscriptionsTest, WhoHasLeftIsForgotten) {
  all_.Add(Topic::kChannel, "a", one_);
  all_.Add(Topic::kPattern, "*", one_);
  all_.Add(Topic::kChannel, "a", other_);
  all_.Remove(Topic::kChannel, "b", one_);
  all_.Drop(one_);
  EXPECT_FALSE(all_.Has(one_));
  EXPECT_EQ(all_.CountOf(Topic::kChannel, "a"), 1U);
  EXPECT_THAT(all_.Matching(Topic::kChannel, "*"), ElementsAre("a"));
  EXPECT_TRUE(all_.Matching(Topic::kPattern, "*").empty());
  all_.Remove(Topic::kChannel, "a", other_);
  EXPECT_TRUE(all_.Matching(Topic::kChannel, "*").empty());
}

TEST_F(SubscriptionsTest, ChangesAreAddedUpUntilTheyAreTaken) {
  int calls = 0;
  all_.WatchChanges([&] { ++calls; });
  all_.Add(Topic::kChannel, "a", one_);
  all_.Add(Topic::kChannel, "a", one_);
  all_.Add(Topic::kChannel, "a", other_);
  all_.Add(Topic::kChannel, "b", other_);
  all_.Remove(Topic::kChannel, "b", other_);
  EXPECT_GE(calls, 1);
  EXPECT_THAT(all_.TakeChanges(9), ElementsAre(testing::Field(&api::SubscriberCount::count, 2)));
  all_.Drop(one_);
  EXPECT_THAT(all_.TakeChanges(9), ElementsAre(testing::Field(&api::SubscriberCount::count, -1)));
}

}  // namespace
}  // namespace meridian::redis

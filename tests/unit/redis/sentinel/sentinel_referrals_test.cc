#include "redis/sentinel/sentinel_referrals.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

Instant AtReferralSecond(int second) {
  return Instant{} + std::chrono::seconds(second);
}

SentinelView ViewThatNames(Vicinity vicinity) {
  return {.nodes = {{"node", "us", "host", 1, vicinity}}};
}

bool ReferToChoice(SentinelReferrals& referrals, Instant now, const SentinelView& view,
                   const char* host) {
  if (referrals.TurnsAway(view, host)) return false;
  referrals.Refer(now, view.nodes.front(), host, SentinelRole::kMaster);
  return true;
}

TEST(SentinelReferralsTest, ExplainOnlyConnectionsOfTheSameHostAndTime) {
  SentinelReferrals referrals;
  ASSERT_TRUE(
      ReferToChoice(referrals, AtReferralSecond(100), ViewThatNames(Vicinity::kSelf), "app"));
  const auto explains = [&](const char* host, int opened) {
    return referrals.Explains(AtReferralSecond(std::max(opened, 100) + 1), host,
                              AtReferralSecond(opened));
  };
  EXPECT_TRUE(explains("app", 100));
  EXPECT_TRUE(explains("app", 99));
  EXPECT_FALSE(explains("other", 100));
  EXPECT_FALSE(explains("app", 90));
  EXPECT_FALSE(explains("app", 110));
}

TEST(SentinelReferralsTest, AHostThatIsSentElsewhereIsPassedOnOnce) {
  SentinelReferrals referrals;
  ReferToChoice(referrals, {}, ViewThatNames(Vicinity::kAbroad), "app");
  EXPECT_FALSE(referrals.Explains({}, "app", {}));
  EXPECT_EQ(referrals.TakeHostsFor("node", 5), std::vector<std::string>{"app"});
  EXPECT_FALSE(referrals.HasHostsFor("node"));
}

TEST(SentinelReferralsTest, AReplicaLearnsThatItWasListedAsOne) {
  SentinelReferrals sentinel;
  const SentinelNode node = ViewThatNames(Vicinity::kRegion).nodes.front();
  sentinel.Refer({}, node, "reader", SentinelRole::kReplica);
  sentinel.Refer({}, node, "writer", SentinelRole::kMaster);
  SentinelReferrals replica;
  for (const std::string& host : sentinel.TakeHostsFor("node", 5)) replica.OnReferred({}, host);
  EXPECT_TRUE(replica.Explains({}, "reader", {}));
  EXPECT_TRUE(replica.ExplainsAsReplica({}, "reader", {}));
  EXPECT_FALSE(replica.ExplainsAsReplica({}, "writer", {}));
}

TEST(SentinelReferralsTest, AStrandedNodeRefusesOnlyTheClientsOfHomesAndOnlyWhileItIs) {
  SentinelReferrals referrals;
  SentinelView view = ViewThatNames(Vicinity::kSelf);
  view.is_stranded = true;
  referrals.NoteHomeClient("worker");
  EXPECT_FALSE(ReferToChoice(referrals, {}, view, "worker"));
  EXPECT_TRUE(ReferToChoice(referrals, {}, view, "cache"));
  referrals.Forget({}, ViewThatNames(Vicinity::kSelf));
  EXPECT_TRUE(ReferToChoice(referrals, {}, view, "worker"));
}

TEST(SentinelReferralsTest, AFullTableTakesHostsAgainOnceItHasForgotten) {
  SentinelReferrals referrals;
  for (std::size_t i = 0; i < SentinelReferrals::kHostsMax; ++i) {
    referrals.OnReferred({}, std::to_string(i));
  }
  const Instant later = AtReferralSecond(60);
  referrals.OnReferred(later, "app");
  EXPECT_FALSE(referrals.Explains(later, "app", later));
  referrals.Forget(later, {});
  referrals.OnReferred(later, "app");
  EXPECT_TRUE(referrals.Explains(later, "app", later));
}

}  // namespace
}  // namespace meridian::redis

// Subscribing and publishing, by clients of a node that is alone.

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using RedisPubSubTest = RedisFixture;

TEST_F(RedisPubSubTest, WhoSubscribesHearsWhatIsPublished) {
  EXPECT_EQ(Say("SUBSCRIBE news weather"), "*3\r\n" + Text("subscribe") + Text("news") + Number(1) +
                                               "*3\r\n" + Text("subscribe") + Text("weather") +
                                               Number(2));
  subscriptions.Tell(Topic::kChannel, "news", "hello");
  EXPECT_EQ(conversation->TakeReplies(), Texts({"message", "news", "hello"}));
  EXPECT_EQ(Say("PSUBSCRIBE n*"), "*3\r\n" + Text("psubscribe") + Text("n*") + Number(3));
  EXPECT_EQ(Say("UNSUBSCRIBE news"), "*3\r\n" + Text("unsubscribe") + Text("news") + Number(2));
  subscriptions.Tell(Topic::kChannel, "news", "again");
  EXPECT_EQ(conversation->TakeReplies(), Texts({"pmessage", "n*", "news", "again"}));
}

TEST_F(RedisPubSubTest, TheCountIsOfAllThatHaveHeardIt) {
  EXPECT_EQ(Say("PUBLISH news hello"), Number(0));
  Listener other(8);
  subscriptions.Add(Topic::kChannel, "news", other);
  subscriptions.Add(Topic::kPattern, "*", other);
  EXPECT_EQ(Say("PUBLISH news hello"), Number(2));
  EXPECT_THAT(other.told, testing::ElementsAre("news news hello", "* news hello"));
  EXPECT_EQ(Say("PUBSUB CHANNELS"), Texts({"news"}));
  EXPECT_EQ(Say("PUBSUB CHANNELS x*"), Texts({}));
  EXPECT_EQ(Say("PUBSUB NUMSUB news none"),
            "*4\r\n" + Text("news") + Number(1) + Text("none") + Number(0));
  EXPECT_EQ(Say("PUBSUB NUMPAT"), Number(1));
}

TEST_F(RedisPubSubTest, CountsAreAFlatArrayInResp3Too) {
  Say("HELLO 3");
  for (const Bytes command : {"PUBSUB NUMSUB news", "PUBSUB SHARDNUMSUB news"})
    EXPECT_EQ(Say(command), "*2\r\n" + Text("news") + Number(0));
}

TEST_F(RedisPubSubTest, AListenerOfResp2MaySayLittleElse) {
  Say("SUBSCRIBE news");
  EXPECT_THAT(Say("GET a"), testing::HasSubstr("-ERR Can't execute 'get': only"));
  EXPECT_EQ(Say("PING"), Texts({"pong", ""}));
  Say("UNSUBSCRIBE");
  EXPECT_EQ(Say("GET a"), kNone);
}

TEST_F(RedisPubSubTest, InResp3MessagesAreToldApart) {
  Say("HELLO 3");
  EXPECT_EQ(Say("SUBSCRIBE news"), ">3\r\n" + Text("subscribe") + Text("news") + Number(1));
  EXPECT_EQ(Say("GET a"), "_\r\n");
  EXPECT_EQ(Say("PUBLISH news hello"),
            Number(1) + ">3\r\n" + Text("message") + Text("news") + Text("hello"))
      << "what comes while a command runs follows its reply";
}

TEST_F(RedisPubSubTest, WhoReadsTooSlowlyIsToBeDisconnected) {
  Say("SUBSCRIBE news");
  const Bytes megabyte(std::size_t{1} << 20, 'x');
  for (int i = 0; i < 7; ++i) subscriptions.Tell(Topic::kChannel, "news", megabyte);
  EXPECT_FALSE(conversation->HasMissed());
  subscriptions.Tell(Topic::kChannel, "news", megabyte);
  EXPECT_TRUE(conversation->HasMissed());
}

TEST_F(RedisPubSubTest, AResetEndsListening) {
  Say("SUBSCRIBE news");
  EXPECT_EQ(Say("RESET"), "+RESET\r\n");
  EXPECT_FALSE(subscriptions.Has(self));
  EXPECT_EQ(Say("UNSUBSCRIBE"), "*3\r\n" + Text("unsubscribe") + kNone + Number(0));
}

class RedisTenantsTest : public RedisFixture {
 protected:
  RedisTenantsTest() {
    around.check = [this](std::string_view) { return Result<api::Grant>(grant_); };
    around.databases = [this, plain = around.databases] {
      std::vector<Database> all = plain();
      for (Database& database : all) database.scopes_channels = is_finalized_;
      all[1].main_space = main_of_second_;
      return all;
    };
    Say("AUTH token");
    for (const auto& [listener, audience] :
         {std::pair(&own_, Audience{"first", {"first"}}), std::pair(&open_here_, Audience{"first"}),
          std::pair(&neighbour_, Audience{"last", {"last"}}),
          std::pair(&open_there_, Audience{"last"})}) {
      subscriptions.Add(Topic::kPattern, "*", *listener, audience);
      subscriptions.Add(Topic::kChannel, "of " + std::to_string(listener->number), *listener,
                        audience);
    }
  }

  // Returns a digit for each listener that has heard something.
  std::string Hearers() {
    std::string all;
    for (Listener* const one : {&own_, &open_here_, &neighbour_, &open_there_}) {
      if (!std::exchange(one->told, {}).empty()) all += std::to_string(one->number);
    }
    return all;
  }

  api::Grant grant_{.holder = "web", .role = api::Role::kWrite, .spaces = {"first"}};
  bool is_finalized_ = true;
  std::string main_of_second_;
  Listener own_{1}, open_here_{2}, neighbour_{3}, open_there_{4};
};

TEST_F(RedisTenantsTest, AConfinedTokenReachesAndSeesOnlyItsDatabase) {
  EXPECT_EQ(Say("PUBLISH news hello"), Number(2));
  EXPECT_EQ(Hearers(), "12");
  EXPECT_EQ(Say("EVAL \"return redis.call('publish', 'news', 1)\" 1 k"), Number(1));
  EXPECT_EQ(Hearers(), "12");
  EXPECT_EQ(Say("PUBSUB CHANNELS"), Texts({"of 1", "of 2"}));
  EXPECT_THAT(Say("PUBSUB NUMSUB \"of 3\""), testing::EndsWith(Number(0)));
  Say("SELECT 1");
  for (const char* const command : {"SUBSCRIBE news", "PUBLISH news hello", "PUBSUB CHANNELS"})
    EXPECT_THAT(Say(command), testing::StartsWith("-NOPERM "));
}

TEST_F(RedisTenantsTest, AnOpenTokenReachesItsLikeEverywhereAndTenantsInItsDatabase) {
  grant_.spaces.clear();
  EXPECT_EQ(Say("PUBLISH news hello"), Number(3));
  EXPECT_EQ(Hearers(), "124");
}

TEST_F(RedisTenantsTest, KeyspaceEventsNeedTheirNamespaceAndCannotBeForged) {
  const Bytes channel = "__keyspace@1__:secret";
  subscriptions.Tell(Topic::kChannel, channel, "set", {api::ChannelScope::Kind::kEvent, "last"});
  EXPECT_EQ(Hearers(), "234");
  subscriptions.Add(Topic::kChannel, channel, open_here_, {"first"});
  EXPECT_EQ(Say("PUBLISH " + channel + " del"), Number(0));
  EXPECT_EQ(Say("PUBSUB CHANNELS __*"), Texts({}));
}

TEST_F(RedisTenantsTest, AMessageWithoutAScopeReachesNoTenant) {
  subscriptions.Tell(Topic::kChannel, "news", "of release 0.5");
  EXPECT_EQ(Hearers(), "24");
}

TEST_F(RedisTenantsTest, ATokenForAPartOfADatabaseHasNoChannels) {
  main_of_second_ = "whole";
  grant_.spaces = {"last"};
  Say("SELECT 1");
  EXPECT_THAT(Say("SUBSCRIBE news"), testing::HasSubstr("may not use the namespace \"whole\""));
  EXPECT_THAT(Say("EVAL \"return redis.call('publish', 'news', 1)\" 1 k"),
              testing::HasSubstr("may write to its database"));
  EXPECT_EQ(Hearers(), "");
}

TEST_F(RedisTenantsTest, AReaderListensAndCountsButDoesNotPublish) {
  grant_.role = api::Role::kRead;
  EXPECT_THAT(Say("PUBLISH news hello"), testing::StartsWith("-NOPERM "));
  EXPECT_EQ(Say("PUBSUB NUMPAT"), Number(1));
  EXPECT_THAT(Say("SUBSCRIBE news"), testing::EndsWith(Number(1)));
}

TEST_F(RedisTenantsTest, ChannelsWaitUntilTheUpgradeIsFinalized) {
  is_finalized_ = false;
  for (const char* const command : {"SUBSCRIBE news", "PUBLISH news hello"})
    EXPECT_THAT(Say(command), testing::HasSubstr("once the upgrade is finalized"));
}

TEST_F(RedisTenantsTest, ASubscriptionEndsWithItsTokenOrItsDatabase) {
  grant_.spaces = {"last"};
  Say("SELECT 1\r\nSUBSCRIBE news");
  EXPECT_FALSE(conversation->ListensUnasked());
  main_of_second_ = "another";
  EXPECT_TRUE(conversation->ListensUnasked());
  main_of_second_.clear();
  grant_.spaces = {"first"};
  EXPECT_TRUE(conversation->ListensUnasked());
}

TEST_F(RedisPubSubTest, AClientHasAHundredThousandChannels) {
  for (int i = 1; i < 100'000; ++i) subscriptions.Add(Topic::kChannel, std::to_string(i), self);
  EXPECT_THAT(Say("SUBSCRIBE last last 1"), testing::EndsWith(Number(100'000)));
  EXPECT_THAT(Say("SUBSCRIBE more"), testing::HasSubstr("at most 100,000 channels"));
}

TEST_F(RedisPubSubTest, SubscriptionsCountAgainstTheirBudget) {
  std::size_t held = 0;
  subscriptions.Use({[](std::size_t) { return false; }, [&](std::size_t all) { held = all; }});
  Say("SUBSCRIBE news news");
  EXPECT_EQ(held, Subscriptions::BytesOf("news"));
  Bytes many = "SUBSCRIBE";
  for (int i = 0; i < 1000; ++i) many.append(" ").append(std::to_string(i));
  EXPECT_THAT(Say(many), testing::HasSubstr("--memory"));
  Say("RESET");
  EXPECT_EQ(held, 0U);
}

TEST_F(RedisPubSubTest, KeyspaceEventsComeFromOtherRegionsInAnyDatabase) {
  Say("SUBSCRIBE news");
  EXPECT_FALSE(conversation->ListensEverywhere());
  Say("PSUBSCRIBE __keyevent@*");
  EXPECT_TRUE(conversation->ListensEverywhere());
}

TEST_F(RedisPubSubTest, AScriptIsToldOfAReceiver) {
  EXPECT_EQ(Say("EVAL \"return redis.call('publish', 'news', 1)\" 1 k"), Number(1));
}

}  // namespace
}  // namespace meridian::redis

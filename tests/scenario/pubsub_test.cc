// Written schedules for Pub/Sub between regions: the order of messages and writes, and the counts.

#include <gmock/gmock.h>

#include "api/notices.h"
#include "support/redis_talk.h"
#include "support/three_replicas.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

// Database 0 merges everywhere, 1 has a home in region 1, and 2 is restricted to regions 1 and 2.
class PubSubScheduleTest : public testing::Test {
 protected:
  static constexpr const char* kPublishing = "return redis.call('publish', 'news', ARGV[1])";

  explicit PubSubScheduleTest(Origin origin = Origin::kFinalized) : s_(OptionsOf(origin)) {
    for (const ProcessId node : s_.cluster().nodes())
      s_.cluster().at(node).WatchNotices([=, this](const Notice& notice) { Hear(node, notice); });
    s_.RunFor(seconds(3));
  }

  static ClusterOptions OptionsOf(Origin origin) {
    ClusterOptions options;
    options.topology = MakeTopology({.partition_bits = 4});
    options.topology.global_pubsub = true;
    options.topology.placements[1].restricted = true;
    options.topology.namespaces[2].policy = topology::Policy::kLww;
    AddHome(options.topology, {1});
    AddStandbys(options.topology, 3, topology::Survives::kRegion);
    options.origin = origin;
    return options;
  }
  static ProcessId In(std::uint16_t region) { return Scenario::Node(region, 3); }
  RedisTalk TalkTo(ProcessId node) { return {s_, node, {.spaces = {"last", "jobs", "pair"}}}; }

  void Hear(ProcessId node, const Notice& notice) {
    if (notice.id != api::kUnansweredNotice) {
      s_.cluster().Ask(node, api::AnswerNotice{notice.id, Encode(api::ChannelFinding{})},
                       [](const api::ClientAnswer&) {});
    }
    if (notice.body == api::kMissedNotice) heard_[node].emplace_back("gap");
    if (api::IsPublished(notice.body))
      heard_[node].push_back(OrStop(Decode<api::ChannelQuestion>(notice.body)).words[1]);
  }
  // Returns what the region's third node has heard since the last call, once that time has passed.
  std::vector<Bytes> HeardIn(std::uint16_t region, Duration after = milliseconds(500)) {
    s_.RunFor(after);
    return std::exchange(heard_[In(region)], {});
  }
  // The third nodes of regions 1 and 2 are not the first primaries of this key.
  Bytes KeyOfAnotherSequencer() {
    const auto is_led_by_third = [&](std::uint16_t region, const Bytes& key) {
      const topology::Ring& ring = s_.cluster().ring({region});
      return ring.ListOf(ring.PartitionOfToken({1}, TokenOf({2}, key)))->nodes[0] == NodeId{3};
    };
    Bytes key = "k";
    while (is_led_by_third(1, key) || is_led_by_third(2, key)) key += 'k';
    return key;
  }
  void DelayRows(const Bytes& value, Duration by) { s_.cluster().Delay(value, s_.now() + by); }
  void LoseIf(std::function<bool(const Message&)> is_lost) {
    s_.cluster().network().SetRewrite([is_lost = std::move(is_lost)](const Message& message) {
      return is_lost(message) ? local::Pack(local::Notified{}) : message.body;
    });
  }
  void Subscribe(ProcessId node, api::Subscription subscription, std::int64_t by = 1) {
    s_.Ask(node, api::ChangeSubscribers{{{std::move(subscription), by}}});
    s_.RunFor(milliseconds(200));
  }
  // From now on these messages are counted, with their bytes.
  template <class... Types>
  void Count() {
    counted_ = counted_bytes_ = 0;
    LoseIf([this](const Message& message) {
      if (!ThreeReplicas::Is<Types...>(message)) return false;
      ++counted_;
      counted_bytes_ += message.body.size();
      return false;
    });
  }

  Scenario s_;
  std::map<ProcessId, std::vector<Bytes>> heard_;
  std::size_t counted_ = 0;
  std::size_t counted_bytes_ = 0;
};

TEST_F(PubSubScheduleTest, AMessageWaitsForItsWritesAndLaterOnesWaitBehindIt) {
  RedisTalk writer = TalkTo(In(1));
  DelayRows("expensive", seconds(2));
  EXPECT_EQ(writer.Say("SET price expensive, PUBLISH news 1, SPUBLISH news 2"), "OK 0 0");
  EXPECT_EQ(TalkTo(In(1)).Say("PUBLISH news 3"), "0");
  EXPECT_THAT(HeardIn(1), ElementsAre("1", "2", "3"));
  EXPECT_THAT(HeardIn(2), IsEmpty());
  EXPECT_THAT(HeardIn(2, seconds(6)), ElementsAre("1", "2", "3"));
  EXPECT_EQ(TalkTo(In(2)).Say("GET price"), "expensive");
}

TEST_F(PubSubScheduleTest, AConnectionThatHasWrittenNothingAsksAndWaitsForNothing) {
  DelayRows("expensive", seconds(60));
  EXPECT_EQ(TalkTo(In(1)).Say("SET price expensive"), "OK");
  Count<local::SeenQuestion>();
  EXPECT_EQ(TalkTo(In(1)).Say("GET price, PUBLISH news 1"), "expensive 0");
  EXPECT_THAT(HeardIn(2), ElementsAre("1"));
  EXPECT_EQ(counted_, 0U);
}

TEST_F(PubSubScheduleTest, MessagesOfScriptsTransactionsAndOtherDatabasesWaitToo) {
  for (const std::vector<RedisWords>& commands : std::vector<std::vector<RedisWords>>{
           {{"SET", "a", "expensive"}, {"EVAL", kPublishing, "1", "b", "m"}},
           {{"MULTI"}, {"SET", "a", "expensive"}, {"PUBLISH", "news", "m"}, {"EXEC"}},
           {{"SET", "a", "expensive"},
            {"SELECT", "1"},
            {"SET", "b", "1"},
            {"PUBLISH", "news", "m"}}}) {
    // A batch that arrives at once ends the link's backoff.
    TalkTo(In(1)).Say("SET a cheap");
    s_.RunFor(seconds(1));
    DelayRows("expensive", seconds(3));
    TalkTo(In(1)).Send(commands);
    EXPECT_THAT(HeardIn(2), IsEmpty());
    EXPECT_THAT(HeardIn(2, seconds(9)), ElementsAre("m"));
    EXPECT_EQ(TalkTo(In(2)).Say("GET a"), "expensive");
  }
}

TEST_F(PubSubScheduleTest, TheScriptsOfAPipelinePublishInTheirOrder) {
  std::vector<RedisWords> scripts;
  std::vector<Bytes> payloads;
  for (int i = 0; i < 20; ++i) {
    payloads.push_back(std::to_string(i));
    scripts.push_back({"EVAL", kPublishing, "1", payloads.back(), payloads.back()});
  }
  TalkTo(In(1)).Send(scripts);
  EXPECT_EQ(HeardIn(1), payloads);
  EXPECT_EQ(HeardIn(2), payloads);
}

TEST_F(PubSubScheduleTest, BehindALongBacklogSubscribersAreToldOfAGapUntilItEnds) {
  RedisTalk writer = TalkTo(In(1));
  DelayRows("expensive", seconds(25));
  writer.Say("SET price expensive, PUBLISH news 1");
  EXPECT_THAT(HeardIn(2, seconds(11)), ElementsAre("gap"));
  writer.Say("PUBLISH news 2");
  EXPECT_THAT(HeardIn(2, seconds(11)), ElementsAre("gap"));
  s_.RunFor(seconds(30));
  writer.Say("PUBLISH news 3");
  EXPECT_THAT(HeardIn(2), ElementsAre("3"));
}

TEST_F(PubSubScheduleTest, TheWritesBeforeALostMessageHoldUpTheNextOne) {
  RedisTalk writer = TalkTo(In(1));
  DelayRows("expensive", seconds(3));
  writer.Say("SET price expensive, PUBLISH news expensive");
  writer.Say("PUBLISH news 2");
  EXPECT_THAT(HeardIn(2), ElementsAre("gap"));
  EXPECT_THAT(HeardIn(2, seconds(9)), ElementsAre("2"));
}

TEST_F(PubSubScheduleTest, ARegionDoesNotWaitForWhatItDoesNotHoldNorHearWhatIsRestricted) {
  DelayRows("expensive", seconds(3));
  TalkTo(In(1)).Say("SELECT 2, SET a expensive, PUBLISH news secret, SELECT 0, PUBLISH news open");
  EXPECT_THAT(HeardIn(3), ElementsAre("open"));
  EXPECT_THAT(HeardIn(2), IsEmpty());
  EXPECT_THAT(HeardIn(2, seconds(9)), ElementsAre("secret", "open"));
  EXPECT_THAT(HeardIn(3), IsEmpty());
}

TEST_F(PubSubScheduleTest, ANearestReadAfterAMessageSkipsACopyThatLags) {
  LoseIf([](const Message& message) {
    return message.to.role == Role::kNode && message.to.number == 3 &&
           ThreeReplicas::Is<local::VoteCall, local::Decided, local::Replicate, local::CatchUpRows>(
               message);
  });
  const Bytes key = KeyOfAnotherSequencer();
  RedisTalk writer = TalkTo(Scenario::Node(1, 1));
  const auto read_in = [&](std::uint16_t region) {
    return TalkTo(In(region)).Say("MERIDIAN.READS nearest, GET " + key);
  };
  ASSERT_EQ(writer.Say("SET " + key + " new"), "OK");
  s_.RunFor(milliseconds(300));
  EXPECT_EQ(read_in(1) + ' ' + read_in(2), "OK nil OK nil");
  writer.Say("PUBLISH news 1");
  EXPECT_THAT(HeardIn(2), ElementsAre("1"));
  EXPECT_EQ(read_in(1) + ' ' + read_in(2), "OK new OK new");
}

TEST_F(PubSubScheduleTest, ANearestReadAlsoKnowsTheWritesOfAPeersLostMessage) {
  bool is_lost = true;
  LoseIf([&](const Message& message) {
    return message.to == In(1) &&
           ((is_lost && ThreeReplicas::Is<local::Notify>(message)) ||
            ThreeReplicas::Is<local::VoteCall, local::Decided, local::Replicate,
                              local::CatchUpRows>(message));
  });
  const Bytes key = KeyOfAnotherSequencer();
  RedisTalk writer = TalkTo(Scenario::Node(1, 1));
  writer.Say("SET " + key + " new, PUBLISH news 1");
  is_lost = false;
  EXPECT_EQ(TalkTo(In(1)).Say("MERIDIAN.READS nearest, GET " + key), "OK nil");
  writer.Say("PUBLISH news 2");
  EXPECT_THAT(HeardIn(1), ElementsAre("2"));
  EXPECT_EQ(TalkTo(In(1)).Say("MERIDIAN.READS nearest, GET " + key), "OK new");
}

TEST_F(PubSubScheduleTest, ANearestReadAfterAMessageSkipsAStandbyThatLags) {
  RedisTalk writer = TalkTo(In(1));
  RedisTalk reader = TalkTo(In(3));
  ASSERT_EQ(writer.Say("SELECT 1, SET k old"), "OK OK");
  s_.RunFor(seconds(3));
  LoseIf([](const Message& message) {
    return message.to.region == RegionId{3} && message.to.role == Role::kNode &&
           ThreeReplicas::Is<local::HomeLogMessage>(message);
  });
  ASSERT_EQ(writer.Say("SET k new"), "OK");
  EXPECT_EQ(reader.Say("SELECT 1, MERIDIAN.READS nearest, GET k"), "OK OK old");
  writer.Say("PUBLISH news 1");
  EXPECT_THAT(HeardIn(3, milliseconds(200)), ElementsAre("1"));
  EXPECT_EQ(reader.Say("GET k"), "new");
}

TEST_F(PubSubScheduleTest, ARegionThatIsCutOffFromTheHomeStillPublishes) {
  RedisTalk writer = TalkTo(In(3));
  ASSERT_EQ(writer.Say("SET a 1, SELECT 1, SET b 1"), "OK OK OK");
  s_.CutRegions(3, 1);
  s_.CutRegions(3, 2);
  EXPECT_EQ(writer.Say("PUBLISH news 1"), "0");
  EXPECT_THAT(HeardIn(3), ElementsAre("1"));
}

TEST_F(PubSubScheduleTest, CountsCoverTheRegionsThatAMessageReaches) {
  Subscribe(In(2), {api::Topic::kChannel, "news", "last"}, 2);
  Subscribe(In(3), {api::Topic::kChannel, "news", "last"});
  Subscribe(In(3), {api::Topic::kPattern, "n*", "last"});
  Subscribe(In(3), {api::Topic::kShard, "shard", "last"});
  Subscribe(In(2), {api::Topic::kChannel, "news", "jobs", true}, 10);
  RedisTalk talk = TalkTo(In(1));
  EXPECT_EQ(talk.Say("PUBLISH news 1, SPUBLISH news 1, PUBSUB NUMSUB news none"),
            "4 0 news 3 none 0");
  EXPECT_EQ(talk.Say("PUBSUB CHANNELS, PUBSUB NUMPAT, PUBSUB SHARDCHANNELS s*"), "news 1 shard");
  EXPECT_EQ(talk.Say("SELECT 1, PUBLISH news 1, SELECT 2, PUBLISH news 1"), "OK 14 OK 2");
  Subscribe(In(2), {api::Topic::kChannel, "news", "last"}, -2);
  EXPECT_EQ(talk.Say("PUBLISH news 1"), "0");
}

TEST_F(PubSubScheduleTest, TheNamesOfARestrictedDatabaseStayWithinItsRegions) {
  Subscribe(In(1), {api::Topic::kChannel, "secret", "pair"});
  Subscribe(In(1), {api::Topic::kChannel, "__keyspace@2__:secret", "last"});
  EXPECT_EQ(TalkTo(In(2)).Say("PUBSUB CHANNELS"), "__keyspace@2__:secret secret");
  EXPECT_EQ(TalkTo(In(3)).Say("PUBSUB CHANNELS"), "");
}

TEST_F(PubSubScheduleTest, CountsLapseWithTheirRegionAndReturnWithIt) {
  Subscribe(In(2), {api::Topic::kChannel, "news", "last"});
  Subscribe(In(3), {api::Topic::kChannel, "news", "last"}, 2);
  RedisTalk talk = TalkTo(In(1));
  s_.CutRegions(3, 1);
  s_.CutRegions(3, 2);
  EXPECT_EQ(talk.Say("PUBLISH news 1"), "3") << "It waits for no link.";
  s_.RunFor(seconds(6));
  EXPECT_EQ(talk.Say("PUBLISH news 1"), "1");
  s_.Heal();
  s_.Crash(In(2));
  s_.RunFor(seconds(6));
  EXPECT_EQ(talk.Say("PUBLISH news 1"), "2");
}

TEST_F(PubSubScheduleTest, ManyChannelsAreSentOnceAndThenOnlyABeat) {
  Count<wan::RegionSubscriberCounts>();
  s_.RunFor(seconds(3));
  EXPECT_EQ(counted_, 0U);
  api::ChangeSubscribers many;
  for (int i = 0; i < 20'000; ++i)
    many.changes.push_back({{api::Topic::kChannel, "user:" + std::to_string(i), "last"}, 1});
  s_.Ask(In(2), many);
  s_.RunFor(seconds(3));
  EXPECT_EQ(TalkTo(In(1)).Say("PUBSUB NUMSUB user:0 user:9999"), "user:0 1 user:9999 1");
  EXPECT_LT(counted_bytes_, 2U * 20'000 * 32);
  Count<wan::RegionSubscriberCounts>();
  s_.RunFor(seconds(10));
  EXPECT_LE(counted_, 2U * 11);
  EXPECT_LT(counted_bytes_, 32 * counted_);
}

TEST_F(PubSubScheduleTest, CountsBeyondTheBudgetAreLeftOutUntilThereIsRoom) {
  api::ChangeSubscribers many;
  for (int i = 0; i < 300; ++i)
    many.changes.push_back(
        {{api::Topic::kChannel, Bytes(60'000, 'a') + std::to_string(i), "last"}, 1});
  s_.Ask(In(2), many);
  s_.RunFor(seconds(8));
  const Bytes late(60'100, 'z');
  Subscribe(In(3), {api::Topic::kChannel, late, "last"});
  RedisTalk talk = TalkTo(In(1));
  EXPECT_EQ(talk.Say("PUBLISH " + late + " 1"), "0");
  s_.Crash(In(2));
  s_.RunFor(seconds(9));
  EXPECT_EQ(talk.Say("PUBLISH " + late + " 1"), "1");
}

class PubSubBesideThePreviousReleaseTest : public PubSubScheduleTest {
 protected:
  PubSubBesideThePreviousReleaseTest() : PubSubScheduleTest(Origin::kFormat5) {}
};

TEST_F(PubSubBesideThePreviousReleaseTest, NothingNewIsSentUntilTheUpgradeIsFinalized) {
  s_.UpgradeAll();
  s_.RunFor(seconds(10));
  LoseIf([this](const Message& message) {
    const auto publication = UnpackIf<local::Publication>(message.body);
    const auto notify = UnpackIf<local::Notify>(message.body);
    const Bytes body = notify ? notify->body : publication ? publication->body.value_or("") : "";
    const bool is_new =
        ThreeReplicas::Is<local::SeenQuestion, local::SubscriberCounts, local::ResendRequest>(
            message) ||
        (publication && !publication->dependencies.empty()) ||
        (notify && !notify->dependencies.empty()) || body.ends_with("last");
    if (is_new) ++counted_;
    return false;
  });
  Subscribe(In(2), {api::Topic::kChannel, "news", "last"});
  RedisTalk writer = TalkTo(In(1));
  heard_.clear();
  EXPECT_EQ(writer.Say("SET a 1, PUBLISH news 1"), "OK 0");
  EXPECT_THAT(HeardIn(2), ElementsAre("1"));
  EXPECT_EQ(counted_, 0U);
  for (int i = 0;
       i < 20 && s_.Ask(In(1), api::FinalizeUpgrade{}, 10'000).status != api::Status::kOk; ++i)
    s_.RunFor(seconds(1));
  s_.RunFor(seconds(10));
  EXPECT_EQ(writer.Say("SET a 2, PUBLISH news 2"), "OK 1");
}

}  // namespace
}  // namespace meridian::sim

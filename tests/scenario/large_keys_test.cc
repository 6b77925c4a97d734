// Large sets and maps: what commands read of them, and that summaries and draws are right.

#include <set>

#include "api/pages.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

constexpr int kMembers = 24'000;  // That is more than a transaction may read.

class LargeKeysTest : public testing::Test, protected RedisRegions {
 protected:
  LargeKeysTest() : RedisRegions(QuietOptions()) {}

  // Nothing is collected, and nothing reads rows in the background.
  static ClusterOptions QuietOptions() {
    ClusterOptions options = OptionsOf(1, 1);
    options.cut_interval = options.line_beat = std::chrono::hours(1);
    options.audit.interval = options.audit.rebuild.interval = std::chrono::hours(1);
    return options;
  }

  void Fill(const std::string& command, int from, int to, const std::string& value = "") {
    while (from < to) {
      std::string text = command;
      for (const int end = std::min(to, from + 1000); from < end; ++from) {
        text += " m" + std::to_string(from) + value;
      }
      ASSERT_THAT(Say(1, text), testing::Not(testing::HasSubstr("ERR")));
    }
  }
  std::uint64_t RowsRead() { return s.cluster().at(NodeOf(1)).disk().rows_read(); }
  void ExpectCheap(const std::string& command, const testing::Matcher<std::string>& reply,
                   std::uint64_t rows_max = 300) {
    const std::uint64_t before = RowsRead();
    EXPECT_THAT(Say(1, command), reply) << command;
    EXPECT_LT(RowsRead() - before, rows_max) << command;
  }
  void Restart() {
    s.Crash(NodeOf(1));
    s.Restart(NodeOf(1));
    s.RunFor(seconds(3));
  }
};

TEST_F(LargeKeysTest, CommandsReadLittleOfALargeSetLiveOrDead) {
  Fill("SADD k", 0, kMembers);
  ExpectCheap("SCARD k", "24000");
  ExpectCheap("SRANDMEMBER k", testing::StartsWith("m"));
  ExpectCheap("SPOP k", testing::StartsWith("m"));
  ExpectCheap("EXPIRE k 100, SADD k new, SCARD k, TTL k", "1 1 24000 100");
  ExpectCheap("DBSIZE", "1");
  Restart();
  ExpectCheap("SCARD k, EXISTS k, TYPE k", "24000 1 set");
  EXPECT_EQ(PlainReply(Send(NodeOf(1), CommandsOf("WATCH k, MULTI, SCARD k, EXEC", {}))), "24000");
  s.RunFor(seconds(100));
  ExpectCheap("EXISTS k, TYPE k, SCARD k, SPOP k, SMEMBERS k", "0 none 0 nil ");
  ExpectCheap("DBSIZE", "0");
  ExpectCheap("SADD k zoe, EXPIRE k 60, SCARD k", "1 1 1");
  EXPECT_EQ(Say(1, "SMEMBERS k"), "zoe");
  ExpectCheap("SMEMBERS k, SRANDMEMBER k", "zoe zoe");
  ExpectCheap("DEL k, SCARD k, SET k text, GET k", "1 0 OK text");
  Sync();
}

TEST_F(LargeKeysTest, ADeleteOfALargeMapIsOneWriteAndSparesWhatFollows) {
  Fill("HSET k", 0, kMembers, " v");
  Say(1, "HINCRBY k n 12");
  ExpectCheap("HLEN k", "24001");
  ExpectCheap("HRANDFIELD k 1 WITHVALUES", testing::AnyOf(testing::EndsWith(" v"), "n 12"));
  ExpectCheap("HSET k own 1, DEL k, HINCRBY k n 1, HSET k m7 w, HLEN k, HGETALL k",
              "1 1 1 1 2 m7 w n 1");
  EXPECT_EQ(Say(1, "HGETALL k"), "m7 w n 1");
  EXPECT_EQ(Ask(1, api::Get{On(crdt::FieldElement("m8"))}).status, api::Status::kNotFound);
  Sync();
}

TEST_F(LargeKeysTest, AWatchOfALargeSetSeesAMemberThatCameAndWent) {
  Fill("SADD k", 0, 100);
  const auto watcher =
      std::make_shared<RedisConnection>(s.cluster(), NodeOf(1), RedisConnectionOptions{});
  Bytes last;
  const auto keep = [&](std::size_t, const Bytes& reply) { last = reply; };
  watcher->Send({{"WATCH", "k"}}, keep);
  s.RunFor(seconds(1));
  Say(1, "SADD k guest");
  Say(1, "SREM k guest");
  watcher->Send({{"MULTI"}, {"SCARD", "k"}, {"EXEC"}}, keep);
  s.RunFor(seconds(1));
  EXPECT_EQ(PlainReply(last), "nil");
}

TEST_F(LargeKeysTest, ASetThatWasFilledByPlainWritesIsCountedInBoundedTurns) {
  for (int i = 0; i < 1500; ++i)
    Ask(1, api::Put{On(crdt::MemberElement(std::to_string(i))), {}, {}, i < 500 ? 60'000U : 0U});
  EXPECT_EQ(Say(1, "SCARD k"), "1500");
  s.RunFor(seconds(61));
  ExpectCheap("SADD k new", "1", 700);
  EXPECT_EQ(Say(1, "SCARD k"), "1001");
  ExpectCheap("SCARD k", "1001");
  const std::uint64_t before = RowsRead();
  EXPECT_EQ(Ask(1, api::Expire{On(), 5000, {}, api::Kind::kSet}).status, api::Status::kOk);
  s.RunFor(seconds(6));
  const auto page = OrStop(Decode<api::ElementPage>(
      Ask(1, api::List{On(), api::Kind::kSet, {}, {}, {}, 10}).values.at(0)));
  EXPECT_THAT(page.elements, testing::IsEmpty());
  EXPECT_EQ(page.next, "");
  EXPECT_LT(RowsRead() - before, 300U);
  EXPECT_EQ(s.Violated(), "");
}

TEST_F(LargeKeysTest, PopsEmptyASetExactlyAndCostTheSameToTheEnd) {
  Fill("SADD k", 0, 2000);
  std::set<std::string> popped;
  for (int i = 0; i < 1000; ++i) {
    const std::uint64_t before = RowsRead();
    for (const Bytes& member :
         ElementsOfReply(Send(NodeOf(1), CommandsOf("MULTI, SPOP k, SPOP k, EXEC", {})))) {
      EXPECT_TRUE(popped.insert(PlainReply(member)).second);
    }
    ASSERT_LT(RowsRead() - before, 1000U) << i;
  }
  EXPECT_EQ(popped.size(), 2000U);
  EXPECT_EQ(Say(1, "SPOP k, EXISTS k"), "nil 0");
}

// The names are very unevenly spread, and a transaction has changed the set before it draws.
TEST_F(LargeKeysTest, EachMemberIsEquallyLikelyToBeDrawn) {
  Fill("SADD k", 0, 400);
  Fill("SREM k", 100, 290);
  std::string draws = "SREM k m0 m1, SADD k a zz";
  for (int i = 0; i < 50; ++i) draws += ", SRANDMEMBER k -6";
  std::map<std::string, int> drawn;
  for (int round = 0; round < 70; ++round) {
    const std::vector<Bytes> replies = ElementsOfReply(
        Send(NodeOf(1), CommandsOf("MULTI, " + draws + ", SREM k a zz, SADD k m0 m1, EXEC", {})));
    for (std::size_t i = 2; i + 2 < replies.size(); ++i) {
      for (const Bytes& member : ElementsOfReply(replies[i])) ++drawn[PlainReply(member)];
    }
  }
  ASSERT_EQ(drawn.size(), 210U);
  EXPECT_FALSE(drawn.contains("m0"));
  double chi_square = 0;
  for (const auto& [member, times] : drawn) chi_square += (times - 100.0) * (times - 100.0) / 100;
  EXPECT_LT(chi_square, 290) << "of 209 degrees of freedom, one run in 5,000 is above that";
}

TEST(LargeKeysFeedTest, TheFeedTellsWhatAHeaderDeletesExpiresOrBringsBack) {
  ClusterOptions options = RedisRegions::OptionsOf(2, 1, {2, 2});
  options.topology.namespaces[1].changes_s = 3600;
  options.line_beat = std::chrono::hours(1);
  RedisRegions regions(options);
  Bytes cursor;
  std::map<Bytes, std::set<Bytes>> copy;
  const auto follow = [&] {
    regions.s.RunFor(seconds(1));
    for (bool has_more = true; has_more;) {
      const api::ClientAnswer answer =
          regions.s.Ask(RedisRegions::NodeOf(1), api::ReadChanges{"last", cursor});
      const auto page = OrStop(Decode<api::ChangePage>(answer.values.at(0)));
      for (std::size_t i = 0; i < page.rows.size(); ++i) {
        const api::ChangedRow& row = page.rows[i];
        if (row.is_whole) continue;
        const bool is_there = !OrStop(api::DecodeAnswer(answer.values[i + 1])).values.empty();
        is_there ? void(copy[row.key].insert(row.name)) : void(copy[row.key].erase(row.name));
      }
      cursor = page.next;
      has_more = page.has_more;
    }
  };
  regions.Say(1, "SADD deleted a b c d e");
  follow();
  regions.Say(1, "SADD kept a b c d e, EXPIRE kept 10");
  regions.Sync();
  regions.Isolate();
  EXPECT_EQ(regions.Say(2, "PERSIST kept"), "1");
  regions.Say(1, "DEL deleted, SADD deleted f");
  regions.s.RunFor(seconds(10));
  follow();
  EXPECT_THAT(copy["deleted"], testing::ElementsAre("f"));
  EXPECT_THAT(copy["kept"], testing::IsEmpty());
  regions.Sync();
  EXPECT_EQ(regions.Say(1, "SCARD kept"), "5");
  follow();
  EXPECT_THAT(copy["kept"], testing::SizeIs(5));

  // The reader never sees this TTL, for the key has been created again before its next page.
  regions.Say(1, "SADD kept f, EXPIRE kept 10");
  regions.s.Crash(RedisRegions::NodeOf(1));
  regions.s.Restart(RedisRegions::NodeOf(1));
  regions.s.RunFor(seconds(11));
  EXPECT_EQ(regions.Say(1, "SADD kept new"), "1");
  follow();
  EXPECT_THAT(copy["kept"], testing::ElementsAre("new"));
}

}  // namespace
}  // namespace meridian::sim

// Expiry and deletion across regions: written schedules, each of which breaks some simpler rule.

#include <sstream>

#include "api/pages.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

constexpr crdt::Kind kString = crdt::Kind::kCounter;
constexpr crdt::Kind kSet = crdt::Kind::kSet;
constexpr int kNoTtl = -1;

// Steps are "REGION OP [NAME] [TTL]", "wait TIME", "ahead REGION TIME" or "sync". Regions are cut
// off from each other between syncs. Region 3 makes plain requests. Times count in units, which are
// long enough for a sync.
struct Schedule {
  crdt::Kind kind;
  const char* steps;
  std::vector<int> deadlines;  // Each visible version or cell has one, in ascending order.
};

class ScheduleRun {
 public:
  ScheduleRun(crdt::Kind kind, local::SummaryOptions summaries)
      : regions_(RedisRegions::OptionsOf(3, 1, summaries)),
        kind_(kind),
        began_ms_(regions_.NowMs(1)) {}

  std::vector<int> Run(const std::string& steps) {
    regions_.Isolate();
    for (const RedisWords& step : CommandsOf(steps, {})) Take(step);
    regions_.Sync();
    types::KeyView view(crdt::Policy::kLww, regions_.NowMs(1));
    std::vector<int> deadlines;
    for (const auto& [element, row] : regions_.RowsAt(RedisRegions::NodeOf(1))) {
      if (!view.Add(element, row)) continue;
      const std::uint64_t deadline_ms =
          element.empty()
              ? crdt::OrNoDeadline(crdt::ExpiryOf(row, *crdt::LwwRegister::WinnerOf(row)))
              : view.contents().back().deadline_ms;
      deadlines.push_back(deadline_ms == crdt::kNoDeadline
                              ? kNoTtl
                              : static_cast<int>((deadline_ms - began_ms_) / kUnitMs));
    }
    std::ranges::sort(deadlines);
    return deadlines;
  }

 private:
  static constexpr std::uint64_t kUnitMs = 20'000;

  void Take(const RedisWords& step) {
    if (step[0] == "sync") {
      regions_.Sync();
      return regions_.Isolate();
    }
    if (step[0] == "wait") {
      time_ += std::stoul(step[1]);
      return regions_.s.RunFor(
          std::chrono::milliseconds(began_ms_ + time_ * kUnitMs + 10 - regions_.NowMs(3)));
    }
    if (step[0] == "ahead") {
      const int units = std::stoi(step[2]);
      return regions_.s.StepClock(
          RedisRegions::NodeOf(static_cast<std::uint16_t>(std::stoi(step[1]))),
          std::chrono::milliseconds(units * static_cast<int>(kUnitMs)));
    }
    Do(static_cast<std::uint16_t>(std::stoi(step[0])), step);
    regions_.s.RunFor(std::chrono::milliseconds(5));
  }

  void Do(std::uint16_t region, const RedisWords& step) {
    const Bytes& op = step[1];
    const Bytes name = step.size() > 2 && std::isalpha(step[2][0]) != 0 ? step[2] : "";
    std::string deadline;
    if (step.size() > 2 && std::isdigit(step.back()[0]) != 0) {
      const std::uint64_t units =
          (regions_.NowMs(region) - began_ms_) / kUnitMs + std::stoul(step.back());
      deadline = std::to_string(began_ms_ + units * kUnitMs + 5);
    }
    if (region == 3) {
      const api::OnKey whole = RedisRegions::On();
      api::KeyCommand command = api::Put{RedisRegions::On(crdt::MemberElement(name)), {}, {}};
      const api::OnKey entry = RedisRegions::On(crdt::ElementOfName(kind_, name));
      if (op == "add" && kind_ != kSet) command = api::Put{entry, "v", {}};
      if (op == "rem") command = api::Delete{entry, {}};
      if (op == "clear") command = api::Clear{entry, kind_};
      if (op == "del") command = api::Clear{whole, kind_};
      if (op == "expire")
        command = api::Expire{whole, std::stoull(deadline) - regions_.NowMs(3), {}, kind_};
      EXPECT_EQ(regions_.Ask(region, command).status, api::Status::kOk);
      return;
    }
    const bool is_set = kind_ == crdt::Kind::kSet;
    std::string text = op == "set"    ? "SET k 5" + (deadline.empty() ? "" : " PXAT " + deadline)
                       : op == "incr" ? "INCR k"
                       : op == "del"  ? "DEL k"
                       : op == "add"  ? (is_set ? "SADD k " + name : "HSET k " + name + " v")
                       : op == "rem"  ? "SREM k " + name
                                      : "EXISTS k";
    if (op != "set" && !deadline.empty()) text += ", PEXPIREAT k " + deadline;
    EXPECT_THAT(regions_.Say(region, text), testing::Not(testing::HasSubstr("ERR"))) << text;
  }

  RedisRegions regions_;
  crdt::Kind kind_;
  std::uint64_t began_ms_;
  std::uint64_t time_ = 0;
};

TEST(ErasTest, WrittenSchedulesEndWithTheirDeadlines) {
  const std::vector<Schedule> schedules = {
      {kString, "1 set 60, sync, 1 del, 2 expire 90", {}},
      {kString, "1 set 9, sync, 1 incr, 2 expire 90", {90, 90}},
      {kString, "1 set, sync, 1 incr, 2 expire 5", {5, 5}},
      {kString, "1 set 60, sync, 1 expire 3, wait 1, 2 expire 89", {90}},
      {kString, "1 set 60, sync, 1 expire 3, wait 5, 2 expire 89", {}},
      {kString, "1 incr 60, sync, 1 del, 2 incr, sync, 1 incr", {60, 60}},
      {kString, "1 incr, sync, 1 expire 5, wait 9, 2 incr", {}},
      {kString, "1 incr, sync, 1 expire 5, wait 9, 2 incr, 2 expire 81", {90}},
      {kString, "1 incr, 1 expire 5, wait 9, 2 incr, 2 incr", {kNoTtl}},
      {kString, "1 incr, 1 expire 5, sync, wait 9, 2 incr, 2 incr", {kNoTtl}},
      {kString, "1 set 60, sync, 1 set, 2 incr", {kNoTtl, 60}},
      {kString, "1 set, 1 incr, 2 set, 2 incr", {kNoTtl, kNoTtl, kNoTtl}},
      {kString, "1 set, wait 1, 2 set 1, wait 3", {}},
      {kString, "1 set 3, sync, 2 expire 60, wait 5, 1 del", {}},
      {kString, "1 incr 3, sync, 2 expire 60, wait 5, 1 incr", {kNoTtl, 60}},
      {kString, "1 set, sync, 1 del, 1 set, wait 1, 2 expire 5", {kNoTtl}},
      {kSet, "1 add a, sync, 1 del, 1 add b, wait 1, 2 expire 5", {kNoTtl}},
      {kSet, "1 add a, sync, 3 del, 3 add b, wait 1, 2 expire 5", {kNoTtl}},
      {kSet, "1 add a, sync, 1 del, 1 add b, wait 1, 3 expire 5", {kNoTtl}},
      {kSet, "1 add a 60, sync, 1 del, sync, 3 add b", {kNoTtl}},
      {kSet, "1 add a 60, sync, 1 rem a, sync, 3 add b", {kNoTtl}},
      {kSet, "3 add a, 3 expire 60, 3 rem a, 3 add b", {kNoTtl}},
      {kSet, "1 add a 60, sync, 3 rem a, sync, 1 add b, 3 add c", {kNoTtl, kNoTtl}},
      {kSet, "3 add a, 3 add b, 3 expire 60, 3 rem a, 3 add c", {60, 60}},
      {kSet, "1 add a 60, sync, 3 rem a, 1 add b", {60}},
      {crdt::Kind::kMap, "3 add a, 3 expire 60, 3 rem a, 3 add b", {kNoTtl}},
      {crdt::Kind::kMap, "3 add a, 3 expire 60, 3 clear a, 3 add b", {kNoTtl}},
      {crdt::Kind::kMap, "3 add a, 3 add b, 3 expire 60, 3 clear a, 3 add c", {60, 60}},
      {kSet, "1 add a 60, wait 1, 3 add b", {60, 60}},
      {kSet, "1 add a, wait 1, 2 add b 59", {60, 60}},
      {kSet, "1 add a 60, wait 1, 2 add b", {kNoTtl, 60}},
      {kSet, "1 add a 60, sync, 1 expire 1, wait 5, 3 add b, sync, 1 expire 85", {90}},
      {kSet, "1 add a 1, wait 2, 2 add b 58", {60}},
      {kSet, "1 add a, 1 expire 1, wait 2, 2 add b 58", {60}},
      {kSet, "1 add a 7, sync, 2 expire 60, wait 8, 1 del", {}},
      {kSet, "1 add a 7, sync, 2 expire 60, wait 8", {60}},
      {kSet, "1 add a, 1 add b 60, sync, 1 rem a, 2 rem b, sync, 2 add c", {kNoTtl}},
      {crdt::Kind::kMap,
       "1 add a 12, sync, ahead 2 180, 2 add b 12, ahead 2 -180, sync, 1 expire 90",
       {90, 90}},
      {crdt::Kind::kMap, "ahead 2 180, 2 add b, ahead 2 -180, sync, 1 expire 9", {9}},
  };
  for (const Schedule& schedule : schedules) {
    for (const std::size_t small_rows : {std::size_t{32}, std::size_t{0}}) {
      EXPECT_EQ(ScheduleRun(schedule.kind, {small_rows}).Run(schedule.steps), schedule.deadlines)
          << schedule.steps << ", with small keys of " << small_rows << " rows";
    }
  }
}

TEST(ErasTest, EveryConcurrentPairHasItsOutcomeInAllRegions) {
  for (const std::size_t small_rows : {std::size_t{32}, std::size_t{0}}) {
    RedisRegions regions(RedisRegions::OptionsOf(3, 1, {small_rows}));
    const auto for_all = [&](std::uint16_t region, ByteView ConcurrentPair::*part) {
      for (const ConcurrentPair& pair : ConcurrentPairs()) {
        regions.Send(
            RedisRegions::NodeOf(region),
            CommandsOf(pair.*part, "k" + std::to_string(&pair - ConcurrentPairs().data())));
      }
    };
    for_all(1, &ConcurrentPair::setup);
    regions.Sync();
    regions.Isolate();
    for_all(1, &ConcurrentPair::first);
    for_all(2, &ConcurrentPair::second);
    regions.Sync();
    for (const ConcurrentPair& pair : ConcurrentPairs()) {
      const Bytes key = "k" + std::to_string(&pair - ConcurrentPairs().data());
      for (std::uint16_t region = 1; region <= 3; ++region) {
        const Bytes reply =
            regions.Send(RedisRegions::NodeOf(region),
                         CommandsOf("MULTI, TYPE $k, GET $k, HGETALL $k, SMEMBERS $k, TTL $k, "
                                    "ZRANGE $k 0 -1 WITHSCORES, EXEC",
                                    key));
        EXPECT_EQ(DescribeKey(ElementsOfReply(reply)), pair.outcome)
            << pair.first << " | " << pair.second;
      }
    }
  }
}

TEST(ErasTest, AnExtensionThatIsHeldUpOutlastsGarbageCollection) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 1));
  regions.Say(1, "SET held-text ada EX 8");
  regions.Say(1, "SADD held-set ada, EXPIRE held-set 8");
  regions.Sync();
  regions.s.RunFor(seconds(3));
  regions.s.cluster().Delay("held-", regions.s.now() + seconds(40));
  EXPECT_EQ(regions.Say(2, "EXPIRE held-text 600"), "1");
  EXPECT_EQ(regions.Say(2, "EXPIRE held-set 600"), "1");
  regions.s.RunFor(seconds(39));
  EXPECT_EQ(regions.Say(1, "GET held-text"), "nil");
  // An audit would bring the value back too, so the disk has to show that it was kept.
  EXPECT_THAT(regions.RowsAt(RedisRegions::NodeOf(1), "held-text")[""].versions,
              testing::SizeIs(1));
  regions.Sync();
  EXPECT_EQ(regions.Say(1, "GET held-text"), "ada");
  EXPECT_EQ(regions.Say(1, "SMEMBERS held-set"), "ada");
  const api::Get member{RedisRegions::On(crdt::MemberElement("ada"), "held-set")};
  EXPECT_EQ(regions.Ask(1, member).status, api::Status::kOk);
}

TEST(ErasTest, ADeleteSparesAMemberThatALaterOneHasOvertaken) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 1, {0}));
  regions.Say(1, "SADD k ada");
  regions.Sync();
  regions.s.cluster().Delay("held-", regions.s.now() + seconds(10));
  regions.Say(2, "SADD k held-bob");
  regions.s.RunFor(std::chrono::milliseconds(100));
  regions.Say(2, "SADD k zoe");
  regions.s.RunFor(seconds(1));
  ASSERT_EQ(regions.Say(1, "SMEMBERS k"), "ada zoe");
  EXPECT_EQ(regions.Say(1, "DEL k"), "1");
  regions.s.RunFor(seconds(10));
  regions.Sync();
  EXPECT_EQ(regions.Say(1, "SMEMBERS k"), "held-bob");
  EXPECT_EQ(regions.Say(2, "SMEMBERS k"), "held-bob");
}

TEST(ErasTest, ARetriedIncrementDoesNotCountInTheNextEra) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 1));
  const Bytes id = std::to_string(regions.NowMs(1) / 1000) + ".order";
  const api::Increment increment{RedisRegions::On(crdt::CounterElement()), 5, id, 1, 5};
  regions.Ask(1, increment);
  EXPECT_EQ(regions.Say(1, "EXPIRE k 2"), "1");
  regions.s.RunFor(seconds(40));
  EXPECT_EQ(regions.Say(2, "INCR k"), "1");
  regions.Ask(2, increment);
  regions.Sync();
  EXPECT_EQ(regions.Say(1, "GET k"), "1");
}

TEST(ErasTest, ALateDeleteDoesNotCoverTheCountThatFollowsAnErasedCell) {
  RedisRegions regions(RedisRegions::OptionsOf(1, 1));
  regions.Say(1, "INCRBY k 5, INCR k, INCR k, EXPIRE k 1");
  const auto cell_of = [&] {
    return crdt::CellOf(regions.RowsAt(RedisRegions::NodeOf(1)).rbegin()->second);
  };
  const crdt::Cell first = cell_of();
  EXPECT_EQ(regions.AwaitNoRows(), "");
  regions.Say(1, "INCR k");
  EXPECT_GT(cell_of().n0, first.n);
}

TEST(ErasTest, ALimiterStaysSmallWhileNothingIsCollected) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 1));
  regions.Isolate();
  for (int window = 0; window < 100; ++window) {
    EXPECT_EQ(regions.Say(1, "INCR k"), "1");
    EXPECT_EQ(regions.Say(1, "PEXPIRE k 100"), "1");
    EXPECT_EQ(regions.Say(1, "INCR k"), "2");
    EXPECT_EQ(regions.Say(1, "DEL cache, HSET cache a 1, EXPIRE cache 86400"),
              window == 0 ? "0 1 1" : "1 1 1");
    regions.s.RunFor(std::chrono::milliseconds(150));
  }
  for (const char* const key : {"k", "cache"}) {
    std::size_t bytes = 0;
    for (const auto& [element, row] : regions.RowsAt(RedisRegions::NodeOf(1), key)) {
      bytes += crdt::EncodeRow(row).size();
    }
    EXPECT_LT(bytes, 800U) << key;
  }
  regions.Sync();
  EXPECT_EQ(regions.Say(2, "EXISTS k"), "0");
  EXPECT_EQ(regions.AwaitNoRows(), "");
}

TEST(ErasTest, NothingIsLeftOfAKeyHoweverItEnds) {
  for (const char* const commands :
       {"SET k a; EXPIRE k 1", "SET k 5 EX 1; INCR k", "INCR k; PERSIST k; EXPIRE k 600; DEL k",
        "SADD k a b c; EXPIRE k 600; SPOP k 3", "HINCRBY k n 1; HSET k a 1; EXPIRE k 600; DEL k",
        "SET k a EX 600; PERSIST k; DEL k", "SADD k a; EXPIRE k 600; SET k a EX 1"}) {
    for (const std::size_t small_rows : {std::size_t{32}, std::size_t{0}}) {
      ClusterOptions options = RedisRegions::OptionsOf(2, 1, {small_rows});
      RedisRegions regions(options);
      std::istringstream all(commands);
      for (std::string command; std::getline(all, command, ';');) regions.Say(1, command);
      regions.s.RunFor(seconds(601));
      EXPECT_EQ(regions.AwaitNoRows(), "") << commands;
    }
  }
}

TEST(ErasTest, CellsOfSeveralErasAreFoldedAndKeepTheirTtl) {
  ClusterOptions options = RedisRegions::OptionsOf(3, 1);
  options.folds = {2, 1};
  RedisRegions regions(options);
  regions.Isolate();
  for (std::uint16_t region = 1; region <= 3; ++region) regions.Say(region, "INCRBY k 10");
  regions.Sync();
  EXPECT_EQ(regions.Say(2, "EXPIRE k 200"), "1");
  regions.s.RunFor(seconds(100));
  EXPECT_EQ(crdt::FoldOf(regions.RowsAt(RedisRegions::NodeOf(3))["cF"]).sum, 30);
  EXPECT_EQ(regions.Say(3, "GET k, TTL k"), "30 100");
  EXPECT_EQ(regions.Say(1, "EXPIRE k 300"), "1");
  regions.s.RunFor(seconds(200));
  EXPECT_EQ(regions.Say(3, "GET k, TTL k"), "30 100");
  regions.s.RunFor(seconds(101));
  EXPECT_EQ(regions.Say(3, "GET k, INCR k, TTL k"), "nil 1 -1");
}

TEST(ErasTest, AnAuditBringsBackAValueThatATimerKeepsAlive) {
  RedisRegions regions(RedisRegions::OptionsOf(1, 3));
  regions.Say(1, "SET k ada EX 2");
  regions.Say(1, "EXPIRE k 3600");
  regions.s.RunFor(seconds(30));
  const ProcessId damaged = Scenario::Node(1, 2);
  const Bytes storage_key = crdt::StorageKey({{1}, {2}, "k", {}});
  const crdt::Row whole = regions.RowsAt(damaged)[""];
  regions.s.Crash(damaged);
  regions.s.cluster().at(damaged).disk().Rot(Column::kData, storage_key, [&](const Bytes&) {
    crdt::Row row = whole;
    std::erase_if(row.versions, [](const crdt::Version& version) { return !version.is_header; });
    return crdt::EncodeRow(row);
  });
  regions.s.Restart(damaged);
  regions.s.RunFor(seconds(5));
  regions.s.Audit(1);
  EXPECT_EQ(regions.RowsAt(damaged)[""], whole);
}

TEST(ClockAheadTest, AKeyThatHasExpiredOnlyForItsSweeperIsNotSweptAgainAndAgain) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 1));
  ASSERT_EQ(regions.Say(1, "SADD k a, EXPIRE k 600"), "1 1");
  regions.s.StepClock(RedisRegions::NodeOf(1), seconds(1200));
  regions.s.RunFor(seconds(20));
  for (int i = 0; i < 20; ++i) {
    regions.s.RunFor(std::chrono::milliseconds(300));
    ASSERT_EQ(regions.s.cluster().ring_node(RedisRegions::NodeOf(1)).type_sweeper().waiting(), 0U);
  }
  regions.s.StepClock(RedisRegions::NodeOf(2), seconds(1200));
  EXPECT_EQ(regions.AwaitNoRows(), "");
}

}  // namespace
}  // namespace meridian::sim

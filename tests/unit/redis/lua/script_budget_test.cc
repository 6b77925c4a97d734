// Scripts are limited by counted work. The clocks here are the tests' own.

#include "redis/lua/script_budget.h"

#include <gmock/gmock.h>

#include <set>

#include "redis/lua/lua_script.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

class ScriptBudgetTest : public testing::Test {
 protected:
  // Returns whether the script has run to its end. Each command takes `command_time_`.
  bool Ends(
      const Bytes& text, CpuClock clock = [] { return cpu_time; }) {
    const auto call = [this](const std::vector<Bytes>&, Resp) {
      ++commands_;
      cpu_time += command_time_;
      return Bytes(":1\r\n");
    };
    commands_ = 0;
    Reply reply;
    const bool has_ended = !RunScript({text, {}, {}, call}, clock, budget_, reply).was_stopped;
    EXPECT_EQ(has_ended, !reply.bytes().starts_with('-')) << text << ": " << reply.bytes();
    return has_ended;
  }

  static inline Duration cpu_time{};
  ScriptBudget budget_;
  Duration command_time_{};
  int commands_ = 0;
};

TEST_F(ScriptBudgetTest, TheServersOwnWorkStopsNoScript) {
  command_time_ = microseconds(90);
  EXPECT_TRUE(Ends("for i = 1, 100000 do redis.call('incr', 'key' .. i) end"));
  EXPECT_EQ(commands_, 100'000);
}

// The clock stands still, and two million steps are left.
TEST_F(ScriptBudgetTest, EveryKindOfEndlessLoopIsStoppedByItsCount) {
  const std::vector<std::pair<Bytes, int>> commands_at_most = {
      {"", 2500},
      {"while true do end", 1},
      {"pcall(function() while true do end end)", 1},
      {"pcall(error)", 2000},
      {"local joined = s .. round", 1300},
      {"redis.pcall('echo', s)", 700},
      {"redis.sha1hex(s)", 100},
      {"s:find('[b]')", 20},
      {"s:find('b', 1, true)", 3000},
      {"s:gsub('a', 'b')", 20},
      {"s:upper()", 100},
      {"string.rep('', 50000)", 50},
      {"cjson.encode(s)", 50},
      {"cjson.decode('\"' .. s .. '\"')", 50},
      {"cmsgpack.pack(t)", 200},
      {"cmsgpack.unpack('\\220\\195\\80' .. s)", 5},
      {"table.sort(t)", 50}};
  for (const auto& [work, most] : commands_at_most) {
    budget_ = {.steps = ScriptBudget::kStepsMax - 2'000'000, .lua_time = milliseconds(201)};
    EXPECT_FALSE(
        Ends("local s, t = ('a'):rep(50000), {} for i = 1, 1000 do t[i] = i end "
             "for round = 1, 20000 do redis.call('ping') " +
             work + " end"));
    EXPECT_GT(commands_, 0) << work;
    EXPECT_LE(commands_, most) << work;
  }
}

// A flow of BullMQ does this for each of its jobs, all within one budget.
TEST_F(ScriptBudgetTest, DecodingArgumentsAddsLittleToAnEmptyScript) {
  EXPECT_TRUE(Ends("return 1"));
  const std::uint64_t empty = std::exchange(budget_, {}).steps;
  EXPECT_TRUE(Ends(R"(return cmsgpack.unpack('\146\161a\129\161b\1'))"));
  EXPECT_LT(budget_.steps, empty + 1000);
}

TEST_F(ScriptBudgetTest, ALargerNodeAllowsMoreTimeAndMoreScriptsButNoLongerOne) {
  budget_.lua_time = std::chrono::seconds(9);
  EXPECT_TRUE(budget_.IsSpent());
  EXPECT_NE(budget_.WhyStopped().find("2000 ms of CPU"), Bytes::npos);
  EXPECT_NE(budget_.WhyStopped().find("--memory"), Bytes::npos);
  budget_.limits = kLargestLimits;
  EXPECT_FALSE(budget_.IsSpent());
  budget_.steps = ScriptBudget::kStepsMax + 1;
  EXPECT_TRUE(budget_.IsSpent());
  budget_.earlier_steps = ScriptBudget::kStepsMax;
  EXPECT_FALSE(budget_.IsSpent());
  budget_.earlier_steps = budget_.steps = 5 * ScriptBudget::kStepsMax + 1;
  EXPECT_NE(budget_.WhyStopped().find("500 million steps"), Bytes::npos);
}

TEST_F(ScriptBudgetTest, TimeStopsWhatIsNotCounted) {
  EXPECT_FALSE(Ends("while true do end", [] { return cpu_time += milliseconds(1); }));
  EXPECT_LT(budget_.steps, ScriptBudget::kStepsMax / 100);
  budget_ = {};
  command_time_ = milliseconds(100);
  EXPECT_FALSE(Ends("while true do redis.call('get', 'key') end"));
  EXPECT_EQ(commands_, 101);
}

TEST(LargeScriptsTest, ThousandsOfCountersFitIntoOneTransaction) {
  test::LoneMachine node(ProgramInterpreter(StoppedClock));
  const Bytes script =
      "local n = 0 for round = 1, 3 do for i = 1, 6000 do "
      "n = n + redis.call('incr', KEYS[1] .. i) end end return n";
  const api::KeyCommand step = TransactOf("first", {.commands = {{"eval", script, "1", "{a}"}}});
  const auto answer = api::DecodeAnswer(node.Answer(api::EncodeCommand(step)));
  EXPECT_THAT(ResultIn(*answer).replies, testing::ElementsAre(Number(36'000))) << answer->message;
}

TEST(SlowScriptsTest, EachHasATurnOfItsOwnAndAllAreAnswered) {
  std::set<Instant> turns;
  test::LoneMachine node([&](const api::Transact& step, Moment now, types::OrderedSlot& slot) {
    if (step.program.empty()) return api::ClientAnswer();
    turns.insert(now.monotonic);
    slot.Spend(std::chrono::seconds(1));
    return api::ClientAnswer();
  });
  // The first round takes the partitions over.
  for (const Bytes program : {"", "slow"}) {
    std::vector<Request> steps;
    for (std::uint64_t i = 0; i < 12; ++i) {
      const api::Transact step{{"first", std::to_string(i)}, {}, program, false};
      steps.push_back({{i}, api::EncodeCommand(api::KeyCommand(step))});
    }
    const auto answers = node.AnswerAll(steps);
    ASSERT_EQ(answers.size(), steps.size());
    for (const auto& [tag, answer] : answers) {
      EXPECT_EQ(api::DecodeAnswer(answer)->status, api::Status::kOk);
    }
  }
  EXPECT_EQ(turns.size(), 12U);
}

}  // namespace
}  // namespace meridian::redis

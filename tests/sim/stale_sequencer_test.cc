// A planted bug that needs a written schedule: barriers that hide a higher promise.
//
// A replaced sequencer still pulls what a majority has, so most of its reads are right even with
// this bug. One goes wrong only if a transaction commits between its barrier and its pull, which
// then brings it half of that transaction.

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "sim/checkers/redis_checker.h"
#include "sim/scenario.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {
namespace {

class StaleSequencerSchedule {
 public:
  explicit StaleSequencerSchedule(Plant plant) : world_(Scenario::SmallShape(), 5, plant) {
    history_.tags["t"] = {RegionId{1}};
  }

  // Returns the checker's first violation, or nothing.
  std::string Run() {
    using std::chrono::milliseconds;
    const ProcessId stale = Primary(0);
    const ProcessId successor = Primary(1);
    const ProcessId voter = Primary(2);
    Await(Send(stale, {{"SET", "{t}a", "0"}, {"SET", "{t}b", "0"}}));
    for (const ProcessId peer : {successor, voter}) {
      world_.Cut(stale, peer);
      world_.Cut(peer, stale);
    }
    Await(Send(successor, {{"GET", "{t}a"}}));
    Await(Send(successor, {{"SET", "{t}a", "1"}}));
    world_.cluster().network().Join(stale, voter);
    world_.cluster().network().Join(voter, stale);
    world_.Hold(voter, stale);
    const std::size_t read = Send(stale, {{"GET", "{t}a"}, {"GET", "{t}b"}});
    world_.RunFor(milliseconds(30));
    world_.Cut(stale, voter);  // Repeats of the barrier would report the transaction.
    Await(Send(successor, {{"SET", "{t}a", "2"}, {"SET", "{t}b", "2"}}));
    world_.cluster().network().Join(stale, voter);
    world_.Release(voter, stale);
    Await(read);
    Violations violations;
    RedisChecker(history_).Check({1}, violations);
    return violations.empty() ? "" : violations.list().front();
  }

 private:
  // The placement has one partition, whose first primary is its usual sequencer.
  ProcessId Primary(std::size_t rank) {
    return NodeProcess({1}, world_.cluster().ring({1}).ListOf({{1}, {0}})->nodes.at(rank));
  }

  std::size_t Send(ProcessId node, std::vector<RedisWords> commands) {
    const std::size_t id = history_.ops.size();
    history_.ops.push_back({.id = id,
                            .pipeline = id,
                            .tag = "t",
                            .commands = commands,
                            .is_transaction = true,
                            .invoked = world_.now()});
    commands.insert(commands.begin(), RedisWords{"MULTI"});
    commands.push_back({"EXEC"});
    std::make_shared<RedisConnection>(world_.cluster(), node,
                                      RedisConnectionOptions{.is_linearizable = true})
        ->Send(commands, [this, id, exec = commands.size() - 1](std::size_t i, const Bytes& reply) {
          if (i == exec) history_.ops[id].Record(world_.now(), reply);
        });
    return id;
  }

  void Await(std::size_t id) {
    for (int ms = 0; ms < 6000 && history_.ops[id].ended == kNever; ++ms) {
      world_.RunFor(std::chrono::milliseconds(1));
    }
    EXPECT_EQ(history_.ops[id].outcome, RedisOutcome::kDone) << ToString(history_.ops[id]);
  }

  Scenario world_;
  RedisHistory history_;
};

TEST(StaleSequencerTest, ItNeverShowsHalfATransaction) {
  EXPECT_EQ(StaleSequencerSchedule(Plant::kNothing).Run(), "");
}

TEST(StaleSequencerTest, BarriersThatHideAHigherPromiseAreFound) {
  const std::string violation = StaleSequencerSchedule(Plant::kHidePromises).Run();
  EXPECT_TRUE(violation.starts_with("not linearizable: ")) << violation;
}

}  // namespace
}  // namespace meridian::sim

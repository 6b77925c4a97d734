// A command that keeps its sequencer silent for longer than the other nodes wait for a sign of
// life, as it does if it has to wait for the disk.

#include "api/program.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

ClusterOptions OptionsWithSlowCommands(Duration run_time) {
  ClusterOptions options;
  options.topology = MakeTopology({.partition_bits = 0, .regions = 1});
  AddHome(options.topology, {1});
  options.run_time = [run_time](const api::Transact& step) {
    return api::EncodeKeyCommand(step).find("APPEND") == Bytes::npos ? Duration{} : run_time;
  };
  return options;
}

LaterReply BeginIn(Scenario& s, const std::string& space, ProcessId node, const RedisWords& words) {
  auto reply = std::make_shared<Bytes>();
  const RedisConnectionOptions options{
      .is_linearizable = true, .has_usual_room = true, .spaces = {space}};
  std::make_shared<RedisConnection>(s.cluster(), node, options)
      ->Send({words}, [reply](std::size_t, const Bytes& bytes) { *reply = bytes; });
  return reply;
}

// Each node has a client that counts all the time, and one of them also gets a slow APPEND.
class SlowCommandRun {
 public:
  SlowCommandRun(std::string space, Duration run_time)
      : s_(OptionsWithSlowCommands(run_time)), space_(std::move(space)) {}

  // Returns how long the APPEND has taken.
  Duration RunAt(ProcessId node) {
    CountUntil([&] { return counted_ > 20; });
    const Instant began = s_.now();
    const LaterReply reply = Begin(node, {"APPEND", "text", "x"});
    CountUntil([&] { return !reply->empty(); });
    const Duration took = s_.now() - began;
    EXPECT_EQ(*reply, ":1\r\n");
    CountUntil([&, before = counted_] { return counted_ > before + 20; });
    EXPECT_EQ(AwaitRedis(s_, Begin(node, {"GET", "text"})), Bulk("x"));
    return took;
  }

 private:
  LaterReply Begin(ProcessId node, const RedisWords& words) {
    return BeginIn(s_, space_, node, words);
  }

  void CountUntil(const std::function<bool()>& is_met) {
    for (int step = 0; step < 4000 && !is_met(); ++step) {
      for (const ProcessId node : s_.cluster().nodes()) {
        LaterReply& last = counts_[node];
        if (last && last->empty()) continue;
        EXPECT_TRUE(!last || last->starts_with(':')) << *last;
        ++counted_;
        last = Begin(node, {"INCR", "n"});
      }
      s_.RunFor(milliseconds(10));
    }
    EXPECT_TRUE(is_met());
  }

  Scenario s_;
  const std::string space_;
  std::map<ProcessId, LaterReply> counts_;
  int counted_ = 0;
};

void ExpectSlowCommandsToEnd(const std::string& space, std::initializer_list<int> all_ms) {
  for (const int ms : all_ms) {
    for (const std::uint32_t node : {1U, 2U, 3U}) {
      SCOPED_TRACE(std::to_string(ms) + " ms, sent to node " + std::to_string(node));
      const Duration took = SlowCommandRun(space, milliseconds(ms)).RunAt(Scenario::Node(1, node));
      EXPECT_LT(Milliseconds(took), 4 * ms + 1000);
    }
  }
}

TEST(SlowCommandTest, EndsInAHomeWhileOtherClientsWrite) {
  ExpectSlowCommandsToEnd("jobs", {400, 700, 1500, 2500});
}

TEST(SlowCommandTest, EndsElsewhereWhileOtherClientsWrite) {
  ExpectSlowCommandsToEnd("last", {400, 700, 1000});
}

// A lone client sends a value whose vote and rows keep the sequencer silent for a second.
class LargeCommandTest : public testing::TestWithParam<const char*> {
 protected:
  LargeCommandTest() {
    for (const ProcessId node : s_.cluster().nodes()) AwaitRedis(s_, Begin(node, {"INCR", "n"}));
    s_.cluster().trace() = Trace([this](const std::string& line) {
      takeovers_ += line.find("takes over as sequencer") == std::string::npos ? 0 : 1;
    });
  }

  static ClusterOptions Options() {
    ClusterOptions options = OptionsWithSlowCommands(milliseconds(1000));
    options.topology.limits.value_bytes = kLargestValueBytes;
    options.memory_bytes = UINT64_MAX;
    return options;
  }

  LaterReply Begin(ProcessId node, const RedisWords& words) {
    return BeginIn(s_, GetParam(), node, words);
  }

  ProcessId Primary(std::size_t place) {
    const topology::Ring& ring = s_.cluster().ring({1});
    const PlacementId placement = ring.topology().FindNamespace(GetParam())->placement;
    return NodeProcess({1}, ring.ListOf({placement, {0}})->nodes.at(place));
  }

  Scenario s_{Options()};
  const RedisWords append_{"APPEND", "text", Bytes(kLargestValueBytes, 'v')};
  int takeovers_ = 0;
};

TEST_P(LargeCommandTest, CausesNoTakeover) {
  EXPECT_EQ(AwaitRedis(s_, Begin(Primary(2), append_)), ":16777216\r\n");
  EXPECT_EQ(takeovers_, 0);
}

TEST_P(LargeCommandTest, RunsAtTheNextReplicaIfItsSequencerDies) {
  const LaterReply reply = Begin(Primary(2), append_);
  s_.RunFor(milliseconds(200));
  s_.Crash(Primary(0));
  const LaterReply small = Begin(Primary(2), {"INCR", "n"});
  s_.RunFor(milliseconds(500));
  EXPECT_EQ(*small, ":4\r\n");
  EXPECT_EQ(AwaitRedis(s_, reply), ":16777216\r\n");
}

INSTANTIATE_TEST_SUITE_P(InAHomeAndElsewhere, LargeCommandTest, testing::Values("jobs", "last"));

}  // namespace
}  // namespace meridian::sim

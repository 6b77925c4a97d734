// How often the usual commands allocate and copy their value, from the bytes of a request to those
// of its reply. They are sent to a node without peers. Sockets and RocksDB are not counted.

#include <gtest/gtest.h>

#include <iostream>
#include <utility>

#include "cost/instructions.h"
#include "cost/metered_node.h"
#include "cost/work.h"
#include "redis/conversation.h"
#include "redis/databases.h"
#include "redis/program.h"
#include "support/lone_machine.h"
#include "topology/topology_text.h"

namespace meridian::cost {
namespace {

constexpr std::size_t kLargeValueBytes = 100'000;
constexpr std::size_t kPipelineLength = 16;

class CountedNode {
 public:
  explicit CountedNode(topology::Topology topology = test::TopologyOfOne())
      : node_(Options(std::move(topology)), disk_, signer_, log_) {
    node_.Start(now_);
    for (int i = 0; i < 20; ++i) Pass();
    around_.databases = [databases = redis::DatabasesIn(node_.ring())] { return databases; };
  }

  // The first runs create the key, and take its partition over. Of the later ones the cheapest
  // counts, because queues allocate only now and then.
  Work WorkOf(const std::vector<Bytes>& words) { return WorkOfAll({words}); }
  Work WorkOfAll(const std::vector<std::vector<Bytes>>& pipeline) {
    const Bytes request = RequestOf(pipeline);
    for (int i = 0; i < 3; ++i) Run(request);
    return std::ranges::min({Run(request), Run(request), Run(request)}, {}, &Work::allocations);
  }
  // Call WorkOf first, so that the key exists.
  std::uint64_t InstructionsOf(const std::vector<Bytes>& words) {
    const Bytes request = RequestOf({words});
    return CountInstructions([&] { Run(request); });
  }
  std::uint64_t CopiesOf(const std::vector<Bytes>& words) {
    return WorkOf(words).bytes_copied / kLargeValueBytes;
  }

 private:
  static Bytes RequestOf(const std::vector<std::vector<Bytes>>& pipeline) {
    Bytes request;
    for (const std::vector<Bytes>& words : pipeline) {
      request += '*' + std::to_string(words.size()) + "\r\n";
      for (const Bytes& word : words)
        request += '$' + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    }
    return request;
  }

  static node::RingNodeOptions Options(topology::Topology topology) {
    node::RingNodeOptions options;
    options.topology = std::move(topology);
    options.self = test::Node(1);
    options.interpreter = redis::ProgramInterpreter(redis::StoppedClock);
    return options;
  }

  Work Run(const Bytes& request) {
    sent_.clear();
    WorkDone() = {};
    conversation_.Receive(now_, request);
    for (int i = 0; i < 100 && conversation_.IsBusy(); ++i) {
      for (redis::Conversation::Outgoing& one : conversation_.TakeBatches()) {
        const auto exchange = std::visit([](const auto& request) { return request.exchange; }, one);
        node_.Serve(now_, {{sent_.size()}, {}, exchange});
        sent_.push_back(std::move(one));
      }
      EndTurns();
      if (conversation_.IsBusy()) Pass();
    }
    const Bytes reply = conversation_.TakeReplies();
    const Work work = WorkDone();
    EXPECT_FALSE(reply.empty() || reply.starts_with('-')) << reply;
    return work;
  }

  void Deliver(const Answer& answer) {
    const redis::Conversation::Outgoing sent = std::exchange(sent_[answer.tag.value], {});
    if (const auto* const batch = std::get_if<redis::Conversation::Batch>(&sent))
      return conversation_.OnAnswer(now_, *batch, answer.body);
    const auto& request = std::get<redis::Conversation::Request>(sent);
    conversation_.OnAnswer(now_, request.call, request.place, answer.body);
  }

  void Pass() {
    now_.monotonic += std::chrono::milliseconds(100);
    now_.wall += std::chrono::milliseconds(100);
    node_.Tick(now_);
    EndTurns();
  }

  void EndTurns() {
    for (bool goes_on = true; goes_on;) {
      Output output = node_.TakeOutput();
      goes_on = !output.messages.empty() || !output.writes.writes.empty();
      const Work before_the_disk = WorkDone();
      disk_.Apply(output.writes);
      WorkDone() = before_the_disk;
      if (output.writes.id != BatchId{}) node_.Durable(now_, output.writes.id);
      for (const Answer& answer : output.replies) Deliver(answer);
      for (Outgoing& outgoing : output.messages) node_.Receive(now_, std::move(outgoing.message));
    }
  }

  Moment now_ = test::At(std::chrono::seconds(1));
  MemoryDisk disk_;
  test::PlainSigner signer_;
  test::MemoryLog log_;
  node::RingNode node_;
  redis::Surroundings around_;
  redis::Conversation conversation_{around_, {}, {}};
  std::vector<redis::Conversation::Outgoing> sent_;  // Their tags are their places here.
};

class CommandCountsTest : public testing::Test, public CountedNode {};

TEST_F(CommandCountsTest, Allocations) {
  const Bytes value(100, 'x');
  EXPECT_LE(WorkOf({"SET", "key:1234", value}).allocations, 36U);
  EXPECT_LE(WorkOf({"GET", "key:1234"}).allocations, 9U);
  EXPECT_LE(WorkOf({"HSET", "hash:1234", "field", value}).allocations, 45U);
  EXPECT_LE(WorkOf({"INCR", "count:1234"}).allocations, 44U);
}

// Each word that ends with a colon stands for another key in each command.
std::vector<std::vector<Bytes>> PipelineOf(const std::vector<Bytes>& words) {
  std::vector<std::vector<Bytes>> pipeline(kPipelineLength, words);
  std::size_t key = 0;
  for (std::vector<Bytes>& command : pipeline) {
    for (Bytes& word : command) {
      if (word.ends_with(':')) word += std::to_string(key++ % kPipelineLength);
    }
  }
  return pipeline;
}

TEST(PipelineCountsTest, CachedKeysNeedNoReadAndFewAllocations) {
  struct Budget {
    std::vector<Bytes> words;
    std::uint64_t merged;  // These are the allocations of one command.
    std::uint64_t in_home;
  };
  const Bytes value(100, 'x');
  std::vector<Bytes> mget(11, "s:");
  mget[0] = "MGET";
  const Budget budgets[] = {{{"SET", "s:", value}, 30, 34}, {{"HSET", "h:", "f", value}, 37, 39},
                            {{"INCR", "c:"}, 41, 28},       {{"GET", "s:"}, 4, 13},
                            {{"HGETALL", "h:"}, 13, 16},    {mget, 140, 39}};
  for (const bool is_home : {false, true}) {
    CountedNode node(std::get<topology::Topology>(
        topology::ParseTopology("epoch: 1\n" + (is_home ? HomeTopologyText() : TopologyText()))));
    for (const Budget& budget : budgets) {
      SCOPED_TRACE(budget.words[0] + (is_home ? " in a home" : ""));
      const Work work = node.WorkOfAll(PipelineOf(budget.words));
      EXPECT_LE(work.allocations / kPipelineLength, is_home ? budget.in_home : budget.merged);
      EXPECT_LT(work.rows_read, kPipelineLength / 2U);
    }
  }
}

TEST_F(CommandCountsTest, CopiesOfTheValue) {
  const Bytes value(kLargeValueBytes, 'x');
  EXPECT_LE(CopiesOf({"SET", "key:1234", value}), 12U);
  EXPECT_LE(CopiesOf({"GET", "key:1234"}), 5U);
  EXPECT_LE(CopiesOf({"HSET", "hash:1234", "field", value}), 12U);
}

// The keys key:* of database 0 are in the namespace `local`, which has that many other prefixes.
topology::Topology WithPrefixes(int others) {
  std::string prefixes = "\"key:\"";
  for (int i = 0; i < others; ++i) prefixes += ", \"key" + std::to_string(i) + ":\"";
  const std::string text = TopologyText();
  return std::get<topology::Topology>(topology::ParseTopology(
      "epoch: 1\n" + text.substr(0, text.find("namespaces:")) +
      "namespaces:\n  default: {id: 1, placement: here, policy: lww, database: 0}\n" +
      (others == 0 ? ""
                   : "  local: {id: 2, placement: here, policy: lww, database: 0, prefixes: [" +
                         prefixes + "]}\n")));
}

TEST(PrefixCountsTest, AThousandPrefixesAddNoAllocationAndAtMostFivePercentOfTheInstructions) {
  CountedNode plain(WithPrefixes(0));
  CountedNode divided(WithPrefixes(999));
  for (const std::vector<Bytes>& words :
       std::vector<std::vector<Bytes>>{{"SET", "key:1", "v"},
                                       {"GET", "key:1"},
                                       {"HSET", "key:2", "f", "v"},
                                       {"INCR", "key:3"}}) {
    const Work without = plain.WorkOf(words);
    const Work with = divided.WorkOf(words);
    EXPECT_LE(with.allocations, without.allocations) << words[0];
    const std::uint64_t usual = plain.InstructionsOf(words);
    const std::uint64_t routed = divided.InstructionsOf(words);
    std::cout << words[0] << ": " << usual << " and " << routed << " instructions\n";
    EXPECT_GT(routed, usual) << words[0];
    EXPECT_LE(routed, usual + usual / 20) << words[0];
  }
}

}  // namespace
}  // namespace meridian::cost

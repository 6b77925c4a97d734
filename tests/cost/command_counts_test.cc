// How often the usual commands allocate and copy their value, from the bytes of a request to those
// of its reply, and then at other replicas. Sockets and RocksDB are not counted.

#include <gtest/gtest.h>

#include <iostream>
#include <utility>

#include "cost/counted_system.h"
#include "cost/metered_node.h"
#include "support/lone_machine.h"
#include "topology/topology_text.h"

namespace meridian::cost {
namespace {

constexpr std::size_t kPipelineLength = 16;

class CommandCountsTest : public testing::Test, public CountedSystem {
 protected:
  static constexpr std::size_t kLargeValueBytes = 100'000;

  CommandCountsTest() : CountedSystem(test::TopologyOfOne()) {}

  std::uint64_t CopiesOf(const std::vector<Bytes>& words) {
    return WorkOf(words).bytes_copied / kLargeValueBytes;
  }
};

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
    CountedSystem node(std::get<topology::Topology>(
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

constexpr std::size_t kRows = 512;
constexpr const char* kTwoRegions = R"(epoch: 1
system: cost
partitions: 16
regions:
  here:
    id: 1
    nodes:
      h1: {id: 1, rack: a, host: 10.0.1.1, http: 7601, ring: 7611, client: 7621, redis: 7631}
      h2: {id: 2, rack: b, host: 10.0.1.2, http: 7601, ring: 7611, client: 7621, redis: 7631}
      h3: {id: 3, rack: c, host: 10.0.1.3, http: 7601, ring: 7611, client: 7621, redis: 7631}
    gateways:
      hg: {id: 1, host: 10.0.1.9, http: 7601, ring: 7611, wan: 7641}
  there:
    id: 2
    nodes:
      t1: {id: 1, rack: a, host: 10.0.2.1, http: 7601, ring: 7611, client: 7621, redis: 7631}
      t2: {id: 2, rack: b, host: 10.0.2.2, http: 7601, ring: 7611, client: 7621, redis: 7631}
      t3: {id: 3, rack: c, host: 10.0.2.3, http: 7601, ring: 7611, client: 7621, redis: 7631}
    gateways:
      tg: {id: 1, host: 10.0.2.9, http: 7601, ring: 7611, wan: 7641}
placements:
  all: {id: 1, replicas: {here: 3, there: 3}}
namespaces:
  default: {id: 1, placement: all, policy: lww, merge: loose}
)";

TEST(ReplicationCountsTest, GatewaysAllocateForBatchesAndNotForRows) {
  CountedSystem system(std::get<topology::Topology>(topology::ParseTopology(kTwoRegions)));
  CountedSystem::Pipeline pipeline(kRows);
  for (std::size_t key = 0; key < kRows; ++key)
    pipeline[key] = {"SET", "key:" + std::to_string(key), Bytes(100, 'x')};
  const std::map<ProcessId, Work> work = system.WorkOfEachProcess(pipeline);
  std::map<std::pair<RegionId, Role>, std::uint64_t> allocations;
  for (const auto& [process, done] : work) {
    allocations[{process.region, process.role}] += done.allocations;
    EXPECT_EQ(done.rows_written >= kRows, process.role == Role::kNode);
  }
  const auto for_a_row = [&](std::uint16_t region, Role role) {
    return static_cast<double>(allocations.at({{region}, role})) / kRows;
  };
  EXPECT_LE(for_a_row(1, Role::kNode), 66);
  EXPECT_LE(for_a_row(1, Role::kGateway), 0.5);
  EXPECT_LE(for_a_row(2, Role::kGateway), 0.5);
  EXPECT_LE(for_a_row(2, Role::kNode), 33);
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
  CountedSystem plain(WithPrefixes(0));
  CountedSystem divided(WithPrefixes(999));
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

#include "wan/audit/region_audit_peer.h"

#include <gtest/gtest.h>

#include "support/two_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class RegionAuditPeerTest : public ::testing::Test {
 protected:
  RegionAuditPeerTest() { both.Apply(Written(milk, {kA, 1})); }
  // What eu-west's gateway answers to one that is not there.
  template <class Answer, class Question>
  Answer Ask(const Question& question) {
    const ProcessId asker = Gateway(kAp);
    if constexpr (std::is_same_v<Question, RootsRequest>) {
      both.eu().peer.OnRoots(both.now, asker, question);
    } else if constexpr (std::is_same_v<Question, SumsRequest>) {
      both.eu().peer.OnSums(both.now, asker, question);
    } else {
      both.eu().peer.OnCopies(both.now, asker, question);
    }
    for (int i = 0; i < 10; ++i) {
      for (auto& [process, node] : both.nodes) Hear(node->End());
      const Output output = both.eu().turn.Take();
      const auto answers = Sent<Answer>(output);
      if (!answers.empty()) return answers[0].second;
      Hear(output);
    }
    ADD_FAILURE() << "no answer";
    return {};
  }
  void Hear(const Output& output) {
    for (const auto& [to, read] : Sent<local::CopyRead>(output)) {
      both.nodes.at(to)->teller.OnRead(Gateway(kEu), read);
    }
    for (const Outgoing& outgoing : output.messages) {
      auto told = UnpackIf<local::CopyTold>(outgoing.message.body);
      if (!told) continue;
      both.eu().copies.OnTold(both.now, {outgoing.message.from.number}, std::move(*told));
    }
  }

  TwoRegions both;
  const crdt::RowKey milk = KeyIn(both.us().ring, 2);
  const crdt::PartitionKey partition{kEverywhere, {2}};
  const local::LeafName leaf{partition, TwoRegions::LeafOf(milk)};
};

TEST_F(RegionAuditPeerTest, EqualRootsAreAnsweredInAFewBytes) {
  const RootsAnswer all = Ask<RootsAnswer>(RootsRequest{7, {}, 0, 1, {5}});
  EXPECT_FALSE(all.equal);
  ASSERT_EQ(all.roots.size(), 4U);
  const RootsAnswer answer = Ask<RootsAnswer>(RootsRequest{8, {}, 0, 1, DigestOfRoots(all.roots)});
  EXPECT_EQ(answer.id, 8U);
  EXPECT_TRUE(answer.equal);
  EXPECT_LT(Pack(answer).size(), 8U);
}

TEST_F(RegionAuditPeerTest, LeavesOfBranchesThatDifferAreTold) {
  SumsRequest ask{7, {{partition, {}}}, {{leaf, {5}}, {{partition, 1}, {0}}}};
  const SumsAnswer answer = Ask<SumsAnswer>(ask);
  ASSERT_EQ(answer.branches.size(), 1U) << "the others are empty on both sides";
  EXPECT_EQ(answer.branches[0].branch, leaf.leaf / 32);
  EXPECT_EQ(answer.leaves, std::vector<local::LeafName>{leaf});
  ask.branches[0].sums[leaf.leaf / 32U] = answer.branches[0].sums[leaf.leaf % 32U];
  EXPECT_TRUE(Ask<SumsAnswer>(ask).branches.empty());
}

TEST_F(RegionAuditPeerTest, CopiesOfRowsThatDifferAreToldWithWhatWasSeen) {
  CopiesRequest ask{7, {{{leaf, {}}, {}, {}}}, {}, {}};
  const CopiesAnswer answer = Ask<CopiesAnswer>(ask);
  ASSERT_EQ(answer.pages.size(), 1U);
  ASSERT_EQ(answer.pages[0].rows.size(), 1U);
  EXPECT_EQ(answer.pages[0].rows[0].prints.size(), 1U);
  ASSERT_EQ(answer.seen.size(), 3U);
  EXPECT_TRUE(answer.seen[0].partitions.at(0).seen.Contains({kA, 1}));
  ask.pages[0].marks = {{MarkOf(answer.pages[0].rows[0].prints[0])}};
  const CopiesAnswer equal = Ask<CopiesAnswer>(ask);
  EXPECT_TRUE(equal.pages.at(0).rows.empty());
  EXPECT_TRUE(equal.seen.at(0).partitions.empty());
}

TEST_F(RegionAuditPeerTest, WholeRowsAreGivenOfTheNodeThatWasNamed) {
  const CopiesRequest ask{7, {}, {}, {{{2}, {crdt::StorageKey(milk)}}, {{9}, {"none"}}}};
  const CopiesAnswer answer = Ask<CopiesAnswer>(ask);
  ASSERT_EQ(answer.rows.size(), 1U);
  EXPECT_EQ(answer.rows[0].key, milk);
}

}  // namespace
}  // namespace meridian::wan

// Holds what format 6 adds to messages and stored structures to its bytes.

#include <gtest/gtest.h>

#include "local/messages/admin_messages.h"
#include "local/messages/loading_messages.h"
#include "local/messages/upgrade_messages.h"
#include "topology/topology_text.h"
#include "unit/node/golden_structs.h"

namespace meridian::node {
namespace {

class Format6BytesTest : public GoldenStructsTest {
 protected:
  Format6BytesTest() : GoldenStructsTest("structs_format6.txt") {}

  template <class Sent>
  void ExpectMessage(const std::string& name, const Sent& example) const {
    const Bytes bytes = local::Pack(example);
    ExpectBytes(name, bytes);
    const auto decoded = UnpackIf<Sent>(bytes);
    EXPECT_TRUE(decoded && local::Pack(*decoded) == bytes) << name;
  }
};

TEST_F(Format6BytesTest, DetailsOfLoading) {
  ExpectMessage("loading_question_with_details",
                local::LoadingQuestion{300, true, {true, false, 0, true, false, {{4}, {5}}}});
  ExpectMessage("loading_answer_with_details",
                local::LoadingAnswer{300, true, 7, 5, {{2}}, {false, true, 300, false, true, {}}});
}

TEST_F(Format6BytesTest, RecordsOfAStart) {
  ExpectMessage("format_notice_with_records",
                local::FormatNotice{6, true, true, {{{"id", ""}}, {{"3/1/2", ""}}}});
  ExpectMessage("admin_digests_with_held_homes", local::AdminDigests{{1}, {2}, {{3}}});
  ExpectMessage("held_homes",
                local::AdminRecords{local::AdminSet::kHeldHomes, true, {{"3/1/2", ""}}});
  ExpectMessage("view_request_with_shards", local::ViewRequest{0, {3}});
}

TEST_F(Format6BytesTest, DependenciesAndScopesOfMessages) {
  const local::Dependencies dependencies{{{4}}, {{{{4}, {5}}, {}}}, {{{3}, "at"}}, true};
  ExpectMessage("notify_with_dependencies", local::Notify{7, "body", dependencies});
  ExpectMessage("publication_with_dependencies",
                local::Publication{{{2}, Role::kNode, 3}, 9, {4}, 7, 300, "body", dependencies});
  ExpectStruct("message_with_scope",
               api::ChannelQuestion{{}, {}, {"a", "b"}, {api::ChannelScope::Kind::kConfined, "c"}});
  ExpectStruct("program_with_channels", api::Program{.has_channels = {true}});
}

TEST_F(Format6BytesTest, PrefixesAndAMoveInATopology) {
  topology::Topology topology = std::get<topology::Topology>(topology::ParseTopology(R"(epoch: 7
regions:
  r: {id: 1, nodes: {n: {id: 1, rack: a, host: h, http: 1, ring: 2, client: 3, redis: 4}}}
placements:
  p: {id: 1, replicas: {r: 1}}
namespaces:
  default: {id: 1, placement: p, policy: lww, database: 0}
  local: {id: 2, placement: p, database: 0, prefixes: ["a:"]}
)"));
  topology.key_move = {topology::KeyMove::Stage::kHolding, {{0, "", {1}}}, 300, 6};
  topology.committed_moves = 2;
  topology.last_edit = {{3}, {5}};
  ExpectStruct("topology_with_a_move", topology);
}

}  // namespace
}  // namespace meridian::node

// Holds the records and messages of homes and of key counts to the bytes of release 0.4.

#include <gtest/gtest.h>

#include <vector>

#include "api/home_backup.h"
#include "api/home_program.h"
#include "api/home_report.h"
#include "api/pages.h"
#include "homelog/messages.h"
#include "node/listings/count_messages.h"
#include "topology/view.h"
#include "unit/node/golden_structs.h"
#include "wan/messages/messages.h"

namespace meridian::node {
namespace {

class Format4BytesTest : public GoldenStructsTest {
 protected:
  Format4BytesTest() : GoldenStructsTest("structs_format4.txt") {}

  const ProcessId process_ = NodeProcess({2}, {3});
  const crdt::PartitionKey partition_{{4}, {5}};
  const api::LogEnd end_{1, 2, 300, {4}, 5000};
};

TEST_F(Format4BytesTest, RequestsToAHome) {
  const api::Unit unit{true, {{"LPOP", "q"}}, {"w"}, {7}};
  const api::Program program{api::HomeTask::kFlush, true, false, {unit}, 300, {"s"}, 9, {"db"}};
  ExpectStruct("home_program", program);
  api::Transact step = api::HomeStepOf("db", api::Program{}, true, "q");
  step.ticket = {process_, 4, 300, 6, 7, 8};
  ExpectBytes("transact_with_ticket", api::EncodeKeyCommand(api::WriteCommand(step)));
  const api::HomeUnitResult done{{"+OK"}, {7}, true, {{"body", 2}}};
  const Bytes result = api::EncodeHomeResult({{done}, {{300, {"w"}, true}}, {"db"}, {8, 9}});
  ExpectBytes("home_answer", api::EncodeAnswer(api::HomeAnswerOf(result, {5, 6, true, {3}})));
  ExpectBytes("home_redirect", api::EncodeAnswer(api::HomeRedirect({3}, "why")));
}

TEST_F(Format4BytesTest, TheLogOfAHome) {
  using homelog::Condition;
  using homelog::Message;
  const homelog::CopyId copy{{2}, 7};
  const homelog::Term term{{3, {{1}, 6}}, 4, copy};
  const homelog::EntryHeader last{{term, 300}, 5000, {{copy}, 8, 9, true}, {3}, 10};
  const std::vector<homelog::Change> changes{{{{4}, "k"}, "v"}, {{{5}, "gone"}, {}}};
  homelog::History history;
  history.Extend({term, 1});
  ExpectStruct("log_state",
               homelog::State{copy, 11, 12, Condition::kCopying, term, true, last, history, 13, 14,
                              15, "c", 16, 17, 18, 19, RegionId{1}, 20});
  ExpectStruct("log_source", homelog::Source{"commands", true});
  ExpectStruct("log_discard", homelog::Discard{6000, 5000, 300, "commands"});
  const homelog::Standing from{copy, 11, Condition::kComplete, false, term, true, last.at, 12, "c"};
  const homelog::Append append{
      history, 13, 14, {{last, changes}}, {{copy, "a", "b", last, changes}}};
  ExpectStruct("log_append", Message{Message::Kind::kAppend, from, {{3}, 8}, 15, append});
  ExpectStruct("log_vote", Message{Message::Kind::kVote, from, {{3}, 8}, 15});
}

TEST_F(Format4BytesTest, ReportsOnAHome) {
  const api::HomePeerReport peer{{3}, true, api::CopyCondition::kCopying, false, 11, 12};
  ExpectStruct("home_report", api::HomeReport{{2},
                                              api::CopyCondition::kComplete,
                                              true,
                                              false,
                                              {1},
                                              "why",
                                              end_,
                                              6,
                                              {{1}, {2}},
                                              7,
                                              {3},
                                              8,
                                              9,
                                              {peer}});
  const api::WrittenCommands written{"db", {{"DEL", "k"}}, true};
  ExpectStruct("discarded_page", api::DiscardedPage{{{5000, 300, 6000, written}}, 7});
}

TEST_F(Format4BytesTest, BackupsOfAHome) {
  const std::vector<api::HomeRow> rows{{{4}, "k", "v"}, {{5}, "gone", {}}};
  const api::HomeReading reading{6, 7, "place"};
  const api::HomeBackupStep step{
      api::HomeBackupStep::Kind::kWrite, {{4}, {5}}, reading, {8, 9}, 10, true, {{2}, 4}, rows};
  ExpectBytes("home_backup_step", api::HomeStepOf("db", step).program);
  ExpectStruct("home_backup_result",
               api::HomeBackupResult{"no", rows, reading, true, end_, {{{4}, {8, 9, true}}}, 10});
}

TEST_F(Format4BytesTest, MessagesBetweenRegions) {
  ExpectBytes("acknowledged_request", wan::Pack(wan::AcknowledgedRequest{7}));
  ExpectBytes("acknowledged_answer", wan::Pack(wan::AcknowledgedAnswer{7, 3, {{partition_, {}}}}));
  ExpectBytes("region_home_request",
              wan::Pack(wan::RegionHomeRequest{{process_, 7, {4}, 1, "step", {5}}}));
  ExpectBytes("region_home_answer", wan::Pack(wan::RegionHomeAnswer{{process_, 7, "ok"}}));
  ExpectBytes("region_publication",
              wan::Pack(wan::RegionPublication{{process_, 9, {4}, 7, 300, "body"}}));
  ExpectBytes("region_home_log", wan::Pack(wan::RegionHomeLog{{process_, {5}, {1}, {4}, "body"}}));
}

TEST_F(Format4BytesTest, CountsOfKeys) {
  ExpectBytes("count_question", EncodeVersioned(CountQuestion::kVersion,
                                                CountQuestion{{{2}, {3}}, {partition_}, true}));
  ExpectStruct("replica_count",
               ReplicaCount{partition_, {local::PartitionKeys::State::kCurrent, {{{3}, 300, 7}}}});
  ExpectStruct("key_count", api::KeyCount{300, 7, {{8, 9}}});
}

TEST_F(Format4BytesTest, TheRoomForReplies) {
  const api::Unit unit{.commands = {{"GET", "k"}}, .watched = {"w"}, .digests = {7}};
  ExpectBytes("program_with_room",
              api::EncodeSlotProgram("db", {.is_resp3 = true, .may_use_all = true}, unit, 300));
  ExpectBytes("wanted_room", api::EncodeResult({.wanted_room = 300}));
}

TEST_F(Format4BytesTest, AViewWithHomes) {
  topology::View view{.number = 7, .format = 4};
  topology::Topology& homes = view.layout.topology;
  homes.system = "test";
  homes.placements = {{.id = {1}, .name = "alone", .replicas = {{{1}, 3}}, .home = {1}},
                      {.id = {2},
                       .name = "queues",
                       .replicas = {{{1}, 3}, {{2}, 1}},
                       .home = {2},
                       .survives = topology::Survives::kRegion}};
  homes.namespaces = {{.id = {4}, .name = "db", .placement = {2}, .keyspace_events = "KEA"}};
  homes.global_pubsub = true;
  ExpectStruct("view_with_homes", view);
}

}  // namespace
}  // namespace meridian::node

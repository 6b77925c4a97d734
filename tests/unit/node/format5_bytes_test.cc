// Holds what format 5 has added to records and messages to the bytes of release 0.5.

#include <gtest/gtest.h>

#include <utility>

#include "api/home_program.h"
#include "homelog/messages.h"
#include "local/messages/home_messages.h"
#include "local/messages/message.h"
#include "local/messages/upgrade_messages.h"
#include "node/standbys/awaited_databases.h"
#include "support/memory_disk.h"
#include "topology/view.h"
#include "unit/node/golden_structs.h"

namespace meridian::node {
namespace {

class Format5BytesTest : public GoldenStructsTest {
 protected:
  Format5BytesTest() : GoldenStructsTest("structs_format5.txt") {}

  const ProcessId process_ = NodeProcess({2}, {3});
};

TEST_F(Format5BytesTest, NearestReadsAndRenewedWaits) {
  api::Transact step = api::HomeStepOf("db", api::Program{}, false, "q");
  step.options.level = api::Level::kOne;
  step.ticket = {process_, 4, 300, 6, 7, 8, "end"};
  ExpectBytes("nearest_read_of_a_home", api::EncodeKeyCommand(api::WriteCommand(step)));
  ExpectStruct("home_note_with_log_end", api::HomeNote{5, 6, true, {3}, "end"});
  ExpectStruct("renewed_wait",
               api::Program{.task = api::HomeTask::kRenew, .waited_ms = 300, .cursor = 9});
}

TEST_F(Format5BytesTest, TheNotesOfAHomesLog) {
  using homelog::Message;
  const homelog::CopyId copy{{2}, 7};
  const homelog::Term term{{3, {{1}, 6}}, 4, copy};
  const homelog::Standing from{copy,        11, homelog::Condition::kComplete, false, term, true,
                               {term, 300}, 12};
  const auto report = [&](homelog::Notes notes) {
    return Message{Message::Kind::kReport, from, {{3}, 8}, 15, {}, std::move(notes)};
  };
  ExpectStruct("log_report_with_fitness", report({Fitness::kUnable, {{4}, {5}}}));
  ExpectStruct("log_report_with_echo", report({.echo = {300}}));
  ExpectStruct("log_report_with_pulse", report({.echo = {300, {9, 5000}}}));
  ExpectStruct("log_busy", Message{Message::Kind::kBusy, from});
}

TEST_F(Format5BytesTest, MessagesWithinARegion) {
  ExpectBytes("numbered_broadcast",
              local::Pack(local::Publication{process_, 9, {}, 7, 10'000, "body"}));
  ExpectBytes("format_notice", local::Pack(local::FormatNotice{.format = 5, .wants_answer = true}));
  ExpectBytes("format_call", local::Pack(local::FormatCall{
                                 7, process_, NodeProcess({1}, {4}), true, 5, 1, 5, {2}}));
}

TEST_F(Format5BytesTest, DatabasesThatAwaitARestore) {
  MemoryDisk disk;
  Turn turn(process_, disk);
  AwaitedDatabases awaited;
  awaited.Add({4}, turn);
  awaited.Add({300}, turn);
  disk.Apply(turn.Take().writes);
  ExpectBytes("awaited_databases", OrStop(disk.Get(Column::kMeta, "awaited")).value());
}

TEST_F(Format5BytesTest, AViewWithAllThatTheFormatAllows) {
  topology::View view{.number = 7, .format = 5};
  topology::Topology& all = view.layout.topology;
  all.system = "test";
  all.limits.key_bytes = 16 << 10;
  all.limits.value_bytes = 16 << 20;
  all.regions = {{.id = {1}, .name = "us"}, {.id = {2}, .name = "eu"}};
  all.regions[1].filled_from = {1};
  all.links = {{{1}, {2}, 200'000'000, true}};
  all.placements = {{.id = {1}, .name = "cache", .replicas = {{{1}, 3}}},
                    {.id = {2}, .name = "queues", .replicas = {{{1}, 3}}, .home = {1}}};
  all.placements[0].evict_above = 1 << 20;
  all.namespaces = {{.id = {4}, .name = "db", .placement = {1}}};
  all.namespaces[0].read_level = topology::ReadLevel::kOne;
  all.redis_sharded = true;
  ExpectStruct("view_of_format_5", view);
}

}  // namespace
}  // namespace meridian::node

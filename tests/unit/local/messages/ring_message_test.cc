#include "local/messages/ring_message.h"

#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "support/local_node.h"

namespace meridian::local {
namespace {

const crdt::RowUpdate kUpdate{KeyOf("milk"), Written({}, {kA, 3}, "v"), {{kA, 1}, {kB, 2}}};

crdt::PartitionSeen SomeSeen() {
  crdt::PartitionSeen seen{{{1}, {2}}, {}};
  seen.seen.Add(kA, crdt::IntervalSet({1, 40}));
  seen.seen.Add({kA, 42});
  return seen;
}

ListedSeen SomeListed() {
  const crdt::PartitionSeen seen = SomeSeen();
  return {seen.key, seen.seen, seen.seen};
}

FillRows SomeFillRows() {
  const crdt::PartitionSeen seen = SomeSeen();
  return {7,         seen.key,
          {kUpdate}, FillPage{"to", seen.seen, {{{5}, {{kA, 3}}}}, true, seen.seen},
          seen.seen, true,
          true};
}

const LeafName kLeaf{{{1}, {2}}, 1023};
const RowPrint kPrint{"row", {5}, true, kUpdate.row.context, {{{kA, 3}, {6}, true}}};
const Mend kMend{"row", {5}, AuditCause::kContent, true};
// One region, one node, one partition.
topology::Layout TinyLayout(std::uint64_t epoch) {
  topology::Layout layout;
  layout.topology.system = "sys";
  layout.topology.epoch = {epoch};
  layout.topology.partition_bits = 0;
  topology::Node node{{1}, "n", "r", 100, {"h", 1}, {"h", 2}, {"h", 3}};
  topology::Gateway gateway{1, "g", {"h", 4}, {"h", 5}, {"h", 6}};
  layout.topology.regions = {{{1}, "here", {}, {node}, {gateway}}};
  layout.topology.placements = {{{1}, "all", {{RegionId{1}, 1}}}};
  layout.topology.namespaces = {
      {{1}, "default", {1}, topology::Policy::kLww, topology::Durability::kOs}};
  layout.topology.cors = {"*"};
  layout.text = "file";
  layout.tables.emplace(RegionId{1}, topology::PartitionTable::Build(layout.topology, {1}));
  return layout;
}

// What gateways that compare regions and their nodes say.
std::map<std::string, RingMessage> CopyExamples() {
  return {
      {"copy_read",
       CopyRead{
           7, {{{1}, {2}}}, {{{1}, {2}}}, {{{{1}, {2}}, 31}}, {kLeaf}, {{kLeaf, "from"}}, {"row"}}},
      {"copy_told", CopyTold{7,
                             {{{{1}, {2}}, {5}}},
                             {{{{1}, {2}}, {{{1}, {2}}}}},
                             {{{{1}, {2}}, 31, {{{1}, {2}}}}},
                             {{kLeaf, {6}}},
                             {{{kLeaf, "from"}, "to", true, {kPrint}}},
                             {SomeListed()},
                             {kUpdate}}},
      {"copy_mend", CopyMend{7, {{kMend, kUpdate}}}},
      {"copy_mended", CopyMended{7, {0, 300}}},
  };
}

// Of what everybody holds, and what is gone from logs.
std::map<std::string, RingMessage> CollectionExamples() {
  return {
      {"cut_question", CutQuestion{true, {SomeSeen()}, 300}},
      {"cut_answer", CutAnswer{{2}, true, {{{{1}, {2}}, {0xff00ff00ff00ff00}}}, 300}},
      {"trimmed", Trimmed{7, {SomeSeen()}, NodeProcess({2}, {3})}},
      {"fill_elsewhere",
       FillElsewhere{NodeProcess({2}, {3}), {7, {{1}, {2}}, SomeSeen().seen, "after", true}}},
      {"filled_elsewhere", FilledElsewhere{NodeProcess({2}, {3}), SomeFillRows()}},
      {"compact_live_gossip",
       LiveGossip{true,
                  {{{2}, (3 << 20) + 1, 7, 3, 4, PeerState::kSuspect, true, {DiskRoom::kNone}},
                   {{3}, 0, 0, 0, 0}},
                  true}},
      {"cleared_nodes", ClearedNodes{300, {{2}, {5}}}},
      {"line_answer_with_strays", LineCall{7,
                                           {{1}, Role::kNode, 2},
                                           {{2}, Role::kNode, 3},
                                           {5},
                                           true,
                                           99,
                                           {},
                                           std::vector<NodeId>{{4}}}},
      {"abridged_catch_up_ask", AbridgedCatchUpRequest{7, {{SomeSeen(), {9}, true}}}},
      {"caught_up", CaughtUp{{2}, {5}}},
      {"line_call",
       LineCall{
           7, {{1}, Role::kNode, 2}, {{2}, Role::kNode, 3}, {5}, true, 99, {{{{1}, {2}}, {}}}}},
      {"journal_read", JournalRead{7, {2}, {9, 40}, 100}},
      {"journal_page", JournalPage{7, {9, 42}, {{"cart", crdt::Kind::kSet, "milk"}}, false, true}}};
}

// What a gateway says of its region.
std::map<std::string, RingMessage> RegionExamples() {
  return {{"all_held", AllHeld{3000}},
          {"region_return", RegionReturn{false, 300}},
          {"region_standing", RegionStanding{{false, 300}, true, 5, 7, {{2}}}},
          {"handed_over", HandedOver{{2}, {7}, {1}}},
          {"majority_request", MajorityRequest{7, {{1}, {2}}, {}}},
          {"read_complete_elsewhere", ReadCompleteElsewhere{{7, KeyOf("milk"), {{2}, {3}}, 2000}}},
          {"format_notice", FormatNotice{3, true}},
          {"format_call",
           FormatCall{7, {{1}, Role::kNode, 2}, {{2}, Role::kGateway, 3}, true, 3, 1, 2, {5}}},
          {"admin_digests", AdminDigests{{1}, {2}}},
          {"admin_pull", AdminPull{AdminSet::kEvents, {{1}, {2}}}},
          {"admin_records", AdminRecords{AdminSet::kEvents, true, {{"a", "body"}}}},
          {"loading_question", LoadingQuestion{300, true}},
          {"loading_answer", LoadingAnswer{300, true, 7, 5, {{2}}}},
          {"notify", Notify{300, "body"}},
          {"notified", Notified{300, "body"}},
          {"last_words", LastWords{{{{2}, 300, 5}}}},
          {"region_marks", RegionMarks{300, {{{2}, 300}}}}};
}

std::map<std::string, RingMessage> OtherExamples() {
  return {
      {"replicate", Replicate{7, {kUpdate}, {1000, 500}}},
      {"replicate_ack", ReplicateAck{{300}}},
      {"read_row", ReadRow{7, KeyOf("milk"), true, {1000, 500}}},
      {"row_read", RowRead{7, kUpdate.row}},
      {"forward", Forward{7, "request", 300, {1000, 500}}},
      {"forwarded", Forwarded{7, "answer"}},
      {"seen_probe", SeenProbe{{{1}, {0xff00ff00ff00ff00}}, 300}},
      {"catch_up_ask", CatchUpRequest{7, {SomeSeen()}}},
      {"catch_up_rows", CatchUpRows{7, {kUpdate}, true}},
      {"feed_order", FeedOrder{5, 6, 300}},
      {"feed_rows", FeedRows{{kUpdate}}},
      {"seen_report", SeenReport{5, 6, 7, {1, 2}, {SomeSeen()}, 300, {{{1}, {2}}}, 300, 300}},
      {"log_read", LogRead{7, {SomeSeen()}}},
      {"log_rows", LogRows{7, {kUpdate}, 2, true}},
      {"held_ask", HeldRequest{7, {{1}, {2}}, {kA, 3}}},
      {"held_everywhere", HeldEverywhere{7}},
      {"forward_refused", ForwardRefused{7, 300, 5}},
      {"read_elsewhere", ReadElsewhere{7, KeyOf("milk"), {{2}, {3}}, 2000}},
      {"row_elsewhere", RowElsewhere{7, {2}, kUpdate.row}},
      {"live_gossip", LiveGossip{true,
                                 {{{2}, 300, 7, 3, 4, PeerState::kSuspect, true, {DiskRoom::kNone}},
                                  {{3}, 0, 0, 0, 0}}}},
      {"ping", Ping{7}},
      {"ping_ack", PingAck{7}},
      {"ping_for", PingFor{7, {3}}},
      {"ping_for_done", PingForDone{7, true}},
      {"keep_hint", KeepHint{7, 2, {kUpdate}, {NodeId{3}}}},
      {"hint_refused", HintRefused{7}},
      {"hint_read", HintRead{7, kUpdate.row}},
      {"audit_roots", AuditRoots{7, {{{{1}, {2}}, {0x0102030405060708}}}}},
      {"audit_branches", AuditBranches{7, {{{{1}, {2}}, {{{1}, {2}}}}}}},
      {"audit_leaves", AuditLeaves{7, {{{{1}, {2}}, 31, {{{1}, {2}}}}}}},
      {"audit_differing", AuditDiffering{7, {kLeaf}}},
      {"audit_list", AuditList{7, {{kLeaf, "from"}}}},
      {"audit_rows", AuditRows{7, {{{kLeaf, "from"}, "to", true, {kPrint}}}, {SomeListed()}}},
      {"audit_mend", AuditMend{{2}, {kMend}}},
      {"audit_restore", AuditRestore{{{kMend, kUpdate}}, {kLeaf}}},
      {"row_digest", RowDigest{7, {0xff00ff00ff00ff00}}},
      {"fill_ask", FillRequest{7, {{1}, {2}}, SomeSeen().seen, "after", true}},
      {"disk_ask", DiskRequest{300, 5, 6}},
      {"disk_known", DiskKnown{300, 5, 6, true}},
      {"life_mark", IncarnationMark{5, 300}},
      {"read_refused", ReadRefused{7}},
      {"read_range", ReadRange{7, {{1}, {2}}, "from", "to", true, 300, true, {}}},
      {"range_read", RangeRead{7, {{"key", kUpdate.row}}, true, SomeSeen().seen}},
      {"fill_rows", SomeFillRows()},
      {"decree_call", PaxosCall{PaxosCallKind::kPromise, 4, {3, {2}}, {1, {1}}, "view"}},
      {"view_notice", ViewNotice{4, true, false}},
      {"view_ask", ViewRequest{4}},
      {"view_told", ViewTold{{4, topology::Stage::kStaging, TinyLayout(3), TinyLayout(2)}}},
      {"layout_told", LayoutTold{TinyLayout(3)}},
      {"sum_ask", RootDigestRequest{7, {{1}, {2}}}},
      {"sum", RootDigest{7, {0xff00ff00ff00ff00}, {0x00ff00ff00ff00ff}}},
      {"hand_on", HandOn{SomeSeen()}},
      {"held_here", HeldHere{{{1}, {2}}, {0xff00ff00ff00ff00}}},
  };
}

std::map<std::string, RingMessage> OrderExamples() {
  const OrderBallot ballot{300, kA};
  return {
      {"order_call", OrderCall{OrderCallKind::kPromise,
                               {{1}, 12182},
                               ballot,
                               {KeyOf("milk")},
                               {kUpdate.row},
                               {{12182, ballot, {299, kB}, true, {kUpdate}}}}},
      {"vote_call", VoteCall{VoteCall::Kind::kPromise,
                             {{1}, {5}},
                             ballot,
                             7,
                             {ballot, {299, kB}, 3, {kUpdate}},
                             {{12182, ballot, {299, kB}, false, {}}}}},
      {"vote_call_format4",
       VoteCall{VoteCall::Kind::kAccept,
                {{1}, {5}},
                ballot,
                7,
                {ballot,
                 ballot,
                 3,
                 {kUpdate},
                 {crdt::Dot{kB, 4}, kUpdate.row.context, {{{{2}, 9}, 5000, "ok"}}}}}},
      {"vote_offer", VoteCall{.kind = VoteCall::Kind::kOffer,
                              .partition = {{1}, {5}},
                              .ballot = ballot,
                              .check = {.slots = {12182}, .voters = {kB}}}},
      {"barrier_call_format4",
       BarrierCall{.partition = {{1}, {5}}, .ballot = ballot, .scope = {{12182}, true}}},
      {"forward_format4",
       Forward{7,
               "request",
               9,
               {81000, 1500},
               {ReplicaReport{ballot}, Attempt{{{2}, 9}, 5000, true}, {{{{1}, {5}}, {{2}, 8}}}}}},
      {"decided", Decided{{{1}, {5}}, kB, {kUpdate}}},
      {"live_gossip_format4",
       LiveGossip{false,
                  {{{2}, 3 << 20, 7, 3, 4, PeerState::kAlive, false, {DiskRoom::kLow, true}}},
                  true}},
      {"home_request", HomeRequest{{{2}, Role::kNode, 3}, 7, {4}, 1, "step", {5}}},
      {"home_log_message", HomeLogMessage{{{2}, Role::kNode, 3}, {5}, {1}, {4}, "body"}},
      {"suspicion_call", SuspicionCall{7, true, false, {2}, true}},
      {"home_answer", HomeAnswer{{{2}, Role::kNode, 3}, 7, "ok"}},
      {"early_home_answer", HomeAnswer{{{2}, Role::kNode, 3}, 7, "ok", {{1}, {4}, "at"}}},
      {"publication", Publication{{{2}, Role::kNode, 3}, 9, {4}, 7, 300, "body"}},
      {"bundle", Bundle{{"one", "two"}}},
      {"barrier_call",
       BarrierCall{
           BarrierCall::Kind::kRows, {{1}, {5}}, ballot, 7, {9}, {299, kB}, {}, {kUpdate}, true}}};
}

std::map<std::string, RingMessage> HealthExamples() {
  const Health health{DiskRoom::kScarce, false, true, true, true};
  crdt::SeenVector dots;
  dots.Add({kB, 3});
  const Attempt attempt{{{2}, 8}, 5000, false};
  return {{"forward_format5", Forward{7, "get", 9, {1000, 500}, {.needs = {dots}}}},
          {"forwarded_format5", Forwarded{7, "ok", {dots}}},
          {"forward_group", ForwardGroup{9,
                                         300,
                                         {1000, 500},
                                         {{{{1}, {5}}, {{2}, 6}}},
                                         {{7, "get", 0, {}, {}, {dots}},
                                          {8, "set", 4000, ReplicaReport{{299, kB}}, attempt}}}},
          {"forwarded_group", ForwardedGroup{9, {{{7, "a"}}, {{8, "ok", {dots}}}}}},
          {"addressed_bundle", Bundle{{"one"}, {7}}},
          {"live_gossip_format5",
           LiveGossip{false, {{{2}, 3 << 20, 7, 3, 4, PeerState::kAlive, false, health}}, true}}};
}

// One of each, by name, with every field set.
const std::map<std::string, RingMessage>& Examples() {
  static const std::map<std::string, RingMessage> kExamples = [] {
    std::map<std::string, RingMessage> all = OtherExamples();
    all.merge(CopyExamples());
    all.merge(RegionExamples());
    all.merge(CollectionExamples());
    all.merge(OrderExamples());
    all.merge(HealthExamples());
    all.emplace("keys_used", KeysUsed{{4}, {{7}, {300}}});
    const ProcessId origin{{2}, Role::kNode, 3};
    const SeenQuestion question{300, SeenKind::kArrivals, {{{{4}, {5}}, {}}}};
    all.emplace("seen_question", question);
    all.emplace("seen_answer", SeenAnswer{question});
    all.emplace(
        "subscriber_counts",
        SubscriberCounts{
            origin, 9, {1}, 300, false, 7, true, {{{api::Topic::kPattern, "a", "b", true}, 2}}});
    all.emplace("resend_request", ResendRequest{origin, {4}, 300});
    all.emplace("writes_heard", WritesHeard{{.placements = {{4}}}, true});
    const ProcessId mover{{1}, Role::kNode, 2};
    all.emplace("key_move_call", KeyMoveCall{mover, origin, 7, 300, {{4}}, 5, "ok"});
    all.emplace("key_move_report",
                KeyMoveReport{origin, mover, 7, 300, "no", 9, 5, {{2, "k"}}, true, {}});
    all.emplace("region_marks_with_reach", RegionMarks{300, {}, {{2}, {3}}});
    return all;
  }();
  return kExamples;
}

// Name -> bytes. Comments, blanks and bars are for the reader.
std::map<std::string, Bytes> Golden() {
  std::stringstream in;
  in << std::ifstream(MERIDIAN_GOLDEN_DIR "/ring_messages.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/ring_messages_format3.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/ring_messages_format4.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/ring_messages_format5.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/ring_messages_format6.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/ring_messages_protocol4.txt").rdbuf();
  EXPECT_TRUE(in);
  std::map<std::string, Bytes> golden;
  for (std::string line; std::getline(in, line);) {
    if (line.empty() || line[0] == '#') continue;
    std::istringstream fields(line);
    std::string name, hex;
    fields >> name;
    while (fields >> hex) {
      if (hex == "|") continue;
      for (std::size_t i = 0; i + 1 < hex.size(); i += 2) {
        golden[name].push_back(static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16)));
      }
    }
  }
  return golden;
}

TEST(MessagesTest, EveryMessageComesBackWhole) {
  std::set<std::size_t> met;
  for (const auto& [name, message] : Examples()) {
    const Bytes body = Pack(message);
    const Result<RingMessage> back = UnpackRingMessage(body);
    ASSERT_TRUE(back) << name << ": " << back.error().message;
    EXPECT_EQ(back->index(), message.index()) << name;
    EXPECT_EQ(Pack(*back), body) << name;
    message.Visit([&](const auto& alone) { EXPECT_EQ(Pack(alone), body) << name; });
    met.insert(message.index());
  }
  EXPECT_EQ(met.size(), RingMessage::kAlternatives);
}

TEST(MessagesTest, AreAsTheyEverWere) {
  const std::map<std::string, Bytes> golden = Golden();
  EXPECT_EQ(golden.size(), Examples().size());
  for (const auto& [name, message] : Examples()) {
    ASSERT_TRUE(golden.contains(name)) << name;
    EXPECT_EQ(Pack(message), golden.at(name)) << name;
  }
}

TEST(MessagesTest, AViewOfFormat3MarksItsStageAndEndsWithTheNodesLeftOut) {
  ViewTold told = Examples().at("view_told").As<ViewTold>();
  told.view.format = 3;
  told.view.left_out = {{2}};
  told.view.lists_since = 3;
  Bytes expected = Golden().at("view_told") + "\x01\x02\x03";
  expected[2] = 0x11;
  EXPECT_EQ(Pack(told), expected);
  const topology::View back = UnpackIf<ViewTold>(expected).value().view;
  EXPECT_EQ(back.format, 3);
  EXPECT_EQ(back.left_out, told.view.left_out);
  EXPECT_EQ(back.lists_since, 3U);
  EXPECT_EQ(back.stage, topology::Stage::kStaging);
  expected[2] = 0x21;
  EXPECT_EQ(UnpackIf<ViewTold>(expected).value().view.format, 4);
  expected[2] = 0x31;
  EXPECT_EQ(UnpackIf<ViewTold>(expected).value().view.format, 5);
  expected[2] = 0x51;
  EXPECT_FALSE(UnpackIf<ViewTold>(expected)) << "format 7";
}

TEST(MessagesTest, RangesOfFormat3MayEndWithASummary) {
  ReadRange asked = Examples().at("read_range").As<ReadRange>();
  asked.wish = {SummaryWish::Kind::kAlways};
  EXPECT_EQ(Pack(asked), Golden().at("read_range") + '\x03');
  EXPECT_EQ(UnpackIf<ReadRange>(Pack(asked)).value().wish.kind, asked.wish.kind);
  RangeRead told = Examples().at("range_read").As<RangeRead>();
  told.summary = {"k", {0x0101010101010101}, {true, {2}, {3}, {4}, 5, true, {6}}, 7};
  const Bytes summary = "\x01k" + Bytes(8, '\x01') + "\x01\x02\x03\x04\x05\x01\x06";
  EXPECT_EQ(Pack(told), Golden().at("range_read") + summary + Encode(told.summary.count));
  EXPECT_EQ(UnpackIf<RangeRead>(Pack(told)).value().summary.count, 7U);
}

TEST(MessagesTest, ThoseThatTellOfALoadedNodeEndWithAFlag) {
  SeenReport report{5, 6, 7, {1, 2}, {SomeSeen()}, 300, {{{1}, {2}}}, 300, 300};
  report.has_loaded = {true};
  EXPECT_EQ(Pack(report), Golden().at("seen_report") + Encode(RefillReport{}) + '\x01');
  EXPECT_TRUE(UnpackIf<SeenReport>(Pack(report)).value().has_loaded.is_set);
  EXPECT_FALSE(UnpackIf<SeenReport>(Golden().at("seen_report") + Encode(RefillReport{})));
  EXPECT_EQ(Pack(FeedOrder{5, 6, 300, {true}}), Golden().at("feed_order") + '\x01');
  EXPECT_EQ(Pack(DiskKnown{300, 5, 6, true, {true}}), Golden().at("disk_known") + '\x01');
}

TEST(MessagesTest, AreUnpackedAloneAsWell) {
  for (const auto& [name, message] : Examples()) {
    const Bytes body = Pack(message);
    EXPECT_EQ(UnpackIf<Ping>(body).has_value(), name == "ping") << name;
  }
  EXPECT_FALSE(UnpackIf<Ping>(""));
  EXPECT_FALSE(UnpackIf<Ping>(Pack(Ping{7}) + '\0'));
}

TEST(MessagesTest, WhatIsAckedCountsInOneViewAndWhatRepairsDoesNot) {
  EXPECT_TRUE(NeedsOf(Replicate{7, {}, {}}).same_view);
  EXPECT_FALSE(NeedsOf(Replicate{0, {}, {}}).same_view);
  EXPECT_TRUE(NeedsOf(FillRequest{}).same_view);  // which has an answer also without an id
  EXPECT_FALSE(NeedsOf(ViewTold{}).same_view);
}

TEST(MessagesTest, VotesAndViewsAreTakenWithoutRoomAndBeforeTheBeginning) {
  for (const RingMessage& message : {RingMessage(PaxosCall{}), RingMessage(ViewTold{})}) {
    EXPECT_FALSE(NeedsOf(message).room);
    EXPECT_FALSE(NeedsOf(message).incarnation);
  }
}

TEST(MessagesTest, CopiesNeedRoomAndForwardsAnIncarnation) {
  EXPECT_TRUE(NeedsOf(Replicate{}).room);
  EXPECT_TRUE(NeedsOf(FillRows{}).room);
  EXPECT_FALSE(NeedsOf(ReadRow{}).room);
  EXPECT_TRUE(NeedsOf(Forward{}).incarnation);
  EXPECT_FALSE(NeedsOf(Replicate{}).incarnation);
}

TEST(MessagesTest, AnUnknownTagIsOfANewerVersion) {
  std::set<char> known;
  for (const auto& [name, message] : Examples()) known.insert(Pack(message).front());
  for (std::size_t tag = 0; tag < 256; ++tag) {
    if (known.contains(static_cast<char>(tag))) continue;
    const Result<RingMessage> read = UnpackRingMessage(Bytes(1, static_cast<char>(tag)));
    ASSERT_FALSE(read) << tag;
    EXPECT_EQ(read.error().code, ErrorCode::kUnsupportedVersion) << tag;
  }
}

// A node draws numbers above those that it is told.
TEST(MessagesTest, LivesThatLeaveNoNumbersAboveThemAreCorrupt) {
  EXPECT_TRUE(UnpackRingMessage(Pack(DiskKnown{1, kIncarnationTold, kMarkTold, true})));
  EXPECT_FALSE(UnpackRingMessage(Pack(DiskKnown{1, UINT32_MAX, 1, true})));
  EXPECT_FALSE(UnpackRingMessage(Pack(DiskKnown{1, 1, UINT64_MAX, true})));
  EXPECT_FALSE(UnpackRingMessage(Pack(IncarnationMark{UINT32_MAX, 1})));
  EXPECT_FALSE(UnpackRingMessage(Pack(IncarnationMark{1, UINT64_MAX})));
}

// Without the last field that a format has added, a message is a whole one of the format before.
std::size_t SizeInEarlierFormat(RingMessage message) {
  if (auto* const forward = message.If<Forward>()) forward->for_sequencer = {};
  if (auto* const answer = message.If<Forwarded>()) answer->needs = {};
  if (auto* const call = message.If<VoteCall>()) call->vote.chain = {};
  if (auto* const call = message.If<BarrierCall>()) call->scope = {};
  if (auto* const bundle = message.If<Bundle>()) bundle->addressee = {};
  if (auto* const answer = message.If<HomeAnswer>()) answer->hold = {};
  if (auto* const marks = message.If<RegionMarks>()) marks->reached = {};
  return Pack(message).size();
}

TEST(MessagesTest, DamagedBodiesAreCorrupt) {
  EXPECT_EQ(UnpackRingMessage("").error().code, ErrorCode::kCorrupt);
  for (const auto& [name, message] : Examples()) {
    const Bytes body = Pack(message);
    const std::size_t earlier_size = SizeInEarlierFormat(message);
    for (std::size_t size = 1; size < body.size(); ++size) {
      if (size == earlier_size) continue;
      const Result<RingMessage> cut = UnpackRingMessage(ByteView(body).substr(0, size));
      ASSERT_FALSE(cut) << name << " cut at " << size;
      EXPECT_EQ(cut.error().code, ErrorCode::kCorrupt);
    }
    EXPECT_FALSE(UnpackRingMessage(body + '\0')) << name << " with a byte left over";
  }
}

}  // namespace
}  // namespace meridian::local

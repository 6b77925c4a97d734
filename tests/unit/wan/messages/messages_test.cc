#include "wan/messages/messages.h"

#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// One of each message, by name, except those of the audit.
std::map<std::string, WanMessage> WanExamples() {
  return {
      {"batch", Batch{7, 3, {Written(Key("milk"), {kA, 5})}}},
      {"batch_ack", BatchAck{7, {3, 4}}},
      {"held_dots_request", HeldDotsRequest{kEu}},
      {"held_dots", HeldDots{{kUs, kAp}, {{{kEverywhere, {3}}, Seen(kA, 1, 9)}}}},
      {"heartbeat", Heartbeat{1'700'000'000'000, 5, 600, {9}, 4, 0, 1, 1'700'000'000'000}},
      {"row_request", RowRequest{{4}, 300, Key("milk"), 2000}},
      {"row_answer", RowAnswer{{4}, 300, Written(Key("milk"), {kA, 5}).row}},
      {"layout_request", LayoutRequest{4}},
      {"layout_answer", LayoutAnswer{"layout"}},
      {"batch_piece", BatchPiece{7, 3, 100'000, 65'536, "bytes"}},
      {"pieces_wanted", PiecesWanted{7, 3, 65'536}},
      {"credit", Credit{1'000'000}},
      {"holdings_request", HoldingsRequest{true}},
      {"holdings_answer", HoldingsAnswer{3, true, {{{{1}, {2}}, Seen(kA, 1, 40)}}}},
      {"acknowledged_request", AcknowledgedRequest{7}},
      {"acknowledged_answer", AcknowledgedAnswer{7, 3, {{{{1}, {2}}, Seen(kA, 1, 40)}}}},
      {"rescue_notice", RescueNotice{}},
      {"fill_notice", FillNotice{kEu}},
      {"region_cut_question", RegionCutQuestion{{4}, {{{kEverywhere, {3}}, Seen(kA, 1, 9)}}}},
      {"region_cut_answer", RegionCutAnswer{{4}, {{{kEverywhere, {3}}, {9}}}}},
      {"region_fill_request",
       RegionFillRequest{{1}, {2}, {7, {kEverywhere, {3}}, Seen(kA, 1, 9), "after"}}},
      {"region_fill_rows", RegionFillRows{{2},
                                          {1},
                                          *Decode<local::OpaqueFillRows>(Encode(local::FillRows{
                                              .id = 7, .trimmed = Seen(kA, 1, 9)}))}},
      {"region_caught_up", RegionCaughtUp{{5}}},
      {"link_state", LinkState{false, {Gateway(kEu)}}},
      {"relayed", Relayed{Gateway(kUs), Gateway(kEu), "body"}},
      {"region_report", RegionReport{true, true, 300, {kEverywhere}, {kUsOnly}}},
      {"region_handed_over", RegionHandedOver{{7}, kUsOnly}},
      {"fragment", Fragment{7, 65'536, 100'000, "bytes"}},
      {"complete_row_request", CompleteRowRequest{{{2}, 7, Key("milk"), 2000}}},
      {"region_line_call",
       RegionLineCall{local::LineCall{
           7, {{1}, Role::kNode, 2}, {{2}, Role::kNode, 3}, {5}, true, 99, {{{{1}, {2}}, {}}}}}},
      {"region_trimmed", RegionTrimmed{{{{kEverywhere, {3}}, Seen(kA, 1, 9)}}}}};
}

TEST(WanMessagesTest, EveryMessageComesBackAsItWas) {
  const std::map<std::string, WanMessage> messages = WanExamples();
  for (const auto& [name, message] : messages) {
    const Bytes body = Pack(message);
    const Result<WanMessage> back = UnpackWanMessage(body);
    ASSERT_TRUE(back) << name;
    EXPECT_EQ(back->index(), message.index());
    EXPECT_EQ(Pack(*back), body);
  }
  const Result<WanMessage> batch = UnpackWanMessage(Pack(messages.at("batch")));
  EXPECT_EQ(batch->As<Batch>().rows, messages.at("batch").As<Batch>().rows);
}

TEST(WanMessagesTest, TagsAreFixedAndNoneIsOneOfTheRings) {
  EXPECT_EQ(Pack(Batch{})[0], 64);
  EXPECT_EQ(Pack(BatchAck{})[0], 65);
  EXPECT_EQ(Pack(HeldDotsRequest{})[0], 66);
  EXPECT_EQ(Pack(HeldDots{})[0], 67);
  EXPECT_EQ(Pack(Heartbeat{})[0], 68);
  EXPECT_EQ(Pack(RowRequest{})[0], 69);
  EXPECT_EQ(Pack(RowAnswer{})[0], 70);
  EXPECT_EQ(Pack(LayoutRequest{})[0], 71);
  EXPECT_EQ(Pack(LayoutAnswer{})[0], 72);
  EXPECT_EQ(Pack(BatchPiece{})[0], 73);
  EXPECT_EQ(Pack(PiecesWanted{})[0], 74);
  EXPECT_EQ(Pack(Credit{})[0], 75);
  EXPECT_EQ(Pack(RegionCutQuestion{})[0], 87);
  EXPECT_EQ(Pack(RegionCutAnswer{})[0], 88);
  EXPECT_EQ(Pack(RegionTrimmed{})[0], 89);
  EXPECT_EQ(Pack(RegionFillRequest{})[0], 90);
  EXPECT_EQ(Pack(RegionFillRows{})[0], 91);
  EXPECT_EQ(Pack(RegionCaughtUp{})[0], 92);
  EXPECT_EQ(Pack(RegionLineCall{})[0], 93);
  EXPECT_EQ(Pack(LinkState{})[0], 76);
  EXPECT_EQ(Pack(Relayed{})[0], 94);
  EXPECT_EQ(Pack(RegionReport{})[0], 95);
  EXPECT_EQ(Pack(CompleteRowRequest{})[0], 96);
  EXPECT_EQ(Pack(RegionHandedOver{})[0], 97);
  EXPECT_EQ(Pack(Fragment{7, 1, 3, "ab"}), "\x62\7\1\3\2ab");
  EXPECT_EQ(Pack(AcknowledgedRequest{7}), "\x63\7");
  EXPECT_EQ(Pack(AcknowledgedAnswer{7, 3, {}}), Bytes("\x64\7\3\0", 4));
  EXPECT_EQ(Pack(RegionHomeRequest{}), '\x65' + local::Pack(local::HomeRequest{}).substr(1));
  EXPECT_EQ(Pack(RegionHomeAnswer{}), '\x66' + local::Pack(local::HomeAnswer{}).substr(1));
  EXPECT_EQ(Pack(RegionPublication{}), '\x67' + local::Pack(local::Publication{}).substr(1));
  EXPECT_EQ(Pack(RegionHomeLog{}), '\x68' + local::Pack(local::HomeLogMessage{}).substr(1));
  EXPECT_EQ(Pack(RegionKeysUsed{}), '\x69' + local::Pack(local::KeysUsed{}).substr(1));
  EXPECT_EQ(Pack(RegionSubscriberCounts{}),
            '\x6a' + local::Pack(local::SubscriberCounts{}).substr(1));
  EXPECT_EQ(Pack(RegionResendRequest{}), '\x6b' + local::Pack(local::ResendRequest{}).substr(1));
  EXPECT_EQ(Pack(RegionKeyMoveCall{}), '\x6e' + local::Pack(local::KeyMoveCall{}).substr(1));
  EXPECT_EQ(Pack(RegionKeyMoveReport{}), '\x6f' + local::Pack(local::KeyMoveReport{}).substr(1));
  for (char tag = 0; tag < 64; ++tag)
    EXPECT_FALSE(UnpackWanMessage(Bytes(1, tag) + Bytes(3, '\1')));
}

// One of each that the audit between regions has, by name, with every field set.
std::map<std::string, WanMessage> AuditExamples() {
  const crdt::PartitionKey key{{1}, {2}};
  const local::LeafName leaf{key, 1023};
  constexpr Actor kOne = Actor::Of({2}, {1}, 1);
  constexpr Actor kTwo = Actor::Of({2}, {2}, 5);
  const crdt::Row row = crdt::Updated({}, {{kOne, 3}, {3 << 16}, "v", {}, {}});
  const crdt::RowUpdate update{Key("milk"), row, {{kOne, 1}, {kTwo, 2}}};
  crdt::PartitionSeen seen{key, Seen(kOne, 1, 40)};
  seen.seen.Add({kOne, 42});
  const local::Mend mend{"row", {5}, local::AuditCause::kContent, true};
  const local::RowPrint print{"row", {5}, true, row.context, {{{kOne, 3}, {6}, true}}};
  const PageCopies page{{leaf, "from"}, "to", {{8}}, {{1}, {2}}, {0, 1}, {{{print}, {0, 1}}}};
  return {{"roots_request", RootsRequest{7, {1}, 1, 2, {5}}},
          {"roots_answer", RootsAnswer{7, false, {{key, {8}}}}},
          {"sums_request", SumsRequest{7, {{key, {{{1}, {2}}}}}, {{leaf, {5}}}}},
          {"sums_answer", SumsAnswer{7, {{key, 31, {{{1}, {2}}}}}, {leaf}}},
          {"copies_request",
           CopiesRequest{7, {{{leaf, "from"}, "to", {{8}}}}, {{mend, update}}, {{{2}, {"row"}}}}},
          {"copies_answer",
           CopiesAnswer{7, {page}, {{{2}, {{key, seen.seen, seen.seen}}}}, {"row"}, {update}}}};
}

std::string HexOfBody(const Bytes& body) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char c : body) {
    const auto byte = static_cast<unsigned char>(c);
    text += {kDigits[byte >> 4], kDigits[byte & 15]};
  }
  return text;
}

// Maps the names in a golden file to their bytes in hex.
std::map<std::string, std::string> GoldenHex(const char* file) {
  std::ifstream in(file);
  std::map<std::string, std::string> golden;
  for (std::string line; std::getline(in, line);) {
    std::istringstream fields(line);
    std::string name, hex;
    fields >> name;
    while (name != "#" && fields >> hex) {
      if (hex != "|") golden[name] += hex;
    }
  }
  return golden;
}

TEST(WanMessagesTest, MessagesAreAsRelease03SentThem) {
  const auto golden = GoldenHex(MERIDIAN_GOLDEN_DIR "/wan_messages_format3.txt");
  const std::map<std::string, WanMessage> examples = WanExamples();
  ASSERT_FALSE(golden.empty());
  for (const auto& [name, hex] : golden) EXPECT_EQ(HexOfBody(Pack(examples.at(name))), hex) << name;
}

TEST(WanMessagesTest, PageStreamsKeepTheirBytes) {
  const crdt::PartitionKey key{kEverywhere, {3}};
  const std::vector<local::RefillsFrom> refills{{Node(2), {key}}};
  const local::FillRows page{.id = 7,
                             .key = key,
                             .page = local::FillPage{"to"},
                             .streamed = {"after", crdt::IntervalSet({2, 9})}};
  const std::map<std::string, std::string> found{
      {"fill_request", HexOfBody(local::Pack(local::FillRequest{
                           .id = 7, .key = key, .stream = {8, 9, true, {{3, {4}}}}}))},
      {"fill_rows", HexOfBody(local::Pack(page))},
      {"seen_report", HexOfBody(local::Pack(local::SeenReport{.refills = {refills, 5}}))},
      {"log_read", HexOfBody(local::Pack(local::LogRead{7, {}, {key}}))},
      {"held_dots", HexOfBody(Pack(HeldDots{{kUs}, {}, refills}))}};
  EXPECT_EQ(found, GoldenHex(MERIDIAN_GOLDEN_DIR "/page_messages_format5.txt"));
  EXPECT_EQ(Encode(*Decode<local::OpaqueFillRows>(Encode(page))), Encode(page));
}

TEST(WanMessagesTest, MessagesOfTheAuditAreAsTheyEverWere) {
  const auto golden = GoldenHex(MERIDIAN_GOLDEN_DIR "/region_audit_messages.txt");
  std::map<std::string, std::string> found;
  for (const auto& [name, message] : AuditExamples()) {
    const Bytes body = Pack(message);
    found[name] = HexOfBody(body);
    EXPECT_EQ(Pack(*UnpackWanMessage(body)), body) << name;
    for (std::size_t size = 1; size < body.size(); ++size) {
      EXPECT_FALSE(UnpackWanMessage(ByteView(body).substr(0, size))) << name << ' ' << size;
    }
  }
  EXPECT_EQ(found, golden);
}

TEST(WanMessagesTest, CopiesThatNobodyToldOfAreCorrupt) {
  PageCopies page{{}, {}, {}, {{1}}, {0}, {{{local::RowPrint{}}, {2}}}};
  EXPECT_FALSE(UnpackWanMessage(Pack(CopiesAnswer{7, {page}, {}, {}, {}})));
  page.rows[0].of = {1, 1};
  EXPECT_FALSE(UnpackWanMessage(Pack(CopiesAnswer{7, {page}, {}, {}, {}})));
  page.rows[0].of = {1};
  EXPECT_TRUE(UnpackWanMessage(Pack(CopiesAnswer{7, {page}, {}, {}, {}})));
}

TEST(WanMessagesTest, WhatNoPeerSendsIsRefused) {
  EXPECT_FALSE(UnpackWanMessage(""));
  EXPECT_EQ(UnpackWanMessage(Bytes(1, 127)).error().code, ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(UnpackWanMessage(Bytes(1, 127)).error().code, ErrorCode::kUnsupportedVersion);
  const Bytes body = Pack(Batch{7, 3, {Written(Key("milk"), {kA, 5})}});
  for (std::size_t size = 1; size < body.size(); ++size) {
    EXPECT_FALSE(UnpackWanMessage(ByteView(body).substr(0, size))) << size;
  }
  EXPECT_FALSE(UnpackWanMessage(body + '\0'));
}

}  // namespace
}  // namespace meridian::wan

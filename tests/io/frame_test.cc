#include "io/zmq/frame.h"

#include <gtest/gtest.h>

#include "base/codec.h"
#include "base/random.h"

namespace meridian::io {
namespace {

constexpr ProcessId kSender{{2}, Role::kGateway, 300};

Bytes PeerFrameOf(const std::vector<Bytes>& bodies) {
  return EncodePeerFrame("sys", 9, kSender, bodies);
}

TEST(FrameTest, APeerFrameIsReadBackAsItWasWritten) {
  const std::vector<Bytes> bodies{"one", "", Bytes("\0\xff", 2), Bytes(100'000, 'x')};
  const Result<PeerFrame> frame = DecodePeerFrame(PeerFrameOf(bodies));
  ASSERT_TRUE(frame);
  EXPECT_EQ(frame->system, "sys");
  EXPECT_EQ(frame->view, 9U);
  EXPECT_EQ(frame->from, kSender);
  EXPECT_EQ(frame->bodies, bodies);
}

TEST(FrameTest, AClientFrameIsReadBackAsItWasWritten) {
  const std::vector<ClientItem> items{{7, "get"}, {UINT64_MAX, ""}};
  const Bytes bytes = EncodeClientFrame(FrameKind::kAnswers, "sys", {3}, items);
  const Result<ClientFrame> frame = DecodeClientFrame(FrameKind::kAnswers, bytes);
  ASSERT_TRUE(frame);
  EXPECT_EQ(frame->system, "sys");
  EXPECT_EQ(frame->epoch, Epoch{3});
  ASSERT_EQ(frame->items.size(), 2U);
  EXPECT_EQ(frame->items[0].id, 7U);
  EXPECT_EQ(frame->items[0].body, "get");
  EXPECT_EQ(frame->items[1].id, UINT64_MAX);
}

TEST(FrameTest, TheBytesOfTheFirstVersionNeverChange) {
  const std::vector<Bytes> bodies{"ab", ""};
  EXPECT_EQ(PeerFrameOf(bodies)[2], kNewestProtocol);
  EXPECT_EQ(EncodePeerFrame("sys", 9, kSender, bodies, {.ours = 2}),
            Bytes("\x01\x01\x02\x03sys\x09\x02\x01\xac\x02\x02\x02"
                  "ab\x00",
                  17));
  const std::vector<ClientItem> items{{300, "q"}};
  EXPECT_EQ(EncodeClientFrame(FrameKind::kRequests, "sys", {1}, items),
            Bytes("\x01\x02\x02\x03sys\x01\x01\xac\x02\x01q", 13));
}

TEST(FrameTest, AFrameThatIsCutShortAnywhereIsCorrupt) {
  const std::vector<Bytes> bodies{"one", "three"};
  const Bytes peers = PeerFrameOf(bodies);
  for (std::size_t size = 0; size < peers.size(); ++size) {
    EXPECT_FALSE(DecodePeerFrame(ByteView(peers).substr(0, size))) << size;
  }
  const std::vector<ClientItem> items{{1, "one"}, {2, "three"}};
  const Bytes client = EncodeClientFrame(FrameKind::kRequests, "sys", {1}, items);
  for (std::size_t size = 0; size < client.size(); ++size) {
    EXPECT_FALSE(DecodeClientFrame(FrameKind::kRequests, ByteView(client).substr(0, size))) << size;
  }
}

TEST(FrameTest, BytesLeftOverAreCorrupt) {
  const std::vector<Bytes> bodies{"one"};
  EXPECT_FALSE(DecodePeerFrame(PeerFrameOf(bodies) + "xy"));
  EXPECT_FALSE(DecodePeerFrame(PeerFrameOf(bodies) + '\0'));
}

TEST(FrameTest, AMarkFollowsTheBodies) {
  const std::vector<Bytes> bodies{"one"};
  const Bytes marked = EncodePeerFrame("sys", 9, kSender, bodies, {}, 300);
  EXPECT_EQ(marked, PeerFrameOf(bodies) + "\xac\x02");
  EXPECT_EQ(DecodePeerFrame(marked)->mark, 300U);
  EXPECT_EQ(DecodePeerFrame(PeerFrameOf(bodies))->mark, 0U);
}

TEST(FrameTest, AnotherVersionIsNotTakenForCorruption) {
  const std::vector<Bytes> bodies{"one"};
  Bytes bytes = PeerFrameOf(bodies);
  bytes[0] = kNewestProtocol + 1;
  const Result<PeerFrame> frame = DecodePeerFrame(bytes);
  ASSERT_FALSE(frame);
  EXPECT_EQ(frame.error().code, ErrorCode::kUnsupportedVersion);
}

TEST(FrameTest, LargeBodiesAreCompressedForWhoUnderstandsIt) {
  const std::vector<Bytes> bodies{"one", Bytes(kCompressedFrom, 'x')};
  const auto written = [&](Protocol ours, Protocol theirs) {
    return EncodePeerFrame("sys", 9, kSender, bodies, {ours, theirs});
  };
  const Bytes compressed = written(2, 2);
  EXPECT_LT(compressed.size(), 1000U);
  const Result<PeerFrame> frame = DecodePeerFrame(compressed);
  ASSERT_TRUE(frame);
  EXPECT_EQ(frame->bodies, bodies);
  EXPECT_EQ(DecodePeerFrame(compressed, 1).error().code, ErrorCode::kUnsupportedVersion);
  for (const Bytes& plain : {written(1, 2), written(2, 1)}) {
    EXPECT_GT(plain.size(), kCompressedFrom);
    EXPECT_TRUE(DecodePeerFrame(plain, 1));
  }
  EXPECT_EQ(DecodePeerFrame(written(1, 2))->speaks, 1);
}

TEST(FrameTest, WhatDoesNotBecomeShorterIsSentAsItIs) {
  Random random(1);
  Bytes noise;
  while (noise.size() < kCompressedFrom) noise += static_cast<char>(random.Next());
  const Bytes frame = EncodePeerFrame("sys", 9, kSender, std::vector<Bytes>{noise}, {2, 2});
  EXPECT_TRUE(DecodePeerFrame(frame, 1));
}

TEST(FrameTest, AFrameOfAnotherKindIsRefused) {
  const Bytes answers = EncodeClientFrame(FrameKind::kAnswers, "sys", {1}, {});
  EXPECT_FALSE(DecodeClientFrame(FrameKind::kRequests, answers));
  EXPECT_FALSE(DecodePeerFrame(answers));
}

TEST(FrameTest, ARoleThatDoesNotExistIsCorrupt) {
  const std::vector<Bytes> bodies{"one"};
  Bytes bytes = PeerFrameOf(bodies);
  ASSERT_EQ(bytes[9], 1);
  bytes[9] = 2;
  EXPECT_FALSE(DecodePeerFrame(bytes));
}

// It is logged, and compared with ours.
TEST(FrameTest, ASystemThatNoTopologyCouldNameIsCorrupt) {
  const std::vector<Bytes> bodies{"one"};
  for (const std::string& name : {std::string(33, 'x'), std::string("a\nb"), std::string("A")}) {
    EXPECT_FALSE(DecodePeerFrame(EncodePeerFrame(name, 9, kSender, bodies))) << name;
    EXPECT_FALSE(DecodeClientFrame(FrameKind::kAnswers,
                                   EncodeClientFrame(FrameKind::kAnswers, name, {1}, {})))
        << name;
  }
}

TEST(FrameTest, MoreItemsThanAreAllowedAreRefusedThoughTheBytesAreThere) {
  Bytes bytes("\x01\x01\x01\x00\x01\x01\x00\x01", 8);
  codec::Writer writer(bytes);
  writer.Varint(kFrameItemsMax + 1);
  bytes.append(kFrameItemsMax + 1, '\0');
  EXPECT_FALSE(DecodePeerFrame(bytes));
}

TEST(FrameTest, ItemsArePackedUpToTheGoalButNeverNone) {
  const std::vector<Bytes> bodies{Bytes(100, 'a'), Bytes(100, 'b'), Bytes(5000, 'c')};
  const auto fit = [](std::span<const Bytes> rest, std::size_t goal) {
    return ItemsForFrame(rest, goal, [](const Bytes& body) { return body.size(); });
  };
  EXPECT_EQ(fit(bodies, 1 << 20), 3U);
  EXPECT_EQ(fit(bodies, 300), 2U);
  EXPECT_EQ(fit(bodies, 10), 1U);
  EXPECT_EQ(fit({}, 10), 0U);
}

}  // namespace
}  // namespace meridian::io

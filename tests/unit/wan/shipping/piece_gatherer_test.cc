#include "wan/shipping/piece_gatherer.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

constexpr ProcessId kSender{kEu, Role::kGateway, 1};

class PieceGathererTest : public ::testing::Test {
 protected:
  using Outcome = PieceGatherer::Outcome;

  BatchPiece Piece(std::size_t from, std::size_t to, std::uint64_t number = 3) const {
    return {7, number, packed.size(), from, packed.substr(from, to - from)};
  }
  Outcome Take(Duration at, const BatchPiece& piece) {
    return gatherer.Take(At(at).monotonic, kSender, piece);
  }
  static bool IsNothing(const Outcome& outcome) { return outcome.index() == 0; }

  const Batch batch{7, 3, {Written(Key("large"), {kA, 5}, Bytes(200'000, 'v'))}};
  const Bytes packed = Pack(batch);
  PieceGatherer gatherer;
};

TEST_F(PieceGathererTest, TheLastPieceGivesTheBatch) {
  EXPECT_TRUE(IsNothing(Take(0s, Piece(0, 90'000))));
  EXPECT_TRUE(IsNothing(Take(1s, Piece(90'000, 150'000))));
  EXPECT_EQ(gatherer.bytes(), packed.size());
  const Outcome whole = Take(2s, Piece(150'000, packed.size()));
  ASSERT_TRUE(std::holds_alternative<Batch>(whole));
  EXPECT_EQ(std::get<Batch>(whole).rows, batch.rows);
  EXPECT_EQ(std::get<Batch>(whole).number, batch.number);
  EXPECT_EQ(gatherer.bytes(), 0U);
}

TEST_F(PieceGathererTest, AGapIsAskedAboutOnceAndWhatCameBeforeItIsKept) {
  Take(0s, Piece(0, 60'000));
  const Outcome gap = Take(0s, Piece(120'000, 180'000));
  ASSERT_TRUE(std::holds_alternative<PiecesWanted>(gap));
  EXPECT_EQ(std::get<PiecesWanted>(gap).from, 60'000U);
  EXPECT_EQ(std::get<PiecesWanted>(gap).number, 3U);
  EXPECT_TRUE(IsNothing(Take(100ms, Piece(180'000, packed.size()))));
  EXPECT_FALSE(IsNothing(Take(2s, Piece(180'000, packed.size())))) << "the question was lost";
  EXPECT_TRUE(IsNothing(Take(2s, Piece(60'000, 120'000))));
  EXPECT_TRUE(std::holds_alternative<Batch>(Take(2s, Piece(120'000, packed.size()))));
}

TEST_F(PieceGathererTest, ANewProcessAsksFromTheBeginning) {
  const Outcome first = Take(0s, Piece(120'000, 180'000));
  ASSERT_TRUE(std::holds_alternative<PiecesWanted>(first));
  EXPECT_EQ(std::get<PiecesWanted>(first).from, 0U);
}

TEST_F(PieceGathererTest, RepeatedAndOverlappingPiecesChangeNothing) {
  Take(0s, Piece(0, 100'000));
  EXPECT_TRUE(IsNothing(Take(0s, Piece(0, 100'000))));
  EXPECT_TRUE(std::holds_alternative<Batch>(Take(0s, Piece(50'000, packed.size()))));
}

TEST_F(PieceGathererTest, KeepsNoMoreThanItsBoundWhateverIsSent) {
  for (std::uint64_t number = 1; number <= 100; ++number) {
    BatchPiece piece = Piece(0, 1000, number);
    piece.size = 23 << 20;
    Take(0s, piece);
    EXPECT_LE(gatherer.bytes(), 161U << 20);
  }
  BatchPiece endless = Piece(0, 1000, 101);
  endless.size = UINT64_MAX;
  EXPECT_TRUE(IsNothing(Take(0s, endless)));
  EXPECT_TRUE(IsNothing(Take(0s, Piece(0, packed.size(), 102)))) << "there is no room for it";
}

TEST_F(PieceGathererTest, WhatWasGivenUpIsForgotten) {
  Take(0s, Piece(0, 1000));
  Take(20s, Piece(0, 1000, 4));
  gatherer.Tick(At(31s).monotonic);
  EXPECT_EQ(gatherer.bytes(), packed.size());
  gatherer.Tick(At(51s).monotonic);
  EXPECT_EQ(gatherer.bytes(), 0U);
}

TEST_F(PieceGathererTest, WhatIsNoBatchIsDropped) {
  BatchPiece nonsense{7, 3, 8, 0, "nonsense"};
  EXPECT_TRUE(IsNothing(Take(0s, nonsense)));
  EXPECT_EQ(gatherer.bytes(), 0U);
  BatchPiece beyond{7, 3, 8, 4, "beyond the end"};
  EXPECT_FALSE(std::holds_alternative<Batch>(Take(0s, beyond)));
}

}  // namespace
}  // namespace meridian::wan

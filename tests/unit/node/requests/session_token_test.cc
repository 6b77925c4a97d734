#include "node/requests/session_token.h"

#include <gtest/gtest.h>

#include "sim/world/sim_signer.h"

namespace meridian::node {
namespace {

const SessionToken kMoved{
    {{{1}, {{RegionId{1}, 5000}, {RegionId{2}, 4000}}}, {{3}, {{RegionId{3}, 6000}}}}};

TEST(SessionTokenTest, IsReadInEveryRegion) {
  const sim::SimSigner signer;
  const Bytes text = SealSession(kMoved, signer);
  const auto opened = OpenSession(text, signer);
  ASSERT_TRUE(opened) << opened.error().message;
  EXPECT_EQ(*opened, kMoved);
}

TEST(SessionTokenTest, SeveralCountTogether) {
  const sim::SimSigner signer;
  const SessionToken earlier{{{{1}, {{RegionId{1}, 4000}, {RegionId{2}, 7000}}}}};
  const auto both =
      OpenSession(SealSession(kMoved, signer) + "," + SealSession(earlier, signer), signer);
  ASSERT_TRUE(both) << both.error().message;
  SessionToken wanted = kMoved;
  wanted.served[0].until[{2}] = 7000;
  EXPECT_EQ(*both, wanted);
}

TEST(SessionTokenTest, IsSmall) {
  SessionToken token;
  for (std::uint16_t in = 1; in <= 3; ++in) {
    token.served.push_back({{in}, {}});
    for (std::uint16_t from = 1; from <= 3; ++from)
      token.served.back().until[{from}] = 1797854152000;
  }
  EXPECT_LT(SealSession(token, sim::SimSigner()).size(), 130U);
}

TEST(SessionTokenTest, WhatNobodyGaveOutIsRefused) {
  const sim::SimSigner signer;
  Bytes text = SealSession(kMoved, signer);
  text[3] = text[3] == 'A' ? 'B' : 'A';
  for (const Bytes& wrong : {text, Bytes("new2"), Bytes("!"), Bytes(20'000, 'A')}) {
    const auto opened = OpenSession(wrong, signer);
    ASSERT_FALSE(opened);
    EXPECT_EQ(opened.error().code, ErrorCode::kInvalidArgument);
    EXPECT_NE(opened.error().message.find("begin a new one"), std::string::npos);
  }
}

}  // namespace
}  // namespace meridian::node

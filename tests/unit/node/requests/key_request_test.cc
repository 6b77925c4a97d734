#include "node/requests/key_request.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::node {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class KeyRequestTest : public ::testing::Test {
 protected:
  const topology::Ring ring{ThreeRegions(), Node(1)};
  const PlainSigner signer;
};

TEST_F(KeyRequestTest, HasThePlaceOfItsKey) {
  KeyRequest request{api::Put{{"fast", "key"}, "value"}};
  ASSERT_FALSE(Resolve(ring, signer, request));
  EXPECT_EQ(request.token, request.row.token());
  EXPECT_EQ(request.row.key, "key");
  EXPECT_EQ(request.row.space, NamespaceId{2});
  EXPECT_EQ(request.partition, PlaceOf(ring, {"fast", "key"}));
  EXPECT_EQ(request.list, ring.ListOf(request.partition));
  EXPECT_FALSE(request.read);
}

TEST_F(KeyRequestTest, KnowsWhatItsClientHadRead) {
  const crdt::RowKey row = Key("key", kEverywhere);
  crdt::ContextToken token;
  token.own = {kA, 3};
  const Bytes context = crdt::SealToken(token, row, signer);
  KeyRequest request{api::Delete{{"default", "key"}, context}};
  ASSERT_FALSE(Resolve(ring, signer, request));
  EXPECT_EQ(request.read.value().own, token.own);
  KeyRequest of_other{api::Delete{{"default", "other"}, context}};
  EXPECT_EQ(Resolve(ring, signer, of_other).value().status, api::Status::kBadRequest);
}

TEST_F(KeyRequestTest, WhatCannotBeServedIsRefused) {
  KeyRequest request{api::Get{{"nothing", "key"}}};
  EXPECT_EQ(Resolve(ring, signer, request).value().status, api::Status::kBadRequest);
}

TEST_F(KeyRequestTest, DeletesNeedLessRoomThanPuts) {
  EXPECT_EQ(LeastRoomFor(api::Get{}), DiskRoom::kNone);
  EXPECT_EQ(LeastRoomFor(api::Delete{}), DiskRoom::kScarce);
  EXPECT_EQ(LeastRoomFor(api::Put{}), DiskRoom::kPlenty);
}

}  // namespace
}  // namespace meridian::node

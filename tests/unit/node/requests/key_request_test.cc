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
  auto resolved = Resolve(ring, signer, api::Put{{"fast", "key"}, "value"});
  const auto* request = std::get_if<KeyRequest>(&resolved);
  ASSERT_NE(request, nullptr);
  EXPECT_EQ(request->row.key, "key");
  EXPECT_EQ(request->row.space, NamespaceId{2});
  EXPECT_EQ(request->partition, PlaceOf(ring, {"fast", "key"}));
  EXPECT_EQ(request->list, ring.ListOf(request->partition));
  EXPECT_FALSE(request->read);
}

TEST_F(KeyRequestTest, KnowsWhatItsClientHadRead) {
  const crdt::RowKey row = Key("key", kEverywhere);
  crdt::ContextToken token;
  token.own = {kA, 3};
  const Bytes context = crdt::SealToken(token, row, signer);
  auto resolved = Resolve(ring, signer, api::Delete{{"default", "key"}, context});
  ASSERT_TRUE(std::holds_alternative<KeyRequest>(resolved));
  EXPECT_EQ(std::get<KeyRequest>(resolved).read->own, token.own);
  resolved = Resolve(ring, signer, api::Delete{{"default", "other"}, context});
  ASSERT_TRUE(std::holds_alternative<api::ClientAnswer>(resolved)) << "it is of another key";
  EXPECT_EQ(std::get<api::ClientAnswer>(resolved).status, api::Status::kBadRequest);
}

TEST_F(KeyRequestTest, WhatCannotBeServedIsRefused) {
  const auto resolved = Resolve(ring, signer, api::Get{{"nothing", "key"}});
  ASSERT_TRUE(std::holds_alternative<api::ClientAnswer>(resolved));
  EXPECT_EQ(std::get<api::ClientAnswer>(resolved).status, api::Status::kBadRequest);
}

TEST_F(KeyRequestTest, DeletesNeedLessRoomThanPuts) {
  EXPECT_EQ(LeastRoomFor(api::Get{}), DiskRoom::kNone);
  EXPECT_EQ(LeastRoomFor(api::Delete{}), DiskRoom::kScarce);
  EXPECT_EQ(LeastRoomFor(api::Put{}), DiskRoom::kPlenty);
}

}  // namespace
}  // namespace meridian::node

#include "local/admin/admin_gossip.h"

#include "unit/local/admin/admin_fixture.h"

namespace meridian::local {
namespace {

class AdminGossipTest : public AdminFixture {};

TEST_F(AdminGossipTest, IsSilentUntilThereIsARecordAndThenTellsOnePeerASecond) {
  EXPECT_EQ(log_.NextDeadline(), kNever);
  log_.gossip().Publish(AdminSet::kRevocations, "id", "");
  EXPECT_THAT(NumbersOf(SentOf<AdminRecords>(node_.End())), testing::ElementsAre(2, 3));
  for (const int ms : {0, 500, 1000}) log_.Tick(At(ms));
  EXPECT_EQ(SentOf<AdminDigests>(node_.End()).size(), 2U);
}

TEST_F(AdminGossipTest, TakesNothingFromARegionOutsideTheSystem) {
  const Bytes body = Pack(AdminRecords{AdminSet::kRevocations, true, {{"id", ""}}});
  EXPECT_TRUE(log_.gossip().Take(At(0), {{{9}, Role::kGateway, 1}, NodeOf(1), body}));
  EXPECT_TRUE(log_.revoked().empty());
  EXPECT_TRUE(log_.gossip().Take(At(0), {{{2}, Role::kGateway, 1}, NodeOf(1), body}));
  EXPECT_TRUE(log_.revoked().contains("id"));
}

}  // namespace
}  // namespace meridian::local

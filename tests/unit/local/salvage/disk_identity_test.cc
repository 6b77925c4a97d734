#include "local/salvage/disk_identity.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class DiskIdentityTest : public testing::Test {
 protected:
  static Bytes OwnerRecord(const DiskOwner& owner, Format format) {
    const MemoryDisk empty;
    Turn turn(NodeOf(1), empty);
    ClaimDisk(turn, owner);
    SetDiskFormat(turn, owner, format);
    MemoryDisk disk;
    disk.Apply(turn.Take().writes);
    return **disk.Get(Column::kMeta, kOwnerKey);
  }
  static Bytes ViewRecord(std::uint64_t number) {
    topology::View view = topology::FirstView(SmallTopology(), {});
    view.number = number;
    return EncodeVersioned(1, view);
  }
  Bytes Kept(ByteView key) const {
    MemoryDisk disk;
    disk.Apply({{1}, identity_.Records()});
    return disk.Get(Column::kMeta, key)->value_or("none");
  }

  const DiskOwner self_ = DiskOwner::Of(SmallTopology(), NodeOf(1));
  DiskIdentity identity_{self_};
};

TEST_F(DiskIdentityTest, TheNewestStateOfEachRecordWinsInAnyOrder) {
  for (const std::uint32_t number : {2U, 7U, 4U}) {
    identity_.Offer({"view", ViewRecord(number)});
    identity_.Offer({"incarnation", EncodeVersioned(1, number)});
    identity_.Offer({"owner", OwnerRecord(self_, number == 7 ? kNewestFormat : kOldestFormat)});
  }
  EXPECT_EQ(Kept("view"), ViewRecord(7));
  EXPECT_EQ(Kept("incarnation"), EncodeVersioned(1, std::uint32_t{7}));
  EXPECT_EQ(Kept("owner"), OwnerRecord(self_, kNewestFormat));
  EXPECT_TRUE(identity_.is_own());
}

TEST_F(DiskIdentityTest, GarbageAndAllOtherRecordsAreLeftBehind) {
  for (const char* key : {"view", "incarnation", "owner"}) identity_.Offer({key, "\x01\xff"});
  identity_.Offer({"mark", EncodeVersioned(1, std::uint64_t{5})});
  EXPECT_TRUE(identity_.Records().empty());
  EXPECT_TRUE(identity_.is_own());
}

TEST_F(DiskIdentityTest, AnotherOwnerIsRememberedWhateverFollows) {
  DiskOwner other = self_;
  other.system = "staging";
  identity_.Offer({"owner", OwnerRecord(other, kOldestFormat)});
  identity_.Offer({"owner", OwnerRecord(self_, kOldestFormat)});
  EXPECT_FALSE(identity_.is_own());
}

TEST_F(DiskIdentityTest, TheCopyStandsInUnlessItIsDamagedItself) {
  const WriteBatch batch{{1},
                         {{Column::kMeta, "owner", OwnerRecord(self_, kOldestFormat)},
                          {Column::kMeta, "view", ViewRecord(3)}}};
  EXPECT_TRUE(ChangesIdentity(batch));
  EXPECT_FALSE(ChangesIdentity({{1}, {{Column::kMeta, "mark", ""}, {Column::kData, "view", ""}}}));
  MemoryDisk disk;
  disk.Apply(batch);
  const Bytes copy = *CopyOfIdentity(disk);
  Bytes damaged = copy;
  damaged[5] = 'X';
  identity_.OfferCopy(damaged);
  EXPECT_TRUE(identity_.is_own() && identity_.Records().empty());
  identity_.OfferCopy(copy);
  EXPECT_TRUE(identity_.has_owner());
  EXPECT_EQ(Kept("view"), ViewRecord(3));
}

}  // namespace
}  // namespace meridian::local

#include "local/transfer/disk_owner.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class DiskOwnerTest : public ::testing::Test {
 protected:
  DiskOwnerTest() {
    Turn turn(NodeOf(1), disk);
    ClaimDisk(turn, self);
    disk.Apply(turn.Take().writes);
  }
  std::string Refusal(const DiskOwner& owner) {
    const Result<Done> own = RequireOwnDisk(disk, owner);
    return own ? "" : own.error().message;
  }

  const DiskOwner self = DiskOwner::Of(SmallTopology(), NodeOf(1));
  MemoryDisk disk;
};

TEST_F(DiskOwnerTest, ANodeStartsOnItsOwnDiskWhateverItsNameIs) {
  EXPECT_EQ(Refusal(self), "");
  DiskOwner renamed = self;
  renamed.name = "first";
  EXPECT_EQ(Refusal(renamed), "");
}

TEST_F(DiskOwnerTest, AnEmptyDiskIsAnybodys) {
  EXPECT_TRUE(RequireOwnDisk(MemoryDisk(), self));
}

TEST_F(DiskOwnerTest, TheDiskOfAnotherSystemIsRefusedWithBothNames) {
  DiskOwner other = self;
  other.system = "production";
  const std::string refusal = Refusal(other);
  EXPECT_NE(refusal.find("of system \"test\""), std::string::npos) << refusal;
  EXPECT_NE(refusal.find("of system \"production\""), std::string::npos) << refusal;
}

TEST_F(DiskOwnerTest, TheDiskOfAnotherNodeIsRefused) {
  DiskOwner exchanged = self;
  exchanged.node = {2};
  EXPECT_NE(Refusal(exchanged), "");
  DiskOwner elsewhere = self;
  elsewhere.region = {2};
  EXPECT_NE(Refusal(elsewhere), "");
}

TEST_F(DiskOwnerTest, WhoHasClaimedItKeepsIt) {
  Turn turn(NodeOf(2), disk);
  ClaimDisk(turn, DiskOwner::Of(SmallTopology(), NodeOf(2)));
  disk.Apply(turn.Take().writes);
  EXPECT_EQ(Refusal(self), "");
}

// Its rows lie where nobody looks for them any more.
TEST_F(DiskOwnerTest, ADiskThatNamesNobodyAndIsNotEmptyIsRefused) {
  MemoryDisk old;
  old.Apply({{1}, {{Column::kMeta, "incarnation", "x"}}});
  const Result<Done> own = RequireOwnDisk(old, self);
  ASSERT_FALSE(own);
  EXPECT_NE(own.error().message.find("meridian migrate"), std::string::npos);
}

TEST_F(DiskOwnerTest, ADiskKeepsTheFormatThatItHasLearned) {
  Turn turn(NodeOf(1), disk);
  EXPECT_EQ(ClaimDisk(turn, self), kNoFormat);
  for (const Format format : {kOldestFormat, Format{3}}) {
    SetDiskFormat(turn, self, format);
    disk.Apply(turn.Take().writes);
    EXPECT_EQ(ClaimDisk(turn, self), format);
    EXPECT_EQ(Refusal(self), "");
  }
  EXPECT_EQ(**disk.Get(Column::kMeta, "owner"), "\3\10\4test\1\1\4r1-1");
  SetDiskFormat(turn, self, 4);
  disk.Apply(turn.Take().writes);
  EXPECT_EQ(Refusal(self), "");
  EXPECT_EQ(**disk.Get(Column::kMeta, "owner"), "\4\2\4test\1\1\4r1-1");
  SetDiskFormat(turn, self, 5);
  disk.Apply(turn.Take().writes);
  EXPECT_EQ(Refusal(self), "");
  EXPECT_EQ(**disk.Get(Column::kMeta, "owner"), "\5\1\4test\1\1\4r1-1");
  SetDiskFormat(turn, self, kNewestFormat);
  disk.Apply(turn.Take().writes);
  EXPECT_EQ(ClaimDisk(turn, self), kNewestFormat);
  EXPECT_EQ(Refusal(self), "");
  EXPECT_TRUE((**disk.Get(Column::kMeta, "owner"))
                  .starts_with("\6" + Encode(kFormatRevision) + "\4test\1\1\4r1-1"));
}

TEST_F(DiskOwnerTest, ANewerFormatAndAnotherRevisionAreRefusedByName) {
  disk.Apply({{2}, {{Column::kMeta, "owner", "\7 whatever follows"}}});
  EXPECT_TRUE(Refusal(self).starts_with("has format 7, ")) << Refusal(self);
  disk.Apply({{3}, {{Column::kMeta, "owner", "\3\77 whatever follows"}}});
  EXPECT_TRUE(Refusal(self).starts_with("has revision 63 of format 3, ")) << Refusal(self);
}

}  // namespace
}  // namespace meridian::local

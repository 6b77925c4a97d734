// The procedures of docs/backup.md: their commands run as they stand.

#include <gmock/gmock.h>

#include <string>

#include "cli/backup/backup_folder.h"
#include "process/cluster.h"
#include "process/runbook.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;

class BackupManualTest : public testing::Test {
 protected:
  std::string Sh(const std::string& line, int code = 0) const {
    const Cluster::Ended ended = cluster_.Shell(line);
    EXPECT_EQ(ended.code, code) << line << '\n' << ended.output;
    return ended.output;
  }
  void WriteEveryType(const std::string& space) const {
    for (const char* const words :
         {"put ada first", "put login brief --ttl 3600", "counter add visits 7", "set add cart tea",
          "map put user name Ada"})
      Sh("meridian " + std::string(words) + " -r eu-west -n " + space);
  }
  void ExpectEveryType(const std::string& space, const std::string& region) const {
    const std::string place = " -n " + space + " -r " + region;
    EXPECT_THAT(Sh("meridian get ada" + place), HasSubstr("first"));
    EXPECT_THAT(Sh("meridian get login" + place), HasSubstr("expires in"));
    EXPECT_EQ(Sh("meridian counter get visits" + place), "7\n");
    Sh("meridian set has cart tea" + place);
    EXPECT_THAT(Sh("meridian map get user name" + place), HasSubstr("Ada"));
  }
  void Destroy(const std::string& region) const {
    Sh("for p in gw-1 1 2 3; do meridian dev kill " + region + "-$p; done; rm -r home/data/" +
       region + "-?");
  }

  Cluster cluster_{{"us-east", "eu-west"}};
  Runbook page_ = Runbook::OfManual("backup");
};

TEST_F(BackupManualTest, OneRegionAndThenAllAreRestoredAfterATakeOverWithCredentials) {
  Sh("sed -i 's/partitions: 64/partitions: 16/' topology.yaml");
  ASSERT_TRUE(cluster_.Up({"--encrypted"}));
  WriteEveryType("packages");
  page_.Run(cluster_, "Make a backup");
  Sh("sed -i -e 's/^epoch: 1/epoch: 2/' -e '/^limits/i\\  later: {id: 3, placement: everywhere}' "
     "topology.yaml && meridian topology apply topology.yaml --version 2");
  ASSERT_TRUE(
      Eventually([&] { return cluster_.Shell("meridian get x -n later -r eu-west").code == 1; }));
  WriteEveryType("later");
  Sh("for p in gw-1 1 2 3; do meridian dev kill us-east-$p; done");
  Sh("meridian topology take-over eu-west --alone && meridian dev up");
  Sh("meridian put ada oops -n packages -r eu-west");
  page_.Run(cluster_, "Undo a mistake");
  page_.Run(cluster_, "Make a backup");
  Sh("meridian put since yes -r us-east");

  Destroy("eu-west");
  page_.Run(cluster_, "Restore one region");
  ASSERT_FALSE(HasFailure());
  ExpectEveryType("later", "eu-west");
  Sh("meridian get since -r eu-west");

  Sh("meridian dev down && rm -r home/data/*");
  page_.Run(cluster_, "Restore all regions from nothing");
  ExpectEveryType("packages", "us-east");
  ExpectEveryType("later", "eu-west");
  Sh("meridian get since -r eu-west", 1);
}

TEST_F(BackupManualTest, ANamespaceIsRestoredIntoAnotherSystemAndAWrongRootIsFound) {
  Sh("sed -i 's/partitions: 64/partitions: 16/' topology.yaml");
  ASSERT_TRUE(cluster_.Up());
  WriteEveryType("packages");
  Sh("meridian put secret salary -r eu-west");
  page_.Run(cluster_, "Make a backup");
  Sh("meridian dev down --purge && sed -i -e 's/system: test/system: staging/' "
     "-e 's/partitions: 16/partitions: 32/' -e 's/default: {id: 1/default: {id: 2/' "
     "-e 's/packages: {id: 2/packages: {id: 1/' topology.yaml && ln -s topology.yaml staging.yaml");
  ASSERT_TRUE(cluster_.Up());
  EXPECT_THAT(Sh("meridian restore backups/eu-west", 2), HasSubstr("--namespace"));
  page_.Run(cluster_, "Restore a namespace into another system");
  ExpectEveryType("packages", "eu-west");
  Sh("meridian get secret -n packages -r eu-west", 1);
  Sh("meridian get secret -r eu-west", 1);

  Sh("meridian restore backups/eu-west --check --backup 99", 2);

  // Every checksum holds, but a file has dropped out of the chain.
  const cli::BackupFolder folder(cluster_.directory() + "/backups/eu-west");
  cli::Manifest manifest = folder.Open(folder.Latest().value()).value();
  manifest.files.pop_back();
  ASSERT_TRUE(folder.Complete(manifest));
  EXPECT_THAT(Sh("meridian restore backups/eu-west --check", 1), HasSubstr("its Merkle root"));
  Sh("rm backups/us-east/1/description");
  EXPECT_THAT(Sh("meridian restore backups/us-east --check", 1), HasSubstr("description"));
}

}  // namespace
}  // namespace meridian::process_tests

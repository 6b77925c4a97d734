#include "topology/start_file.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::topology {
namespace {

using testing::HasSubstr;
using testing::Not;

class StartFileTest : public ::testing::Test {
 protected:
  std::string Mismatch() const { return FileMismatch(file, in_force, "t.yaml").value_or(""); }
  void AddNamespace(Topology& topology, const std::string& name) {
    topology.namespaces.push_back({{next_id_++}, name, test::kEverywhere});
  }

  Topology in_force = test::ThreeRegions();
  Topology file = in_force;

 private:
  std::uint16_t next_id_ = 10;
};

TEST_F(StartFileTest, NothingIsSaidWhenBothAreTheSame) {
  EXPECT_EQ(Mismatch(), "");
  in_force.epoch = {3};
  EXPECT_EQ(Mismatch(), "") << "what was taken back leaves a higher number";
}

TEST_F(StartFileTest, AnEditedFileSaysWhatDiffersAndHowItIsApplied) {
  AddNamespace(file, "carts");
  EXPECT_EQ(Mismatch(),
            "the topology file differs from epoch 1, which the ring uses: namespace carts is "
            "added. To apply it, give it epoch 2: meridian topology apply t.yaml --version 2");
  file.epoch = {2};
  EXPECT_THAT(Mismatch(), HasSubstr("To apply it: meridian topology apply t.yaml --version 2"));
}

TEST_F(StartFileTest, WhatCannotBeAppliedIsNotAdvised) {
  file.partition_bits = 3;
  EXPECT_THAT(Mismatch(), HasSubstr("8 partitions instead of 4"));
  EXPECT_THAT(Mismatch(), HasSubstr("the number of partitions is fixed"));
  EXPECT_THAT(Mismatch(), Not(HasSubstr("topology apply")));
}

TEST_F(StartFileTest, AnOldFileIsToBeReplacedAndNotApplied) {
  AddNamespace(in_force, "carts");
  in_force.epoch = {4};
  EXPECT_THAT(Mismatch(), HasSubstr("Since then: namespace carts is added"));
  EXPECT_THAT(Mismatch(), Not(HasSubstr("topology apply")));
}

TEST_F(StartFileTest, OfManyDifferencesAFewAreNamed) {
  for (const char* name : {"a", "b", "c", "d", "e", "f"}) AddNamespace(file, name);
  EXPECT_THAT(Mismatch(), HasSubstr("namespace d is added; and 2 more."));
}

TEST_F(StartFileTest, ALaterEpochWaitsUntilTheOthersHaveSpoken) {
  AddNamespace(file, "carts");
  file.epoch = {2};
  StartFile start(file);
  EXPECT_FALSE(start.Compare(in_force, false));
  EXPECT_TRUE(start.Compare(in_force, true));
  EXPECT_FALSE(start.Compare(in_force, true)) << "once";
}

}  // namespace
}  // namespace meridian::topology

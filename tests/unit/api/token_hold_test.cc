#include "api/token_hold.h"

#include <gtest/gtest.h>

#include <initializer_list>

namespace meridian::api {
namespace {

TEST(TokenHoldTest, AnOperatorWaitsOnlyAtFirst) {
  for (const Command& command : std::initializer_list<Command>{
           GetStatus{}, GetTopology{}, AdmitClients{}, RestoreLayout{}, RevokeToken{"id"}}) {
    EXPECT_TRUE(IsHeld(command, TokenHold::kAll));
    EXPECT_FALSE(IsHeld(command, TokenHold::kAllButRepairs));
  }
}

TEST(TokenHoldTest, ARestoreFindsTheReplicasButReadsNoRows) {
  ReadRootedBackup read;
  for (const bool with_rows : {false, true}) {
    read.with_rows = with_rows;
    EXPECT_EQ(IsHeld(read, TokenHold::kAllButRepairs), with_rows);
  }
}

TEST(TokenHoldTest, KeysAndEventsWaitUntilTheRevocationsAreKnown) {
  for (const Command& command : std::initializer_list<Command>{
           Get{}, Put{}, ListKeys{}, GetCopy{}, GetHotKeys{}, GetEvents{}, ReadBackup{}}) {
    EXPECT_TRUE(IsHeld(command, TokenHold::kAllButRepairs));
    EXPECT_FALSE(IsHeld(command, TokenHold::kNone));
  }
}

}  // namespace
}  // namespace meridian::api

#include "api/restore_lease.h"

#include <gtest/gtest.h>

#include "api/access.h"
#include "api/admin_event.h"

namespace meridian::api {
namespace {

TEST(RestoreLeasesTest, ALeaseExcludesOthersUntilItEnds) {
  RestoreLeases leases;
  const Instant start{};
  const Instant renewed = start + kRestoreLease / 2;
  EXPECT_TRUE(leases.Serve(start, {"cache", 1}));
  EXPECT_FALSE(leases.Serve(start, {"cache", 2}));
  EXPECT_TRUE(leases.Serve(renewed, {"cache", 1}));
  EXPECT_FALSE(leases.Serve(renewed + kRestoreLease - Duration(1), {"cache", 2}));
  EXPECT_TRUE(leases.Serve(renewed + kRestoreLease, {"cache", 2}));
  EXPECT_FALSE(leases.Serve(renewed + kRestoreLease, {"cache", 1}));
}

TEST(RestoreLeasesTest, OnlyItsHolderReleasesALease) {
  RestoreLeases leases;
  EXPECT_TRUE(leases.Serve({}, {"cache", 1}));
  EXPECT_TRUE(leases.Serve({}, {"cache", 2, true}));
  EXPECT_FALSE(leases.Serve({}, {"cache", 2}));
  EXPECT_TRUE(leases.Serve({}, {"cache", 1, true}));
  EXPECT_TRUE(leases.Serve({}, {"cache", 2}));
}

TEST(RestoreLeasesTest, ALeaseForAllNamespacesOverlapsEach) {
  RestoreLeases leases;
  EXPECT_TRUE(leases.Serve({}, {"cache", 1}));
  EXPECT_TRUE(leases.Serve({}, {"carts", 2}));
  EXPECT_FALSE(leases.Serve({}, {"", 3}));
  const Instant later = Instant{} + kRestoreLease;
  EXPECT_TRUE(leases.Serve(later, {"", 3}));
  EXPECT_FALSE(leases.Serve(later, {"cache", 1}));
}

TEST(RestoreLeasesTest, ARequestNeedsTheRightToWriteAndIsNotLogged) {
  Grant grant;
  grant.role = Role::kWrite;
  grant.spaces = {"cache"};
  EXPECT_EQ(ObjectionTo(grant, LeaseNoteOf({"cache", 1})), "");
  EXPECT_NE(ObjectionTo(grant, LeaseNoteOf({"carts", 1})), "");
  EXPECT_NE(ObjectionTo(grant, LeaseNoteOf({"", 1})), "");
  grant.role = Role::kRead;
  EXPECT_NE(ObjectionTo(grant, LeaseNoteOf({"cache", 1})), "");
  EXPECT_FALSE(ActionOf(LeaseNoteOf({"cache", 1})));
  EXPECT_FALSE(LeaseRequestIn(NoteRestore{"/lease/"}));
}

}  // namespace
}  // namespace meridian::api

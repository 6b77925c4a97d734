#include "api/admin_event.h"

#include <gmock/gmock.h>

namespace meridian::api {
namespace {

template <class Group>
void AddEachCommand(std::vector<Command>& all) {
  if constexpr (kIsGroup<Group>) {
    [&]<class... Members>(std::variant<Members...>*) {
      (AddEachCommand<Members>(all), ...);
    }(static_cast<Group*>(nullptr));
  } else {
    all.emplace_back(Group{});
  }
}

TEST(AdminEventTest, WhatOnlyAdminsMayDoIsLoggedAndReadersCauseNoEvent) {
  std::vector<Command> all;
  AddEachCommand<AdminCommand>(all);
  std::vector<int> unlogged;
  for (const Command& command : all) {
    const auto may = [&](Role role) {
      return ObjectionTo({"a", role, {}, 0, "id"}, command).empty();
    };
    const int number = Visit([](const auto& one) { return int{one.kNumber}; }, command);
    EXPECT_FALSE(may(Role::kRead) && ActionOf(command)) << number;
    if (may(Role::kAdmin) && !may(Role::kWrite) && !ActionOf(command)) unlogged.push_back(number);
  }
  EXPECT_THAT(unlogged, testing::ElementsAre(GetComparison::kNumber, AnswerNotice::kNumber));
}

TEST(AdminEventTest, NoClientActsInAnothersNameOrRevokesItself) {
  const Grant admin{"admin", Role::kAdmin, {}, 0, "own"};
  EXPECT_NE(ObjectionTo(admin, Attributed{}), "");
  EXPECT_NE(ObjectionTo(admin, NoteCredentials{}), "");
  EXPECT_NE(ObjectionTo(admin, RevokeToken{"own"}), "");
  EXPECT_EQ(ObjectionTo(admin, RevokeToken{"other"}), "");
}

TEST(AdminEventTest, AnEventHasNoUsersKey) {
  EXPECT_EQ(ActionOf(BeginComparison{"eu", "carts", "ada", true})->detail,
            "with eu, namespace carts, keys with a prefix");
}

TEST(AdminEventTest, FindingTheReplicasIsNoBackup) {
  EXPECT_FALSE(ActionOf(ReadBackup{.with_rows = false}));
}

TEST(AdminEventTest, ACallerHasNoPort) {
  EXPECT_EQ(CallerOf({}, "127.0.0.1:80").host, "127.0.0.1");
  EXPECT_EQ(CallerOf({}, "[::1]:80").host, "::1");
  EXPECT_EQ(CallerOf({}, "::1").host, "::1");
}

}  // namespace
}  // namespace meridian::api

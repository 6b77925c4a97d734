// A user who moves between regions finds what he has written, and never less than he was shown.
//
// The schedules that break otherwise: (1) the link is slow, and the user is faster than his write.
// (2) The region that he comes from is cut off, and nobody can tell what it had: he has to be told
// that, not an older value. (3) A node's clock is behind that of the gateway that says up to when
// all was shipped.

#include <gmock/gmock.h>

#include <map>

#include "base/random.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class SessionsTest : public testing::Test {
 protected:
  // One user, with the session of the last answer.
  struct User {
    Bytes session{api::kNewSession};
  };
  api::OnKey On(const User& user, const Bytes& key, const std::string& space = "default") {
    api::OnKey on{space, key, {}, {}};
    on.options.session = user.session;
    on.options.timeout_ms = 2000;  // as long as the scenario waits
    return on;
  }
  api::ClientAnswer As(User& user, ProcessId at, const api::KeyCommand& command) {
    api::ClientAnswer answer = s.Ask(at, command);
    if (!answer.session.empty()) user.session = answer.session;
    return answer;
  }

  const ProcessId kHere = Scenario::Node(1, 1);
  const ProcessId kThere = Scenario::Node(2, 2);
  Scenario s;
};

TEST_F(SessionsTest, AUserWhoIsFasterThanHisWriteFindsIt) {
  s.RunFor(seconds(3));
  User user;
  for (int i = 0; i < 20; ++i) {
    const Bytes value = std::to_string(i);
    const ProcessId from = i % 2 == 0 ? kHere : kThere;
    const ProcessId to = i % 2 == 0 ? kThere : kHere;
    ASSERT_EQ(As(user, from, api::Put{On(user, "cart", "last"), value, {}}).status, Status::kOk);
    EXPECT_THAT(As(user, to, api::Get{On(user, "cart", "last")}).values, ElementsAre(value));
  }
}

TEST_F(SessionsTest, WhatCannotBeHadYetIsSaid) {
  s.RunFor(seconds(3));
  User user;
  s.CutRegions(1, 2);
  s.CutRegions(1, 3);
  ASSERT_EQ(As(user, kHere, api::Put{On(user, "cart"), "milk", {}}).status, Status::kOk);
  const auto late = As(user, kThere, api::Get{On(user, "cart")});
  EXPECT_EQ(late.status, Status::kNotYet);
  EXPECT_THAT(late.message, HasSubstr("omit the session"));
  EXPECT_EQ(As(user, kThere, api::Put{On(user, "cart"), "bread", {}}).status, Status::kNotYet);
  api::OnKey counter = On(user, "cart");
  counter.element = api::CounterElement();
  EXPECT_EQ(As(user, kThere, api::GetCounter{counter}).status, Status::kNotYet);
  EXPECT_EQ(s.Get(kThere, "cart").status, Status::kNotFound) << "who has no session is served";
  s.Heal();
  s.RunFor(seconds(10));
  s.CutRegions(1, 2);
  EXPECT_THAT(As(user, kThere, api::Get{On(user, "cart")}).values, ElementsAre("milk"))
      << "it is here now, and nobody else is asked";
}

TEST_F(SessionsTest, AListWaitsUntilAllIsHere) {
  s.RunFor(seconds(3));
  User user;
  api::OnKey tea = On(user, "cart");
  tea.element = api::MemberElement("tea");
  ASSERT_EQ(As(user, kHere, api::Put{tea, {}, {}}).status, Status::kOk);
  api::List list{On(user, "cart")};
  list.options.timeout_ms = 10'000;
  const auto answer = s.Ask(kThere, list, 10'000);
  ASSERT_EQ(answer.status, Status::kOk) << answer.message;
  EXPECT_THAT(answer.values.front(), HasSubstr("tea"));
}

// Writes here and reads there, by users who move all the time, while clocks are wrong, links are
// slow and nodes come and go: each read shows the user's last write, or says that it cannot.
TEST_F(SessionsTest, NobodyIsEverShownLessThanBefore) {
  Random random(7);
  for (const ProcessId node : s.cluster().nodes()) {
    s.StepClock(node, minutes(random.Below(120)) - minutes(60));
  }
  s.RunFor(seconds(5));
  std::vector<User> users(5);
  std::vector<int> written(users.size(), 0);
  std::map<Status, int> statuses;
  for (int round = 0; round < 600; ++round) {
    const std::size_t who = random.Below(users.size());
    const Bytes key = "user" + std::to_string(who);
    const auto region = static_cast<std::uint16_t>(1 + random.Below(3));
    const ProcessId at = Scenario::Node(region, static_cast<std::uint32_t>(1 + random.Below(3)));
    if (random.Below(2) == 0) {
      const Bytes value = std::to_string(round);
      const auto put = As(users[who], at, api::Put{On(users[who], key, "last"), value, {}});
      if (put.status == Status::kOk) written[who] = round;
    } else {
      const auto get = As(users[who], at, api::Get{On(users[who], key, "last")});
      ++statuses[get.status];
      if (get.status != Status::kOk) continue;
      EXPECT_GE(std::stoi(get.values.front()), written[who]) << "round " << round;
      written[who] = std::stoi(get.values.front());
    }
    if (round % 40 == 10) s.CutRegions(1, static_cast<std::uint16_t>(2 + random.Below(2)));
    if (round % 40 == 20) s.Heal();
    s.RunFor(milliseconds(random.Below(100)));
  }
  EXPECT_GT(statuses[Status::kOk], 150) << testing::PrintToString(statuses);
  EXPECT_EQ(s.Violated(), "");
}

}  // namespace
}  // namespace meridian::sim

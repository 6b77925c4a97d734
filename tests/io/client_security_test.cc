// An encrypted client port bounds connections without a token, and changes its key without a loss.

#include <gtest/gtest.h>

#include <algorithm>

#include "api/admin_event.h"
#include "io/loop_fixture.h"
#include "io/tcp/eviction.h"
#include "io/zmq/client_link.h"
#include "io/zmq/client_port.h"
#include "io/zmq/zap_handler.h"

namespace meridian::io {
namespace {

class ClientSecurityTest : public LoopFixture {
 protected:
  static constexpr const char* kPort = "tcp://127.0.0.1:7821";
  static constexpr std::chrono::hours kLong{1};

  void OpenPort(UnauthenticatedLimits limits) {
    zap_ = std::move(*ZapHandler::Open(loop_, zmq_, [](const ZapRequest&) { return "client"; }));
    ClientPort::Options options{.bind = kPort, .keys = keys_, .unauthenticated = limits};
    options.check = [this](std::string_view token) -> Result<api::Grant> {
      if (token != "good" || is_revoked_) return Fail(ErrorCode::kInvalidArgument, "invalid token");
      ++tokens_shown_;
      return api::Grant{.holder = "ops", .role = api::Role::kAdmin};
    };
    options.refused = [this](const std::string&, const std::string& why) { why_.push_back(why); };
    port_ = std::move(*ClientPort::Open(
        loop_, zmq_, options, [this](const Bytes& request, std::function<void(Bytes)> reply) {
          last_request_ = request;
          replies_.push_back(std::move(reply));
        }));
  }
  std::unique_ptr<ClientLink> OpenLink(const ClientAccess& access) {
    return std::move(*ClientLink::Open(
        loop_, "", {1}, {{NodeId{1}, kPort}},
        [this](NodeId, std::uint64_t, ByteView answer) {
          ++answers_;
          last_answer_ = answer;
        },
        [this, token = access.token](NodeId) { ++losses_[token]; }, [] {}, access));
  }
  bool IsServed(ClientLink& link, const Bytes& request = "request") {
    const std::size_t before = replies_.size();
    link.Send({1}, before, request, kNever);
    link.Flush();
    return RunUntil([&] { return replies_.size() > before; });
  }
  bool IsClosedFor(const std::string& why) {
    return RunUntil([&] { return losses_["bad"] > 0 && std::ranges::count(why_, why) > 0; });
  }

  const CurveKeys keys_ = RandomCurveKeys();
  std::unique_ptr<ZapHandler> zap_;
  std::unique_ptr<ClientPort> port_;
  std::vector<std::function<void(Bytes)>> replies_;
  std::vector<std::string> why_;
  std::map<std::string, int> losses_;
  std::size_t answers_ = 0;
  int tokens_shown_ = 0;
  bool is_revoked_ = false;
  Bytes last_request_;
  Bytes last_answer_;
};

TEST_F(ClientSecurityTest, AnAdministrativeActionCarriesItsCaller) {
  OpenPort({});
  const auto link = OpenLink({"good", {keys_.public_key}});
  ASSERT_TRUE(IsServed(*link, api::EncodeCommand(api::BeginAudit{})));
  EXPECT_EQ(last_request_, api::EncodeAttributed({"ops", "", "127.0.0.1"}, api::BeginAudit{}));
}

TEST_F(ClientSecurityTest, ALongPollGetsNoDataAfterItsTokenIsRevoked) {
  OpenPort({});
  const auto link = OpenLink({"good", {keys_.public_key}});
  ASSERT_TRUE(IsServed(*link, api::EncodeCommand(api::ReadChanges{})));
  is_revoked_ = true;
  replies_.back()(api::EncodeAnswer({.values = {"secret"}}));
  port_->Flush();
  ASSERT_TRUE(RunUntil([&] { return answers_ == 1; }));
  EXPECT_EQ(api::StatusIn(last_answer_), api::Status::kForbidden);
}

TEST_F(ClientSecurityTest, OnlyAnIdleClientWithoutAValidTokenIsDisconnected) {
  OpenPort({.time = std::chrono::seconds(2)});
  const auto good = OpenLink({"good", {keys_.public_key}});
  ASSERT_TRUE(RunUntil([&] { return tokens_shown_ > 0; }));
  const auto bad = OpenLink({"bad", {keys_.public_key}});
  EXPECT_TRUE(IsClosedFor("it did not authenticate in time"));
  EXPECT_TRUE(IsServed(*good));
  EXPECT_EQ(losses_["good"], 0);
}

TEST_F(ClientSecurityTest, TheOldestOfTooManyWithoutAValidTokenIsDisconnected) {
  OpenPort({.connections = 2, .time = kLong});
  const auto oldest = OpenLink({"bad", {keys_.public_key}});
  ASSERT_TRUE(RunUntil([&] { return !why_.empty(); }));
  const auto newer = OpenLink({"worse", {keys_.public_key}});
  const auto newest = OpenLink({"worse", {keys_.public_key}});
  EXPECT_TRUE(IsClosedFor("too many unauthenticated connections"));
}

TEST_F(ClientSecurityTest, BytesAreLimitedOnlyWithoutAValidToken) {
  OpenPort({.time = kLong, .bytes = 20'000});
  const auto good = OpenLink({"good", {keys_.public_key}});
  ASSERT_TRUE(IsServed(*good));
  const auto bad = OpenLink({"bad", {keys_.public_key}});
  for (ClientLink* link : {good.get(), bad.get()}) {
    link->Send({1}, 1, Bytes(30'000, 'x'), kNever);
    link->Flush();
  }
  EXPECT_TRUE(IsClosedFor("it sent too much without authenticating"));
  EXPECT_TRUE(IsServed(*good));
  EXPECT_EQ(losses_["good"], 0);
}

TEST_F(ClientSecurityTest, RefusalsCountTowardTheByteLimit) {
  OpenPort({.time = kLong, .bytes = 20'000});
  const auto bad = OpenLink({"bad", {keys_.public_key}});
  for (std::uint64_t id = 0; id < 1000; ++id) bad->Send({1}, id, "", kNever);
  EXPECT_TRUE(IsClosedFor("it sent too much without authenticating"));
}

TEST_F(ClientSecurityTest, ARequestIsAnsweredAcrossAWholeRotation) {
  OpenPort({});
  const CurveKeys next = RandomCurveKeys();
  const auto link = OpenLink({"good", {next.public_key, keys_.public_key}});
  ASSERT_TRUE(IsServed(*link));
  ASSERT_TRUE(port_->Rebind(next));
  ASSERT_TRUE(IsServed(*link));
  link->SetAccess({"good", {next.public_key}});
  ASSERT_TRUE(IsServed(*link));
  for (const auto& reply : replies_) reply("answer");
  port_->Flush();
  EXPECT_TRUE(RunUntil([&] { return answers_ == 3; }));
  EXPECT_EQ(losses_["good"], 0);
}

TEST(EvictionTest, TheHostWithTheMostConnectionsLosesItsOldest) {
  using Candidates = std::vector<EvictionCandidate>;
  EXPECT_EQ(ChooseEviction(Candidates{{"a", 1}, {"b", 3}, {"b", 2}}), 2U);
  EXPECT_EQ(ChooseEviction(Candidates{{"a", 2}, {"b", 1}, {"c", 3}}), 1U);
}

}  // namespace
}  // namespace meridian::io

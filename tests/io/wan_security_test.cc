// Who may speak between gateways: one whose certificate has the name that its hello says.

#include <gtest/gtest.h>

#include <memory>

#include "io/run_until.h"
#include "io/security/authority.h"
#include "io/wan/wan_link.h"

namespace meridian::io {
namespace {

constexpr ProcessId kUsGateway{{1}, Role::kGateway, 1};
constexpr ProcessId kEuGateway{{2}, Role::kGateway, 1};

std::string NameOfGateway(ProcessId process) {
  return process == kUsGateway ? "us-east-gw-1" : "eu-west-gw-1";
}

// A gateway that is nothing but its link, with a log.
struct LoneGateway {
  LoneGateway(asio::io_context& io, WanLink::Options options)
      : link(
            io, std::move(options), [this](Message message) { got.push_back(message.body); },
            Random(7), log) {}

  MemoryLog log;
  std::vector<Bytes> got;
  WanLink link;
};

class WanSecurityTest : public testing::Test {
 protected:
  WanSecurityTest() : eu_(Start(kEuGateway, kUsGateway, KeysOf("eu-west-gw-1"), 1)) {}

  Credentials KeysOf(const std::string& name, Days valid_for = Days(30)) {
    return *authority_.ForProcess("any", {"shop", name, {}}, valid_for);
  }
  // Without credentials: in clear.
  std::unique_ptr<LoneGateway> Start(ProcessId self, ProcessId peer,
                                     const std::optional<Credentials>& credentials,
                                     std::uint16_t dial) {
    WanLink::Options options{.system = "shop", .self = self, .epoch = Epoch{1}};
    options.listen = {"127.0.0.1", 0};
    options.peers = {{peer, {"127.0.0.1", dial}}};
    if (credentials) {
      const auto tls = MakeTls(*credentials, TlsPeer::kGateway);
      EXPECT_TRUE(tls) << tls.error().message;
      options.security = WanSecurity{[tls] { return *tls; }, &NameOfGateway};
    }
    auto gateway = std::make_unique<LoneGateway>(io_, std::move(options));
    EXPECT_TRUE(gateway->link.Start());
    return gateway;
  }
  std::unique_ptr<LoneGateway> StartUs(const std::optional<Credentials>& credentials) {
    return Start(kUsGateway, kEuGateway, credentials, eu_->link.port());
  }
  // That eu-west lets nobody in with these, and says why.
  void ExpectRefused(const std::optional<Credentials>& credentials, const std::string& why) {
    const auto us = StartUs(credentials);
    EXPECT_TRUE(RunUntil(io_, [&] { return eu_->log.Has(why); })) << why;
    EXPECT_FALSE(us->link.Figures().at(0).connected);
    EXPECT_GT(eu_->link.refused(), 0U);
  }

  asio::io_context io_;
  Authority authority_ = *NewAuthority("shop", {"any"});
  std::unique_ptr<LoneGateway> eu_;
};

TEST_F(WanSecurityTest, GatewaysOfOneSystemKnowEachOther) {
  const auto us = StartUs(KeysOf("us-east-gw-1"));
  ASSERT_TRUE(RunUntil(io_, [&] { return us->link.Figures().at(0).connected; }));
  for (int i = 0; i < 100; ++i) us->link.Send({kUsGateway, kEuGateway, Bytes(100'000, 'x')});
  us->link.Flush();
  EXPECT_TRUE(RunUntil(io_, [&] { return eu_->got.size() == 100; }));
}

TEST_F(WanSecurityTest, StrangersAreRefusedAndToldApart) {
  ExpectRefused(std::nullopt, "does not speak TLS");
  ExpectRefused(KeysOf("us-east-gw-1", Days(0)), "us-east-gw-1 (shop): certificate has expired");
  ExpectRefused(KeysOf("ap-south-gw-1"), "its certificate is that of ap-south-gw-1");
  Authority other = *NewAuthority("shop", {"any"});
  Credentials foreign = *other.ForProcess("any", {"shop", "us-east-gw-1", {}}, Days(30));
  ExpectRefused(foreign, "it refuses the certificate of this process");
  foreign.authorities = KeysOf("us-east-gw-1").authorities;  // whoever answers suits it
  ExpectRefused(foreign, "the certificate of us-east-gw-1 (shop): unable to get");
}

// Whoever took an address over gets nothing.
TEST_F(WanSecurityTest, TheDialerLooksWhomItHasReached) {
  const auto impostor = Start(kEuGateway, kUsGateway, KeysOf("ap-south-gw-1"), 1);
  const auto us = Start(kUsGateway, kEuGateway, KeysOf("us-east-gw-1"), impostor->link.port());
  EXPECT_TRUE(RunUntil(io_, [&] { return us->log.Has("certificate of ap-south-gw-1"); }));
  EXPECT_FALSE(us->link.Figures().at(0).connected);
}

}  // namespace
}  // namespace meridian::io

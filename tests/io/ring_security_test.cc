// Who may speak in a ring: processes that have its secret, each under its own name.

#include <gtest/gtest.h>

#include "io/loop_fixture.h"
#include "io/zmq/zap_handler.h"
#include "io/zmq/zmq_ring.h"

namespace meridian::io {
namespace {

constexpr ProcessId kFirst{{1}, Role::kNode, 1};
constexpr ProcessId kSecond{{1}, Role::kNode, 2};
const std::string kFirstAddress = "tcp://127.0.0.1:7821";
const std::string kSecondAddress = "tcp://127.0.0.1:7822";
const Bytes kOldSecret(32, 'a');
const Bytes kNewSecret(32, 'b');

class RingSecurityTest : public LoopFixture {
 protected:
  RingSecurityTest() {
    auto handler = ZapHandler::Open(
        loop_, zmq_, [this](const ZapRequest& request) -> std::optional<std::string> {
          EXPECT_EQ(request.domain, kRingDomain);
          const auto process = known_->WhoHas(request.key);
          if (!process) ++refused_;
          return process ? std::optional(ToString(*process)) : std::nullopt;
        });
    EXPECT_TRUE(handler) << handler.error().message;
    handler_ = std::move(*handler);
  }

  static std::shared_ptr<RingKeys> Keys(std::vector<Bytes> secrets, const std::string& self) {
    auto keys = std::make_shared<RingKeys>(std::move(secrets), self);
    keys->SetProcesses({{kFirst, "us-east-1"}, {kSecond, "us-east-2"}});
    return keys;
  }
  std::unique_ptr<ZmqRing> Open(ProcessId self, std::shared_ptr<RingKeys> keys,
                                std::vector<Message>& inbox) {
    ZmqRing::Options options{
        self,
        self == kFirst ? kFirstAddress : kSecondAddress,
        {{self == kFirst ? kSecond : kFirst, self == kFirst ? kSecondAddress : kFirstAddress}}};
    options.keys = std::move(keys);
    auto ring = ZmqRing::Open(loop_, zmq_, std::move(options),
                              [&inbox](Message message) { inbox.push_back(std::move(message)); });
    EXPECT_TRUE(ring) << ring.error().message;
    return std::move(*ring);
  }
  // Sends until it arrives; a connection that cannot be had is tried in another way after a while.
  bool Arrives(ZmqRing& from, ProcessId self, const std::vector<Message>& inbox) {
    const std::size_t before = inbox.size();
    return RunUntil([&] {
      from.Send({self, self == kFirst ? kSecond : kFirst, "hello"});
      from.Flush();
      return inbox.size() > before;
    });
  }

  std::shared_ptr<RingKeys> known_ = Keys({kOldSecret}, "us-east-1");  // whom the handler knows
  int refused_ = 0;
  std::vector<Message> at_first_;
  std::vector<Message> at_second_;

 private:
  std::unique_ptr<ZapHandler> handler_;
};

TEST_F(RingSecurityTest, WhoHasTheSecretIsHeard) {
  const auto first = Open(kFirst, Keys({kOldSecret}, "us-east-1"), at_first_);
  const auto second = Open(kSecond, Keys({kOldSecret}, "us-east-2"), at_second_);
  EXPECT_TRUE(Arrives(*first, kFirst, at_second_));
  EXPECT_TRUE(Arrives(*second, kSecond, at_first_));
  EXPECT_EQ(refused_, 0);
}

TEST_F(RingSecurityTest, WhoHasAnotherSecretIsRefused) {
  const auto first = Open(kFirst, Keys({kOldSecret}, "us-east-1"), at_first_);
  // It knows the key of the first, and has none that the first knows.
  auto keys = Keys({kNewSecret, kOldSecret}, "us-east-2");
  const auto second = Open(kSecond, keys, at_second_);
  EXPECT_TRUE(RunUntil([&] {
    second->Send({kSecond, kFirst, "hello"});
    second->Flush();
    return refused_ > 0;
  }));
  EXPECT_TRUE(at_first_.empty());
}

TEST_F(RingSecurityTest, NobodySpeaksUnderAnothersName) {
  const auto first = Open(kFirst, Keys({kOldSecret}, "us-east-1"), at_first_);
  // It proves to be us-east-1, and says in its frames that it is the second.
  const auto second = Open(kSecond, Keys({kOldSecret}, "us-east-1"), at_second_);
  EXPECT_TRUE(RunUntil([&] {
    second->Send({kSecond, kFirst, "hello"});
    second->Flush();
    return first->counters().frames_forged > 0;
  }));
  EXPECT_TRUE(at_first_.empty());
}

TEST_F(RingSecurityTest, WhoSpeaksInClearIsNotHeard) {
  const auto first = Open(kFirst, Keys({kOldSecret}, "us-east-1"), at_first_);
  const auto second = Open(kSecond, nullptr, at_second_);
  int tries = 0;
  EXPECT_TRUE(RunUntil([&] {
    second->Send({kSecond, kFirst, "hello"});
    second->Flush();
    return ++tries == 100;
  }));
  EXPECT_TRUE(at_first_.empty());
}

// While the secret is replaced, some use the new one and others still the old.
TEST_F(RingSecurityTest, WhoKnowsBothSecretsReachesEverybody) {
  known_ = Keys({kOldSecret, kNewSecret}, "us-east-1");
  const auto first = Open(kFirst, Keys({kOldSecret, kNewSecret}, "us-east-1"), at_first_);
  const auto second = Open(kSecond, Keys({kNewSecret, kOldSecret}, "us-east-2"), at_second_);
  EXPECT_TRUE(Arrives(*first, kFirst, at_second_));
  EXPECT_TRUE(Arrives(*second, kSecond, at_first_));
}

TEST_F(RingSecurityTest, RotationsLoseNoMessage) {
  const Bytes third(32, 'c');
  known_ = Keys({kOldSecret, kNewSecret, third}, "us-east-1");
  const std::array keys{Keys({kOldSecret}, "us-east-1"), Keys({kOldSecret}, "us-east-2")};
  const std::array rings{Open(kFirst, keys[0], at_first_), Open(kSecond, keys[1], at_second_)};
  std::size_t sent = 0;
  const auto send = [&] {
    for (int i = 0; i < 100; ++i, ++sent) {
      rings[0]->Send({kFirst, kSecond, Bytes(1000, 'x')});
      rings[1]->Send({kSecond, kFirst, Bytes(1000, 'x')});
      for (const auto& ring : rings) ring->Flush();
    }
  };
  const std::vector<std::vector<Bytes>> steps = {
      {kOldSecret, kNewSecret}, {kNewSecret, kOldSecret}, {kNewSecret},
      {kNewSecret, third},      {third, kNewSecret},      {third}};
  for (const std::vector<Bytes>& secrets : steps) {
    for (std::size_t i = 0; i < rings.size(); ++i) {
      send();
      keys[i]->SetSecrets(secrets);
      ASSERT_TRUE(rings[i]->Rebind());
      send();
      ASSERT_TRUE(RunUntil([&] { return at_first_.size() == sent && at_second_.size() == sent; }));
    }
  }
}

TEST_F(RingSecurityTest, AnOpenConnectionIsNotHeardOnceItsKeyIsWithdrawn) {
  const auto first = Open(kFirst, known_, at_first_);
  const auto second = Open(kSecond, Keys({kOldSecret}, "us-east-2"), at_second_);
  ASSERT_TRUE(Arrives(*second, kSecond, at_first_));
  known_->SetSecrets({kNewSecret});
  at_first_.clear();
  ASSERT_TRUE(first->Rebind());
  second->Send({kSecond, kFirst, "hello"});
  second->Flush();
  EXPECT_TRUE(RunUntil([&] { return first->counters().frames_unknown > 0; }));
  EXPECT_TRUE(at_first_.empty());
}

TEST_F(RingSecurityTest, AnEncryptedPortIsNotSharedWithAnotherRing) {
  const auto first = Open(kFirst, known_, at_first_);
  EXPECT_FALSE(ZmqRing::Open(loop_, zmq_, {.self = kFirst, .bind = kFirstAddress, .keys = known_},
                             [](const Message&) {}));
}

}  // namespace
}  // namespace meridian::io

// A region that joins is sent its data about once, whatever restarts meanwhile.

#include "support/fourth_region.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

struct Restarts {
  const char* name;
  std::vector<ProcessId> processes;
  bool are_logs_trimmed = false;
};

class JoinBytesTest : public FourthRegion, public testing::WithParamInterface<Restarts> {};

TEST_P(JoinBytesTest, TheDataCrossesTheWanOnce) {
  const int keys = 600;
  const Bytes value(10'000, 'v');
  for (int i = 0; i < (GetParam().are_logs_trimmed ? 2 : 1) * keys; ++i) {
    const ProcessId at = Scenario::Node(static_cast<std::uint16_t>(1 + i % 3), 1);
    ASSERT_EQ(s.Put(at, Key(i % keys), value, {.space = "last"}).status, api::Status::kOk);
  }
  s.RunFor(seconds(20));
  std::size_t bytes = 0;
  s.cluster().network().SetRate(200'000);
  s.cluster().network().SetRewrite([&](const Message& message) {
    const bool arrives = message.to.region == kComer && s.cluster().IsUp(message.to);
    if (arrives && message.from.region != kComer) bytes += message.body.size();
    return message.body;
  });
  Join();
  for (const ProcessId process : GetParam().processes) {
    s.RunFor(seconds(5));
    s.Crash(process);
    s.RunFor(seconds(2));
    s.Restart(process);
  }
  EXPECT_TRUE(BecomesComplete(kComer, 200));
  s.cluster().network().SetRewrite(nullptr);
  EXPECT_LT(static_cast<double>(bytes) / static_cast<double>(keys * value.size()), 1.2);
}

const std::vector<ProcessId> kOtherGateways{Scenario::Gateway(3), Scenario::Gateway(2),
                                            Scenario::Gateway(1)};
const std::vector<ProcessId> kOwnProcesses{Scenario::Gateway(4), Scenario::Node(4, 1),
                                           Scenario::Node(4, 2)};

INSTANTIATE_TEST_SUITE_P(
    Join, JoinBytesTest,
    testing::Values(Restarts{"Undisturbed", {}}, Restarts{"OtherGatewaysRestart", kOtherGateways},
                    Restarts{"ItsProcessesRestart", kOwnProcesses},
                    Restarts{"UndisturbedByPages", {}, true},
                    Restarts{"OtherGatewaysRestartByPages", kOtherGateways, true},
                    Restarts{"ItsProcessesRestartByPages", kOwnProcesses, true}),
    [](const auto& one) { return one.param.name; });

class NamedSourceTest : public FourthRegion {};

TEST_F(NamedSourceTest, ItSendsEverythingThoughItAnswersLast) {
  for (int i = 0; i < 300; ++i) {
    ASSERT_EQ(s.Put(Scenario::Node(1, 1), Key(i % 200), Bytes(10'000, 'v'), {"last"}).status,
              api::Status::kOk);
  }
  s.RunFor(seconds(20));
  std::map<std::uint16_t, std::size_t> bytes;
  s.cluster().network().Watch([&](const Message& message) {
    if (message.to.region == kComer) bytes[message.from.region.value] += message.body.size();
  });
  four.regions.back().filled_from = {3};
  s.Slow(Scenario::Gateway(3), std::chrono::milliseconds(200));
  Join();
  EXPECT_TRUE(BecomesComplete(kComer));
  s.cluster().network().Watch(nullptr);
  EXPECT_GT(bytes[3], 2'000'000U);
  EXPECT_LT(bytes[1] + bytes[2], 50'000U);
}

}  // namespace
}  // namespace meridian::sim

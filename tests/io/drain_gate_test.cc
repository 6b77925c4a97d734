#include "io/drain/drain_gate.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

TEST(DrainGateTest, ShutsOnlyWhileDrainedAndOpensWithTheUndrain) {
  DrainGate gate;
  EXPECT_FALSE(gate.Shut());
  gate.SetDrained(true);
  EXPECT_TRUE(gate.Admit({}, {}));
  EXPECT_TRUE(gate.Shut());
  gate.SetDrained(true);
  EXPECT_FALSE(gate.Admit({}, {}));
  gate.SetDrained(false);
  gate.SetDrained(true);
  EXPECT_TRUE(gate.Admit({}, {}));
}

TEST(DrainGateTest, RemembersABoundedNumberOfRecentWriters) {
  DrainGate gate;
  gate.SetDrained(true);
  gate.Admit({}, {"HTTP", "10.0.0.7:1", "", "shop"});
  gate.Admit({}, {"HTTP", "10.0.0.7:2", "", "shop"});
  ASSERT_EQ(gate.Writers({}).size(), 1U);
  EXPECT_EQ(gate.Writers({})[0].address, "10.0.0.7:2");
  for (std::size_t i = 0; i < 2 * DrainGate::kWritersMax; ++i) {
    EXPECT_TRUE(gate.Admit({}, {"Redis", "10.0.0.8:1", std::to_string(i), ""}));
  }
  EXPECT_EQ(gate.Writers({}).size(), DrainGate::kWritersMax);
  EXPECT_TRUE(gate.Writers(Instant{} + 2 * DrainGate::kRemembers).empty());
}

TEST(DrainGateTest, ABatchWritesIfOneOfItsCommandsDoes) {
  api::Batch batch{{api::EncodeKeyCommand(api::ReadCommand(api::Get{{"default", "a"}}))}};
  EXPECT_FALSE(IsClientWrite(api::ManyKeysCommand(batch)));
  batch.commands.push_back(
      api::EncodeKeyCommand(api::WriteCommand(api::Delete{{"default", "a"}, {}})));
  EXPECT_TRUE(IsClientWrite(api::ManyKeysCommand(batch)));
  EXPECT_FALSE(IsClientWrite(api::AdminCommand(api::GetStatus{})));
}

}  // namespace
}  // namespace meridian::io

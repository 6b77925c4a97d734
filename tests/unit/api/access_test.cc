#include "api/access.h"

#include <gtest/gtest.h>

namespace meridian::api {
namespace {

const Grant kReader{.holder = "web", .role = Role::kRead, .spaces = {"carts"}};
const Grant kWriter{.holder = "shop", .role = Role::kWrite, .spaces = {"carts"}};
const Grant kWatcher{.holder = "prometheus", .role = Role::kRead};
const Grant kAdmin{.holder = "admin", .role = Role::kAdmin};

Command GetOf(const std::string& space) {
  return KeyCommand(ReadCommand(Get{{space, "key"}}));
}
Command PutOf(const std::string& space) {
  return KeyCommand(WriteCommand(Put{{space, "key"}, "value"}));
}
Command BatchOf(const std::vector<Command>& commands) {
  Batch batch;
  for (const Command& command : commands) batch.commands.push_back(EncodeCommand(command));
  return ManyKeysCommand(std::move(batch));
}

TEST(AccessTest, ARoleMayWhatTheLowerOnesMay) {
  EXPECT_EQ(ObjectionTo(kReader, GetOf("carts")), "");
  EXPECT_NE(ObjectionTo(kReader, PutOf("carts")), "");
  EXPECT_EQ(ObjectionTo(kWriter, GetOf("carts")), "");
  EXPECT_EQ(ObjectionTo(kWriter, PutOf("carts")), "");
  EXPECT_EQ(ObjectionTo(kAdmin, PutOf("carts")), "");
  EXPECT_EQ(ObjectionTo(kAdmin, AdminCommand(ApplyTopology{})), "");
}

TEST(AccessTest, AMonitorSeesFiguresButNoKeys) {
  const Grant monitor{.holder = "prometheus", .role = Role::kMonitor};
  for (const Command& command : std::vector<Command>{GetStatus{}, GetMetrics{}, GetTopology{},
                                                     GetLayout{}, GetReadiness{}}) {
    EXPECT_EQ(ObjectionTo(monitor, command), "");
  }
  for (const Command& command : std::vector<Command>{
           GetOf("carts"), BatchOf({GetOf("carts")}), ListKeys{.space = "carts"},
           GetCopy{"carts", "key"}, GetHotKeys{}, GetComparison{}, GetEvents{}, Broadcast{}}) {
    EXPECT_NE(ObjectionTo(monitor, command), "");
  }
}

TEST(AccessTest, OtherNamespacesAreOutOfReach) {
  const std::string objection = ObjectionTo(kWriter, PutOf("orders"));
  EXPECT_NE(objection.find("shop"), std::string::npos) << "it says who";
  EXPECT_NE(objection.find("orders"), std::string::npos) << "and what";
  EXPECT_NE(ObjectionTo(kReader, ManyKeysCommand(ListKeys{.space = "orders"})), "");
  EXPECT_EQ(ObjectionTo(kReader, ManyKeysCommand(ListKeys{.space = "carts"})), "");
  EXPECT_NE(ObjectionTo(kReader, ManyKeysCommand(CountKeys{{"carts", "orders"}})), "");
  EXPECT_EQ(ObjectionTo(kReader, ManyKeysCommand(CountKeys{{"carts"}})), "");
  EXPECT_NE(ObjectionTo(kReader, AdminCommand(GetCopy{"orders", "key"})), "");
}

TEST(AccessTest, ABatchIsNoWayAround) {
  EXPECT_EQ(ObjectionTo(kWriter, BatchOf({GetOf("carts"), PutOf("carts")})), "");
  EXPECT_NE(ObjectionTo(kWriter, BatchOf({PutOf("carts"), PutOf("orders")})), "");
  EXPECT_NE(ObjectionTo(kReader, BatchOf({GetOf("carts"), PutOf("carts")})), "");
}

TEST(AccessTest, TheWholeSystemIsForThoseWhoseGrantNamesNoNamespaces) {
  EXPECT_NE(ObjectionTo(kWriter, AdminCommand(GetStatus{})), "");
  EXPECT_EQ(ObjectionTo(kWatcher, AdminCommand(GetStatus{})), "");
  EXPECT_EQ(ObjectionTo(kWatcher, AdminCommand(GetMetrics{})), "");
  EXPECT_NE(ObjectionTo(kWatcher, AdminCommand(BeginAudit{})), "");
  // By these the client library finds the nodes.
  EXPECT_EQ(ObjectionTo(kReader, AdminCommand(GetLayout{})), "");
  EXPECT_EQ(ObjectionTo(kReader, AdminCommand(GetClock{})), "");
}

}  // namespace
}  // namespace meridian::api

#include "node/status/hot_keys_json.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "support/local_node.h"

namespace meridian::node {
namespace {

nlohmann::json PageWith(const Bytes& key, NamespaceId space) {
  const Instant now(std::chrono::seconds(100));
  HotKeys hot;
  hot.Count(now, HotKeys::Use::kWrite, {{1}, space, key, {}});
  return nlohmann::json::parse(HotKeysJson("us-east-1", local::SmallTopology(3), hot, now));
}

TEST(HotKeysJsonTest, NamesKeysAndTheirNamespaces) {
  const topology::Namespace space = local::SmallTopology(3).namespaces.front();
  const nlohmann::json page = PageWith("cart", space.id);
  EXPECT_EQ(page["node"], "us-east-1");
  EXPECT_TRUE(page["read"].empty());
  ASSERT_EQ(page["written"].size(), 1U);
  EXPECT_EQ(page["written"][0]["key"], "cart");
  EXPECT_EQ(page["written"][0]["namespace"], space.name);
  EXPECT_EQ(PageWith("\xff", space.id)["written"][0]["encoding"], "base64url");
  EXPECT_TRUE(PageWith("cart", {99})["written"].empty()) << "a namespace that is gone";
}

}  // namespace
}  // namespace meridian::node

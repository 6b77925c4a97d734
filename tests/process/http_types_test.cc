// Counters, sets, maps and batches over HTTP, asked of real processes in two regions.

#include <gtest/gtest.h>
#include <regex>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

// The body of the answer, without its end of line; its status if it is no 200.
std::string Answer(const Cluster& cluster, const std::string& region, const std::string& method,
                   const std::string& path, const std::string& body = "", std::size_t node = 1) {
  const io::HttpReply reply =
      cluster.Ask(region, node, {.method = method, .path = path, .body = body});
  if (reply.status != 200) return std::to_string(reply.status);
  return std::regex_replace(reply.body.substr(0, reply.body.find('\n')), std::regex(":[0-9]{10}"),
                            ":NOW");
}

TEST(HttpTypesTest, WhatRegionsWriteComesTogether) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  const auto east = [&](const std::string& method, const std::string& path,
                        const std::string& body = "") {
    return Answer(cluster, "us-east", method, path, body);
  };
  // An id counts once, at whichever node it is repeated.
  const std::string once = R"({"by": 5, "id": "0.order-17"})";
  EXPECT_EQ(east("POST", "/counter/visits", once), R"({"value":5,"generation":NOW})");
  EXPECT_EQ(Answer(cluster, "us-east", "POST", "/counter/visits", once, 2),
            R"({"value":5,"generation":NOW})");
  EXPECT_NE(Answer(cluster, "eu-west", "POST", "/counter/visits", R"({"by": 2})"), "");
  EXPECT_TRUE(Eventually(
      [&] { return east("GET", "/counter/visits") == R"({"value":7,"generation":NOW})"; }));

  EXPECT_EQ(east("POST", "/set/cart", R"({"add": ["eggs", "tea"]})"), R"({"done":2})");
  EXPECT_EQ(Answer(cluster, "eu-west", "PUT", "/set/cart/milk%2F2"), "{}");
  EXPECT_TRUE(Eventually(
      [&] { return east("GET", "/set/cart") == R"({"members":["eggs","milk/2","tea"]})"; }));
  EXPECT_EQ(east("DELETE", "/set/cart"), R"({"removed":3})");
  EXPECT_EQ(east("GET", "/set/cart/tea"), "404");
}

TEST(HttpTypesTest, AMapHasValuesAndCounters) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  const auto ask = [&](const std::string& method, const std::string& path,
                       const std::string& body = "") {
    return Answer(cluster, "us-east", method, path, body);
  };
  const std::string patched = ask("PATCH", "/map/ada", R"({"name": "Ada", "city": "London"})");
  EXPECT_EQ(patched.substr(0, 31), R"({"done":2,"contexts":{"city":"A)") << patched;
  EXPECT_EQ(ask("POST", "/map/ada/visits"), R"({"value":1,"generation":NOW})");
  EXPECT_EQ(ask("GET", "/map/ada/visits"), R"({"count":1,"generation":NOW})");
  EXPECT_EQ(ask("GET", "/map/ada/name").substr(0, 14), R"({"value":"Ada")");
  EXPECT_EQ(ask("DELETE", "/map/ada/name"), R"({"removed":1})");
  const auto deleted = cluster.Page("us-east", 2, "/map/ada/name");
  EXPECT_EQ(deleted.status, 404);
  EXPECT_NE(deleted.body.find("\"context\":\"A"), std::string::npos) << deleted.body;
  EXPECT_EQ(ask("GET", "/keys"), R"({"keys":[{"key":"ada","types":["map"]}]})");
  const std::string operations = R"({"operations": [{"op": "increment", "key": "n"},)"
                                 R"({"op": "contains", "key": "s", "member": "m"}]})";
  EXPECT_EQ(ask("POST", "/batch", operations),
            R"({"results":[{"status":200,"value":1,"generation":NOW},)"
            R"({"status":404,"error":"not_found","message":"this is no member of the set"}]})");
}

TEST(HttpTypesTest, AWholeSetEndsAndAnOldIdIsGone) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  const auto ask = [&](const char* method, const char* path, const char* body = "") {
    return Answer(cluster, "us-east", method, path, body);
  };
  EXPECT_EQ(ask("POST", "/counter/stock", R"({"id": "1000.order-17"})"), "410");
  EXPECT_EQ(ask("PUT", "/set/cart?TTL=60"), "404");
  ask("PUT", "/set/cart/milk");
  EXPECT_EQ(ask("PUT", "/set/cart"), "400");
  EXPECT_EQ(ask("PUT", "/set/cart?TTL=600"), "{}");
  EXPECT_NE(ask("GET", "/set/cart").find("expires_in"), std::string::npos);
  EXPECT_EQ(ask("PUT", "/set/cart?TTL=never"), "{}");
  EXPECT_EQ(ask("GET", "/set/cart"), R"({"members":["milk"]})");
  EXPECT_EQ(cluster.Meridian({"set", "expire", "cart", "--ttl", "1"}).code, 0);
  EXPECT_TRUE(Eventually([&] { return ask("GET", "/set/cart") == R"({"members":[]})"; }));
}

}  // namespace
}  // namespace meridian::process_tests

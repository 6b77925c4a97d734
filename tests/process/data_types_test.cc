// Counters, and the examples, against three real regions while things break.

#include <gtest/gtest.h>

#include <cstdlib>
#include <future>
#include <vector>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

const std::vector<std::string> kWhereClientsAre = {"us-east", "eu-west", "ap-south"};
constexpr int kClientsARegion = 16;
constexpr int kAskedTwiceEvery = 20;  // 5 %, though the first try was done

// MERIDIAN_INCREMENTS: how many each region makes; 10,000 take half a minute.
int IncrementsARegion() {
  const char* const wanted = std::getenv("MERIDIAN_INCREMENTS");
  return wanted == nullptr ? 960 : std::atoi(wanted);
}

class DataTypesTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up()); }

  // One client's increments, over connections that it keeps, one a node.
  void MakeIncrements(const std::string& region, int client) const {
    std::vector<io::HttpClient> nodes;
    for (std::size_t node = 1; node <= 3; ++node) {
      nodes.emplace_back(cluster_.Address(region, node), std::chrono::seconds(5));
    }
    for (int i = 0; i < IncrementsARegion() / kClientsARegion; ++i) {
      const std::string id = region + "-" + std::to_string(client) + "-" + std::to_string(i);
      Increment(nodes, id, i + client);
    }
  }
  // Until it is known to be done, at one node after the other; some once more after that.
  static void Increment(std::vector<io::HttpClient>& nodes, const std::string& id, int number) {
    const io::HttpCall call{.method = "POST",
                            .path = "/counter/visits?return=none",
                            .headers = {},
                            .body = R"({"by": 1, "id": "0.)" + id + "\"}"};
    std::size_t node = static_cast<std::size_t>(number) % nodes.size();
    for (int left = number % kAskedTwiceEvery == 0 ? 2 : 1; left > 0;
         node = (node + 1) % nodes.size()) {
      const Result<io::HttpReply> reply = nodes[node].Fetch(call);
      if (reply && reply->status == 200) --left;
    }
  }
  std::vector<std::future<void>> BeginIncrements() const {
    std::vector<std::future<void>> clients;
    for (const std::string& region : kWhereClientsAre) {
      for (int client = 0; client < kClientsARegion; ++client) {
        clients.push_back(std::async(std::launch::async,
                                     [this, region, client] { MakeIncrements(region, client); }));
      }
    }
    return clients;
  }
  void Do(const std::string& line) const {
    const auto ended = cluster_.Shell("meridian dev " + line);
    EXPECT_EQ(ended.code, 0) << line << ": " << ended.output;
  }
  std::string Addresses() const {
    std::string addresses;
    for (const std::string& region : kWhereClientsAre) {
      addresses += (addresses.empty() ? "" : " ") + cluster_.Address(region, 1);
    }
    return addresses;
  }
  Cluster::Ended Example(const std::string& line) const {
    return cluster_.Shell("cd " MERIDIAN_SOURCE_DIR "/examples && REGIONS='" + Addresses() + "' " +
                          line);
  }

  Cluster cluster_{kWhereClientsAre};
};

TEST_F(DataTypesTest, EveryIncrementCountsOnceWhileALinkIsCutAndANodeDies) {
  std::vector<std::future<void>> clients = BeginIncrements();
  Do("cut us-east eu-west");
  Do("kill us-east-2");
  Do("heal us-east eu-west");
  ASSERT_TRUE(cluster_.Up());
  for (std::future<void>& client : clients) client.get();
  const int each = IncrementsARegion() / kClientsARegion * kClientsARegion;
  const std::string wanted = "\"value\":" + std::to_string(3 * each) + ",";
  for (const std::string& region : kWhereClientsAre) {
    io::HttpReply told;
    EXPECT_TRUE(Eventually([&] {
      told = cluster_.Page(region, 1, "/counter/visits");
      return told.body.find(wanted) != std::string::npos;
    })) << region
        << " says " << told.body << ", wanted " << wanted;
  }
}

TEST_F(DataTypesTest, TheExamplesSurviveTheLossOfTheNearestRegion) {
  EXPECT_EQ(Example("python3 visits.py visit home").output, "1\n");
  EXPECT_EQ(Example("node cart.mjs ada add milk 2").output, "2 milk\n");
  for (const char* const region : {"eu-west", "ap-south"}) {  // either may be the nearest one next
    EXPECT_TRUE(Eventually([&] {
      return cluster_.Page(region, 1, "/map/cart:ada/milk").status == 200 &&
             cluster_.Page(region, 1, "/counter/visits:home").status == 200;
    }));
  }
  for (const char* const node : {"us-east-1", "us-east-2", "us-east-3"}) {
    Do(std::string("kill ") + node);
  }
  EXPECT_EQ(Example("python3 visits.py visit home").output, "2\n");
  EXPECT_EQ(Example("node cart.mjs ada add bread").output, "1 bread\n2 milk\n");
  EXPECT_EQ(Example("node cart.mjs ada remove milk").output, "1 bread\n");
  ASSERT_TRUE(cluster_.Up());
  EXPECT_TRUE(Eventually([&] { return Example("python3 visits.py show home").output == "2\n"; }));
  EXPECT_TRUE(Eventually([&] { return Example("node cart.mjs ada show").output == "1 bread\n"; }));
}

}  // namespace
}  // namespace meridian::process_tests

// An encrypted system: it serves as one in clear does, and lets no stranger in, whichever listener
// he tries. Each refusal has a line in the log that says who it was and why.

#include <gtest/gtest.h>

#include <boost/asio/connect.hpp>
#include <fstream>
#include <future>

#include "cli/credentials_folder.h"
#include "io/loop/clocks.h"
#include "io/loop/event_loop.h"
#include "io/process/console_log.h"
#include "io/process/files.h"
#include "io/wan/wan_link.h"
#include "io/zmq/zmq_ring.h"
#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

constexpr ProcessId kEastGateway{{1}, Role::kGateway, 1};
constexpr ProcessId kWestGateway{{2}, Role::kGateway, 1};

class SecurityTest : public ::testing::Test {
 protected:
  static void SetUpTestSuite() {
    cluster_ = std::make_unique<Cluster>(std::vector<std::string>{"us-east", "eu-west"});
    ASSERT_TRUE(cluster_->Up({"--encrypted"}));
  }
  static void TearDownTestSuite() { cluster_.reset(); }

  static std::string KeysOf(const std::string& name) {
    return cluster_->directory() + "/home/credentials/" + name + ".keys";
  }
  static io::Authority Authority() {
    const auto text = io::ReadFile(KeysOf("authority"));
    return *io::ParseAuthority(*text);
  }
  static std::int64_t SecondsNow() {
    const auto now = io::Now().wall.time_since_epoch();
    return std::chrono::duration_cast<std::chrono::seconds>(now).count();
  }
  static std::string Token(const io::Authority& authority, api::Grant grant) {
    if (grant.ends_at == 0) grant.ends_at = SecondsNow() + 60;
    return authority.ForClient(grant, SecondsNow())->token;
  }
  // The status of a request to us-east-1, with curl as a user would; 0: no answer.
  static int Curl(const std::string& arguments, const std::string& path = "/kv/milk") {
    const std::string url = "https://127.0.0.1:" + std::to_string(cluster_->base_port() + 1) + path;
    const auto ended = cluster_->Shell("curl -s -o /dev/null -w '%{http_code}' --cacert " +
                                       KeysOf("admin") + ' ' + arguments + ' ' + url);
    return std::atoi(ended.output.c_str());
  }
  static int CurlAs(const std::string& token, const std::string& arguments = "") {
    return Curl("-H 'Authorization: Bearer " + token + "' " + arguments);
  }
  static bool IsLogged(const std::string& process, const std::string& text) {
    return Eventually([&] {
      const auto log = io::ReadFile(cluster_->directory() + "/home/logs/" + process + ".log");
      return log && log->find(text) != Bytes::npos;
    });
  }

  static std::unique_ptr<Cluster> cluster_;
};

std::unique_ptr<Cluster> SecurityTest::cluster_;

TEST_F(SecurityTest, ItServesAsOneInClearDoes) {
  EXPECT_EQ(cluster_->Meridian({"put", "cart", "milk"}).code, 0);
  EXPECT_TRUE(Eventually([&] {
    return cluster_->Meridian({"get", "cart", "--region", "eu-west", "--raw"}).output == "milk";
  }));
  EXPECT_EQ(cluster_->Meridian({"status"}).code, 0);
  const std::string records = cluster_->WriteRecords(2000);
  EXPECT_EQ(cluster_->Meridian({"load", records, "--format", "lines", "--region", "us-east"}).code,
            0);
  EXPECT_TRUE(Eventually([&] {
    return cluster_->Meridian({"verify", records, "--format", "lines", "--region", "eu-west"})
               .code == 0;
  }));
}

TEST_F(SecurityTest, HttpWantsATokenThatGrantsWhatIsAsked) {
  const io::Authority authority = Authority();
  const std::string put = "-X PUT -H 'Content-Type: application/octet-stream' -d x";
  EXPECT_EQ(Curl(""), 401);
  EXPECT_EQ(Curl("", "/ready"), 200) << "load balancers have no token";
  const std::string writer = Token(authority, {"shop", api::Role::kWrite, {"default"}, 0});
  EXPECT_EQ(CurlAs(writer, put), 200);
  EXPECT_EQ(CurlAs(writer), 200);
  EXPECT_EQ(CurlAs(Token(authority, {"reader", api::Role::kRead, {}, 0}), put), 403);
  EXPECT_TRUE(IsLogged("us-east-1", "\"reader\" has the role read; this takes write"));
  EXPECT_EQ(CurlAs(Token(authority, {"packer", api::Role::kWrite, {"packages"}, 0}), put), 403);
  EXPECT_EQ(CurlAs(Token(authority, {"late", api::Role::kAdmin, {}, SecondsNow() - 1})), 401);
  EXPECT_TRUE(IsLogged("us-east-1", "the access token of \"late\" has expired"));
  const io::Authority other = *io::NewAuthority("test", {"us-east"});
  EXPECT_EQ(CurlAs(Token(other, {"admin", api::Role::kAdmin, {}, 0})), 401);
  EXPECT_TRUE(IsLogged("us-east-1", "was not signed by this system"));
  const std::string in_clear =
      "curl -s http://127.0.0.1:" + std::to_string(cluster_->base_port() + 1) + "/kv/milk";
  EXPECT_NE(cluster_->Shell(in_clear).output.find("ask over https"), std::string::npos);
  EXPECT_TRUE(IsLogged("us-east-1", "it does not speak TLS"));
}

// An alert goes by it (config/prometheus/alerts.yml).
TEST_F(SecurityTest, AFigureTellsWhenCertificatesEnd) {
  const std::string token = Token(Authority(), {"prometheus", api::Role::kRead, {}, 0});
  const auto page = cluster_->Shell(
      "curl -s --cacert " + KeysOf("admin") + " -H 'Authorization: Bearer " + token +
      "' https://127.0.0.1:" + std::to_string(cluster_->base_port() + 1) + "/metrics");
  EXPECT_NE(page.output.find("\nmeridian_certificate_end_timestamp_seconds"), std::string::npos)
      << page.output;
}

TEST_F(SecurityTest, TheClientPortWantsOneToo) {
  const cli::CredentialsFolder folder(cluster_->directory() + "/home/credentials");
  const io::Authority authority = Authority();
  ASSERT_TRUE(folder.IssueClient(authority, {"reader", api::Role::kRead, {}, 0}, io::Days(1)));
  ASSERT_EQ(cluster_->Meridian({"put", "cart", "milk"}).code, 0);
  const auto put = cluster_->Meridian({"put", "cart", "x", "--credentials", KeysOf("reader")});
  EXPECT_EQ(put.code, 2);
  EXPECT_NE(put.output.find("\"reader\" has the role read"), std::string::npos) << put.output;
  EXPECT_EQ(cluster_->Meridian({"get", "cart", "--credentials", KeysOf("reader")}).code, 0);
  const auto order =
      cluster_->Meridian({"audit", "--timeout", "5", "--credentials", KeysOf("reader")});
  EXPECT_NE(order.code, 0) << order.output;
}

// More than there is room for.
TEST_F(SecurityTest, SilentConnectionsKeepNobodyOut) {
  const std::string open =
      "import resource, socket, time\n"
      "resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))\n"
      "all = [socket.create_connection((\"127.0.0.1\", " +
      std::to_string(cluster_->base_port() + 1) +
      ")) for _ in range(1100)]\n"
      "print(\"open\", flush=True)\n"
      "time.sleep(4)\n";
  const auto asked = cluster_->Shell(
      "python3 -c '" + open + "' | (read -r open && curl -s " + "--cacert " + KeysOf("admin") +
      " https://127.0.0.1:" + std::to_string(cluster_->base_port() + 1) + "/ready)");
  EXPECT_NE(asked.output.find("ready"), std::string::npos) << asked.output;
}

// With the files of another process, and with those of another system.
TEST_F(SecurityTest, GatewaysHearOnlyGateways) {
  io::EventLoop loop;
  io::ConsoleLog log("stranger");
  io::Authority authority = Authority();
  io::Authority elsewhere = *io::NewAuthority("test", {"us-east"});
  const std::uint16_t port = static_cast<std::uint16_t>(cluster_->base_port() + 30 + 29);
  const auto dial = [&](io::Authority& by, const std::string& name) {
    auto credentials = by.ForProcess("us-east", {"test", name, {}}, io::Days(1));
    credentials->authorities = io::ReadCredentials(KeysOf("us-east-1"))->authorities;
    const auto tls = *io::MakeTls(*credentials, io::TlsPeer::kGateway);
    io::WanLink::Options options{.system = "test", .self = kEastGateway, .epoch = Epoch{1}};
    options.peers = {{kWestGateway, {"127.0.0.1", port}}};
    options.security =
        io::WanSecurity{[tls] { return tls; }, [](ProcessId) { return "eu-west-gw-1"; }};
    auto link = std::make_unique<io::WanLink>(
        loop.context(), std::move(options), [](Message) {}, Random(1), log);
    EXPECT_TRUE(link->Start());
    for (int i = 0; i < 100; ++i) loop.context().run_one_for(std::chrono::milliseconds(10));
    EXPECT_FALSE(link->Figures().at(0).connected) << name;
  };
  dial(authority, "us-east-1");
  EXPECT_TRUE(IsLogged("eu-west-gw-1", "its certificate is that of us-east-1"));
  dial(elsewhere, "us-east-gw-1");
  EXPECT_TRUE(IsLogged("eu-west-gw-1", "the certificate of us-east-gw-1 (test): "));
}

// With the secret of the other region: its processes are no members of this ring.
TEST_F(SecurityTest, ARingHearsOnlyItsOwnRegion) {
  constexpr ProcessId kNode{{1}, Role::kNode, 1};
  constexpr ProcessId kOther{{1}, Role::kNode, 2};
  const auto of_west = io::ReadCredentials(KeysOf("eu-west-1"));
  const auto of_east = io::ReadCredentials(KeysOf("us-east-1"));
  ASSERT_TRUE(of_west && of_east);
  boost::asio::io_context loop;
  zmq::context_t zmq;
  // The server's key has been found out somehow.
  const io::RingKeys known(of_east->ring_secrets, "us-east-1");
  const io::CurveKeys own = io::DeriveCurveKeys(of_west->ring_secrets.front(), "us-east-2");
  auto socket =
      io::ZmqSocket::Open(loop, zmq, {.curve = io::CurveOptions{own, known.own().public_key, {}}});
  ASSERT_TRUE(socket);
  const std::string at = "tcp://127.0.0.1:" + std::to_string(cluster_->base_port() + 11);
  ASSERT_TRUE((*socket)->Connect(at));
  EXPECT_TRUE(IsLogged("us-east-1", "its key is not that of a process of this region"));
  EXPECT_FALSE((*socket)->Writable()) << ToString(kNode) << ToString(kOther);
}

// The authority, the certificates, the rings' secrets and the tokens, one step after the other.
TEST_F(SecurityTest, AllKeysAreReplacedUnderLoadWithoutAFailedRequest) {
  auto load = std::async(std::launch::async, [] {
    return cluster_->Bench({"-o", "mix", "--rate", "200", "--keys", "1000", "--seconds", "60"});
  });
  const std::string folder = cluster_->directory() + "/home/credentials";
  for (int step = 1; step <= 3; ++step) {
    const auto rotated = cluster_->Meridian({"credentials", "rotate", "--dir", folder});
    ASSERT_EQ(rotated.code, 0) << rotated.output;
    EXPECT_NE(rotated.output.find(std::to_string(step) + " of 3"), std::string::npos);
    EXPECT_TRUE(Eventually([&] {
      return cluster_->Meridian({"credentials", "status", "--dir", folder}).code == 0;
    })) << "step "
        << step;
  }
  const auto ended = load.get();
  EXPECT_EQ(ended.code, 0) << ended.output;
}

}  // namespace
}  // namespace meridian::process_tests

#include "io/security/exposure.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

TEST(ExposureTest, InClearOnlyThisMachineMayBeListenedTo) {
  for (const char* const host : {"127.0.0.1", "127.1.2.3", "::1", "localhost"}) {
    EXPECT_TRUE(MayListen(host, {})) << host;
  }
  for (const char* const host : {"0.0.0.0", "10.0.0.1", "::", "128.0.0.1"}) {
    const Result<Done> allowed = MayListen(host, {});
    ASSERT_FALSE(allowed) << host;
    EXPECT_EQ(allowed.error().code, ErrorCode::kInvalidArgument);
    EXPECT_NE(allowed.error().message.find("--credentials"), std::string::npos);
    EXPECT_TRUE(MayListen(host, {.is_encrypted = true})) << host;
  }
  for (const char* const host : {"", "*", "localhost.example.org", "eth0"}) {
    EXPECT_FALSE(MayListen(host, {.is_encrypted = true})) << host << " is no address";
  }
}

TEST(ExposureTest, ATrustedNetworkHasToBeNamed) {
  const Exposure exposure{.trusted = {"10.1.0.0/16", "fd00::/8"}};
  for (const char* const host : {"10.1.0.1", "10.1.255.255", "fd12::7", "0.0.0.0", "::"}) {
    EXPECT_TRUE(MayListen(host, exposure)) << host;
  }
  for (const char* const host : {"10.2.0.1", "fe80::1"}) {
    EXPECT_FALSE(MayListen(host, exposure)) << host;
  }
  EXPECT_TRUE(MayListen("10.1.0.1", {.trusted = {"10.1.0.1/32"}}));
  EXPECT_FALSE(MayListen("::", {.trusted = {"0.0.0.0/0"}}));
}

TEST(ExposureTest, OnlyPeersOfATrustedNetworkMayConnect) {
  const Exposure exposure{.trusted = {"10.1.0.0/16", "fd00::/8"}};
  for (const char* const peer : {"10.1.0.1", "fd12::7", "127.0.0.1", "::1"})
    EXPECT_TRUE(MayConnect(peer, exposure)) << peer;
  for (const char* const peer : {"10.2.0.1", "fe80::1%eth0", ""})
    EXPECT_FALSE(MayConnect(peer, exposure)) << peer;
  EXPECT_TRUE(MayConnect("10.2.0.1", {.is_encrypted = true}));
}

TEST(ExposureTest, KnowsANetwork) {
  for (const char* const text : {"10.0.0.0/8", "10.0.0.7/32", "::/0"}) {
    EXPECT_TRUE(IsNetwork(text)) << text;
  }
  for (const char* const text : {"", "10.0.0.0", "10.0.0.0/33", "home"}) {
    EXPECT_FALSE(IsNetwork(text)) << text;
  }
}

}  // namespace
}  // namespace meridian::io

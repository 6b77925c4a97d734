#include "base/host_port.h"

#include <gtest/gtest.h>

namespace meridian {
namespace {

TEST(HostPortTest, OnlyIpv6AddressesHaveBrackets) {
  EXPECT_EQ(JoinHostPort("127.0.0.1", 7101), "127.0.0.1:7101");
  EXPECT_EQ(JoinHostPort("node-1.example", 1), "node-1.example:1");
  EXPECT_EQ(JoinHostPort("::1", 65535), "[::1]:65535");
}

TEST(HostPortTest, WhatWasJoinedIsSplitAgain) {
  for (const HostPort& address : {HostPort{"127.0.0.1", 7101}, HostPort{"::1", 65535},
                                  HostPort{"localhost", 1}, HostPort{"2001:db8::7", 80}}) {
    EXPECT_EQ(SplitHostPort(JoinHostPort(address.host, address.port)), address);
  }
}

TEST(HostPortTest, WhatIsNoAddressIsNothing) {
  for (const char* text : {"", ":", "a", "a:", ":1", "a:0", "a:65536", "a:-1", "a:1x", "::1:7101",
                           "[::1]", "[::1]7101", "[]:1", "[a]:1", "a:1 "}) {
    EXPECT_EQ(SplitHostPort(text), std::nullopt) << text;
  }
}

TEST(HostPortTest, TellsAddressesFromNames) {
  for (const char* const address : {"127.0.0.1", "10.0.0.7", "::1", "fe80::1"}) {
    EXPECT_TRUE(IsAddress(address)) << address;
  }
  for (const char* const name : {"localhost", "node-1.example.com", "7", ""}) {
    EXPECT_FALSE(IsAddress(name)) << name;
  }
}

}  // namespace
}  // namespace meridian

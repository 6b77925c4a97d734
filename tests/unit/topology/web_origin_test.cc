#include "topology/web_origin.h"

#include <gtest/gtest.h>

namespace meridian::topology {
namespace {

TEST(WebOriginTest, WhatBrowsersSendIsGood) {
  for (const char* const good :
       {"https://app.example.com", "http://localhost:3000", "http://[::1]:8080", "http://[::80]",
        "https://xn--bcher-kva.example", "http://127.0.0.1:443", "capacitor://localhost"}) {
    EXPECT_EQ(ObjectionToWebOrigin(good), "") << good;
  }
}

TEST(WebOriginTest, WhatNoBrowserSendsIsExplained) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "not a web origin"},
      {"app.example.com", "not a web origin"},
      {"null", "not a web origin"},
      {"://app", "not a web origin"},
      {"https://", "no host"},
      {"https://app.example.com/", "'/' at the end"},
      {"https://ada@app.example.com", "more than"},
      {"https://*.example.com", "each one"},
      {"https://App.example.com", "capital"},
      {"https://b\xc3\xbc"
       "cher.example",
       "xn--"},
      {"https://a b", "characters"},
      {"https://app.example.com:443", "leave it out"},
      {"http://app.example.com:80", "leave it out"},
  };
  for (const auto& [text, part] : cases) {
    EXPECT_NE(ObjectionToWebOrigin(text).find(part), std::string::npos) << text;
  }
}

}  // namespace
}  // namespace meridian::topology

#include "api/token_id.h"

#include <gtest/gtest.h>

namespace meridian::api {
namespace {

TEST(TokenIdTest, AMistypedDigitIsNoticed) {
  const std::string id = TokenIdFrom("seed");
  ASSERT_TRUE(IsTokenId(id));
  for (std::size_t i = 0; i < id.size(); ++i) {
    std::string other = id;
    other[i] = id[i] == '0' ? '1' : '0';
    EXPECT_FALSE(IsTokenId(other)) << other;
    EXPECT_FALSE(IsTokenId(id.substr(0, i))) << i;
  }
  EXPECT_FALSE(IsTokenId(id + '0'));
}

}  // namespace
}  // namespace meridian::api

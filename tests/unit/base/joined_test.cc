#include "base/joined.h"

#include <gtest/gtest.h>

#include "base/big_endian.h"

namespace meridian {
namespace {

TEST(JoinedTest, PartsOfAnyKindKeepTheirOrderAndTheirZeros) {
  const Bytes long_part(100, 'x');
  EXPECT_EQ(Joined("{", BigEndian(std::uint16_t{7}), ByteView(), long_part),
            Bytes("{\0\7", 3) + long_part);
}

TEST(JoinedTest, AppendingKeepsWhatWasThere) {
  Bytes out = "$";
  AppendJoined(out, "2\r\n", Bytes("ab"), "\r\n");
  AppendJoined(out, ByteView());
  EXPECT_EQ(out, "$2\r\nab\r\n");
}

}  // namespace
}  // namespace meridian

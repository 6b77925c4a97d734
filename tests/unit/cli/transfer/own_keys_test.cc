#include "cli/transfer/own_keys.h"

#include <gtest/gtest.h>

#include <string>

namespace meridian::cli {
namespace {

TEST(OwnKeysTest, AShortKeyIsNotTakenForOneOfAnotherDatabase) {
  OwnKeys own;
  for (int number = 100; number < 1000; ++number) own.Add(0, std::to_string(number));
  int mistaken = 0;
  for (std::uint32_t database = 1; database < 16; ++database) {
    for (int number = 100; number < 1000; ++number)
      mistaken += own.Contains(database, std::to_string(number)) ? 1 : 0;
  }
  EXPECT_TRUE(own.Contains(0, "100"));
  EXPECT_EQ(mistaken, 0);
}

}  // namespace
}  // namespace meridian::cli

#include "base/capability.h"

#include <gtest/gtest.h>

namespace meridian {
namespace {

void ExpectFirstFormat(Format first, std::initializer_list<Capability> capabilities) {
  for (const Capability capability : capabilities) {
    for (Format format = kNoFormat; format <= kNewestFormat; ++format) {
      EXPECT_EQ(Supports(format, capability), format >= first) << static_cast<int>(capability);
    }
  }
}

TEST(CapabilityTest, ReleasedCapabilitiesKeepTheirFormats) {
  using enum Capability;
  ExpectFirstFormat(3, {kShortFallbackLists, kChosenIds});
}

TEST(CapabilityTest, ReleasedFormatsKeepTheirRevisionsAndProtocols) {
  EXPECT_EQ(RevisionOf(3), 8U);
  EXPECT_EQ(RevisionOf(4), 2U);
  EXPECT_EQ(RevisionOf(5), 1U);
  EXPECT_EQ(ProtocolRequiredBy(kNoFormat), 1);
  EXPECT_EQ(ProtocolRequiredBy(3), 3);
  EXPECT_EQ(ProtocolRequiredBy(4), 4);
  EXPECT_EQ(ProtocolRequiredBy(5), 5);
  EXPECT_EQ(NewestFormatOf(2), 2);
  EXPECT_EQ(NewestFormatOf(4), 4);
}

}  // namespace
}  // namespace meridian

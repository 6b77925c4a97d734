#include "api/evidence.h"

#include <gmock/gmock.h>

#include "support/evidence.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

TEST(EvidenceTest, ItSurvivesItsEncodingAndNoPartOfThatDecodes) {
  Evidence evidence = EvidenceOf(kEu, Seen(kA, 1, 9));
  evidence.partitions[1].acknowledged.reset();
  const Bytes bytes = EncodeEvidence(evidence);
  const Result<Evidence> back = DecodeEvidence(bytes);
  ASSERT_TRUE(back);
  EXPECT_EQ(back->partitions[0].acknowledged, Seen(kA, 1, 9));
  EXPECT_FALSE(back->partitions[1].acknowledged);
  EXPECT_EQ(EncodeEvidence(*back), bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(DecodeEvidence(bytes.substr(0, size)));
}

}  // namespace
}  // namespace meridian::api

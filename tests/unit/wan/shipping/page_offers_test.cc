#include "wan/shipping/page_offers.h"

#include <gtest/gtest.h>

namespace meridian::wan {
namespace {

constexpr crdt::PartitionKey kOffered{{1}, {2}};

Instant AtSecond(int second) {
  return Instant(std::chrono::seconds(second));
}

TEST(PageOffersTest, AnOfferStaysOpenWhileItsPagesAreUnderWay) {
  PageOffers offers;
  offers.OnUnderWay(AtSecond(0), kOffered);
  EXPECT_FALSE(offers.HasOpen());
  offers.OnOffered(AtSecond(0), kOffered);
  offers.OnUnderWay(AtSecond(2), kOffered);
  offers.Beat(AtSecond(4));
  EXPECT_TRUE(offers.IsOpen(kOffered));
  offers.Beat(AtSecond(5));
  EXPECT_FALSE(offers.IsOpen(kOffered));
}

TEST(PageOffersTest, TheLogTakesOverForAWhileIfNobodyFetches) {
  PageOffers offers;
  for (int i = 0; i < 4; ++i) {
    EXPECT_TRUE(offers.MayOffer(kOffered));
    offers.OnOffered(AtSecond(3 * i), kOffered);
  }
  EXPECT_FALSE(offers.MayOffer(kOffered));
  offers.Beat(AtSecond(100));
  EXPECT_TRUE(offers.MayOffer(kOffered));
}

}  // namespace
}  // namespace meridian::wan

#include "wan/shipping/page_offers.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr Duration kOfferIsOpenFor = std::chrono::seconds(3);
constexpr Duration kOfferIsRememberedFor = std::chrono::seconds(60);
constexpr int kUnansweredOffersMax = 4;

}  // namespace

void PageOffers::OnOffered(Instant now, crdt::PartitionKey key) {
  Offer& offer = offers_[key];
  offer = {now, true, offer.unanswered + 1};
}

void PageOffers::OnUnderWay(Instant now, crdt::PartitionKey key) {
  if (const auto offer = offers_.find(key); offer != offers_.end()) offer->second = {now};
}

void PageOffers::Beat(Instant now) {
  std::erase_if(offers_, [&](const auto& one) {
    return now - one.second.renewed_at >= kOfferIsRememberedFor;
  });
  for (auto& [key, offer] : offers_) offer.is_open = now - offer.renewed_at < kOfferIsOpenFor;
}

bool PageOffers::IsOpen(crdt::PartitionKey key) const {
  const auto offer = offers_.find(key);
  return offer != offers_.end() && offer->second.is_open;
}

bool PageOffers::HasOpen() const {
  return std::ranges::any_of(offers_, [](const auto& one) { return one.second.is_open; });
}

bool PageOffers::MayOffer(crdt::PartitionKey key) const {
  const auto offer = offers_.find(key);
  return offer == offers_.end() || offer->second.unanswered < kUnansweredOffersMax;
}

}  // namespace meridian::wan

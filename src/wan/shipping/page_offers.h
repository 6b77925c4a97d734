// The partitions that another region has been told to fetch in pages.
//
// Their logs are not read while that region reports the pages as under way. An offer that it does
// not take up is repeated. After a few of those, the log sends whatever it still has.

#pragma once

#include <map>

#include "base/time.h"
#include "crdt/partition_key.h"

namespace meridian::wan {

class PageOffers {
 public:
  void OnOffered(Instant now, crdt::PartitionKey key);
  // This is ignored for a partition that was not offered.
  void OnUnderWay(Instant now, crdt::PartitionKey key);
  // Call this once a second. Offers lapse only here.
  void Beat(Instant now);

  bool IsOpen(crdt::PartitionKey key) const;
  bool HasOpen() const;
  bool MayOffer(crdt::PartitionKey key) const;

 private:
  struct Offer {
    Instant renewed_at{};
    bool is_open = true;
    int unanswered = 0;
  };
  std::map<crdt::PartitionKey, Offer> offers_;
};

}  // namespace meridian::wan

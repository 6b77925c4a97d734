// What a node tells the gateways of its region: rows it minted, what it has seen, what its log
// holds.
//
//     every turn    FeedRows     rows minted here, once durable here; each to one gateway
//     on order      SeenReport   seen vectors that changed since the gateway's last report
//     on LogRead    LogRows      rows of the dots that a remote region lacks
//
// Gateways keep nothing: each renews its order twice a second, and one that was not renewed for
// 1.6 s lapses. Standing orders share the partitions, so a dead gateway's part goes to the others.
// A row that no gateway took is found by comparing reports; the push only makes it quick.

#pragma once

#include <map>
#include <vector>

#include "local/coordinator/put_coordinator.h"
#include "local/messages/feed_messages.h"
#include "local/repair/page_choice.h"
#include "local/replica/replica.h"
#include "wan/feed/seen_changes.h"

namespace meridian::wan {

class GatewayFeed {
 public:
  // All of these must outlive this object.
  GatewayFeed(const topology::Ring& ring, Turn& turn, local::Replica& replica,
              std::size_t page_bytes = local::kUsualPageBytes)
      : ring_(ring), turn_(turn), replica_(replica), page_bytes_(page_bytes) {}

  // What the node knows besides, for the report.
  struct News {
    std::vector<crdt::PartitionKey> hinted;  // with writes that it keeps for others
    Duration p99{};                          // of its clients' requests lately
    local::RefillReport refills;
    bool has_loaded;
  };
  void OnOrder(Moment now, ProcessId gateway, const local::FeedOrder& order,
               const News& news = {{}, {}, {}, false});
  void OnLogRead(ProcessId gateway, const local::LogRead& read);
  void Push(Moment now, const std::vector<local::PutCoordinator::Minted>& minted);

  std::uint64_t dangling() const { return dangling_; }

 private:
  std::vector<ProcessId> StandingOrders(Moment now);
  void AddPartitions(local::SeenReport& report);

  const topology::Ring& ring_;
  Turn& turn_;
  local::Replica& replica_;
  std::size_t page_bytes_;
  struct Order {
    Instant renewed;
    BatchId answered_after;  // what the last report waits for
  };
  std::map<ProcessId, Order> orders_;
  SeenChanges changes_;
  std::uint64_t forgotten_at_ = 0;  // This is the log's, as of the last report.
  std::size_t dots_per_read_ = local::PartitionLog::kDotsPerRead;
  std::uint64_t dangling_ = 0;
};

}  // namespace meridian::wan

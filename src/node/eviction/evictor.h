// Keeps each placement with `evict_above` near that size (docs/adr/0076-eviction.md).
//
//     what its last scans kept + what was written since  >  the share of its partitions
//       ──> the cutoff: the time after which that share was written or read
//       ──> scan the partitions with the most to gain, and delete the keys from before the cutoff
//
// The cutoff follows from the newest keys alone. So all regions find about the same one, whatever
// any of them has evicted already. For that, nodes announce the keys that are read
// (local/messages/use_messages.h). Nothing of this is stored.

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "api/report.h"
#include "local/messages/use_messages.h"
#include "local/ordered/ordering.h"
#include "node/eviction/age_histogram.h"
#include "node/eviction/cache_scan.h"
#include "node/eviction/recent_uses.h"
#include "node/homes/gateway_choice.h"
#include "node/requests/eviction_options.h"
#include "node/requests/key_request.h"
#include "node/requests/tickets.h"

namespace meridian::node {

class Evictor {
 public:
  using Leads = std::function<bool(Moment, crdt::PartitionKey)>;

  // The references must outlive this object.
  Evictor(EvictionOptions options, local::Replica& replica, local::Ordering& ordering,
          Tickets& tickets, Leads leads);
  Evictor(const Evictor&) = delete;
  Evictor& operator=(const Evictor&) = delete;

  // A client's request is about to run here.
  void OnRequest(Moment now, const KeyRequest& request);
  void OnKeysUsed(Moment now, const local::KeysUsed& used);
  void Heard(Moment now, ProcessId gateway) { gateways_.Heard(now.monotonic, gateway); }
  // Returns false if the outcome is not that of an eviction.
  bool OnOutcome(Moment now, const local::BatchOutcome& outcome);
  void FollowView();
  void Tick(Moment now);
  Instant NextDeadline() const;
  void Describe(api::Report& report) const;

  std::uint64_t evicted_keys() const { return evicted_keys_; }

 private:
  struct Share {
    std::optional<AgeHistogram> kept{};  // This is unset until the partition has been scanned.
    std::uint64_t written_bytes = 0;     // So much has come since that scan began.
    Instant rests_until{};
  };
  // Within one period, only the first use of a key counts.
  struct Period {
    std::uint64_t began = 0;  // This is a packed timestamp.
    Instant ends{};
    std::uint64_t written_bytes = 0;
    std::vector<Fixed64> unannounced{};
  };
  struct Cache {
    std::map<PartitionId, Share> shares{};
    Period period{};
    // These three are about the partitions that this node led at its last plan.
    std::uint64_t budget_bytes = 0;
    std::uint64_t estimated_bytes = 0;
    std::uint64_t cutoff = 0;
    std::uint64_t unplanned_bytes = 0;  // So much has been written since then.
    std::uint64_t evicted_keys = 0;
  };
  struct Visit {
    crdt::PartitionKey partition;
    CacheScan scan;
    AgeHistogram kept{};
  };
  struct Victim {
    crdt::PartitionKey partition;
    Token token;
    std::uint64_t bytes = 0;
  };

  void OnValue(crdt::PartitionKey partition, Token token, const crdt::RowKey& key,
               const crdt::Row& row);
  void NoteUse(Token token, std::uint64_t time);
  void Announce(Moment now);
  Instant NextStep() const { return IsBlocked() ? kNever : next_; }
  bool MayEvict(Moment now, crdt::PartitionKey partition) const;
  void Plan(Moment now, const topology::Placement& placement);
  void BeginVisit(crdt::PartitionKey partition);
  // Returns the work done.
  std::size_t Advance(Moment now, Visit& visit, std::size_t rows_max);
  void Judge(Moment now, Visit& visit, const CacheScan::Key& key);
  void Evict(Moment now, const Victim& victim, const CacheScan::Key& key);
  bool IsBlocked() const;

  const EvictionOptions options_;
  local::Replica& replica_;
  const topology::Ring& ring_;
  local::Ordering& ordering_;
  Tickets& tickets_;
  const Leads leads_;
  std::map<PlacementId, Cache> caches_;
  std::deque<crdt::PartitionKey> planned_;
  std::optional<Visit> visit_;
  ReadGate gate_;
  std::map<std::uint64_t, Victim> victims_;  // These are keyed by the tickets of their deletes.
  std::map<Token, bool> is_still_due_;       // A victim that is used meanwhile stays.
  RecentUses uses_{options_.uses_max};
  GatewayChoice gateways_{ring_};
  Instant announces_at_ = kNever;
  Instant next_{};
  std::uint64_t evicted_keys_ = 0;
};

}  // namespace meridian::node

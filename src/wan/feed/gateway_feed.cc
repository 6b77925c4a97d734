#include "wan/feed/gateway_feed.h"

#include <algorithm>
#include <limits>

#include "base/check.h"
#include "local/messages/collection_messages.h"

namespace meridian::wan {
namespace {

// Three orders that did not come. Longer, and a dead gateway's share waits for longer than three
// seconds; shorter, and one that is late loses its share, which costs rows that are sent twice.
constexpr Duration kOrderLifetime = std::chrono::milliseconds(1600);
constexpr std::size_t kBytesPerLogRead = 256 * 1024;
constexpr std::size_t kDotsPerLogReadMin = 256;

// Dots that are looked up and do not fit are wasted work, so a read looks at twice as many as the
// one before it has dealt with.
std::size_t DotsToLookAtAfter(const local::PartitionLog::Slice& slice) {
  std::size_t dots = slice.dangling;
  for (const crdt::RowUpdate& row : slice.rows) dots += 1 + row.listed.size();
  for (const crdt::PartitionSeen& trimmed : slice.trimmed) dots += trimmed.seen.Count();
  return std::clamp(2 * dots, kDotsPerLogReadMin, local::PartitionLog::kDotsPerRead);
}

}  // namespace

void GatewayFeed::OnOrder(Moment now, ProcessId gateway, const local::FeedOrder& order,
                          const News& news) {
  Order& standing = orders_[gateway];
  standing.renewed = now.monotonic;
  // The last report has not left yet: the disk is full, and they would pile up.
  if (turn_.Unless(standing.answered_after) != BatchId{}) return;
  standing.answered_after = turn_.Barrier();
  const local::PartitionLog& log = replica_.log();
  local::SeenReport report;
  report.incarnation = replica_.actor().incarnation();
  // Only a whole report tells that a partition is gone.
  const bool builds_on =
      order.incarnation == report.incarnation && order.since >= log.forgotten_at();
  report.since = builds_on ? order.since : 0;
  report.number = log.changes();
  report.asked_at_us = order.asked_at_us;
  report.hinted = news.hinted;
  report.refills = news.refills;
  report.has_loaded = {news.has_loaded};
  report.clock_ms = EpochMilliseconds(now.wall);
  report.p99_us = static_cast<std::uint32_t>(
      std::min<Duration::rep>(news.p99.count(), std::numeric_limits<std::uint32_t>::max()));
  for (const ProcessId each : StandingOrders(now)) report.gateways.push_back(each.number);
  AddPartitions(report);
  // A gateway counts the reported dots toward quorums (rule 9).
  for (const auto& partition : report.partitions) MERIDIAN_CHECK(!log.IsIncomplete(partition.key));
  turn_.Send(gateway, local::Pack(report), turn_.Barrier());
}

void GatewayFeed::AddPartitions(local::SeenReport& report) {
  const local::PartitionLog& log = replica_.log();
  if (std::exchange(forgotten_at_, log.forgotten_at()) != log.forgotten_at()) changes_.ForgetAll();
  for (const crdt::PartitionKey key : log.partitions()) {
    if (log.IsIncomplete(key)) {  // counts for nobody's quorum (rule 9)
      report.hinted.push_back(key);
      changes_.Forget(key);
      continue;
    }
    const bool changed = log.ChangedAt(key) > report.since || report.since == 0;
    if (!changed || log.Seen(key).empty()) continue;
    report.partitions.push_back(
        {key, changes_.Since(key, log.Seen(key), log.ChangedAt(key), report.since)});
  }
}

void GatewayFeed::OnLogRead(ProcessId gateway, const local::LogRead& read) {
  if (replica_.WaitsForRoom(turn_.Barrier())) return;  // it asks another one
  local::PartitionLog::Slice slice;
  local::PageChoice pages(replica_, page_bytes_);
  for (const crdt::PartitionSeen& wanted : read.wanted) {
    if (slice.more || !replica_.log().Holds(wanted.key)) continue;
    const bool is_pageable = std::ranges::binary_search(read.pageable, wanted.key);
    if (is_pageable && pages.Offer(wanted.key, wanted.seen, slice)) continue;
    // Rows from a log with gaps would leave as many gaps in the other region's seen vector.
    if (const auto dot = replica_.log().FirstTrimmed(wanted.key, wanted.seen)) {
      slice.trimmed.push_back({wanted.key, {}});
      slice.trimmed.back().seen.Add(*dot);
      continue;
    }
    replica_.log().Read(wanted.key, wanted.seen, kBytesPerLogRead, slice, dots_per_read_);
  }
  if (turn_.HasMissed()) return;
  dangling_ += slice.dangling;
  dots_per_read_ = DotsToLookAtAfter(slice);
  if (!slice.trimmed.empty()) {
    turn_.Send(gateway,
               local::Pack(local::Trimmed{read.id, std::move(slice.trimmed), ring_.self()}));
  }
  turn_.Send(gateway,
             local::Pack(local::LogRows{read.id, crdt::EncodedRows(slice.rows), slice.dangling,
                                        slice.more}),
             turn_.Barrier());
}

std::vector<ProcessId> GatewayFeed::StandingOrders(Moment now) {
  std::erase_if(orders_, [&](const auto& order) {
    return now.monotonic - order.second.renewed > kOrderLifetime;
  });
  std::vector<ProcessId> gateways;
  for (const auto& [gateway, order] : orders_) gateways.push_back(gateway);
  return gateways;
}

void GatewayFeed::Push(Moment now, const std::vector<local::PutCoordinator::Minted>& minted) {
  if (minted.empty()) return;
  const std::vector<ProcessId> gateways = StandingOrders(now);
  if (gateways.empty()) return;
  struct Share {
    local::FeedRows rows;
    BatchId after;
  };
  std::vector<Share> shares(gateways.size());
  for (const auto& [rows, batch] : minted) {
    for (const crdt::EncodedRow row : rows) {
      const crdt::PartitionKey key = ring_.PartitionOfToken(row.placement(), row.token());
      Share& share = shares[key.partition.value % gateways.size()];
      share.after = std::max(share.after, batch);
      share.rows.rows.Add(row);
    }
  }
  for (std::size_t i = 0; i < gateways.size(); ++i) {
    if (shares[i].rows.rows.empty()) continue;
    turn_.Send(gateways[i], local::Pack(shares[i].rows), shares[i].after);
  }
}

}  // namespace meridian::wan

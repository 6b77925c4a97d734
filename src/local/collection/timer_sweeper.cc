#include "local/collection/timer_sweeper.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "crdt/types/header.h"
#include "crdt/types/lww_register.h"
#include "local/collection/loser_sweeper.h"

namespace meridian::local {
namespace {

constexpr std::size_t kTimedRowsNotedMax = 100'000;
constexpr std::size_t kTimedRowsAtOnce = 200;
constexpr Duration kBetweenTimerSweeps = std::chrono::milliseconds(20);

}  // namespace

std::uint64_t EndOfTimedRow(const crdt::Row& row) {
  const crdt::Version* const winner = crdt::LwwRegister::WinnerOf(row);
  if (winner != nullptr) return crdt::OrNoDeadline(crdt::ExpiryOf(row, *winner));
  const std::vector<std::uint64_t> instants = crdt::DueInstantsOf(row);
  return instants.empty() ? crdt::kLongAgo : instants.back();
}

crdt::PartitionKey TimerSweeper::PartitionOf(const crdt::RowKey& key) const {
  return replica_.ring().PartitionOfToken(key.placement, key.token());
}

bool TimerSweeper::IsSettled(crdt::PartitionKey partition, const crdt::Row& row) const {
  const PartitionLog::Settled& settled = replica_.log().SettledOf(partition);
  const auto is_everywhere = [&](const crdt::Version& one) {
    return settled.seen.Contains(one.dot);
  };
  return std::max(EndOfTimedRow(row), EpochMilliseconds(row.MaxStamp().wall())) <
             settled.passed_ms &&
         std::ranges::all_of(row.versions, is_everywhere);
}

bool TimerSweeper::OnRow(const Bytes& storage_key, const crdt::Row& row) {
  if (!crdt::ElementOf(storage_key).empty() || !crdt::HasTimers(row)) return false;
  crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const crdt::PartitionKey partition = PartitionOf(key);
  const std::uint64_t passed_ms = replica_.log().PassedMs(partition);
  if (EndOfTimedRow(row) >= passed_ms) return false;
  if (!IsSweeper(replica_.ring(), partition)) return true;
  if (IsSettled(partition, row)) {
    if (noted_.size() < kTimedRowsNotedMax) noted_.insert(std::move(key));
  } else if (EpochMilliseconds(row.MaxStamp().wall()) < passed_ms) {
    lines_.WantForExpiry(partition);
  }
  return true;
}

void TimerSweeper::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_ = now.monotonic + kBetweenTimerSweeps;
  if (replica_.IsReadOnly() || coordinator_.IsBusy()) return;
  auto next = noted_.begin();
  for (std::size_t i = 0; i < kTimedRowsAtOnce && next != noted_.end(); ++i) {
    const auto at = next++;
    if (gate_.Try(replica_.turn(), [&] { replica_.RehearseRead(*at); })) {
      Sweep(now, noted_.extract(at).value());
    }
  }
}

void TimerSweeper::Sweep(Moment now, const crdt::RowKey& key) {
  const crdt::PartitionKey partition = PartitionOf(key);
  if (!IsSweeper(replica_.ring(), partition) || !replica_.log().Holds(partition)) return;
  const crdt::Row row = replica_.Read(key, key.token());
  if (!coordinator_.MayRun(key) || !crdt::HasTimers(row) || !IsSettled(partition, row)) return;
  PutOrder order;
  order.key = key;
  for (const crdt::Version& version : row.versions) order.only.push_back(version.dot);
  order.w = replica_.ring().ListOf(partition)->primaries / 2 + 1;
  order.timeout = std::chrono::seconds(5);
  order.sloppy = false;
  coordinator_.Put(now, std::move(order));
}

}  // namespace meridian::local

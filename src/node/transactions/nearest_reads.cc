#include "node/transactions/nearest_reads.h"

#include <algorithm>
#include <utility>

#include "local/replica/local_rows.h"
#include "node/transactions/transaction.h"

namespace meridian::node {
namespace {

constexpr Duration kNearestPatience = std::chrono::milliseconds(300);
constexpr std::size_t kNearestRowsOfATurn = 4000;
constexpr std::size_t kReplyBytesOfARow = 1024;  // So many count as one more row.
constexpr std::size_t kRowsAheadOfANearestRead = 32;

}  // namespace

bool NearestReads::IsTurnFull() const {
  return rows_of_turn_ >= kNearestRowsOfATurn;
}

NearestReads::Outcome NearestReads::Run(Moment now, const KeyRequest& request, Attempt& attempt,
                                        api::ClientAnswer& answer) {
  if (!options_.interpreter || now.monotonic >= attempt.gives_up_at) return Outcome::kGivenUp;
  if (!std::exchange(attempt.is_repeat, true) && (IsTurnFull() || !due_.empty()))
    return Outcome::kLater;
  Turn& turn = replica_.turn();
  local::LocalRows rows(replica_, turn);
  local::RangeDecision decided;
  const auto read = [&] { decided = RunStep(now, request, options_, rows, attempt.has_waited); };
  const bool has_read = attempt.gate.Try(turn, read, kRowsAheadOfANearestRead);
  rows_of_turn_ += rows.rows_touched() + api::SizeOf(decided.decision.result) / kReplyBytesOfARow;
  if (!has_read && turn.prefetches().IsOverloaded()) {
    turn.prefetches().Cancel(attempt.gate.id());
    return Outcome::kGivenUp;
  }
  if (!has_read || decided.waits) {
    attempt.has_waited = attempt.has_waited || has_read;
    attempt.gives_up_at = std::min(attempt.gives_up_at, now.monotonic + kNearestPatience);
    return Outcome::kLater;
  }
  if (rows.TakeDamage()) return Outcome::kGivenUp;
  ++answered_;
  answer = std::move(decided.decision.result);
  return Outcome::kAnswered;
}

// One that waits for a count looks again at the next tick of the timers.
void NearestReads::Park(Instant now, Parked read, const Attempt& attempt) {
  if (attempt.gives_up_at == kNever) return due_.push_back(std::move(read));
  const std::uint64_t id = read.id;
  const bool is_fetching = attempt.gate.IsWaiting(replica_.turn());
  if (is_fetching) fetching_.emplace(attempt.gate.id(), id);
  timers_.Arm(is_fetching ? attempt.gives_up_at : now + Duration(1), id);
  waiting_.emplace(id, std::move(read));
}

std::optional<NearestReads::Parked> NearestReads::TakeNext() {
  if (due_.empty() || IsTurnFull()) return std::nullopt;
  Parked next = std::move(due_.front());
  due_.pop_front();
  return next;
}

void NearestReads::Wake(std::uint64_t id) {
  if (auto woken = waiting_.extract(id)) due_.push_back(std::move(woken.mapped()));
}

void NearestReads::OnPrefetched(const std::vector<std::uint64_t>& ids) {
  for (const std::uint64_t prefetch : ids) {
    if (const auto ended = fetching_.extract(prefetch)) Wake(ended.mapped());
  }
}

void NearestReads::Tick(Instant now) {
  for (const std::uint64_t id : timers_.DueBy(now)) Wake(id);
}

}  // namespace meridian::node

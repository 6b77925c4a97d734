#include "cli/transfer/follower.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace meridian::cli {
namespace {

constexpr std::size_t kDueKeysLeast = 500;
constexpr std::size_t kCollectedKeysMax = 5'000'000;
constexpr Duration kBetweenRetries = std::chrono::seconds(5);

}  // namespace

bool Follower::IsCaughtUp() const {
  return complete_until_ && *complete_until_ >= last_change_ + kQuietTime &&
         mirror_.problem_count() == 0;
}

void Follower::WantScan(std::string reason) {
  if (!std::exchange(needs_scan_, true)) rescan_reason_ = std::move(reason);
  complete_until_.reset();
  collected_.clear();
}

Result<Done> Follower::Step() {
  const std::uint64_t changed = mirror_.keys_changed();
  Result<Done> done = Work();
  if (mirror_.keys_changed() != changed) {
    last_change_ = clock_().monotonic;
    last_change_found_ = round_began_;
  }
  if (done) return done;
  WantScan(done.error().message);
  is_in_round_ = false;
  return done;
}

// A scan that is in doubt still runs to its end, so that a flapping connection cannot starve it.
Result<Done> Follower::Work() {
  if (!is_in_round_) {
    round_began_ = clock_().monotonic;
    is_in_round_ = true;
    if (needs_scan_ || !is_tracking_) return BeginScan();
    Collect();
    due_ = std::exchange(collected_, {});
    unchecked_.assign(mirror_.streams().begin(), mirror_.streams().end());
    std::erase_if(unchecked_,
                  [&](const Mirror::KeyName& key) { return due_.contains(key.second); });
  }
  if (!IsIdle()) {
    const Result<Done> done = mirror_.position() ? mirror_.ScanPage()
                              : !due_.empty()    ? SyncSomeDue()
                                                 : RecheckSomeStreams();
    if (!done) return done.failure();
    Collect();  // The source closes a connection that is not read.
  }
  return IsIdle() ? EndRound() : Done{};
}

// The watch starts first, so every write is either met by the scan or reported. The scan forgets
// the known problems, so until it ends they count as a change.
Result<Done> Follower::BeginScan() {
  if (mirror_.problem_count() != 0) last_change_ = round_began_;
  const Result<StoreState> refreshed = mirror_.InspectSource();
  if (!refreshed) return refreshed.failure();
  const Result<bool> tracks = watch_.Start();
  if (!tracks) return tracks.failure();
  is_tracking_ = *tracks;
  needs_scan_ = false;
  due_.clear();
  unchecked_.clear();
  collected_.clear();
  return mirror_.BeginScan(*refreshed);
}

std::size_t Follower::KeysAtOnce() const {
  return std::max(kDueKeysLeast, mirror_.keys_of_a_batch());
}

void Follower::Collect() {
  if (!is_tracking_ || needs_scan_) return;
  if (!watch_.Collect(collected_))
    return WantScan("the source was flushed, or the connection that reports changes was lost");
  if (collected_.size() > kCollectedKeysMax) WantScan("too many keys have changed");
}

Result<Done> Follower::SyncSomeDue() {
  std::vector<Bytes> keys;
  while (!due_.empty() && keys.size() < KeysAtOnce())
    keys.push_back(std::move(due_.extract(due_.begin()).value()));
  return mirror_.SyncEverywhere(std::move(keys));
}

Result<Done> Follower::RecheckSomeStreams() {
  const auto first =
      unchecked_.end() - static_cast<std::ptrdiff_t>(std::min(unchecked_.size(), KeysAtOnce()));
  const std::vector<Mirror::KeyName> streams(first, unchecked_.end());
  unchecked_.erase(first, unchecked_.end());
  return mirror_.RecheckStreams(streams);
}

Result<Done> Follower::EndRound() {
  is_in_round_ = false;
  if (mirror_.problem_count() != 0 && clock_().monotonic >= next_retry_) {
    next_retry_ = clock_().monotonic + kBetweenRetries;
    if (const Result<Done> retried = mirror_.RetryProblems(KeysAtOnce()); !retried)
      return retried.failure();
    if (mirror_.problems().empty() && mirror_.problem_count() != 0)
      WantScan("too many keys had problems");
  }
  Result<std::string> doubt = mirror_.Doubt();
  if (!doubt) return doubt.failure();
  if (!doubt->empty()) WantScan(std::move(*doubt));
  if (!needs_scan_) complete_until_ = round_began_;
  return Done{};
}

}  // namespace meridian::cli

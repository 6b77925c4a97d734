#include "client/contributor.h"

#include "base/check.h"

namespace meridian::client {
namespace {

constexpr std::int64_t kTotalMax = std::int64_t{1} << 53;  // what a node takes

bool IsWithinBounds(std::int64_t amount) {
  return amount >= -kTotalMax && amount <= kTotalMax;
}

}  // namespace

Bytes Contributor::PresentName(bool goes_down) const {
  const Bytes name = std::to_string(generation_) + '.' + name_ + (goes_down ? "-down" : "");
  return names_ == 1 ? name : name + '-' + std::to_string(names_);
}

void Contributor::SetClock(std::uint64_t seconds) {
  constexpr std::uint64_t kSecondsOfAName = 300;
  clock_s_ = seconds;
  if (seconds + behind_s_ - generation_ >= kSecondsOfAName) generation_ = seconds + behind_s_;
}

bool Contributor::ForgetEnded() {
  ++names_;
  return std::erase_if(parts_, [](const auto& part) { return part.second.under_way == 0; }) > 0;
}

Result<Done> Contributor::Begin(api::Increment& increment) {
  if (!IsWithinBounds(increment.by)) {
    return Fail(ErrorCode::kInvalidArgument, "a counter is changed by 2^53 at most");
  }
  const Counter counter = CounterOf(increment, generation_);
  auto at = parts_.find(counter);
  if (at != parts_.end() && !IsWithinBounds(at->second.total + increment.by)) {
    if (at->second.under_way > 0) {
      return Fail(
          ErrorCode::kOverloaded,
          "the increments of this counter that are under way add up to 2^53; wait for them");
    }
    parts_.erase(at);
    ++names_;
    at = parts_.end();
  }
  if (at == parts_.end()) {
    if (parts_.size() >= kCountersMax && !ForgetEnded()) {
      return Fail(
          ErrorCode::kOverloaded,
          "too many counters are being incremented in this client; wait for some to finish");
    }
    at = parts_.emplace(counter, Part{PresentName(counter.goes_down)}).first;
  }
  Part& part = at->second;
  ++part.under_way;
  part.total += increment.by;
  increment.contributor = part.name;
  increment.nth = ++part.begun;
  increment.total = part.total;
  return Done{};
}

void Contributor::End(const api::Increment& increment, api::ClientAnswer& answer) {
  const bool may_be_clock =
      answer.status == api::Status::kGone || answer.status == api::Status::kBadRequest;
  if (may_be_clock && answer.generation != 0) behind_s_ = answer.generation - clock_s_;
  const auto at =
      parts_.find(CounterOf(increment, crdt::GenerationOf(crdt::OwnerOf(increment.contributor))));
  MERIDIAN_CHECK(at != parts_.end() && at->second.under_way > 0);
  Part& part = at->second;
  --part.under_way;
  if (answer.status == api::Status::kOk || answer.maybe) return;
  if (increment.nth == part.begun) {
    part.total -= increment.by;
  } else {
    answer.maybe = true;
  }
}

}  // namespace meridian::client

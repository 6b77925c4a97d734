#include "local/ordered/receipts.h"

#include <algorithm>

namespace meridian::local {
namespace {

// This allows for clocks that run at slightly different rates.
constexpr Duration kReceiptMargin = std::chrono::seconds(1);

}  // namespace

void Receipts::TakeOver(Instant now, std::vector<Receipt> receipts) {
  kept_.clear();
  for (Receipt& receipt : receipts) {
    const Instant until = now + std::chrono::milliseconds(receipt.keep_ms);
    kept_.push_back({receipt.command, until, std::move(receipt.answer)});
  }
  std::ranges::sort(kept_, {}, &Kept::command);
}

const Bytes* Receipts::Find(CommandId command) const {
  const auto at = std::ranges::lower_bound(kept_, command, {}, &Kept::command);
  return at != kept_.end() && at->command == command ? &at->answer : nullptr;
}

void Receipts::Add(Instant now, const Attempt& attempt, Bytes answer) {
  const Instant until = now + std::chrono::milliseconds(attempt.timeout_ms) + kReceiptMargin;
  kept_.insert(std::ranges::lower_bound(kept_, attempt.command, {}, &Kept::command),
               {attempt.command, until, std::move(answer)});
}

void Receipts::Erase(CommandId command) {
  const auto at = std::ranges::lower_bound(kept_, command, {}, &Kept::command);
  if (at != kept_.end() && at->command == command) at->until = Instant::min();
}

void Receipts::Withdraw(CommandId command) {
  const auto found = std::ranges::equal_range(kept_, command, {}, &Kept::command);
  kept_.erase(found.begin(), found.end());
}

std::vector<Receipt> Receipts::ForVote(Instant now) {
  std::erase_if(kept_, [&](const Kept& one) { return one.until <= now; });
  std::vector<Receipt> receipts;
  receipts.reserve(kept_.size());
  for (const Kept& one : kept_) {
    const auto keep_ms = static_cast<std::uint32_t>(Milliseconds(one.until - now)) + 1;
    receipts.push_back({one.command, keep_ms, one.answer});
  }
  return receipts;
}

}  // namespace meridian::local

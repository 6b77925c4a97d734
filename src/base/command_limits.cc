#include "base/command_limits.h"

#include <algorithm>
#include <utility>

namespace meridian {
namespace {

constexpr std::uint64_t kBudgetWithoutGrowth = std::uint64_t{256} << 20;
constexpr std::uint64_t kBudgetPerGrowth = std::uint64_t{48} << 20;
constexpr std::size_t kBytesBesideAValue = std::size_t{256} << 10;
constexpr std::string_view kOverLimitMark = " (over a limit";
constexpr std::size_t kUsualMessageBytesMax = std::size_t{7} << 20;
// This is half of 100 Mbit/s, because a link has other traffic too.
constexpr std::size_t kLargeBytesPerMicrosecond = 6;

std::string TooLargeForTopology(const std::string& what, std::size_t bytes, std::size_t allowed,
                                std::size_t largest) {
  return OverLimit("the " + what + " has " + std::to_string(bytes) + " bytes; at most " +
                       std::to_string(allowed) + " are allowed",
                   allowed < largest ? "raise limits." + what + "_bytes in the topology" : "");
}

}  // namespace

std::size_t CommandLimits::GrowthAt(std::uint64_t budget_bytes) {
  const std::uint64_t spare = budget_bytes - std::min(budget_bytes, kBudgetWithoutGrowth);
  return std::min<std::uint64_t>(spare / kBudgetPerGrowth, kFullGrowth);
}

std::uint64_t CommandLimits::BudgetFor(std::size_t growth) {
  return kBudgetWithoutGrowth + growth * kBudgetPerGrowth;
}

std::size_t CommandLimits::GrowthForValue(std::size_t bytes) {
  CommandLimits limits;
  while (limits.growth < kFullGrowth && limits.word_bytes() < bytes + kBytesBesideAValue)
    ++limits.growth;
  return limits.growth;
}

std::string CommandLimits::Exceeded(std::string why) const {
  if (growth == kFullGrowth) return OverLimit(std::move(why));
  return OverLimit(std::move(why), "it grows with --memory, up to " + BudgetTextFor(kFullGrowth));
}

std::string OverLimit(std::string why, std::string_view remedy) {
  if (!IsOverLimit(why))
    why.append(kOverLimitMark).append(remedy.empty() ? "" : ": ").append(remedy).append(")");
  return why;
}

bool IsOverLimit(std::string_view error) {
  return error.find(kOverLimitMark) != std::string_view::npos;
}

std::string KeyTooLarge(std::size_t bytes, std::size_t allowed) {
  return TooLargeForTopology("key", bytes, allowed, kLargestKeyBytes);
}

std::string ValueTooLarge(std::size_t bytes, std::size_t allowed) {
  return TooLargeForTopology("value", bytes, allowed, kLargestValueBytes);
}

std::string MebibytesText(std::size_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

std::string BudgetTextFor(std::size_t growth) {
  return std::to_string(CommandLimits::BudgetFor(growth) >> 20) + 'M';
}

Duration ExtraTimeFor(std::size_t bytes) {
  const std::size_t excess = bytes - std::min(bytes, kUsualMessageBytesMax);
  return std::chrono::microseconds(static_cast<std::int64_t>(excess / kLargeBytesPerMicrosecond));
}

}  // namespace meridian

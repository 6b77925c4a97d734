#include "local/replica/recent_erasures.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "crdt/merkle_tree.h"

namespace meridian::local {
namespace {

constexpr std::uint64_t kErasureWindowMs = 120'000;
// Erasing waits for a stable cut, which takes up to 90 s, and under `lww` for a line as well.
constexpr std::uint64_t kErasureLagMs = 240'000;
// The asker's clock may be behind this one, and its comparison takes time.
constexpr std::uint64_t kErasureSlackMs = 60'000;
constexpr std::size_t kErasureWindowsMax = 4;

std::uint64_t WindowBefore(std::uint64_t instant_ms, std::uint64_t by_ms) {
  return (instant_ms - std::min(instant_ms, by_ms)) / kErasureWindowMs * kErasureWindowMs;
}

}  // namespace

crdt::TtlScope ScopeWithErasures(std::uint64_t now_ms) {
  return {std::max<std::uint64_t>(WindowBefore(now_ms, kErasureLagMs), 1)};
}

void RecentErasures::Add(std::size_t leaf, std::uint64_t expires_ms, std::uint64_t print) {
  windows_[WindowBefore(expires_ms, 0)].Add(leaf, print);
  if (windows_.size() > kErasureWindowsMax) windows_.erase(windows_.begin());
}

void RecentErasures::AppendTo(std::vector<const crdt::MerkleTree*>& trees,
                              crdt::TtlScope scope) const {
  for (const auto& [begin_ms, tree] : windows_) {
    if (scope.IsOn() && begin_ms >= scope.erased_from_ms) trees.push_back(&tree);
  }
}

void RecentErasures::Forget(std::uint64_t now_ms) {
  const std::uint64_t first_ms = WindowBefore(now_ms, kErasureLagMs + kErasureSlackMs);
  windows_.erase(windows_.begin(), windows_.lower_bound(first_ms));
}

}  // namespace meridian::local

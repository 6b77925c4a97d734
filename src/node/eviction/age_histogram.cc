#include "node/eviction/age_histogram.h"

#include <algorithm>
#include <functional>

namespace meridian::node {
namespace {

constexpr std::size_t kAgeBins = 32;
constexpr std::size_t kUnmergedAgeBinsMax = 4096;

}  // namespace

void AgeHistogram::Add(std::uint64_t time, std::uint64_t bytes) {
  if (bytes == 0) return;
  bins_.push_back({time, bytes});
  bytes_ += bytes;
  if (bins_.size() >= kUnmergedAgeBinsMax) Compact();
}

void AgeHistogram::Compact() {
  std::ranges::stable_sort(bins_, {}, &Bin::time);
  std::vector<Bin> merged;
  for (const Bin& bin : bins_) {
    if (merged.empty() || merged.back().bytes + bin.bytes > bytes_ / kAgeBins) {
      merged.push_back(bin);
      continue;
    }
    Bin& last = merged.back();
    last.bytes += bin.bytes;
    const double weight = static_cast<double>(bin.bytes) / static_cast<double>(last.bytes);
    last.time += static_cast<std::uint64_t>(weight * static_cast<double>(bin.time - last.time));
  }
  bins_ = std::move(merged);
}

std::uint64_t AgeHistogram::BytesBefore(std::uint64_t time) const {
  std::uint64_t bytes = 0;
  for (const Bin& bin : bins_) bytes += bin.time < time ? bin.bytes : 0;
  return bytes;
}

std::uint64_t AgeHistogram::CutoffOf(std::span<const AgeHistogram* const> all,
                                     std::uint64_t kept_bytes) {
  std::vector<Bin> bins;
  for (const AgeHistogram* const one : all)
    bins.insert(bins.end(), one->bins_.begin(), one->bins_.end());
  std::ranges::stable_sort(bins, std::greater(), &Bin::time);
  std::uint64_t newer = 0;
  for (const Bin& bin : bins) {
    if (newer + bin.bytes / 2 > kept_bytes) return bin.time + 1;
    newer += bin.bytes;
  }
  return 0;
}

}  // namespace meridian::node

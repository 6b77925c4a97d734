// Decides how many keys go through the stages of a sync together.
//
// Each stage takes a round trip, so a distant store needs thousands. The number follows the size of
// the last keys, or a batch of large ones would hold up checkpoints and the reports of changes.

#pragma once

#include <algorithm>
#include <cstddef>
#include <span>

#include "base/bytes.h"

namespace meridian::cli {

class BatchSize {
 public:
  static constexpr std::size_t kNameBytesMax = std::size_t{4} << 20;

  explicit BatchSize(bool is_distant = false)
      : most_(is_distant ? kKeysMax : kKeysLeast), keys_(std::min(kKeysAtFirst, most_)) {}

  std::size_t keys() const { return keys_; }

  // Returns the next batch. A small rest joins it, and so saves round trips of its own.
  std::span<const Bytes> Next(std::span<const Bytes> keys) const {
    const std::size_t wanted = keys.size() <= keys_ + keys_ / 4 ? keys.size() : keys_;
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < wanted && bytes < kNameBytesMax; ++count)
      bytes += keys[count].size();
    return keys.first(count);
  }

  // The replies of both stores had so many bytes for a batch of so many keys.
  void Note(std::size_t keys, std::size_t bytes) {
    const std::size_t affordable = kBytesOfABatch * keys / std::max<std::size_t>(bytes, 1);
    keys_ = std::clamp(std::min(affordable, std::max(keys_, kGrowth * keys)), kKeysLeast, most_);
  }

 private:
  static constexpr std::size_t kKeysLeast = 128;
  static constexpr std::size_t kKeysAtFirst = 500;
  static constexpr std::size_t kKeysMax = 15'000;
  static constexpr std::size_t kGrowth = 8;
  static constexpr std::size_t kBytesOfABatch = std::size_t{32} << 20;

  std::size_t most_;
  std::size_t keys_;
};

}  // namespace meridian::cli

// How the bytes of some keys are spread over the times of their last use, in a bounded number of
// bins of about equal weight.

#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace meridian::node {

class AgeHistogram {
 public:
  // Times are the packed timestamps of versions.
  void Add(std::uint64_t time, std::uint64_t bytes);
  // Merges bins, and gives their memory back.
  void Compact();

  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t BytesBefore(std::uint64_t time) const;
  // Returns the time from which on all of these together hold about so many bytes, or 0 if they do
  // not hold more. It depends only on the newest keys, so evictions do not move it.
  static std::uint64_t CutoffOf(std::span<const AgeHistogram* const> all, std::uint64_t kept_bytes);

 private:
  struct Bin {
    std::uint64_t time = 0;  // This is the mean of its bytes.
    std::uint64_t bytes = 0;
  };

  std::vector<Bin> bins_;
  std::uint64_t bytes_ = 0;
};

}  // namespace meridian::node

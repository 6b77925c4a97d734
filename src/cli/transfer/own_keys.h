// The keys of a target that a copy may change without consent: those that it has made, or has found
// equal to the source's. It keeps a hash of eight bytes for each.

#pragma once

#include <cstdint>
#include <vector>

#include "base/bytes.h"

namespace meridian::cli {

// The names of the keys in which lists and streams are built have this behind the prefix of their
// namespace.
inline constexpr ByteView kTemporaryKeyPrefix = "meridian-copy:";

class OwnKeys {
 public:
  bool Contains(std::uint32_t database, ByteView key) const;
  void Add(std::uint32_t database, ByteView key);
  void Remove(std::uint32_t database, ByteView key);

 private:
  static constexpr std::size_t kBuckets = 1 << 16;

  // Each bucket is sorted. A std::set would take six times the memory.
  std::vector<std::vector<std::uint64_t>> buckets_{kBuckets};
};

}  // namespace meridian::cli

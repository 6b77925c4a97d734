#include "cli/transfer/own_keys.h"

#include <algorithm>

#include "base/hash.h"

namespace meridian::cli {
namespace {

// The number is no seed by itself, because for short keys a small seed acts like a change of the
// key.
std::uint64_t HashInDatabase(std::uint32_t database, ByteView key) {
  return HashOf(key, HashOf("database", database));
}

}  // namespace

bool OwnKeys::Contains(std::uint32_t database, ByteView key) const {
  const std::uint64_t hash = HashInDatabase(database, key);
  return std::ranges::binary_search(buckets_[hash % kBuckets], hash);
}

void OwnKeys::Add(std::uint32_t database, ByteView key) {
  const std::uint64_t hash = HashInDatabase(database, key);
  std::vector<std::uint64_t>& bucket = buckets_[hash % kBuckets];
  const auto at = std::ranges::lower_bound(bucket, hash);
  if (at == bucket.end() || *at != hash) bucket.insert(at, hash);
}

void OwnKeys::Remove(std::uint32_t database, ByteView key) {
  const std::uint64_t hash = HashInDatabase(database, key);
  std::erase(buckets_[hash % kBuckets], hash);
}

}  // namespace meridian::cli

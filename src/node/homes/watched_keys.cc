#include "node/homes/watched_keys.h"

#include "base/hash.h"

namespace meridian::node {
namespace {

std::uint64_t HashOfWatched(WatchedKeys::Key key) {
  return HashOf(key.row, key.space.value);
}

}  // namespace

void WatchedKeys::Add(Key key, std::uint64_t last_id) {
  FollowTakeovers();
  const std::uint64_t hash = HashOfWatched(key);
  if (recent_.contains(hash)) return;
  const auto known = older_.extract(hash);
  if (recent_.size() == kKeysKept) older_ = std::exchange(recent_, {});
  recent_.emplace(hash, known ? known.mapped() : last_id);
}

void WatchedKeys::Remove(Key key) {
  if (recent_.empty() && older_.empty()) return;
  const std::uint64_t hash = HashOfWatched(key);
  recent_.erase(hash);
  older_.erase(hash);
}

bool WatchedKeys::IsAbsentSince(Key key, std::uint64_t last_id) {
  FollowTakeovers();
  const std::uint64_t hash = HashOfWatched(key);
  const Ids& ids = recent_.contains(hash) ? recent_ : older_;
  const auto found = ids.find(hash);
  return found != ids.end() && found->second <= last_id;
}

void WatchedKeys::Clear() {
  recent_.clear();
  older_.clear();
}

void WatchedKeys::FollowTakeovers() {
  const std::uint64_t takeovers = takeovers_();
  if (std::exchange(known_takeovers_, takeovers) != takeovers) Clear();
}

}  // namespace meridian::node

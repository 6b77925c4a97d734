#include "io/redis/monitor_feeds.h"

#include <utility>

namespace meridian::io::redis {

void MonitorFeeds::Add(std::uint64_t id, std::function<void()> wake) {
  const std::scoped_lock lock(mutex_);
  feeds_[id].wake = std::move(wake);
  has_any_ = true;
}

void MonitorFeeds::Remove(std::uint64_t id) {
  const std::scoped_lock lock(mutex_);
  feeds_.erase(id);
  has_any_ = !feeds_.empty();
}

void MonitorFeeds::Tell(ByteView line) {
  const std::scoped_lock lock(mutex_);
  for (auto& [id, feed] : feeds_) {
    if (feed.has_missed) continue;
    if (feed.lines.empty()) feed.wake();
    const std::size_t bytes = feed.lines.size() + line.size();
    feed.share = {};
    if (bytes <= bytes_max_) feed.share = budget_.Take(bytes);
    feed.has_missed = !feed.share;
    if (feed.has_missed) {
      Bytes().swap(feed.lines);  // This frees its memory.
    } else {
      feed.lines += line;
    }
  }
}

std::optional<Bytes> MonitorFeeds::Take(std::uint64_t id) {
  const std::scoped_lock lock(mutex_);
  const auto at = feeds_.find(id);
  if (at == feeds_.end()) return Bytes();
  Feed& feed = at->second;
  if (feed.has_missed) return std::nullopt;
  feed.share = {};
  return std::exchange(feed.lines, {});
}

}  // namespace meridian::io::redis

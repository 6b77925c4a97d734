#include "redis/slow_log.h"

#include <algorithm>
#include <utility>

#include "redis/client_rights.h"
#include "redis/shown_words.h"

namespace meridian::redis {
namespace {

constexpr ShownLimits kShownInSlowLog{.words_max = 32, .word_bytes_max = 128};  // As in Redis.

}  // namespace

// The namespace counts too, because a pipeline may log in anew before its earlier commands end.
bool SlowCommand::IsVisibleTo(const Client& viewer) const {
  return MayUseSpace(viewer, space) && MaySeeHolderOf(viewer, token_spaces);
}

void SlowLog::Keep(std::uint64_t id, const Call& call, Duration took) {
  SlowCommand& entry = entries_.size() < kEntriesMax
                           ? entries_.emplace_back()
                           : entries_[std::exchange(oldest_, (oldest_ + 1) % kEntriesMax)];
  entry.id = id;
  entry.ended = call.now.wall;
  entry.took = took;
  ShowWords(call, kShownInSlowLog, entry.words);
  entry.address = call.client->address;
  entry.client_name.assign(call.client->name, 0, kShownInSlowLog.word_bytes_max);
  entry.space = call.database.space;
  entry.token_spaces = SpacesOf(*call.client);
}

void SlowLog::Forget(const Client& viewer) {
  const auto oldest = static_cast<std::ptrdiff_t>(std::exchange(oldest_, 0));
  std::rotate(entries_.begin(), entries_.begin() + oldest, entries_.end());
  std::erase_if(entries_, [&](const SlowCommand& entry) { return entry.IsVisibleTo(viewer); });
}

void SlowLog::MergeInto(std::vector<SlowCommand>& newest) const {
  newest.insert(newest.end(), entries_.begin(), entries_.end());
  std::ranges::sort(newest, std::greater(), &SlowCommand::id);
  newest.resize(std::min(newest.size(), kEntriesMax));
}

}  // namespace meridian::redis

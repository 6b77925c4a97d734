#include "base/prefetches.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace meridian {
namespace {

constexpr std::size_t kOpenPrefetchesMax = 4096;
// A few prefetches may be late because they are large. Many are late only in a queue.
constexpr std::size_t kLatePrefetchesMax = 32;
constexpr Duration kLatePrefetch = std::chrono::milliseconds(250);
constexpr Duration kPromptPrefetch = std::chrono::milliseconds(50);

}  // namespace

Result<Done> Skim(const Storage& storage, const ReadAhead& read,
                  const std::function<void(const Entry&)>& visit) {
  if (read.rows_max == 0) {
    const Result<std::optional<Bytes>> value = storage.Get(read.column, read.from);
    if (!value) return value.failure();
    if (*value && visit) visit({read.from, **value});
    return Done{};
  }
  std::size_t rows = 0;
  std::size_t bytes = 0;
  const auto count = [&](const Entry& entry) {
    if (visit) visit(entry);
    const bool has_room = rows++ < read.rows_max && bytes < read.bytes_max;
    bytes += entry.key.size() + entry.value.size();
    return has_room;
  };
  return read.direction == Direction::kForward
             ? storage.Scan(read.column, read.from, read.to, count)
             : storage.ScanBack(read.column, read.from, read.to, count);
}

std::uint64_t Prefetches::Order(std::vector<ReadAhead> reads) {
  open_.emplace_hint(open_.end(), ++last_id_, Now());
  of_turn_.push_back({last_id_, std::move(reads)});
  return last_id_;
}

void Prefetches::Extend(std::uint64_t id, std::vector<ReadAhead> reads) {
  if (of_turn_.empty() || id < of_turn_.front().id) return;
  std::ranges::move(reads, std::back_inserter(of_turn_.at(id - of_turn_.front().id).reads));
}

void Prefetches::Cancel(std::uint64_t id) {
  if (of_turn_.empty() || of_turn_.back().id != id) return;
  of_turn_.pop_back();
  open_.erase(last_id_--);
}

bool Prefetches::IsOverloaded() const {
  if (open_.size() < kLatePrefetchesMax) return false;
  return open_.size() >= kOpenPrefetchesMax ||
         std::next(open_.begin(), kLatePrefetchesMax - 1)->second + kLatePrefetch <= Now();
}

bool Prefetches::IsKeepingUp() const {
  return open_.empty() ||
         (open_.size() < kOpenPrefetchesMax / 4 && Now() < open_.begin()->second + kPromptPrefetch);
}

void Prefetches::MoveTo(Output& output) {
  output.prefetches = std::exchange(of_turn_, {});
  output.was_allowed_to_block = std::exchange(may_block_, false);
}

}  // namespace meridian

#include "node/hot_keys.h"

#include <algorithm>
#include <span>
#include <utility>

namespace meridian::node {
namespace {

// More samples than this in a window make those that follow rarer.
constexpr std::uint64_t kSamplesWanted = 2048;
constexpr std::uint64_t kEveryMax = 1024;

}  // namespace

void HotKeys::Turn(Instant now) {
  if (now - present_.began < kWindow) return;
  const bool is_stale = now - present_.began >= 2 * kWindow;
  former_ = is_stale ? Window{} : std::move(present_);
  if (present_.samples < kSamplesWanted || is_stale)
    every_ = std::max<std::uint64_t>(every_ / 2, 1);
  if (is_stale) every_ = 1;
  present_ = Window{};
  present_.began = now;
}

void HotKeys::Sample(Instant now, Use use, const crdt::RowKey& key) {
  Turn(now);
  Add(present_.tables[static_cast<std::size_t>(use)], key, every_);
  if (++present_.samples % kSamplesWanted == 0) every_ = std::min(every_ * 2, kEveryMax);
  to_skip_ = chance_.Below(2 * every_ - 1);
}

void HotKeys::Add(Table& table, const crdt::RowKey& key, std::uint64_t weight) {
  const std::uint64_t token = key.token().value;
  table.resize(kCounters);
  const auto set = std::span(table).subspan(token % (kCounters / kCountersOfASet) * kCountersOfASet,
                                            kCountersOfASet);
  auto counter = std::ranges::find(set, token, &Counter::token);
  if (counter == set.end()) {
    counter = std::ranges::min_element(set, {}, &Counter::count);
    counter->token = token;
    counter->inherited = counter->count;
    counter->space = key.space;
    counter->key = key.key;
  }
  counter->count += weight;
}

std::vector<HotKey> HotKeys::Hottest(Instant now, Use use) const {
  const auto place = static_cast<std::size_t>(use);
  Table all;
  Instant since = now;
  for (const Window* window : {&former_, &present_}) {
    if (window->samples == 0 || now - window->began >= 2 * kWindow) continue;
    since = std::min(since, window->began);
    for (const Counter& one : window->tables[place]) {
      const auto same = std::ranges::find(all, one.token, &Counter::token);
      if (same == all.end()) {
        all.push_back(one);
      } else {
        same->count += one.count;
        same->inherited += one.inherited;
      }
    }
  }
  std::erase_if(all,
                [](const Counter& one) { return one.count == 0 || one.inherited * 2 > one.count; });
  std::ranges::sort(all, std::ranges::greater{}, &Counter::count);
  if (all.size() > kTold) all.resize(kTold);
  // A key that was asked for a few times a moment ago is not hot.
  const double seconds = std::chrono::duration<double>(std::max(now - since, kWindow)).count();
  std::vector<HotKey> hottest;
  for (Counter& one : all) {
    const auto sure = static_cast<double>(one.count - one.inherited);
    hottest.push_back({one.space, std::move(one.key), sure / seconds});
  }
  return hottest;
}

}  // namespace meridian::node

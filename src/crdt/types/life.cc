#include "crdt/types/life.h"

#include <algorithm>
#include <set>

namespace meridian::crdt {
namespace {

std::uint64_t ReachOf(const Life& life) {
  return life.ends_ms == 0 ? UINT64_MAX : life.ends_ms;
}

}  // namespace

std::uint64_t Life::HorizonAt(std::uint64_t now_ms) const {
  std::uint64_t horizon = ends_ms <= now_ms ? ends_ms : 0;
  for (const std::uint64_t ended : ended_ms) {
    if (ended <= now_ms) horizon = std::max(horizon, ended);
  }
  return horizon;
}

Life LifeOf(const Row& row) {
  std::vector<Life> all;
  for (const Version& version : row.versions) {
    if (!version.HasClientValue()) continue;
    if (Result<Life> one = Decode<Life>(*version.value)) all.push_back(std::move(*one));
  }
  return Merged(all);
}

// A life that one writer saw end has not ended if another one prolonged it in time.
Life Merged(const std::vector<Life>& all) {
  std::set<std::uint64_t> ended_ms;
  std::uint64_t ends_ms = 0;
  for (const Life& one : all) {
    ended_ms.insert(one.ended_ms.begin(), one.ended_ms.end());
    ends_ms = std::max(ends_ms, ReachOf(one));
  }
  for (const Life& one : all) {
    std::erase_if(ended_ms, [&](std::uint64_t end) {
      return one.Begin() < Stamp{end << 16} && end < ReachOf(one);
    });
  }
  return {{ended_ms.begin(), ended_ms.end()}, ends_ms == UINT64_MAX ? 0 : ends_ms};
}

Row WithoutEnded(Row row, std::uint64_t horizon_ms) {
  std::erase_if(row.versions, [&](const Version& one) { return HasEnded(one, horizon_ms); });
  return row;
}

}  // namespace meridian::crdt

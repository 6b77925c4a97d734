// A sequential model of one group of keys in a home. To checkers/redis_model.h it adds lists,
// streams with one consumer group, WATCH, FLUSHDB, and pops that are put back.
//
// It shares no rules with the product. A blocking command is its plain form at the one instant at
// which it takes effect or gives up.

#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/redis_model.h"
#include "sim/homes/home_history.h"

namespace meridian::sim {

struct HomeState {
  struct Watch {
    Bytes key;
    RedisValue value;          // The key had this when it was watched.
    bool is_named = false;     // A write has named the key since.
    bool has_changed = false;  // It has had another value since.

    friend auto operator<=>(const Watch&, const Watch&) = default;
  };

  RedisState keys{};
  std::map<Bytes, std::vector<Bytes>> lists{};  // None is empty.
  std::vector<Bytes> stream{};
  std::size_t stream_read = 0;  // The consumer group has got so many entries.
  // Both are keyed by the ids of operations.
  std::map<std::size_t, Watch> watches{};
  std::map<std::size_t, RedisWords> owed{};

  friend auto operator<=>(const HomeState&, const HomeState&) = default;
};

// Returns the state after the operation, or nothing if it cannot have had its replies in this one.
// Unless `is_settled`, what it pops stays owed, and what it watches stays watched.
std::optional<HomeState> StateAfter(const HomeOp& op, bool is_settled, HomeState state);
// Returns nothing unless that pop is owed.
std::optional<HomeState> StateAfterPutBack(const HomeOp& pop, HomeState state);

bool IsReadOnlyInHome(const RedisWords& words);

std::string ToString(const HomeState& state);

}  // namespace meridian::sim

// When keys were last used without being written. It has a fixed size, and forgets the older uses.

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "base/hash.h"

namespace meridian::node {

class RecentUses {
 public:
  explicit RecentUses(std::size_t capacity) : set_count_(std::max<std::size_t>(capacity / 2, 1)) {}

  // Times are the packed timestamps of versions.
  void Note(Token token, std::uint64_t time) {
    sets_.resize(set_count_);
    auto& [first, second] = sets_[token.value % set_count_];
    const bool takes_second =
        second.token == token || (first.token != token && second.time < first.time);
    (takes_second ? second : first) = {token, time};
  }
  // A write leaves its own timestamp. Its place is freed, so a flood of writes displaces few reads.
  void OnWritten(Token token, std::uint64_t time) {
    if (sets_.empty()) return;
    for (Use& use : sets_[token.value % set_count_]) {
      if (use.token == token && use.time <= time) use = {};
    }
  }
  // Returns 0 if none is remembered.
  std::uint64_t LastOf(Token token) const {
    if (sets_.empty()) return 0;
    for (const Use& use : sets_[token.value % set_count_]) {
      if (use.token == token) return use.time;
    }
    return 0;
  }

 private:
  struct Use {
    Token token{};
    std::uint64_t time = 0;
  };

  const std::size_t set_count_;
  std::vector<std::array<Use, 2>> sets_;
};

}  // namespace meridian::node

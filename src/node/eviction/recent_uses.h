// When keys were last used without being written. It has a fixed size, and forgets the older uses.

#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "base/hash.h"

namespace meridian::node {

class RecentUses {
 public:
  // Times are the packed timestamps of versions.
  void Note(Token token, std::uint64_t time) {
    sets_.resize(kSets);
    auto& [first, second] = sets_[token.value % kSets];
    const bool takes_second =
        second.token == token || (first.token != token && second.time < first.time);
    (takes_second ? second : first) = {token, time};
  }
  // A write leaves its own timestamp. Its place is freed, so a flood of writes displaces few reads.
  void OnWritten(Token token, std::uint64_t time) {
    if (sets_.empty()) return;
    for (Use& use : sets_[token.value % kSets]) {
      if (use.token == token && use.time <= time) use = {};
    }
  }
  // Returns 0 if none is remembered.
  std::uint64_t LastOf(Token token) const {
    if (sets_.empty()) return 0;
    for (const Use& use : sets_[token.value % kSets]) {
      if (use.token == token) return use.time;
    }
    return 0;
  }

 private:
  static constexpr std::size_t kSets = std::size_t{1} << 15;
  struct Use {
    Token token{};
    std::uint64_t time = 0;
  };

  std::vector<std::array<Use, 2>> sets_;
};

}  // namespace meridian::node

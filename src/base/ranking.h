// A score index with changes on top, so that a transaction sees its own writes without copying it.
//
//     index     {1 a} {2 b} {3 c}
//     changes   removed {2 b}, added {9 b}
//     ranking   {1 a} {3 c} {9 b}

#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/score_index.h"

namespace meridian {

struct ScoreChanges {
  // A name that is absent has no score.
  void Change(ByteView name, std::optional<double> before, std::optional<double> after);
  // Moves the changes into the index. If there is none and they are not whole, they are dropped.
  void MoveTo(std::optional<ScoreIndex>& index);

  bool is_whole = false;  // They replace the index: `added` has every entry.
  ScoreIndex added{};
  ScoreIndex removed{};
};

// Whatever else keeps names in the order of their scores.
class RankedNames {
 public:
  virtual std::size_t CountNames() = 0;
  virtual std::size_t RankOf(ScoredName entry) = 0;
  virtual std::vector<ScoredName> Slice(std::size_t rank, std::size_t count) = 0;

 protected:
  ~RankedNames() = default;
};

// A ranking, and the names that it returns, are valid until its index or its changes are modified.
class Ranking {
 public:
  Ranking();
  explicit Ranking(const ScoreIndex& index);
  explicit Ranking(RankedNames& names) : Ranking() { names_ = &names; }
  // Requires changes that are not whole.
  Ranking(const ScoreIndex& index, const ScoreChanges& changes)
      : index_(&index), added_(&changes.added), removed_(&changes.removed) {}

  std::size_t size() const {
    if (names_ != nullptr) return names_->CountNames();
    return index_->size() + added_->size() - removed_->size();
  }
  // Returns how many entries come before this one, which need not be there.
  std::size_t RankOf(ScoredName entry) const {
    if (names_ != nullptr) return names_->RankOf(entry);
    return index_->RankOf(entry) + added_->RankOf(entry) - removed_->RankOf(entry);
  }
  // Returns up to `count` entries from this rank on.
  std::vector<ScoredName> Slice(std::size_t rank, std::size_t count) const;

 private:
  const ScoreIndex* index_;
  const ScoreIndex* added_;
  const ScoreIndex* removed_;
  RankedNames* names_ = nullptr;
};

// Returns the first number below `end` that fails the test, or `end`. Those that pass come first.
template <class Test>
std::size_t FirstFailing(std::size_t end, const Test& passes) {
  std::size_t begin = 0;
  while (begin < end) {
    const std::size_t middle = begin + (end - begin) / 2;
    if (passes(middle)) {
      begin = middle + 1;
    } else {
      end = middle;
    }
  }
  return begin;
}

}  // namespace meridian

// Names in the order of their scores, with access by rank.
//
//     index.Insert({7, "ada"});  index.Insert({3, "bob"});
//     index.RankOf({7, "ada"})       1
//     index.At(0).Get()              {3, "bob"}
//
// Entries are packed into blocks of up to 128, and take 12 bytes plus their name. A tree with a
// node for each entry would take three times the memory, and could not be freed within a turn.

#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/bytes.h"

namespace meridian {

// Equal scores are ordered by name. A score is never NaN.
struct ScoredName {
  double score = 0;
  ByteView name;

  friend auto operator<=>(const ScoredName&, const ScoredName&) = default;
};

class ScoreIndex {
 public:
  // A cursor, and the names that it returns, are valid until the index changes.
  class Cursor {
   public:
    bool IsAtEnd() const { return block_ == index_->blocks_.size(); }
    ScoredName Get() const;
    void Next();

   private:
    friend class ScoreIndex;
    Cursor(const ScoreIndex* index, std::size_t block) : index_(index), block_(block) {}

    const ScoreIndex* index_;
    std::size_t block_;
    std::size_t offset_ = 0;
  };

  // Requires that the entry is not there yet.
  void Insert(ScoredName entry);
  // Returns whether the entry was there.
  bool Erase(ScoredName entry);

  // Returns how many entries come before this one, which need not be there.
  std::size_t RankOf(ScoredName entry) const;
  Cursor At(std::size_t rank) const;

  std::size_t size() const { return size_; }
  std::size_t MemoryBytes() const { return capacity_ + blocks_.size() * sizeof(Bytes); }

 private:
  struct Place {
    std::size_t block = 0;
    std::size_t offset = 0;
    std::size_t rank = 0;  // This is the rank within the block.
  };

  // Requires an index that is not empty.
  Place Find(ScoredName entry) const;
  void Split(std::size_t block);

  std::vector<Bytes> blocks_;  // None of them is empty.
  std::vector<std::uint8_t> counts_;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

}  // namespace meridian

#include "base/ranking.h"

#include <utility>

namespace meridian {
namespace {

const ScoreIndex& EmptyScoreIndex() {
  static const ScoreIndex kEmpty;
  return kEmpty;
}

}  // namespace

void ScoreChanges::Change(ByteView name, std::optional<double> before,
                          std::optional<double> after) {
  if (before == after) return;
  if (before && !added.Erase({*before, name})) removed.Insert({*before, name});
  if (after && !removed.Erase({*after, name})) added.Insert({*after, name});
}

void ScoreChanges::MoveTo(std::optional<ScoreIndex>& index) {
  ScoreChanges changes = std::exchange(*this, {});
  if (changes.is_whole) {
    index = std::move(changes.added);
  } else if (index) {
    for (auto at = changes.removed.At(0); !at.IsAtEnd(); at.Next()) index->Erase(at.Get());
    for (auto at = changes.added.At(0); !at.IsAtEnd(); at.Next()) index->Insert(at.Get());
  }
}

Ranking::Ranking() : Ranking(EmptyScoreIndex()) {}

Ranking::Ranking(const ScoreIndex& index)
    : index_(&index), added_(&EmptyScoreIndex()), removed_(&EmptyScoreIndex()) {}

std::vector<ScoredName> Ranking::Slice(std::size_t rank, std::size_t count) const {
  if (names_ != nullptr) return names_->Slice(rank, count);
  const std::size_t added_before = FirstFailing(
      added_->size(), [&](std::size_t i) { return RankOf(added_->At(i).Get()) < rank; });
  const std::size_t kept_before = rank - added_before;
  const std::size_t removed_before = FirstFailing(removed_->size(), [&](std::size_t i) {
    return index_->RankOf(removed_->At(i).Get()) <= kept_before + i;
  });
  ScoreIndex::Cursor kept = index_->At(kept_before + removed_before);
  ScoreIndex::Cursor added = added_->At(added_before);
  ScoreIndex::Cursor removed = removed_->At(removed_before);
  std::vector<ScoredName> entries;
  while (entries.size() < count && !(kept.IsAtEnd() && added.IsAtEnd())) {
    if (!kept.IsAtEnd() && !removed.IsAtEnd() && kept.Get() == removed.Get()) {
      kept.Next();
      removed.Next();
      continue;
    }
    const bool takes_added = kept.IsAtEnd() || (!added.IsAtEnd() && added.Get() < kept.Get());
    ScoreIndex::Cursor& next = takes_added ? added : kept;
    entries.push_back(next.Get());
    next.Next();
  }
  return entries;
}

}  // namespace meridian
